/** The package installed as users install it, from a tarball and from Git, in a project of its own: README's program works. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { startOutscaleEmulator } from "../../../emulators/outscale";
import { createOutscaleApi } from "../../../provider/outscale/api/client";
import { findPulumi } from "../../../tools/pulumi/cli";
import { PACKAGE_MANAGERS } from "../../../tools/services/shared/npm-package";
import { BACKUP_CONFIG } from "../../support/shared/backup-address";
import { configFor, OPENING, OUTSIDE } from "../../support/shared/deployment";
import { bringUp, installCommand, installIn } from "../../support/shared/installed-project";
import { foundOrSkip } from "../../support/shared/skip";
import { assertShown, readBlock } from "../../support/shared/pages";

const certificates = z.record(
    z.string(),
    z.object({ certificatePem: z.string(), privateKeyPem: z.string() }),
);

/** A machine for tests may have no name to commit by. */
const NAMED = {
    GIT_AUTHOR_NAME: "Release",
    GIT_AUTHOR_EMAIL: "release@example.org",
    GIT_COMMITTER_NAME: "Release",
    GIT_COMMITTER_EMAIL: "release@example.org",
};

describe("the package, installed", function () {
    this.timeout(600_000);
    const root = mkdtempSync(join(tmpdir(), "portcullis-install-"));
    const repository = join(root, "hosted.git");
    const sources = join(root, "sources");
    const [program] =
        /(?<=^```ts\n)[^`]*new AccountMfa\([^]*?(?=^```$)/m.exec(readFileSync("README.md", "utf8")) ?? [];

    before(() => {
        // The declarations take longest, and a quickstart's build leaves them out.
        if (!existsSync("dist/sdk/index.d.ts")) execFileSync("node", ["tools/build.mjs"]);
        execFileSync("git", ["init", "--quiet", "--bare", "--initial-branch=release", repository]);
        releaseTo(repository);
        // With what is not committed yet.
        const isSource = (path: string) => !["node_modules", "dist", ".git", ".portcullis"].includes(path);
        cpSync(".", sources, { recursive: true, filter: isSource });
        for (const args of ["init --quiet", "add --all", "commit --quiet --message=Sources"])
            execFileSync("git", args.split(" "), { cwd: sources, env: { ...process.env, ...NAMED } });
        execFileSync("npm", ["pack", "--ignore-scripts", "--pack-destination", root], { stdio: "pipe" });
    });

    after(() => {
        rmSync(root, { recursive: true, force: true });
    });

    const tarball = () => join(root, readdirSync(root).find((name) => name.endsWith(".tgz")) ?? "");
    const released = () => `git+file://${repository}#release`;

    for (const [manager, from, source] of [
        ["npm", "a tarball", tarball],
        ["npm", "Git", () => `git+file://${sources}`],
        ["pnpm", "Git", released],
        ["yarn 1", "a tarball", tarball],
    ] as const) {
        it(`brings README's program up with ${manager} from ${from}: a certificate opens the account, a key alone does not`, async function () {
            this.timeout(OPENING);
            assert.ok(program !== undefined, "README has a program with AccountMfa");
            const tools =
                manager === "npm" ? undefined : foundOrSkip(this, await PACKAGE_MANAGERS[manager]()).folder;
            const folder = join(root, `${manager} ${from}`.replaceAll(" ", "-"), "project");
            installIn(folder, installCommand(manager, from, source()), tools);
            writeFileSync(join(folder, "index.ts"), program);
            const bin = join(folder, "node_modules", ".bin");
            execFileSync(join(bin, "tsc"), ["--skipDefaultLibCheck"], { cwd: folder, stdio: "pipe" });
            const help = execFileSync(join(bin, "portcullis"), ["--help"], { encoding: "utf8" });
            assertShown(help, "install", "2. Check it");

            const emulator = await startOutscaleEmulator({
                directory: join(folder, ".."),
                sourceAddress: OUTSIDE,
            });
            try {
                const outputs = await bringUp(folder, await findPulumi(), {
                    ...configFor(emulator),
                    ...BACKUP_CONFIG,
                });
                const [certificate] = Object.values(certificates.parse(outputs.certificates));
                assert.ok(certificate);
                const { endpoint, accessKey, secretKey, region } = emulator;
                const caPem = readFileSync(emulator.caFile, "utf8");
                const keyAlone = createOutscaleApi({ endpoint, caPem, accessKey, secretKey, region });
                await assert.rejects(keyAlone.call("ReadApiAccessRules", {}), { status: 401, apiCode: "14" });
                await keyAlone.withOnlyCertificate(certificate).call("ReadApiAccessRules", {});
            } finally {
                await emulator.stop();
            }
        });
    }

    it("is installed by the guide's command, which the table has too", () => {
        const command = readBlock("docs/start/install.md", "1. Install the package", "sh", 1).trim();
        assert.equal(installCommand("npm", "a tarball", `./${basename(tarball())}`), command);
    });

    it("needs no install scripts if it is a release, as in the workflow for pull requests", () => {
        const folder = join(root, "release");
        const lock = `${installCommand("npm", "Git", released())} --package-lock-only`;
        installIn(folder, `${lock} && npm ci --ignore-scripts --allow-git=root`);
        const bin = join(folder, "node_modules", ".bin", "portcullis");
        assert.match(execFileSync(bin, ["--version"], { encoding: "utf8" }), /^\d+\.\d+/);
    });

    it("says what to do if its build tools are missing, as in a global installation from Git", () => {
        const { status, stderr } = spawnSync("node", ["tools/prepare.mjs"], {
            cwd: sources,
            env: { ...process.env, INIT_CWD: root },
            encoding: "utf8",
        });
        assert.equal(status, 1);
        assert.match(stderr, /Install a tarball instead/);
    });

    it("is released after the last one, also from a new clone", () => {
        const clone = join(root, "clone");
        execFileSync("git", ["clone", "--quiet", "--no-checkout", repository, clone]);
        const git = (...args: readonly string[]) =>
            execFileSync("git", args, { cwd: clone, encoding: "utf8", stdio: "pipe" });
        git("checkout", "--quiet", "--detach");
        git("branch", "--quiet", "--delete", "--force", "release");
        const tag = git("describe", "--tags").trim();
        assert.throws(() => {
            releaseTo(join(clone, ".git"));
        }, /is released already/);
        git("tag", "--delete", tag);
        releaseTo(join(clone, ".git"));
        git("push", "--quiet", "origin", "release");
        assert.equal(git("rev-list", "--count", "release").trim(), "2");
    });

    it("is not built by `npm ci` in a clone of one's own", () => {
        const env = { ...process.env, INIT_CWD: sources };
        execFileSync("node", ["tools/prepare.mjs"], { cwd: sources, env });
        assert.equal(existsSync(join(sources, "dist")), false);
    });
});

/** Commits the package as a release to a repository, which is not that of its sources. */
function releaseTo(repository: string): void {
    const env = { ...process.env, ...NAMED, GIT_DIR: repository };
    execFileSync("node", ["tools/release.mjs"], { env, stdio: "pipe" });
}
