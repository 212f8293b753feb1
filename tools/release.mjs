// Commits the built package to the branch `release`, and tags it with its version. Nothing is pushed.
// An install from that branch needs no build. pnpm refuses to build Git dependencies, and npm takes a minute.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const BRANCH = "refs/heads/release";
const tempFolder = mkdtempSync(join(tmpdir(), "portcullis-release-"));
const packageFolder = join(tempFolder, "package");
/** The repository that gets the branch and the tag: the one in GIT_DIR if that is set, otherwise this one. */
const gitDir = execFileSync("git", ["rev-parse", "--absolute-git-dir"], { encoding: "utf8" }).trim();
const gitEnvironment = {
    ...process.env,
    GIT_DIR: gitDir,
    GIT_WORK_TREE: packageFolder,
    GIT_INDEX_FILE: join(tempFolder, "index"),
};

/** Runs Git with the built package as its work tree. */
function git(...args) {
    return execFileSync("git", args, { cwd: packageFolder, env: gitEnvironment, encoding: "utf8" }).trim();
}

/** Returns the commit that a ref points to, or undefined if the ref does not exist. */
function resolveCommit(ref) {
    try {
        return git("rev-parse", "--verify", "--quiet", `${ref}^{commit}`);
    } catch {
        return undefined;
    }
}

function release() {
    mkdirSync(packageFolder);
    const { version } = JSON.parse(readFileSync("package.json", "utf8"));
    const tag = `v${version}`;
    if (resolveCommit(`refs/tags/${tag}`) !== undefined) {
        throw new Error(
            `${tag} is released already. Raise the version: npm version --no-git-tag-version minor`,
        );
    }
    const packArgs = ["pack", "--json", "--ignore-scripts", "--pack-destination", tempFolder];
    const packOutput = execFileSync("npm", packArgs, {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "inherit"],
    });
    // `npm pack --json` prints an array in npm 10 and 11, and an object keyed by package name since npm 12.
    const [{ filename }] = Object.values(JSON.parse(packOutput));
    execFileSync("tar", ["-xzf", join(tempFolder, filename), "-C", packageFolder, "--strip-components=1"]);
    // With `scripts` in package.json, package managers would install the dev dependencies and try to build.
    const { scripts, devDependencies, ...manifest } = JSON.parse(
        readFileSync(join(packageFolder, "package.json"), "utf8"),
    );
    writeFileSync(join(packageFolder, "package.json"), `${JSON.stringify(manifest, null, 4)}\n`);
    // Git for Windows would otherwise change the line ends of the scripts and functions that users deploy.
    writeFileSync(join(packageFolder, ".gitattributes"), "* -text\n");

    // Describe the source checkout, not the repository that GIT_DIR may point to.
    const { GIT_DIR, ...env } = process.env;
    const describeArgs = ["describe", "--always", "--dirty", "--abbrev=40", "--exclude=*"];
    const sourceCommit = execFileSync("git", describeArgs, { env, encoding: "utf8" }).trim();
    git("add", "--all", "--force", ".");
    // In a new clone, `release` exists only as a remote-tracking branch.
    const remoteCommits = git("for-each-ref", "--format=%(objectname)", "refs/remotes/*/release");
    const previousRelease = resolveCommit(BRANCH) ?? (remoteCommits.split("\n")[0] || undefined);
    const parentArgs = previousRelease === undefined ? [] : ["-p", previousRelease];
    const message = `Release ${version}\n\nBuilt from ${sourceCommit}.`;
    const commit = git("commit-tree", git("write-tree"), ...parentArgs, "-m", message);
    git("update-ref", BRANCH, commit);
    git("tag", tag, commit);
    console.log(
        `Committed ${tag} to the branch release. To publish it: git push --atomic <remote> release ${tag}`,
    );
}

try {
    release();
} catch (error) {
    console.error(error.message);
    process.exitCode = 1;
} finally {
    rmSync(tempFolder, { recursive: true, force: true });
}
