/** Records this version's documented names, stored formats and Pulumi stacks in test/fixtures/, as the input of upgrade tests. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readPackageVersion } from "../cli/shared/version";
import { runPortcullis, startPortcullis } from "../test/support/shared/portcullis";
import { listDeclaredNames } from "../test/support/shared/releases/declared-names";
import { listGateStacks, recordGateStack } from "../test/support/shared/releases/gate-stacks";
import { recordStack } from "../test/support/shared/releases/recorded-stack";
import { recordReferencePrograms } from "../test/support/shared/releases/reference/record";
import { programsOf, releaseOf, releasesWith, type Release } from "../test/support/shared/releases/releases";
import { NAMES_FILE, recordShownNames } from "../test/support/shared/releases/shown-names";
import { recordStoredFormats } from "../test/support/shared/releases/stored-formats";
import { recordUnfinishedStack } from "../test/support/shared/releases/unfinished-stack";

/** Copies the previous release's test programs to the new release, unless it already has programs. */
function copyPrograms({ folder, name: releaseName }: Release): void {
    const previous = releasesWith("programs.ts").at(-1);
    if (previous === undefined || existsSync(join(folder, "programs.ts"))) return;
    mkdirSync(folder, { recursive: true });
    for (const fileName of ["programs.ts", "gates.ts", "components.ts", "root.pem"]) {
        const text = readFileSync(join(previous.folder, fileName), "utf8");
        // Only the first line names the release.
        writeFileSync(join(folder, fileName), text.replace(previous.name, releaseName));
    }
}

/**
 * Prepares the fixture stack `quorum`. Creates an emulated CloudHSM cluster and an operation that two people approve.
 * Starts an agent per approver, which signs the HSM's token for the operation. Returns a function that stops them.
 */
async function prepareQuorum(home: string): Promise<() => void> {
    const directory = join(home, "repository");
    mkdirSync(directory);
    // A detached process has no terminal, so it cannot prompt.
    const runOptions = { directory, detached: true };
    const portcullis = async (...args: readonly string[]): Promise<void> => {
        const { code, err } = await runPortcullis(args, runOptions);
        if (code !== 0) throw new Error(err);
    };
    const approverArgs = ["--approvers", "alice,bob,carol,dave"];
    await portcullis("emulate", "cloudhsm-cli", "--directory", "../hsm", ...approverArgs);
    cpSync(join(home, "hsm", "quorum.json"), join(directory, "quorum.json"));
    const operationPath = "operations/payments.json";
    const policyArgs = ["--policy", "quorum.json"];
    await portcullis(
        ...["propose", operationPath, "--create-user", "payments", "--role", "crypto-user", ...policyArgs],
        ...["--cluster", "cluster-likphkxygsn", "--requester", "admin"],
    );
    const approveArgs = (name: string): string[] => ["approve", ...policyArgs, "--key", `../hsm/${name}.key`];
    const approvers = ["alice", "bob"];
    for (const name of approvers) await portcullis(...approveArgs(name), operationPath, "--yes");
    const agents = approvers.map((name) => {
        const watchArgs = ["--watch", "../hsm/rendezvous", "--unattended", "--record", `../${name}.json`];
        return startPortcullis([...approveArgs(name), ...watchArgs], runOptions);
    });
    return () => {
        for (const { child } of agents) child.kill();
    };
}

async function main(): Promise<void> {
    const release = releaseOf(process.argv[2] ?? readPackageVersion());
    const { folder } = release;
    copyPrograms(release);
    writeFileSync(join(folder, "commit.txt"), execFileSync("git", ["rev-parse", "HEAD"]));
    await recordShownNames(release);
    // Each line names a resource. Lines that start with "was " are aliases (former names), and are not recorded.
    const names = listDeclaredNames(release).filter((line) => !line.startsWith("was "));
    writeFileSync(join(folder, "declared.txt"), `${names.join("\n")}\n`);
    // OWN_KEY is the test accounts' first access key. ON_PLUGIN names the stacks that use the native plugin.
    const { PROGRAMS, ENVIRONMENT, OWN_KEY, ON_PLUGIN = [] } = programsOf(release);
    for (const [name, program] of Object.entries(PROGRAMS)) {
        await recordStack({
            program,
            folder: join(folder, "stacks", name),
            environment: ENVIRONMENT,
            isOnPlugin: ON_PLUGIN.includes(name),
            accessKey: OWN_KEY,
            prepare: name === "quorum" ? prepareQuorum : undefined,
        });
        console.log(`Recorded the stack ${name}.`);
    }
    for (const stack of listGateStacks(release)) {
        await recordGateStack(stack);
        console.log(`Recorded the stack ${stack.name}.`);
    }
    await recordUnfinishedStack(release);
    console.log("Recorded the stack unfinished.");
    await recordStoredFormats(release);
    await recordReferencePrograms(release);
    // Only the last release's programs must keep working.
    for (const earlier of releasesWith(NAMES_FILE).slice(0, -1))
        for (const name of [NAMES_FILE, "reference"]) rmSync(join(earlier.folder, name), { recursive: true });
    console.log(`Everything is in ${folder}.`);
}

void main();
