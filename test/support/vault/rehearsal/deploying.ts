/** The steps of docs/start/vault.md, from an empty folder to certificates in Kubernetes. */
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { issued, type Issued } from "../../kubernetes/cert-manager";
import type { Ground } from "./ground";
import { block, commandsOf, MINUTES } from "./manual";
import type { Platform } from "./platform";
import type { Release } from "./release";
import { createArtifactBucket, setServerProgram, type Guide } from "./server-program";
import { assertShown } from "../../shared/pages";

const ROOT_PASSPHRASE = "correct horse battery staple";
export const INTERMEDIATE_PASSPHRASE = "purple-monkey-dishwasher";
const EXAMPLE_ZONE_ID = "Z0123456789ABCDEFGHIJ";
const HOLDERS = ["alice", "bob", "carol"];
const CERTIFICATE = { name: "platform-harbor-tls", namespace: "infrastructure" };

export const NEW_PASSPHRASE = [
    ["New passphrase", ROOT_PASSPHRASE],
    ["again: ", ROOT_PASSPHRASE],
] as const;
export const PASSPHRASE = ["Passphrase of", ROOT_PASSPHRASE] as const;
export const CONSENT = ["to sign: ", "yes"] as const;

/**
 * Copies the guide's example, and sets the user's own zone and server program. The package
 * is linked into the project already, so `npm install` is left out.
 */
export async function copyExample(ground: Ground, guide: Guide, server: Release): Promise<void> {
    const { workstation, region } = ground;
    await workstation.run(block(`start/${guide}`, "1. Make the project", 1));
    workstation.edit("index.ts", EXAMPLE_ZONE_ID, await region.createPrivateZone("example.org"));
    await createArtifactBucket(ground);
    await setServerProgram(ground, server, { guide });
}

export async function requestSignatures({ workstation }: Ground): Promise<void> {
    const commands = block("start/vault", "4. Request the certificates").replace(
        "…",
        INTERMEDIATE_PASSPHRASE,
    );
    assertShown(await workstation.run(commands), "vault", "4. Request the certificates");
}

export async function signOffline(platform: Ground): Promise<void> {
    const { project } = platform.workstation;
    const offline = join(project, "..", "offline");
    mkdirSync(offline);
    copyFileSync(
        join(project, "node_modules/pulumi-portcullis/dist/sdk/cli/sign/program.js"),
        join(offline, "sign.js"),
    );
    const [createRoot = "", , signList = ""] = commandsOf(block("start/vault", "5. Sign them"));
    const printed = await platform.workstation.answer(createRoot, [...NEW_PASSPHRASE, CONSENT], offline);
    assertShown(printed, "vault", "5. Sign them");
    await platform.workstation.answer(signList, [PASSPHRASE, CONSENT], offline);
    for (const file of ["root-ca.pem", "root.crl"]) copyFileSync(join(offline, file), join(project, file));
    await signIntermediate(platform);
    await signServer(platform);
}

/** Runs a block of the manual, and answers what `portcullis sign` asks. */
export async function followSigning({ workstation }: Ground, commands: string): Promise<void> {
    for (const command of commandsOf(commands)) {
        if (command.includes("portcullis sign"))
            await workstation.answer(command, [["Passphrase of", INTERMEDIATE_PASSPHRASE], CONSENT]);
        else await workstation.run(command);
    }
}

async function signServer({ workstation }: Ground): Promise<void> {
    for (const command of commandsOf(block("start/vault", "5. Sign them", 1)))
        await workstation.answer(command, [CONSENT]);
}

export async function signIntermediate({ workstation }: Ground): Promise<void> {
    const { project } = workstation;
    const offline = join(project, "..", "offline");
    copyFileSync(join(project, "intermediate.csr"), join(offline, "intermediate.csr"));
    const [, sign = ""] = commandsOf(block("start/vault", "5. Sign them"));
    await workstation.answer(sign, [PASSPHRASE, CONSENT], offline);
    copyFileSync(join(offline, "intermediate-ca.pem"), join(project, "intermediate-ca.pem"));
}

/** The second `pulumi up`, from outside the VPC. The operator opens the tunnel when that run asks for it. */
export async function deployThroughTunnel({ workstation, holders, home, office }: Platform): Promise<void> {
    for (const [index, { publicKey }] of holders.holders.entries())
        workstation.write(`${HOLDERS[index]}.asc`, publicKey);
    workstation.place = home;
    await workstation.run(block("reference/topics/vault-on-aws", "A tunnel"));
    let hasEnded = false;
    const isWaiting = () => workstation.printed.includes("No answer from https://127.0.0.1:8200 yet");
    const openTunnel = async (): Promise<void> => {
        await pollUntil("the update waits for the tunnel", 20 * MINUTES, () => hasEnded || isWaiting());
        // The command fails until a node is running.
        const open = () =>
            workstation.run(block("reference/topics/vault-on-aws", "A tunnel", 1)).then(() => true);
        await pollUntil("the tunnel opens", 5 * MINUTES, () => hasEnded || open(), 5_000);
    };
    const update = workstation
        .run(block("start/vault", "6. Deploy the cluster"))
        .finally(() => (hasEnded = true));
    const [printed] = await Promise.all([update, openTunnel()]);
    assert.doesNotMatch(printed, /\[secret\]"\s*$/);
    assertShown(printed, "vault", "6. Deploy the cluster");
    await workstation.run("pulumi config rm address");
    workstation.place = office;
}

/** The recovery shares, as their holders read them. */
export async function decryptShares({ workstation, holders }: Platform): Promise<readonly string[]> {
    const printed = await workstation.run(
        commandsOf(block("start/vault", "6. Deploy the cluster")).at(-1) ?? "",
    );
    const encrypted = z.array(z.string()).parse(JSON.parse(printed));
    return Promise.all(
        holders.holders.map(async ({ decrypt }, index) => (await decrypt(encrypted[index] ?? "")).trim()),
    );
}

export async function signIssuer({ workstation }: Platform): Promise<void> {
    const [request = "", sign = "", up = ""] = commandsOf(block("start/vault", "7. Sign the issuer"));
    await workstation.run(request);
    await workstation.answer(sign, [CONSENT]);
    assertShown(await workstation.run(up), "vault", "7. Sign the issuer");
}

/** Has cert-manager issue the Gateway's certificate anew, and verifies it against the root with OpenSSL. */
export async function issueCertificate({ workstation, kubernetes: { client } }: Platform): Promise<Issued> {
    const secret = { apiVersion: "v1", kind: "Secret", ...CERTIFICATE };
    await client.remove(secret);
    // After Vault was away for long, cert-manager waits up to five minutes between its tries.
    await pollUntil("cert-manager has issued a certificate", 6 * MINUTES, async () => {
        if ((await client.read(secret)) !== undefined) return true;
        const objects = await Promise.all([
            client.read({ apiVersion: "cert-manager.io/v1", kind: "Certificate", ...CERTIFICATE }),
            client.read({ apiVersion: "cert-manager.io/v1", kind: "ClusterIssuer", name: "vault" }),
        ]);
        throw new Error(JSON.stringify(objects.map((object) => object?.status)));
    });
    const found = await issued(client, CERTIFICATE);
    workstation.write("leaf.pem", found.leaf);
    workstation.write("chain.pem", found.chain);
    await workstation.run(
        "openssl verify -x509_strict -purpose sslserver -verify_hostname harbor.priv.cloud.example.org -CAfile root-ca.pem -untrusted chain.pem leaf.pem",
    );
    return found;
}
