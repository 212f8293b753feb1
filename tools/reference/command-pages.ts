/** Renders the reference pages of the `portcullis` commands and their exit codes, from the commands' own help. */
import { createProgram } from "../../cli/commands";
import { flattenCommands, getCommandPath, renderHelp } from "../../cli/shared/command-line";
import { renderTable } from "./markdown";

const HELP_WIDTH = 100;

export interface CommandInfo {
    readonly name: string;
    readonly summary: string;
    /** The help of the command, or of each subcommand, by the words that run it. */
    readonly helps: ReadonlyMap<string, string>;
}

export function readCommands(): readonly CommandInfo[] {
    return createProgram()
        .commands.filter((command) => command.name() !== "help")
        .map((command) => {
            const helps = flattenCommands(command)
                .filter(({ commands }) => commands.length === 0)
                .map((leaf) => {
                    // The pages must not depend on the terminal.
                    leaf.configureOutput({ getOutHelpWidth: () => HELP_WIDTH, getOutHasColors: () => false });
                    return [getCommandPath(leaf), renderHelp(leaf).trim()] as const;
                });
            return { name: command.name(), summary: command.summary(), helps: new Map(helps) };
        });
}

export function renderCommandPage({ name, helps }: CommandInfo): string {
    const title = `portcullis ${name}`;
    const described = new Set<string>();
    const sections = [...helps].flatMap(([path, help]) => [
        ...(path === title ? [] : [`## ${path}`]),
        `\`\`\`text\n${shortenHelp(help, described)}\n\`\`\``,
    ]);
    return [`# ${title}`, ...sections, ""].join("\n\n");
}

/** Only names the options that an earlier subcommand has described, and adds the others to `described`. */
function shortenHelp(help: string, described: Set<string>): string {
    const squeeze = (text: string): string => text.replaceAll(/\s+/g, " ");
    return help.replaceAll(/(?:^ {2}-.*\n?(?: {4,}.*\n?)*)+/gm, (group) => {
        const options = group.trimEnd().split(/\n(?= {2}-)/);
        const repeated = options.filter((option) => described.has(squeeze(option)));
        const fresh = options.filter((option) => !repeated.includes(option));
        for (const option of fresh) described.add(squeeze(option));
        const flags = repeated.map((option) => /--[\w-]+/.exec(option)?.[0]).join(", ");
        const lines = flags === "" ? fresh : [...fresh, `  As above: ${flags}`];
        return `${lines.join("\n")}${group.endsWith("\n") ? "\n" : ""}`;
    });
}

export function renderExitCodesPage(commands: readonly CommandInfo[]): string {
    const sections = commands
        .flatMap(({ helps }) => [...helps])
        .flatMap(([path, help]) => {
            const [, lines] = /^Exit codes:\n((?: {2}.*\n?)+)/m.exec(help) ?? [];
            if (lines === undefined) return [];
            const rows = lines
                .trim()
                .split("\n")
                .map((line) => line.trim().split(/ {2,}/));
            return [`## ${path}`, renderTable(["code", "meaning"], rows)];
        });
    return [
        "# Exit codes",
        "A command exits with 0 if it succeeds, and with 1 if it fails, refuses, or is used wrongly. These have further codes.",
        ...sections,
        "",
    ].join("\n\n");
}
