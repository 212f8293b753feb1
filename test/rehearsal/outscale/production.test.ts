/** Follows docs/start/outscale-production.md through a renewal: its commands and example, the real engine, SoftHSM and curl. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import {
    cpSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    rmSync,
    symlinkSync,
    unlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { install } from "@sinonjs/fake-timers";
import { after, before, describe, it } from "mocha";
import { startOutscaleEmulator, type RunningEmulator } from "../../../emulators/outscale";
import { OutscaleAccount } from "../../../emulators/outscale/account";
import { findPulumi } from "../../../tools/pulumi/cli";
import { quoteForShell, writeExecutable } from "../../../tools/pulumi/launchers";
import { NO_PLUGINS } from "../../../tools/pulumi/plugins";
import { buildEngineEnvironment, createEngineFolders } from "../../../tools/pulumi/workspace";
import { findSoftHsm } from "../../../tools/services/pki/softhsm";
import { fetchDebianPackages, findPackagedFile } from "../../../tools/services/shared/debian";
import { findPrivateKeys } from "../../support/outscale/private-keys";
import { makeToken, PIN } from "../../support/pki/token";
import { OPENING, OUTSIDE } from "../../support/shared/deployment";
import { assertShown, shellBlocks } from "../../support/shared/pages";
import { MAIN } from "../../support/shared/portcullis";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";
import { foundOrSkip } from "../../support/shared/skip";
import { onTerminal } from "../../support/shared/terminal";

const RUNNER = "198.51.100.20";
const DAY_MS = 86_400_000;
const LIMIT = 300_000;

const readBlocks = (heading: string) => shellBlocks("docs/start/outscale-production.md", heading);
const [HAND_OUT = "", CARD_CALL = ""] = readBlocks("3. Hand them out");
const [JOB = ""] = readBlocks("5. Run the pipeline's job");
const [STATUS = ""] = readBlocks("6. Watch it");
/** Saves time where the test reads no preview. */
const QUICK_JOB = JOB.replace("--yes", "--yes --skip-preview");
const KEY_ALONE_CALL = CARD_CALL.replace(/--engine .* ada\.pem/, "");
const PULUMI_CALL = CARD_CALL.replace(/--engine .* ada\.pem/, "--key ~/pulumi-key.pem --cert ~/pulumi.pem");

