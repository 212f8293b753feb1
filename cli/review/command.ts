/** Defines `portcullis review`, which prints who gains and loses access by the plan of any Pulumi stack. */
import { Command } from "commander";
import { parsePlanText } from "../../provider/review/plan-text";
import { reviewPlan } from "../../provider/review/review-plan";
import { decideVerdict } from "../../provider/review/verdict";
import { PortcullisError } from "../../provider/shared/errors";
import { readStandardInput } from "../../provider/shared/input/file-text";
import { LIMITS } from "../../provider/shared/input/limits";
import { escapeMultiline } from "../../provider/shared/text/escape-controls";
import { withExamples, withTable } from "../shared/help";
import { formatReview, toJson } from "./text";

const PIPE = "pulumi preview --json --show-sames | portcullis review";

interface ReviewFlags {
    readonly json?: true;
    readonly check?: true;
}

export function createReviewCommand(): Command {
    const command = new Command("review")
        .summary("show who gains and loses access by a preview")
        .description(
            "Show who gains and loses access by the plan of any Pulumi stack, read from standard input. It needs no credentials.",
        )
        .option("--json", "print the verdict and the rows as JSON")
        .option("--check", "fail if somebody gains access, or if a change could not be read")
        .action(printReview);
    withExamples(command, PIPE, "portcullis review --check < plan.json");
    return withTable(command, "Exit codes:", [
        ["0", "the plan was reviewed"],
        ["1", "the preview failed, or the input is no plan"],
        ["20", "with --check: somebody gains access, or a gate is removed"],
        ["21", "with --check: a change could not be read"],
    ]);
}

async function printReview({ json, check }: ReviewFlags): Promise<void> {
    const plan = process.stdin.isTTY ? undefined : parsePlanText(await readStandardInput(LIMITS.state));
    if (plan === undefined)
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "Standard input is not the whole JSON of one preview.",
            remedy: `Run \`${PIPE}\`.`,
        });
    const review = reviewPlan(plan);
    const verdict = decideVerdict(review);
    process.stdout.write(
        `${json ? JSON.stringify(toJson(review, verdict)) : escapeMultiline(formatReview(review, verdict))}\n`,
    );
    if (verdict.verdict !== "passed") process.exitCode = 1;
    else if (check && (verdict.gains || verdict.removedGates)) process.exitCode = 20;
    else if (check && !verdict.complete) process.exitCode = 21;
}
