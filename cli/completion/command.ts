/**
 * Defines `portcullis completion`, which prints a shell script that completes commands, options and their values. The
 * library for Commander, `@bomb.sh/tab`, starts Node at each Tab, and has no licence file, so it cannot be bundled.
 */
import { Argument, Command } from "commander";
import { withExamples } from "../shared/help";
import { buildBashScript } from "./bash";
import { collectCompletions, type Completions } from "./completions";
import { buildFishScript } from "./fish";
import { buildZshScript } from "./zsh";

const SCRIPT_BUILDERS: Readonly<Record<string, (completions: Completions) => string>> = {
    bash: buildBashScript,
    zsh: buildZshScript,
    fish: buildFishScript,
};

export function completionCommand(): Command {
    const command = new Command("completion")
        .summary("print a completion script for bash, zsh or fish")
        .description(
            "Print a completion script for your shell. Save it where the shell looks for it (create the folder if it " +
                "does not exist), and start a new shell.",
        )
        .addArgument(new Argument("<shell>", "shell").choices(Object.keys(SCRIPT_BUILDERS)))
        .action((shell: string, _options: unknown, { parent }: Command) => {
            if (parent !== null)
                process.stdout.write(SCRIPT_BUILDERS[shell]?.(collectCompletions(parent)) ?? "");
        });
    return withExamples(
        command,
        "portcullis completion bash \\\n> ~/.local/share/bash-completion/completions/portcullis",
        'portcullis completion zsh > "${fpath[1]}/_portcullis"',
        "portcullis completion fish > ~/.config/fish/completions/portcullis.fish",
    );
}
