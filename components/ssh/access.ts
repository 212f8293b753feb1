/**
 * Describes the parts of who gets in that SshKeyRotation and SshCertificates have in common (docs/adr/0043).
 *
 * A login passes two gates: IAM gives a role the credential, and sshd accepts the credential. They are compared
 * separately, because users may also grant the credential to roles that the component does not know.
 */
import { z } from "zod";
import { UNKNOWN, type Planned } from "../../provider/engine/resource";
import { readCondition, type Condition, type Entry, type Gate } from "../../provider/shared/access/gate";
import { tryParseJson } from "../../provider/shared/json";
import type { WorkerTag } from "../../workloads/ssh/rotation/settings";
import { findOutputs, type DeployedChild } from "../shared/state/find-deployment";
import type { ArnScope } from "../shared/aws/policies";
import { nameArgument, quoteArgument } from "../../provider/shared/text/naming";

/** The IAM roles in `callers` or `readers`. */
export interface Roles {
    /** The roles' names, by label. */
    readonly roles: Planned<Readonly<Record<string, string>>>;
    readonly scope: Planned<Pick<ArnScope, "partition" | "account">>;
}

/** How a component words its gate of IAM roles. */
export interface RoleGateText {
    readonly argument: "callers" | "readers";
    readonly title: string;
    /** The output that users may attach to other roles. */
    readonly policyOutput: string;
}

/** Describes the gate of IAM roles. There is none if no role is declared: users then grant access themselves. */
export function describeRoleGate(text: RoleGateText, { roles, scope }: Roles): Gate[] {
    const { argument, title, policyOutput } = text;
    const declared = roles === UNKNOWN ? [] : Object.entries(roles).sort(([a], [b]) => (a < b ? -1 : 1));
    if (roles !== UNKNOWN && declared.length === 0) return [];
    const prefix = buildRoleArnPrefix(scope);
    const entries = declared.flatMap(([label, role]) =>
        role === UNKNOWN || prefix === undefined ? [] : buildRoleEntries(label, role, prefix),
    );
    const unknown = [
        ...(roles === UNKNOWN ? [argument] : []),
        ...declared.flatMap(([label, role]) => (role === UNKNOWN ? [`${argument}["${label}"]`] : [])),
        ...(prefix === undefined ? ["the AWS provider's account"] : []),
    ];
    return [
        {
            id: argument,
            title,
            entries,
            protectBy: ["caller"],
            unknown,
            unchecked: ["who can assume these roles", "what other IAM policies allow or deny"],
            fix: `keep the old role in ${nameArgument(argument)} and add the new one under another label. Deploy, log in with the new role, and only then remove the old one`,
            briefRecovery: `Add a role to ${nameArgument(argument)}, and run \`pulumi up\`.`,
            recovery: `Add a role to ${nameArgument(argument)} and run \`pulumi up\`, or attach the output ${nameArgument(policyOutput)} to a role. Neither needs SSH.`,
        },
    ];
}

function buildRoleArnPrefix(scope: Roles["scope"]): string | undefined {
    if (scope === UNKNOWN || scope.partition === UNKNOWN || scope.account === UNKNOWN) return undefined;
    return `arn:${scope.partition}:iam::${scope.account}:role/`;
}

/** A role's name is unique in its account, but its ARN may also have a path, which the component does not know. */
function buildRoleEntries(label: string, role: string, prefix: string): Entry[] {
    const arns: readonly Condition[] = [{ equals: `${prefix}${role}` }, { like: `${prefix}*/${role}` }];
    return arns.map((caller) => ({
        who: label,
        how: [[`as the IAM role ${role}`, "caller"]],
        groups: [role],
        conditions: { caller },
    }));
}

/** One way in which sshd accepts a login. */
export interface Login {
    /** The user on the workers. */
    readonly principal: string;
    /** The name of the certificate authority, or undefined for the rotated key. */
    readonly authority?: string;
    /** Where the client must connect from. Undefined means anywhere. */
    readonly address: Condition | undefined;
    /** Describes the addresses in tables. Default: `address`. */
    readonly addressText?: string;
    readonly tag: WorkerTag;
    readonly hasForcedCommand: boolean;
}

export function buildLoginEntry(login: Login): Entry {
    const { principal, authority, address, tag, hasForcedCommand } = login;
    const workers = `${tag.key}=${tag.value}`;
    const source = readCondition(address) ?? "anywhere";
    const how: Entry["how"] = [
        [authority === undefined ? "with the key" : `by the authority ${authority}`, "authority"],
        [`from ${login.addressText ?? source}`, "address", "excludedAddresses"],
        [`on machines with ${workers}`, "workerTag"],
    ];
    if (hasForcedCommand) how.push(["for one command", "session"]);
    return {
        who: principal,
        how,
        conditions: {
            principal: principal === "*" ? { like: principal } : { equals: principal },
            workerTag: { equals: workers },
            ...(authority !== undefined && { authority: { equals: authority } }),
            ...(address !== undefined && { address }),
            // The command's text is left out: editing it locks nobody out.
            ...(hasForcedCommand && { session: { equals: "forced command" } }),
        },
    };
}

/** What no preview can know about a login. */
export const UNCHECKED_ON_WORKERS = ["which machines have the tag", "which users exist on them"];

/** Completes the remedy for a refused login: the old and the new tag cannot both be declared. */
export const TAG_FIX = `For another ${quoteArgument("workerTag")}, set it on all machines first, and then confirm the change`;

/** Parses a deployed child's output that contains JSON. Returns undefined if it does not fit the schema. */
export function parseJsonOutput<Schema extends z.ZodType>(
    schema: Schema,
    output: unknown,
): z.output<Schema> | undefined {
    return typeof output === "string" ? schema.safeParse(tryParseJson(output)).data : undefined;
}

/** Reads the roles from the deployed policies whose names start with `prefix`, which the label follows. */
export function readDeployedRoles(children: readonly DeployedChild[], prefix: string): Roles {
    const tableArn = findOutputs(children, "workers")?.arn;
    const [, partition = "", , , account = ""] = String(tableArn).split(":");
    const roles = children.flatMap(({ suffix, outputs: { role, policy } }) => {
        // A policy that the program has added does not name the table.
        const isOwn = typeof policy === "string" && policy.includes(`"${String(tableArn)}"`);
        return isOwn && suffix.startsWith(prefix) && typeof role === "string"
            ? [[suffix.slice(prefix.length), role] as const]
            : [];
    });
    return { roles: Object.fromEntries(roles), scope: { partition, account } };
}

const rolloutSchema = z.object({
    document: z.string(),
    user: z.string().optional(),
    tag: z.object({ key: z.string(), value: z.string() }),
});

/** Reads the events of the deployed invocations that installed the key or the authorities on the workers. */
export function readDeployedRollouts(children: readonly DeployedChild[]): z.output<typeof rolloutSchema>[] {
    return children.flatMap(({ suffix, outputs }) =>
        suffix.startsWith("settled-") ? (parseJsonOutput(rolloutSchema, outputs.input) ?? []) : [],
    );
}
