/**
 * Runs the default quickstart. It deploys examples/outscale to an emulated account, shows who gains and loses
 * access, and shows that a change which would lock the operator out is refused.
 */
import { readFileSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { createProgress, formatElapsed, type Progress } from "../../progress";
import { parseClientCertificates, isAdmitted, createAccountClient, describeAccessRules } from "./account";
import { buildAndFindPulumi } from "../setup";
import { withDeployment, type Deployment } from "./deployment";
import {
    OUTSCALE_FOLDER,
    OUTSCALE_PROGRAM,
    resetKeepFolder,
    saveDeployedProgram,
    THINGS_TO_TRY,
    writeSettings,
} from "./keep-folder";
import { withCleanup } from "../cleanup";
import { LOCKOUT_EDIT, runPulumiProgram, insertLine } from "../program";
import { expectRefusal, formatProgram, print } from "../steps";

const EXAMPLE_PROGRAM = "examples/outscale/index.ts";

const NEXT_STEPS = `Next:
  play with it             npm run quickstart -- --keep
  use your own account     docs/start/outscale.md
  see the other parts      npm run quickstart -- --help
`;

export async function runOutscaleQuickstart(keep: boolean): Promise<void> {
    const startTime = performance.now();
    const progress = createProgress(process.stderr);
    const cli = await buildAndFindPulumi(progress);

    const runInFolder = (directory: string, program: string): Promise<void> =>
        withDeployment({ directory, temporary: true, program, cli, progress }, async (deployment) => {
            await runSteps(deployment, progress, program);
            if (!keep) return;
            saveDeployedProgram();
            writeSettings(deployment.connection, cli);
        });
    if (keep) {
        const backupPath = resetKeepFolder(readFileSync(EXAMPLE_PROGRAM, "utf8"));
        // Print the backup's path before deploying, in case the user interrupts the run.
        if (backupPath !== undefined) print(`Your previous program is now ${backupPath}.`);
        await runInFolder(resolve(OUTSCALE_FOLDER), OUTSCALE_PROGRAM).catch((error: unknown) => {
            rmSync(OUTSCALE_FOLDER, { recursive: true, force: true });
            throw error;
        });
    } else await withCleanup((directory) => runInFolder(directory, EXAMPLE_PROGRAM));
    print(`Done in ${formatElapsed(performance.now() - startTime)}.\n`);
    print(keep ? THINGS_TO_TRY : NEXT_STEPS);
}

/** Runs the quickstart's steps, and throws at the first unexpected result. */
async function runSteps({ stack, connection }: Deployment, progress: Progress, program: string) {
    const keyOnlyClient = createAccountClient(connection);
    print(formatProgram(readFileSync(program, "utf8")));

    progress.step("pulumi preview");
    const preview = await stack.preview();
    progress.done(`pulumi preview: ${preview.changes.create ?? 0} to create`);
    print(`\n${preview.diagnostics.map(({ message }) => message).join("\n")}\n`);
    progress.step("pulumi up");
    const { outputs } = await stack.up();
    progress.done("pulumi up");
    const certificate = parseClientCertificates(outputs).get("operator");
    if (certificate === undefined) throw new Error("The program has issued no certificate for the operator.");
    const operatorClient = createAccountClient(connection).withOnlyCertificate(certificate);
    const rulesAfter = await describeAccessRules(operatorClient);

    print("\nThe account's rules now admit:");
    for (const rule of rulesAfter) print(`  ${rule}`);
    print("");
    if (await isAdmitted(keyOnlyClient))
        throw new Error("A call with key and secret alone was accepted: the account is still open.");
    print("Tried with the key alone:             refused (HTTP 401)");
    if (!(await isAdmitted(operatorClient))) throw new Error("The operator's certificate was refused.");
    print("Tried with the key and certificate:   accepted");

    progress.step("pulumi preview, once more");
    const secondPreview = await stack.preview();
    const changes = Object.entries(secondPreview.changes).filter(([operation]) => operation !== "same");
    if (changes.length > 0)
        throw new Error(`The second preview still has changes: ${JSON.stringify(changes)}.`);
    progress.done("pulumi preview, once more: no change");

    print("\nNow somebody adds a line to the program, which locks the operator out:");
    print(`\n  ${LOCKOUT_EDIT.line}\n`);
    const lockoutProgram = () =>
        Promise.resolve(runPulumiProgram(program, (source) => insertLine(source, LOCKOUT_EDIT)));
    progress.step("pulumi preview, with that line");
    const reason = await expectRefusal(stack.preview({ program: lockoutProgram }), /lock(ed)?[- ]out/i);
    progress.done("pulumi preview, with that line: refused, as expected");
    print(`${reason}\n`);
    if ((await describeAccessRules(operatorClient)).join() !== rulesAfter.join())
        throw new Error("The refused preview has changed the account's rules.");
}
