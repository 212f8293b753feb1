/** Checks during preview that an AWS profile's `credential_process` command can run on the deploying machine. */
import type { CheckFailure } from "../../engine/resource";
import { findWordProblem } from "./command-line";
import { findProgram, type Machine } from "../../shared/files/find-program";
import { locateGlobalScript } from "./command-path";
import { nameArgument } from "../../shared/text/naming";

export interface ProfileCommand {
    /** The program and its first arguments. */
    readonly program: readonly string[];
    /** The file paths in the command, by input name, with `~` expanded. */
    readonly files: Readonly<Record<string, string | undefined>>;
}

export function checkCommandOnMachine(
    { program, files }: ProfileCommand,
    machine: Machine,
): readonly CheckFailure[] {
    const pathsByProperty = [...program.map((word) => ["command", word] as const), ...Object.entries(files)];
    const pathFailures = pathsByProperty.flatMap(([property, path]) => {
        const problem = path === undefined ? undefined : findWordProblem(path, machine.platform);
        if (problem === undefined) return [];
        const hint =
            property === "command"
                ? ` Move the project, or set ${nameArgument("command")} to another installation.`
                : "";
        return [{ property, reason: `The path ${path} cannot be used in a profile. ${problem}${hint}` }];
    });
    if (machine.platform !== "win32") return pathFailures;
    return [...pathFailures, ...checkWindowsShim(program, machine), ...checkWindowsAskpass(files.askpass)];
}

/** Refuses a command that npm installed as `<name>.cmd`. The AWS CLI uses no shell, so it finds only `<name>.exe`. */
function checkWindowsShim([name = ""]: readonly string[], machine: Machine): readonly CheckFailure[] {
    if (/[\\/.]/.test(name) || findProgram(`${name}.exe`, machine) !== undefined) return [];
    const shim = findProgram(`${name}.cmd`, machine);
    if (shim === undefined) return [];
    const cliScript = locateGlobalScript(shim);
    const hint = machine.exists(cliScript) ? `, or set it to ${JSON.stringify(["node.exe", cliScript])}` : "";
    const reason = `On Windows, ${name} is the script ${shim}, which the AWS CLI does not find. Remove ${nameArgument("command")}${hint}.`;
    return [{ property: "command", reason }];
}

function checkWindowsAskpass(askpass: string | undefined): readonly CheckFailure[] {
    if (askpass === undefined || !/\.(?:bat|cmd|js|ps1|py|sh)$/i.test(askpass)) return [];
    const reason = "On Windows, a script cannot be the askpass program. Use an .exe file.";
    return [{ property: "askpass", reason }];
}
