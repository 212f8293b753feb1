/** Manages the folder in which a quickstart that runs with `--keep` leaves its program, stack and settings. */
import {
    copyFileSync,
    existsSync,
    mkdirSync,
    readFileSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { delimiter, dirname, join, relative, resolve } from "node:path";
import type { PulumiCli } from "../../pulumi/cli";
import { buildEngineEnvironment } from "../../pulumi/workspace";
import type { Connection } from "./emulator";
import { LOCKOUT_EDIT } from "../program";
import { BACKUP_ADDRESS, PROJECT, STACK } from "./deployment";
import type { QuickstartName } from "../quickstarts";

/** The OUTSCALE quickstart's folder, relative to the repository. */
export const OUTSCALE_FOLDER = ".portcullis/quickstart";
export const OUTSCALE_PROGRAM = `${OUTSCALE_FOLDER}/project/index.ts`;

/** Returns the folder of a quickstart other than OUTSCALE's. */
export function getKeepFolder(name: QuickstartName): string {
    return `${OUTSCALE_FOLDER}-${name}`;
}

export function getProgramPath(folder: string): string {
    return `${folder}/project/index.ts`;
}

/**
 * Empties the folder and writes the program `source` into it. If the user had edited the previous program, returns the
 * path of that program's backup.
 */
export function resetKeepFolder(source: string, folder = OUTSCALE_FOLDER): string | undefined {
    const backup = deleteKeepFolder(source, folder);
    writeProgram(source, folder);
    return backup;
}

export function writeProgram(source: string, folder: string): void {
    const program = getProgramPath(folder);
    mkdirSync(dirname(program), { recursive: true });
    writeFileSync(program, source);
}

/**
 * Deletes the folder. If the program differs from its original text `source`, first backs the program up and returns
 * the backup's path.
 */
export function deleteKeepFolder(source: string, folder: string): string | undefined {
    const program = getProgramPath(folder);
    const isEdited = existsSync(program) && readFileSync(program, "utf8") !== source;
    const backup = isEdited ? findFreeBackupPath(folder) : undefined;
    if (backup !== undefined) copyFileSync(program, backup);
    rmSync(folder, { recursive: true, force: true });
    return backup;
}

function findFreeBackupPath(folder: string): string {
    let number = 1;
    while (existsSync(`${folder}-earlier-${number}.ts`)) number += 1;
    return `${folder}-earlier-${number}.ts`;
}

/** Saves a copy of the program that was just deployed, which the `recover` command deploys again. */
export function saveDeployedProgram(): void {
    writeFileSync(DEPLOYED_PROGRAM, readFileSync(OUTSCALE_PROGRAM, "utf8"));
}

/** The copy of the last deployed program. */
export const DEPLOYED_PROGRAM = `${OUTSCALE_FOLDER}/project/.deployed.ts`;

/**
 * Writes the files that ordinary `pulumi` commands need: Pulumi.yaml, and an `env` file to source. `env` has mode 0600,
 * because it contains the emulated account's secret key. Also links `state.json` to the stack's state.
 */
export function writeSettings(connection: Connection, cli: PulumiCli): void {
    const folder = resolve(OUTSCALE_FOLDER);
    const settings = {
        ...buildEngineEnvironment(folder),
        OSC_ENDPOINT_API: connection.endpoint,
        OSC_CA_FILE: connection.caFile,
        OSC_REGION: connection.region,
        OSC_ACCESS_KEY: connection.accessKey,
        OSC_SECRET_KEY: connection.secretKey,
    };
    const searchPath = [join(folder, "bin"), dirname(cli.command), "$PATH"].join(delimiter);
    const lines = Object.entries(settings).map(([name, value]) => `export ${name}='${value}'`);
    writeFileSync(join(folder, "env"), `${lines.join("\n")}\nexport PATH="${searchPath}"\n`, { mode: 0o600 });
    writeFileSync(join(folder, "project", "Pulumi.yaml"), PULUMI_YAML);
    const stateLink = join(folder, "state.json");
    const statePath = join(folder, "backend", ".pulumi", "stacks", PROJECT, `${STACK}.json`);
    if (!existsSync(stateLink)) symlinkSync(relative(folder, statePath), stateLink);
}

const PULUMI_YAML = `name: ${PROJECT}
runtime:
  name: nodejs
  options:
    typescript: false
    nodeargs: "--import tsx"
main: index.ts
config:
  backupAddress: ${BACKUP_ADDRESS}/32
`;

/** The suggestions that are printed after `--keep`. The commands work unchanged from the repository's root. */
export const THINGS_TO_TRY = `Kept in ${OUTSCALE_FOLDER}; nothing is left running. Three things to try:

1. Lock yourself out. Open ${OUTSCALE_PROGRAM},
   and add this line below \`clients\`, so that only the pipeline has access:

     ${LOCKOUT_EDIT.line}

   Then preview. It is refused, and the account stays as it is:

     npm run quickstart preview

2. See who has access, and why:

     npx portcullis access explain --state ${OUTSCALE_FOLDER}/state.json

3. Recover from a lock-out. This deletes the certificate rules outside Pulumi,
   and repairs them from the backup address:

     npm run quickstart recover

When you have seen enough:

     rm -r ${OUTSCALE_FOLDER}
`;
