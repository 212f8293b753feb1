/** Measures `portcullis review` on a large plan: against parsing it, and against a smaller plan. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ACCOUNT, declare, listSteps, toDocument } from "../test/support/review/plans";
import { MAIN } from "../test/support/shared/portcullis";
import type { Benchmark } from "./figure";
import { summarizePairs, timePairs } from "./pairs";
import type { Scope } from "./scope";

const [LARGE_COUNT, SMALL_COUNT] = [10_000, 2_500];
const ROUNDS = { atLeast: 7, atMost: 21, timeBudgetMs: 15_000 };
const PARSE_SCRIPT = 'JSON.parse(require("node:fs").readFileSync(0, "utf8"))';

const runNode = (file: string, ...args: string[]) =>
    promisify(execFile)("sh", ["-c", 'exec "$@" < "$0"', file, process.execPath, ...args]);

export const reviewSpeed: Benchmark = {
    name: `review-${LARGE_COUNT}`,
    goal: { atMost: 3 },
    async measure(scope) {
        const { file, runReview } = await preparePlan(scope, LARGE_COUNT);
        return summarizePairs(await timePairs(runReview, () => runNode(file, "-e", PARSE_SCRIPT), ROUNDS));
    },
};

export const reviewGrowth: Benchmark = {
    name: "review-growth",
    goal: { atMost: LARGE_COUNT / SMALL_COUNT },
    async measure(scope) {
        const [large, small] = [await preparePlan(scope, LARGE_COUNT), await preparePlan(scope, SMALL_COUNT)];
        return summarizePairs(await timePairs(large.runReview, small.runReview, ROUNDS));
    },
};

/** Writes a plan of roles, policies, attachments and queues, in which one policy of a hundred is edited. */
async function preparePlan(scope: Scope, resourceCount: number) {
    const assumeRolePolicy = toDocument({
        Action: "sts:AssumeRole",
        Principal: { Service: "ec2.amazonaws.com" },
    });
    const declareAll = (edited: string) =>
        Array.from({ length: resourceCount / 4 }, (_, index) => {
            const [name, Action] = [`app-${index}`, index % 100 === 0 ? edited : "s3:GetObject"];
            return [
                declare("aws:iam/role", name, { name, assumeRolePolicy }),
                declare("aws:iam/policy", name, { name, policy: toDocument({ Action, Resource: "*" }) }),
                declare("aws:iam/rolePolicyAttachment", name, {
                    role: name,
                    policyArn: `${ACCOUNT}:policy/${name}`,
                }),
                declare("aws:sqs/queue", name, { name }),
            ];
        }).flat();
    const file = join(scope.createFolder(), "plan.json");
    const steps = listSteps(declareAll("s3:GetObject"), declareAll("s3:*"));
    writeFileSync(file, JSON.stringify({ steps, changeSummary: {} }, undefined, 4));
    const runReview = () => runNode(file, MAIN, "review");
    const { stdout } = await runReview();
    if (!stdout.includes(`${Math.ceil(resourceCount / 400)} gain access`))
        throw new Error(`The review does not have every role:\n${stdout}`);
    return { file, runReview };
}
