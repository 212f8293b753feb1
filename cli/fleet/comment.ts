/** `portcullis comment`: turns the plan of a preview into a pull request comment. */
import { Command, Option } from "commander";
import { PortcullisError } from "../../provider/shared/errors";
import { readStandardInput } from "../../provider/shared/input/file-text";
import { LIMITS } from "../../provider/shared/input/limits";
import { withExamples } from "../shared/help";
import { findProjectName } from "../../sdk/plugin/project";
import { formatPreviewComment, judgePreview, type Preview } from "./preview-comment";

interface CommentFlags {
    readonly stack: string;
    readonly outcome?: Preview["outcome"];
    readonly json?: true;
    readonly verdict?: true;
}

export function createCommentCommand(): Command {
    const command = new Command("comment")
        .summary("turn a preview into a pull request comment")
        .description(
            "Turn the output of `pulumi preview --json --show-sames`, read from standard input, into a pull request comment in GitHub's Markdown.",
        )
        .requiredOption("--stack <name>", "name of the stack")
        .addOption(
            new Option("--outcome <outcome>", "how the preview ended; default: read from its output").choices(
                ["success", "failure"],
            ),
        )
        .option("--json", 'print JSON for GitHub\'s API: { "body": … }')
        .addOption(
            new Option("--verdict", "print the verdict and the counts as JSON, and no comment").conflicts(
                "json",
            ),
        )
        .action(printComment);
    return withExamples(
        command,
        "portcullis comment --stack prod < plan.json",
        "portcullis comment --stack prod --json < plan.json | \\\n" +
            "gh api repos/{owner}/{repo}/issues/1/comments --input -",
        "portcullis comment --stack prod --verdict < plan.json | \\\njq -e '.changesAccess == false'",
    );
}

async function printComment({ stack, outcome, json, verdict }: CommentFlags): Promise<void> {
    if (process.stdin.isTTY) {
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "Standard input is a terminal.",
            remedy: "Redirect the preview's output to it: portcullis comment … < plan.json",
        });
    }
    const output = await readStandardInput(LIMITS.state);
    const preview = { stack, outcome, output, localProject: findProjectName(process.cwd()) };
    if (verdict === true) {
        process.stdout.write(`${JSON.stringify(judgePreview(preview))}\n`);
        return;
    }
    const body = formatPreviewComment(preview);
    process.stdout.write(json === true ? `${JSON.stringify({ body })}\n` : body);
}
