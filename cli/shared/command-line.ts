/** Runs a Commander program, and gives all its commands the same help format, usage errors and exit codes. */
import { constants } from "node:os";
import { styleText } from "node:util";
import { Option, type Command, type CommanderError } from "commander";
import { joinNames } from "../../provider/shared/text/join-names";
import { adviseIfFileError, getSystemCode } from "../../provider/shared/error-code";
import { argumentNames } from "../../provider/shared/text/naming";
import { shortenMessage } from "../../provider/shared/text/shorten";
import { escapeMultiline } from "../../provider/shared/text/escape-controls";
import { HELP_CONFIGURATION, formatEnvironmentHelp } from "./help";

/** Runs the command that `args` names. @throws Error with a message for the user; pass it to `reportFatalError` */
export async function runCommandLine(root: Command, args = process.argv.slice(2)): Promise<void> {
    process.stdout.off("error", exitOnStdoutError).on("error", exitOnStdoutError);
    for (const command of flattenCommands(root)) applyConventions(command);
    // An error about a flag's file also names the file, as in "--csr server.csr: …".
    const names: Record<string, string> = {};
    root.hook("preAction", (_root, command) => {
        for (const option of command.options.filter(({ flags }) => flags.endsWith("<file>")))
            names[`--${option.name()}`] =
                `--${option.name()} ${command.getOptionValue(option.attributeName())}`;
    });
    await argumentNames.run(names, () => root.parseAsync(args, { from: "user" }));
}

/** Exits silently, as on SIGPIPE, if a reader such as `head` closes the pipe. Prints any other error, and exits. */
function exitOnStdoutError(error: Error): void {
    // A command that has added its own listener handles the error itself.
    if (process.stdout.listenerCount("error") > 1) return;
    if (getSystemCode(error) !== "EPIPE") reportFatalError(error);
    process.exit(getSystemCode(error) === "EPIPE" ? 128 + constants.signals.SIGPIPE : 1);
}

/** Returns a command's complete help, as `--help` prints it. */
export function renderHelp(command: Command): string {
    const texts: string[] = [];
    applyConventions(command);
    command.configureOutput({ writeOut: (text) => texts.push(text) }).outputHelp();
    return texts.join("");
}

/** Prints an error and sets the exit code to 1. The process exits when its pending work is done. */
export function reportFatalError(error: unknown): void {
    process.exitCode = 1;
    const advice = adviseIfFileError(error);
    const message = (error instanceof Error ? error.message : String(error)) + (advice && `.${advice}`);
    const name = styleText("red", "portcullis:", { stream: process.stderr });
    process.stderr.write(`${name} ${escapeMultiline(shortenMessage(message))}\n`);
}

/** Returns the command and all its descendants. */
export function flattenCommands(command: Command): readonly Command[] {
    return [command, ...command.commands.flatMap(flattenCommands)];
}

/** Returns the full command, such as "portcullis access explain". */
export function getCommandPath(command: Command): string {
    return command.parent === null ? command.name() : `${getCommandPath(command.parent)} ${command.name()}`;
}

function applyConventions(command: Command): void {
    command
        .configureHelp(HELP_CONFIGURATION)
        .addHelpOption(new Option("-h, --help", "show this help").helpGroup("Options:"))
        .addHelpText("after", () => formatEnvironmentHelp(command))
        // Commander must not print usage errors: they are thrown below, and `reportFatalError` prints them.
        .configureOutput({ outputError: () => undefined })
        .exitOverride((error) => {
            // Returning lets Commander exit after it has printed the help or the version.
            if (HELP_OR_VERSION_CODES.includes(error.code)) return;
            const hint = `See \`${getCommandPath(command)} --help\`.`;
            throw new Error(`${describeUsageError(command, error)}\n${hint}`);
        });
}

const HELP_OR_VERSION_CODES = ["commander.help", "commander.helpDisplayed", "commander.version"];
const MISSING_INPUT_CODES = ["commander.missingMandatoryOptionValue", "commander.missingArgument"];

function describeUsageError(command: Command, { code, message }: CommanderError): string {
    if (!MISSING_INPUT_CODES.includes(code)) {
        const text = message.replace(/^error: /, "").replace(/\n(\(.*\))$/, " $1");
        return `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.)]$/.test(text) ? "" : "."}`;
    }
    // Commander's message names only the first missing input. It also omits unknown flags, although an unknown flag may
    // be a misspelling of a missing one.
    const unknownFlags = command.args.flatMap((word) => /^--\w[^=]*/.exec(word) ?? []);
    const unknownNote = unknownFlags.length === 0 ? "" : `Unknown: ${joinNames(unknownFlags)}. `;
    return `${unknownNote}Missing: ${joinNames(listMissingInputs(command))}.`;
}

/** Lists the required arguments and options that are missing. */
function listMissingInputs(command: Command): readonly string[] {
    const argumentCount = command.args.filter((word) => word === "-" || !word.startsWith("-")).length;
    return [
        ...command.registeredArguments
            .slice(argumentCount)
            .filter(({ required }) => required)
            .map((argument) => `<${argument.name()}>`),
        ...command.options
            .filter(({ mandatory }) => mandatory)
            .filter((option) => command.getOptionValue(option.attributeName()) === undefined)
            .map(({ flags }) => flags),
    ];
}