describe("an account in production, by its guide", function () {
    this.timeout(LIMIT);
    let home = "";
    let project: string;
    let environment: Record<string, string>;
    let cardEnvironment: Readonly<Record<string, string>>;
    let fakeTime: string;
    let day = 0;
    const account = new OutscaleAccount({ clock: () => new Date(Date.now() + day * DAY_MS) });
    /** Node checks the server's certificate by the real clock, and curl by the moved one, so each has its server. */
    const servers: RunningEmulator[] = [];

    /** Runs commands with nothing of this machine's environment, and types the card's PIN when asked. */
    function attempt(commands: string, variables: Readonly<Record<string, string>> = {}) {
        return onTerminal(["/bin/bash", "-eo", "pipefail", "-c", commands], {
            cwd: project,
            env: { ...environment, PORTCULLIS_TEST_OFFSET: String(day * DAY_MS), ...variables },
            answers: [
                ["PIN", PIN],
                ["PIN", PIN],
            ],
            timeoutMs: LIMIT,
        });
    }

    async function run(commands: string, variables?: Readonly<Record<string, string>>): Promise<string> {
        const { status, stdout } = await attempt(commands, variables);
        assert.equal(status, 0, `${commands}\n${stdout}`);
        return stdout;
    }

    async function runWithAuthority(commands: string): Promise<string> {
        symlinkSync(join(home, "medium"), join(project, "authority"));
        try {
            return await run(commands, { AUTHORITY_PASSPHRASE: "purple-monkey-dishwasher" });
        } finally {
            unlinkSync(join(project, "authority"));
        }
    }

    async function isAdmitted(call: string, sourceAddress = OUTSIDE): Promise<boolean> {
        const clock = install({ now: Date.now() + day * DAY_MS, toFake: ["Date"] });
        const server = await startOutscaleEmulator({ account, sourceAddress }).finally(() => {
            clock.uninstall();
        });
        servers.push(server);
        const { status, stdout } = await attempt(`export LD_PRELOAD=${quoteForShell(fakeTime)}\n${call}`, {
            ...cardEnvironment,
            FAKETIME: `+${day}d`,
            OSC_ENDPOINT_API: server.endpoint,
            CURL_CA_BUNDLE: server.caFile,
        });
        // Code 14 is a refusal by the rules. Any other failure is the test's.
        if (status === 0) assertShown(stdout, "outscale-production", "3. Hand them out");
        else assert.match(stdout, /"Code": ?"14"/);
        return status === 0;
    }

    async function findKeysInState(): Promise<string[]> {
        await run("pulumi stack export --show-secrets --file ~/state.json");
        return findPrivateKeys(JSON.parse(readFileSync(join(home, "state.json"), "utf8")));
    }

    before(async function () {
        this.timeout(OPENING);
        const softHsm = foundOrSkip(this, await findSoftHsm());
        const { folders } = foundOrSkip(this, await fetchDebianPackages(["libfaketime"]));
        fakeTime = findPackagedFile(folders, "faketime/libfaketime.so.1") ?? assert.fail("no libfaketime");
        const cli = await findPulumi();
        home = mkdtempSync(join(tmpdir(), "portcullis-production-"));
        project = join(home, "project");
        mkdirSync(join(home, "medium"));
        cpSync("examples/outscale-production", project, { recursive: true });
        if (process.env.PORTCULLIS_PLUGIN === "1")
            writeFileSync(join(project, "Pulumi.prod.yaml"), 'config:\n  portcullis:plugin: "true"\n');
        symlinkSync(resolve("node_modules"), join(project, "node_modules"));
        writeFileSync(join(project, "package.json"), "{}\n");
        const path = createEngineFolders(home, process.cwd(), NO_PLUGINS);
        ensureLanguageHost(home, cli);
        const portcullis = [process.execPath, MAIN].map(quoteForShell).join(" ");
        writeExecutable(join(home, "bin", "npx"), `#!/bin/sh\nshift\nexec ${portcullis} "$@"\n`);
        const server = await startOutscaleEmulator({ account, sourceAddress: RUNNER });
        servers.push(server);
        cardEnvironment = {
            ...softHsm.environment,
            ...makeToken(softHsm, home).environment,
            PKCS11_MODULE_PATH: softHsm.module,
        };
        environment = {
            ...buildEngineEnvironment(home),
            HOME: home,
            PATH: [dirname(cli.command), path, dirname(softHsm.pkcs11Tool)].join(delimiter),
            NODE_OPTIONS: `--require ${JSON.stringify(resolve("test/support/shared/other-time.cjs"))}`,
            NO_COLOR: "1",
            // Otherwise, Pulumi waits for the terminal to report its colours.
            TERM: "dumb",
            // package.test.ts checks the example's types.
            PULUMI_NODEJS_TRANSPILE_ONLY: "true",
            PULUMI_SKIP_CONFIRMATIONS: "true",
            OSC_ACCESS_KEY: server.accessKey,
            OSC_SECRET_KEY: server.secretKey,
            OSC_REGION: server.region,
            OSC_ENDPOINT_API: server.endpoint,
            OSC_CA_FILE: server.caFile,
        };
    });

    after(async () => {
        await Promise.all(servers.map((server) => server.stop()));
        if (home !== "") rmSync(home, { recursive: true, force: true });
    });

    it("certifies a key that cannot leave its card, without a warning", async () => {
        const [onCard = "", onRunner = ""] = readBlocks("1. Make the CSRs");
        assert.match(await run(`exec </dev/tty\n${onCard}`, cardEnvironment), /never extractable/);
        await run(onRunner);
        const printed = await runWithAuthority(readBlocks("2. Issue the certificates").join(""));
        assertShown(printed, "outscale-production", "2. Issue the certificates");
        assert.doesNotMatch(printed, /warning: (?!using pulumi-)/);
        await run(HAND_OUT);
        assert.equal(await isAdmitted(KEY_ALONE_CALL), true);
    });

    it("closes to all but the card, and Pulumi on its runner", async () => {
        const printed = await run(readBlocks("4. Drop the default rule").join("") + JOB);
        assertShown(printed, "outscale-production", "5. Run the pipeline's job");
        assert.doesNotMatch(printed, /warning: (?!using pulumi-)/);
        assert.equal(await isAdmitted(CARD_CALL), true);
        assert.equal(await isAdmitted(KEY_ALONE_CALL, RUNNER), false);
        assert.equal(await isAdmitted(PULUMI_CALL, RUNNER), true);
        assert.equal(await isAdmitted(PULUMI_CALL), false);
        assert.deepEqual(await findKeysInState(), []);
        assertShown(await run(STATUS), "outscale-production", "6. Watch it");
    });

    it("asks for the authority's key when the renewal is due", async () => {
        day = 320;
        const { status, stdout } = await attempt(QUICK_JOB);
        assert.notEqual(status, 0);
        assert.match(stdout, /authority\/key-1\.pem does not exist.*AUTHORITY_PASSPHRASE/);
        assert.match((await attempt(STATUS)).stdout, /needs attention/);
    });

    it("renews, and needs attention until the new certificates are in use", async () => {
        const end = new Date(new X509Certificate(readFileSync(join(project, "ada.pem"))).validTo);
        const printed = await runWithAuthority(QUICK_JOB);
        assert.match(printed, new RegExp(`ada, pulumi +before ${end.toISOString().slice(0, 10)}`));
        assert.equal(await isAdmitted(CARD_CALL), true);
        const { status, stdout } = await attempt(STATUS);
        assert.equal(status, 20, stdout);
        const serials = [...new Set(stdout.match(/(?<=")[\dA-F]{8}(?=")/g))];
        assert.equal(serials.length, 2, stdout);
        for (const serial of serials) assert.ok(printed.includes(serial), printed);

        await run(`cp ada.pem earlier.pem\n${HAND_OUT}`);
        await run(
            readBlocks("Renew")
                .join("")
                .replace(/\w{8},\w{8}/, serials.join(",")) +
                QUICK_JOB +
                STATUS,
        );
    });

    it("admits the card and Pulumi after the earlier certificates have ended, with no key in the state", async () => {
        day = 370;
        assert.equal(await isAdmitted(CARD_CALL.replace("ada.pem", "earlier.pem")), false);
        assert.equal(await isAdmitted(CARD_CALL), true);
        assert.equal(await isAdmitted(PULUMI_CALL), false);
        await run(QUICK_JOB.replace("--yes", "--yes --expect-no-changes") + STATUS);
        assert.deepEqual(await findKeysInState(), []);
    });

    it("replaces a lost card, CA key and runner", async () => {
        const [card = "", caKey = "", runner = "", check = ""] = shellBlocks(
            "docs/emergency/lost.md",
            "An OUTSCALE smart card, CI runner or CA key",
        );
        const [, makeCsr = ""] = readBlocks("1. Make the CSRs");
        await run(makeCsr.replace("runners/pulumi", "people/ada-2").replace("pulumi-key", "ada-key"));
        await runWithAuthority(card + QUICK_JOB);
        assert.equal(await isAdmitted(CARD_CALL), false);

        await runWithAuthority(`rm authority/key-1.pem\n${caKey}${QUICK_JOB}`);
        const serials = new Set((await attempt(STATUS)).stdout.match(/(?<=")[\dA-F]{8}(?=")/g));
        await run(
            `pulumi config set inUse ${[...serials].join(",")}\npulumi config set keepPrevious false\n${QUICK_JOB}`,
        );
        assert.equal(account.cas().length, 1);
        assert.equal(await isAdmitted(PULUMI_CALL, RUNNER), true);

        const backup = await startOutscaleEmulator({ account, sourceAddress: "192.0.2.10" });
        servers.push(backup);
        await run(makeCsr.replaceAll("pulumi", "pulumi-2"));
        await runWithAuthority(
            `export OSC_ENDPOINT_API=${backup.endpoint} OSC_CA_FILE=${backup.caFile}\n${runner}`,
        );
        assert.equal(await isAdmitted(PULUMI_CALL, RUNNER), false);
        assert.match(await run(check), /2 of 2: ada-2 and pulumi-2/);
    });

    it("differs from the default setup, in whose state the same search finds keys", async () => {
        const other = await startOutscaleEmulator({ sourceAddress: OUTSIDE });
        servers.push(other);
        day = 0;
        // The default RSA keys would take seconds.
        const program = readFileSync("examples/outscale/index.ts", "utf8")
            .replace("clients:", "authority: {}, $&")
            .replaceAll("{}", '{ keyAlgorithm: "EC-P256" }');
        writeFileSync(join(project, "index.ts"), program);
        await run(
            "pulumi stack init default && pulumi config set backupAddress 192.0.2.10 && pulumi up --skip-preview",
            {
                OSC_ACCESS_KEY: other.accessKey,
                OSC_SECRET_KEY: other.secretKey,
                OSC_ENDPOINT_API: other.endpoint,
                OSC_CA_FILE: other.caFile,
            },
        );
        assert.match((await findKeysInState()).join("\n"), /outputs\/privateKeyPem/);
    });
});
