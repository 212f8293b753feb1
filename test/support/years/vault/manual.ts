/** Follows sections of the manual: runs their commands, and does what the text between them says. */
import assert from "node:assert/strict";
import { readOutageTokens } from "../../pki/outage";
import { shellBlocks } from "../../shared/pages";
import type { Platform } from "./platform";
import type { Servers } from "./program";

const GUIDE = "docs/start/vault.md";
const LEAKS = "docs/emergency/leaked.md";

/** @param index which of the section's blocks. Default: all. */
function readCommands(page: string, heading: string, index?: number): string {
    const blocks = shellBlocks(page, heading);
    return index === undefined ? blocks.join("") : (blocks[index] ?? assert.fail(`${heading} has changed.`));
}

export async function createAuthorities(
    platform: Platform,
    waitAfterRoot: () => Promise<void>,
): Promise<void> {
    await platform.run(readCommands(GUIDE, "4. Request the certificates"));
    const [root = "", ...others] = readCommands(GUIDE, "5. Sign them").split("\n");
    await platform.run(root);
    await waitAfterRoot();
    await platform.run(others.join("\n"));
}

export async function deployCluster(platform: Platform, servers: Servers): Promise<void> {
    if (servers === "outside") {
        await platform.up();
        platform.installTls();
    }
    platform.args.servers = servers;
    await platform.up();
    await platform.run(readCommands(GUIDE, "7. Sign the issuer"));
    platform.installRoots();
    platform.renewLeaf();
}

/** @param step 0 is the visit to the offline machine */
export async function changeRoot(platform: Platform, step: 0 | 1 | 2 | 3): Promise<void> {
    await platform.run(readCommands("docs/operate/pki.md", "A new root", step));
    if (step === 3) await platform.run("mv root-key.pem former/\nmv root-2-key.pem root-key.pem");
}

export function giveVaultTheLists(platform: Platform): Promise<void> {
    return platform.run(readCommands(LEAKS, "Give Vault the CRLs"));
}

const LEAK_HEADINGS = { server: "The server's key", issuer: "The issuer", intermediate: "The intermediate" };

/** For the intermediate, the page gives the steps of the planned rotation in another order. */
export function readLeakCommands(tier: keyof typeof LEAK_HEADINGS): string {
    if (tier !== "intermediate") return readCommands(LEAKS, LEAK_HEADINGS[tier]);
    const step = (index: number) => readCommands("docs/operate/pki.md", "Rotate the intermediate CA", index);
    return `${step(0)}${step(1)}${step(3)}rm former.crl\n${step(2)}`;
}

/** Ends before "Give Vault the CRLs", which must wait until the servers have their new certificate. */
export async function replaceLeakedKey(platform: Platform, tier: keyof typeof LEAK_HEADINGS): Promise<void> {
    const { args } = platform;
    args.generations[tier] += 1;
    await platform.run(readLeakCommands(tier), async () => {
        const { error } = await platform.tryUp({ withPreview: true });
        if (error === undefined) return;
        assert.notEqual(tier, "server", error);
        args.allowOutage = readOutageTokens(error);
        assert.equal((await platform.tryUp()).error, undefined);
        args.allowOutage = [];
        platform.renewLeaf();
    });
}

export const FILES = { root: "root-ca", intermediate: "intermediate-ca", server: "vault", issuer: "issuer" };

/** Exports a request, and signs it with the guide's command. */
export async function signRequest(platform: Platform, tier: string): Promise<void> {
    const lines = shellBlocks(GUIDE).join("").replaceAll("\\\n", "").split("\n");
    const signing = lines.find((line) => line.includes(`csr --tier ${tier} `)) ?? "";
    const [, request = "", out = ""] = /--csr (\S+).* --out (\S+)/.exec(signing) ?? assert.fail(tier);
    const exporting = lines.find((line) => line.endsWith(`> ${request}`));
    // During a change of root, the new root's key still has its first name.
    const isMoving =
        platform.folder.list("root-2-key.pem").length > platform.folder.list("root-2.pem").length;
    await platform.run(
        [exporting, `rm ${out}`, isMoving ? signing.replace("root-key", "root-2-key") : signing].join("\n"),
    );
}
