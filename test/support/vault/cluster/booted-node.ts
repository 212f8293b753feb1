/** A node booted as on AWS: cloud-init with its user data, under a real systemd, and around it what it finds there. */
import { createHash } from "node:crypto";
import {
    appendFileSync,
    copyFileSync,
    existsSync,
    mkdirSync,
    readFileSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { NodeSettings, SealPlugin } from "../../../../components/vault/vault-cluster/node/settings";
import { buildUserData } from "../../../../components/vault/vault-cluster/node/user-data";
import { runCloudInit, seedCloudInit, type CloudInit } from "../../../../tools/services/vault/cloud-init";
import { startMachine, type Machine } from "../../../../tools/services/vault/machine";
import { createKey, REGION } from "../../../../tools/services/aws/moto-calls";
import type { RunningMoto } from "../../../../tools/services/aws/moto";
import type { VaultProgram } from "../../../../tools/services/vault/programs";
import { startServer, type RunningServer } from "../../../../tools/services/shared/server";
import { sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import type { NodeRequester } from "../../../../tools/services/vault/vault-node";
import { createClusterTls, type ClusterTls } from "../../../../tools/services/vault/vault-tls";
import { forwarder } from "../forwarder";
import type { WorldOptions } from "./node-world";
import { createServiceSecret, createTlsSecret } from "./tls-secret";

const ADDRESS = "10.0.0.5";
const SERVICES = "10.0.0.2";
const METADATA = "169.254.169.254";
const DOMAINS = {
    [REGION]: "amazonaws.com",
    "eusc-de-east-1": "amazonaws.eu",
    "cn-north-1": "amazonaws.com.cn",
};

/** The journal forwards only to a terminal. This opens the machine's first one, and copies it to a file. */
const CONSOLE_UNIT = `[Service]
ExecStart=/usr/bin/python3 -c "import os; a, b = os.openpty(); os.dup2(a, 0); os.set_inheritable(b, True); os.execlp('cat', 'cat')"
StandardOutput=append:/var/log/console
`;

export interface BootedNode {
    readonly settings: NodeSettings;
    readonly id: string;
    readonly tls: ClusterTls;
    /** Its user data, unpacked. */
    readonly told: string;
    readonly machine: () => Machine;
    /** Runs cloud-init's four stages, as an image does at its first boot. Throws with what it wrote where one fails. */
    readonly cloudInit: () => Promise<void>;
    /** Creates the secret with the TLS files. */
    readonly putSecret: () => Promise<void>;
    /** Stores a new version of the secret with the node's service, which has none at first. */
    readonly putService: (value: string) => Promise<void>;
    /** Whether the key service answers. */
    readonly keys: (there: boolean) => void;
    /** Whether EC2 answers. */
    readonly ec2: (there: boolean) => void;
    /** Returns the lines that the journal has forwarded to the console. */
    readonly readConsole: () => readonly string[];
    /** Announces that Auto Scaling terminates the instance. */
    readonly terminate: () => void;
    readonly ask: NodeRequester;
    /** Cuts the power and starts the machine again. */
    readonly restart: () => Promise<void>;
    readonly close: () => Promise<void>;
}

export interface BootOptions {
    readonly directory: string;
    readonly program: VaultProgram;
    /** The seal plugin that the node looks for on its image; the test puts the file there. */
    readonly sealPlugin?: SealPlugin;
    /** That of the other tests unless given. */
    readonly region?: "eusc-de-east-1" | "cn-north-1";
    readonly moto: Pick<RunningMoto, "url">;
    readonly changes?: Pick<NodeSettings, "audit" | "nodes">;
    readonly cloudInit: CloudInit;
}

/** The machine, on which cloud-init has not run yet; or why this machine cannot have one in it. */
export async function startNodeMachine(
    options: BootOptions,
): Promise<BootedNode | { readonly missing: string }> {
    const { directory, program, moto, sealPlugin, region = REGION } = options;
    const domain = `${region}.${DOMAINS[region]}`;
    const tls = createClusterTls(join(directory, "tls"), "vault.cluster.test");
    const services = createClusterTls(join(directory, "services"), `*.${domain}`);
    const secretArn = `arn:aws:secretsmanager:${REGION}:123456789012:secret:vault-tls`;
    const settings: NodeSettings = {
        product: program.product,
        binary: {
            url: `https://programs.${domain}/bao`,
            sha256: createHash("sha256").update(readFileSync(program.command)).digest("hex"),
            ...(sealPlugin && { sealPlugin }),
        },
        clusterName: "vault-boot",
        nodes: 5,
        region,
        serverName: tls.serverName,
        kmsKeyArn: await createKey(moto.url),
        tlsSecretArn: secretArn,
        lifecycleHook: "leave",
        joinHook: "join",
        rolling: true,
        telemetry: true,
        ui: true,
        ...options.changes,
    };
    const packed = Buffer.from(buildUserData(settings), "base64");
    const id = "i-0123456789abcdef0";
    const prepare = (root: string): void => {
        const put = (path: string, content: string | Buffer): void => {
            mkdirSync(join(root, path, ".."), { recursive: true });
            writeFileSync(join(root, path), content);
        };
        seedCloudInit(root, id, packed);
        put("etc/systemd/journald.conf.d/console.conf", "[Journal]\nTTYPath=/dev/pts/0\n");
        put("usr/lib/systemd/system/test-console.service", CONSOLE_UNIT);
        put("usr/lib/systemd/system/basic.target.d/console.conf", "[Unit]\nWants=test-console.service\n");
        const names = ["kms", "secretsmanager", "ec2", "autoscaling", "logs", "monitoring", "programs"];
        put(
            "etc/hosts",
            `127.0.0.1 localhost\n${SERVICES} ${names.map((name) => `${name}.${domain}`).join(" ")}\n`,
        );
        // The authorities that this machine trusts, and the test's one.
        const trusted = "/etc/ssl/certs/ca-certificates.crt";
        mkdirSync(join(root, "etc/ssl/certs"), { recursive: true });
        if (existsSync(trusted)) copyFileSync(trusted, join(root, trusted));
        appendFileSync(join(root, trusted), services.authorities);
    };
    const socket = (name: string): string => join(directory, `${name}.sock`);
    const motoPort = Number(new URL(moto.url).port);
    const toMoto = forwarder(() => connect(motoPort, "127.0.0.1"));
    await new Promise<void>((resolve) => toMoto.listen(socket("moto"), resolve));
    const noKeys = join(directory, "no-keys");
    const world: WorldOptions = {
        identity: {
            id,
            address: ADDRESS,
            credentials: { role: "node", accessKeyId: "ASIATEST", secretAccessKey: "test", token: "test" },
        },
        services: SERVICES,
        tls: services.paths,
        noKeys,
        noEc2: join(directory, "no-ec2"),
        terminating: join(directory, "terminating"),
        program: program.command,
        moto: socket("moto"),
        api: socket("api"),
    };
    let machine: Machine | undefined;
    let around: RunningServer | undefined;
    const start = async (): Promise<string | undefined> => {
        const started = await startMachine({
            directory: join(directory, "machine"),
            addresses: [ADDRESS, SERVICES, METADATA],
            prepare,
        });
        if ("missing" in started) return started.missing;
        machine = started;
        const [command, ...enter] = started.networkPrefix;
        let ready = false;
        around = await startServer({
            command,
            args: [
                ...enter,
                process.execPath,
                "--require",
                "tsx/cjs",
                join(__dirname, "node-world.ts"),
                JSON.stringify(world),
            ],
            cwd: process.cwd(),
            isReady: () =>
                Promise.resolve((ready ||= around?.log().includes("ready") ?? existsSync(world.api))),
        });
        return undefined;
    };
    const end = async (): Promise<void> => {
        await around?.end("SIGKILL");
        await machine?.powerOff();
    };
    const present = (): Machine => {
        if (machine === undefined) throw new Error("the machine is not there");
        return machine;
    };
    const close = async (): Promise<void> => {
        await end();
        toMoto.close();
    };
    const missing = await start();
    if (missing !== undefined) {
        await close();
        return { missing };
    }
    return {
        settings,
        id,
        tls,
        told: gunzipSync(packed).toString(),
        machine: present,
        close,
        cloudInit: () => runCloudInit(present(), options.cloudInit),
        putSecret: async () => {
            await createTlsSecret(moto.url, "vault-tls", tls);
        },
        putService: await createServiceSecret(moto.url, secretArn),
        keys: (there) => {
            if (there) rmSync(noKeys, { force: true });
            else writeFileSync(noKeys, "");
        },
        ec2: (there) => {
            if (there) rmSync(world.noEc2, { force: true });
            else writeFileSync(world.noEc2, "");
        },
        readConsole: () =>
            readFileSync(join(present().root, "var/log/console"), "utf8")
                .trim()
                .split(/[\r\n]+/),
        terminate: () => {
            writeFileSync(world.terminating, "");
        },
        ask: (method, path, asked) =>
            sendVaultRequest(`https://${tls.serverName}/v1/${path}`, method, {
                timeoutMs: 30_000,
                ...asked,
                socketPath: socket("api"),
                ca: tls.authorities,
                servername: tls.serverName,
            }),
        restart: async () => {
            await end();
            const lacking = await start();
            if (lacking !== undefined) throw new Error(lacking);
        },
    };
}
