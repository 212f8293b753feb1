/** Tells what a trust policy means by trying callers on it, so that two spellings compare as equal. */
import assert from "node:assert/strict";
import { z } from "zod";
import type { IamObjects } from "./iam";
import {
    GITLAB_MAIN,
    MAIN,
    OLDER_MAIN,
    OTHER_ACCOUNT,
    PULL_REQUEST,
    REPOSITORY,
    SIGN_IN,
    WORKFLOW,
} from "./policies";

const TEXTS = z.union([z.string().transform((text) => [text]), z.array(z.string())]);
const STATEMENT = z.strictObject({
    Sid: z.string().optional(),
    Effect: z.literal("Allow"),
    Principal: z.record(z.string(), TEXTS),
    Action: TEXTS,
    Condition: z.record(z.string(), z.record(z.string(), TEXTS)).default({}),
});

/** `principal`, `action`, and the condition keys. */
type Caller = Readonly<Record<string, string>>;

/** Replaces each trust policy with the callers that it admits. */
export function toMeaning({ providers, roles }: IamObjects): IamObjects {
    const callers = listCallers(providers);
    const entries = Object.entries(roles).map(([name, role]) => {
        const { Statement } = z.object({ Statement: z.array(STATEMENT) }).parse(role.trust);
        const admitted = callers.filter((caller) => Statement.some((each) => admits(each, caller)));
        assert.notEqual(admitted.length, 0, `${name} admits none of the callers`);
        return [name, { ...role, trust: admitted.map((caller) => Object.values(caller).join(" ")) }] as const;
    });
    return { providers, roles: Object.fromEntries(entries) };
}

/** STS refuses a token of another issuer or client before it reads the policy. */
function listCallers(providers: IamObjects["providers"]): readonly Caller[] {
    const tokens = Object.entries(providers).flatMap(([principal, { ClientIDList = [] }]) => {
        const host = principal.replace(/.*\//, "");
        const claims = {
            iss: [`https://${host}`],
            aud: ClientIDList,
            sub: [
                MAIN,
                OLDER_MAIN,
                PULL_REQUEST,
                GITLAB_MAIN,
                `${REPOSITORY}:environment:test`,
                "repo:other/shop:pull_request",
            ],
            job_workflow_ref: [`${WORKFLOW}@refs/heads/main`, "other"],
            namespace_id: ["12", "99"],
            project_id: ["34", "99"],
        };
        return Object.entries(claims).reduce<Caller[]>(
            (callers, [claim, values]) =>
                callers.flatMap((caller) =>
                    values.map((value) => ({ ...caller, [`${host}:${claim}`]: value })),
                ),
            [SIGN_IN, "sts:TagSession", "sts:SetSourceIdentity"].map((action) => ({ principal, action })),
        );
    });
    return [...tokens, { principal: OTHER_ACCOUNT, action: "sts:AssumeRole" }];
}

function admits({ Principal, Action, Condition }: z.infer<typeof STATEMENT>, caller: Caller): boolean {
    return (
        Object.values(Principal)
            .flat()
            .includes(caller.principal ?? "") &&
        Action.includes(caller.action ?? "") &&
        Object.entries(Condition).every(([operator, keys]) =>
            Object.entries(keys).every(([key, values]) =>
                holds(operator, values, caller[key] ?? assert.fail(`No caller has ${key}.`)),
            ),
        )
    );
}

function holds(operator: string, values: readonly string[], claim: string): boolean {
    const matches = (pattern: string) =>
        new RegExp(`^${pattern.replaceAll(".", "\\.").replaceAll("*", ".*")}$`).test(claim);
    switch (operator) {
        case "StringEquals":
        case "ForAllValues:StringEquals":
            return values.includes(claim);
        case "StringLike":
            return values.some(matches);
        case "StringNotLike":
            return !values.some(matches);
        default:
            return assert.fail(`The operator ${operator} is not known here.`);
    }
}
