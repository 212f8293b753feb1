/** Defines the `portcullis` program and its subcommands. */
import { Command } from "commander";
import { locatePage } from "../provider/shared/manual";
import { createAccessCommand } from "./outscale/access/command";
import { approveCommand } from "./cloudhsm/approve/command";
import { createCommentCommand } from "./fleet/comment";
import { completionCommand } from "./completion/command";
import { credentialsCommand } from "./aws/credentials/command";
import { emulateCommand } from "./emulate";
import { createFleetCommand } from "./fleet/fleet";
import { pluginCommand } from "./plugin/command";
import { proposeCommand } from "./cloudhsm/propose/command";
import { rebuildCommand } from "./vault/snapshot/rebuild/command";
import { createReviewCommand } from "./review/command";
import { runCommandLine } from "./shared/command-line";
import { signCommand } from "./pki/sign/command";
import { snapshotCommand } from "./vault/snapshot/command";
import { sshCommand } from "./ssh/command";
import { createStatusCommand } from "./status/command";
import { readPackageVersion } from "./shared/version";
import { withExamples, withTable } from "./shared/help";

export async function runProgram(): Promise<void> {
    const [, , name = ""] = process.argv;
    if (/^(?:(?:log|sign)-?(?:in|out)|auth)$/.test(name)) {
        throw new Error(
            `Unknown command '${name}'. \`portcullis credentials\` signs in to AWS, and \`portcullis credentials forget\` deletes its sessions.\nSee \`portcullis credentials --help\`.`,
        );
    }
    await runCommandLine(createProgram());
}

export function createProgram(): Command {
    const program = new Command("portcullis")
        .description("Manage access to your cloud accounts, SSH hosts, Vault and CloudHSM.")
        .version(readPackageVersion(), "-V, --version", "print the version")
        .commandsGroup("Access:")
        .addCommand(createReviewCommand())
        .addCommand(createStatusCommand())
        .addCommand(createAccessCommand())
        .commandsGroup("AWS and machines:")
        // Listed only for help and completion: main.ts runs `credentials` directly.
        .addCommand(credentialsCommand())
        .addCommand(sshCommand())
        .commandsGroup("Vault:")
        // `rebuild` is added here to keep it out of the standalone program of the snapshot jobs.
        .addCommand(snapshotCommand().addCommand(rebuildCommand()))
        .addCommand(signCommand())
        .commandsGroup("CloudHSM:")
        .addCommand(proposeCommand())
        .addCommand(approveCommand())
        .commandsGroup("Pulumi:")
        .addCommand(createCommentCommand())
        .addCommand(createFleetCommand())
        .addCommand(pluginCommand())
        .commandsGroup("Try it:")
        .addCommand(emulateCommand())
        .commandsGroup("Help:")
        .addCommand(completionCommand())
        .addCommand(createHelpCommand());
    withExamples(
        program,
        "pulumi stack export | portcullis access explain --state -",
        "portcullis help access explain",
    );
    withTable(program, "Exit codes:", [
        ["0", "success"],
        ["1", "failed, refused or wrong usage"],
        ["2 to 12", "see the help of `credentials` and of each `ssh` command"],
        ["20, 21", "see the help of `review` and of `status`"],
    ]);
    return program.addHelpText("after", `\nDocumentation: ${locatePage("docs/README.md")}`);
}

/** Replaces Commander's help command, which cannot show nested commands such as `access explain`. */
function createHelpCommand(): Command {
    const command = new Command("help")
        .summary("show the help of a command")
        .description("Show the help of a command.")
        .argument("[command...]", "the name of the command, such as access explain")
        .action((words: readonly string[], _options: unknown, { parent }: Command) => {
            const target = words.reduce<Command | null | undefined>(
                (current, word) => current?.commands.find((child) => child.name() === word),
                parent,
            );
            if (!target) throw new Error(`Unknown command '${words.join(" ")}'. See \`portcullis --help\`.`);
            target.help();
        });
    return withExamples(command, "portcullis help access explain");
}
