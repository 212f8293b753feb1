/** Turns the calls that the mock of AWS has logged into the requests that IAM would decide. */
import { execFileSync } from "node:child_process";
import type { LoggedCall } from "../../../../tools/services/aws/mock/moto-proxy";
import type { Moto } from "../../../../tools/services/aws/moto";
import { ACCOUNT } from "../deployer-policies";
import type { Attempted } from "../used-rights";
import { findResources, readParameter } from "./resources";

/** The operations that another action than their name authorises, by each service's API reference. */
const ACTIONS: readonly (readonly [RegExp, string])[] = [
    [/^monitoring:/, "cloudwatch:"],
    [/^lambda:Invoke$/, "lambda:InvokeFunction"],
    [/^s3:HeadBucket$/, "s3:ListBucket"],
    [/^s3:HeadObject$/, "s3:GetObject"],
    [/^s3:Delete(?=Bucket(Encryption|Lifecycle|OwnershipControls|Tagging)|PublicAccessBlock)/, "s3:Put"],
    [/^s3:(Get|Put)Bucket(Accelerate|Encryption|Lifecycle|Replication).*/, "s3:$1$2Configuration"],
    [/^s3:(Get|Put)(?=ObjectLockConfiguration|PublicAccessBlock)/, "s3:$1Bucket"],
];
/**
 * The provider asks for its account's id with the first, and if that is denied with the second, which nothing can deny.
 * It calls the third with an image's id, and ignores the error.
 */
const OPTIONAL = /^(iam:GetUser|sts:GetCallerIdentity|ec2:GetInstanceUefiData)$/;

/** The parameter in which a call hands a role to a service, and that service. */
const PASSED_ROLES: readonly (readonly [RegExp, string, string])[] = [
    [/^lambda:/, "Role", "lambda"],
    [/^events:/, "RoleArn", "events"],
    [/^eks:/, "roleArn", "pods.eks"],
    [/^iam:AddRoleToInstanceProfile$/, "RoleName", "ec2"],
];

/** The condition keys that AWS takes from an existing resource, by its id. */
export type KnownContexts = ReadonlyMap<string, Attempted["context"]>;

/** @returns a function that lists the distinct requests of some of these calls */
export function resolveRequests(moto: Moto, calls: readonly LoggedCall[], known: KnownContexts) {
    const actions = nameActions(moto, calls);
    return (some: readonly LoggedCall[]): Attempted[] => {
        const requests = some.flatMap((call) => listRequests(actions.get(call) ?? "", call, known));
        return [...new Map(requests.map((each) => [JSON.stringify(each), each])).values()];
    };
}

function nameActions(moto: Moto, calls: readonly LoggedCall[]): Map<LoggedCall, string> {
    const getOperation = ({ path, action }: LoggedCall) => /\/operation\/(\w+)$/.exec(path)?.[1] ?? action;
    const rest = calls.filter((call) => /^[A-Z]+$/.test(getOperation(call)));
    const input = JSON.stringify(rest.map(({ service, action, path }) => [service, action, path]));
    const names = JSON.parse(
        execFileSync(moto.python, ["test/oracles/aws/rest_operations.py"], { input, encoding: "utf8" }),
    ) as string[];
    const nameAction = (call: LoggedCall) =>
        ACTIONS.reduce(
            (text, [from, to]) => text.replace(from, to),
            `${call.service}:${names[rest.indexOf(call)] ?? getOperation(call)}`,
        );
    return new Map(calls.map((call) => [call, nameAction(call)]));
}

function listRequests(action: string, call: LoggedCall, known: KnownContexts): Attempted[] {
    if (OPTIONAL.test(action)) return [];
    const direct = findResources(action, call).map((resource) => ({
        action,
        resource,
        context: { ...known.get(resource.split(/[:/]/).at(-1) ?? ""), ...readContext(action, call) },
    }));
    return [...direct, ...listPassedRoles(action, call), ...listCreationTags(call)];
}

function readContext(action: string, call: LoggedCall): Attempted["context"] {
    const key = readParameter(call, "KeyId");
    if (key?.startsWith("alias/") === true) return { "kms:RequestAlias": key };
    if (action === "lambda:CreateEventSourceMapping")
        return { "lambda:FunctionArn": findResources("lambda:CreateFunction", call)[0] ?? "" };
    if (action === "organizations:CreatePolicy")
        return { "organizations:PolicyType": readParameter(call, "Type") ?? "" };
    if (action !== "route53:ChangeResourceRecordSets") return {};
    const names = call.body.match(/(?<=<Name>).*?(?=\.?<)/g) ?? ["unknown"];
    return { "route53:ChangeResourceRecordSetsNormalizedRecordNames": names };
}

function listPassedRoles(action: string, call: LoggedCall): Attempted[] {
    return PASSED_ROLES.flatMap(([actions, parameter, service]) => {
        const role = actions.test(action) ? readParameter(call, parameter) : undefined;
        if (role === undefined) return [];
        const resource = role.startsWith("arn:") ? role : `arn:aws:iam::${ACCOUNT}:role/${role}`;
        return {
            action: "iam:PassRole",
            resource,
            context: { "iam:PassedToService": `${service}.amazonaws.com` },
        };
    });
}

function listCreationTags({ action, form, region }: LoggedCall): Attempted[] {
    const type = form["TagSpecification.1.ResourceType"];
    if (type === undefined) return [];
    const resource = `arn:aws:ec2:${region}:${ACCOUNT}:${type}/new`;
    return [{ action: "ec2:CreateTags", resource, context: { "ec2:CreateAction": action } }];
}
