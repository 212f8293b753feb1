/** Runs a named quickstart (any but OUTSCALE's): builds the package, runs the steps, and cleans up. */
import { once } from "node:events";
import { resolve } from "node:path";
import { createProgress, formatElapsed } from "../progress";
import { buildAndFindPulumi } from "./setup";
import {
    getKeepFolder,
    resetKeepFolder,
    getProgramPath,
    deleteKeepFolder,
    writeProgram,
} from "./outscale/keep-folder";
import { withCleanup } from "./cleanup";
import { QUICKSTARTS, type QuickstartName } from "./quickstarts";
import { isFolderInUse } from "./stack";
import { formatProgram, print, type Quickstart, type SuggestedEdit } from "./steps";

/** Each quickstart is loaded on demand, because it imports the test servers that it needs. */
const LOADERS = {
    ssh: () => import("./stories/ssh.js"),
    credentials: () => import("./stories/credentials.js"),
    vault: () => import("./stories/vault.js"),
    gateway: () => import("./stories/gateway.js"),
    cloudhsm: () => import("./stories/cloudhsm.js"),
} satisfies Record<QuickstartName, () => Promise<Quickstart>>;

/** With `keep`, the quickstart runs until Ctrl-C, in a fixed folder where the user can edit its program. */
export async function runQuickstart(name: QuickstartName, keep: boolean): Promise<void> {
    const keepFolder = getKeepFolder(name);
    if (keep && isFolderInUse(keepFolder))
        throw new Error(
            `${keepFolder} is in use by another terminal. Stop that quickstart first, with Ctrl-C there.`,
        );
    const startTime = performance.now();
    const progress = createProgress(process.stderr);
    const cli = await buildAndFindPulumi(progress);
    const { readSource, runSteps, suggestedEdit }: Quickstart = await LOADERS[name]();
    const cleanUpKeepFolder = (): void => {
        if (keep) reportBackup(deleteKeepFolder(readSource(), keepFolder));
    };
    await withCleanup(async (tempFolder, interruption) => {
        const directory = resolve(keep ? keepFolder : tempFolder);
        if (keep) reportBackup(resetKeepFolder(readSource(), keepFolder));
        else writeProgram(readSource(), directory);
        const program = getProgramPath(directory);
        print(formatProgram(readSource()));
        await runSteps({ directory, program, keepsRunning: keep, cli, progress, print });
        print(`\nDone in ${formatElapsed(performance.now() - startTime)}.\n`);
        if (!keep) return;
        print(formatSuggestion(name, suggestedEdit));
        await once(interruption, "abort");
    }, cleanUpKeepFolder);
    print(`Next:
  play with it       npm run quickstart ${name} -- --keep
  use it             ${QUICKSTARTS[name].page}
  see other parts    npm run quickstart -- --help
`);
}

/** Says where a program that the user had edited was backed up, if there was one. */
function reportBackup(file: string | undefined): void {
    if (file !== undefined) print(`Your edited program was saved as ${file}.`);
}

function formatSuggestion(name: QuickstartName, { original, replacement, outcome }: SuggestedEdit): string {
    return `It runs until Ctrl-C, which stops everything. Until then, the program is
${getProgramPath(getKeepFolder(name))}. In place of

     ${original}

write

     ${replacement}

and preview that in another terminal:

     npm run quickstart ${name} preview

${outcome}
\`up\` and \`destroy\` work as well.
`;
}
