/**
 * What roles did, held against their policies by a simulator of IAM, which knows conditions as well: whether each call was
 * allowed, and which rights none of them needed. All is judged at once, for the simulator takes a second to start.
 */
import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import type { PolicyDocument } from "../../../components/shared/aws/policies";
import type { AuthorizationRequest } from "../../../tools/services/aws/aws-json";
import { REGION } from "../../../tools/services/aws/moto-calls";
import { simulate, type Attempt, type Simulator } from "../../oracles/aws/iam-simulate";
import type { HeldRole } from "./held-roles";

/** What a call comes to in IAM: itself with its context, and what the service does in the caller's name. */
export type Attempted = Omit<Attempt, "principal" | "identityPolicy">;
export type AskedCall = Pick<AuthorizationRequest, "permission" | "resource" | "accessKeyId">;

export interface UsedRights {
    /** Calls that IAM would refuse, `<action> <resource>`. */
    readonly refused: readonly string[];
    /** Rights without which all that was done would be allowed just the same, `<statement> <action>`. */
    readonly needless: readonly string[];
}

export class Usage {
    /** Permissions that emulated services refuse for the time being, whatever the policies say. */
    public readonly withheld = new Set<string>();
    private readonly calls: AskedCall[] = [];

    /** @param record where moto writes what it is asked */
    constructor(
        private readonly simulator: Simulator,
        private readonly record: string,
        private readonly attemptsOf: (call: AskedCall) => readonly Attempted[],
    ) {}

    /** For emulated services: notes the call. */
    public readonly authorize = (call: AskedCall): boolean => {
        if (this.withheld.has(call.permission)) return false;
        this.calls.push(call);
        return true;
    };

    /** @throws Error where the role did nothing at all */
    public async of({ arn, policy, accessKeyId }: HeldRole): Promise<UsedRights> {
        const calls = [...this.calls, ...motoCalls(this.record)].filter(
            (call) => call.accessKeyId === accessKeyId,
        );
        const own = calls.flatMap((call) => this.attemptsOf(call));
        const attempts = [...new Map(own.map((each) => [JSON.stringify(each), each])).values()];
        if (attempts.length === 0) throw new Error("The role did nothing.");
        const rights = policy.Statement.flatMap(({ Sid, Action }) =>
            Action.map((action) => ({ Sid, action })),
        );
        const trials = rights.flatMap(({ Sid, action }) =>
            attempts
                .filter((attempt) => attempt.action === action)
                .map((attempt) => ({
                    right: `${Sid} ${action}`,
                    attempt,
                    but: without(policy, Sid, action),
                })),
        );
        const verdicts = await this.allows([
            ...attempts.map((attempt) => ({ ...attempt, principal: arn, identityPolicy: policy })),
            ...trials.map(({ attempt, but }) => ({ ...attempt, principal: arn, identityPolicy: but })),
        ]);
        const needed = new Set(
            trials.flatMap(({ right }, index) => (verdicts[attempts.length + index] === true ? [] : [right])),
        );
        return {
            refused: attempts.flatMap(({ action, resource }, index) =>
                verdicts[index] === true ? [] : [`${action} ${resource}`],
            ),
            needless: rights
                .map(({ Sid, action }) => `${Sid} ${action}`)
                .filter((right) => !needed.has(right)),
        };
    }

    /** Which of these calls the role may make, `<permission> <resource>`. */
    public async allowed(
        { arn, policy, accessKeyId }: HeldRole,
        calls: readonly (readonly [permission: string, resource: string])[],
    ): Promise<readonly string[]> {
        const attempts = calls.flatMap(([permission, resource]) => {
            const [attempt] = this.attemptsOf({ permission, resource, accessKeyId });
            return attempt === undefined ? [] : [{ ...attempt, principal: arn, identityPolicy: policy }];
        });
        const verdicts = await this.allows(attempts);
        return calls.filter((_call, index) => verdicts[index] !== false).map((call) => call.join(" "));
    }

    private async allows(attempts: readonly Attempt[]): Promise<readonly boolean[]> {
        const told = attempts.map((attempt) => ({
            ...attempt,
            // IAM knows it with every call; policies of keys ask for it.
            context: { ...attempt.context, "aws:PrincipalArn": attempt.principal },
        }));
        const verdicts = await simulate(this.simulator, told);
        const odd = verdicts.find((verdict) => verdict.startsWith("no such attempt"));
        if (odd !== undefined) throw new Error(odd);
        return verdicts.map((verdict) => verdict === "Allowed");
    }
}

/** The policy without one action of one statement. */
function without({ Statement, ...rest }: PolicyDocument, sid: string, action: string): PolicyDocument {
    const fewer = Statement.map((one) =>
        one.Sid === sid ? { ...one, Action: one.Action.filter((each) => each !== action) } : one,
    );
    return { ...rest, Statement: fewer.filter(({ Action }) => Action.length > 0) };
}

const RECORDED = z.object({ headers: z.record(z.string(), z.string()), body: z.string() });
const OBJECTS = z.object({ TableName: z.string().optional(), KeyId: z.string().optional() });

/** The signed calls that moto has recorded, so far as they name a table, a key or nothing. */
function motoCalls(record: string): readonly AskedCall[] {
    if (!existsSync(record)) return [];
    const lines = readFileSync(record, "utf8").trim().split("\n");
    return lines.flatMap((line) => {
        const { headers, body } = RECORDED.parse(JSON.parse(line));
        const named = new Map(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
        const signed = /Credential=([^/]+)\/\d+\/[^/]+\/([^/]+)\//.exec(named.get("authorization") ?? "");
        if (signed === null) return [];
        const [, accessKeyId = "", service = ""] = signed;
        const text = Buffer.from(body, "base64").toString();
        const target = named.get("x-amz-target")?.split(".").at(-1);
        if (target === undefined) {
            const action = new URLSearchParams(text).get("Action") ?? "";
            return [{ accessKeyId, permission: `${service}:${action}`, resource: "*" }];
        }
        const { TableName, KeyId } = OBJECTS.parse(JSON.parse(text));
        const table = TableName && `arn:aws:dynamodb:${REGION}:123456789012:table/${TableName}`;
        return [{ accessKeyId, permission: `${service}:${target}`, resource: table ?? KeyId ?? "*" }];
    });
}
