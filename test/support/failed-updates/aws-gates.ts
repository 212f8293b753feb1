/** The gates on AWS, on the real provider and the mock of AWS. Who gets in is read from the mock's account. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { VaultCluster } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { errorResponse, findElementContent, type Handler } from "../../../tools/services/aws/mock/calls";
import { createCloudHsm } from "../../../tools/services/aws/mock/cloudhsm";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { setEnvironment } from "../shared/environment";
import { callEc2, REGION } from "../../../tools/services/aws/moto-calls";
import { awsCliIn } from "../aws/aws-cli";
import {
    callIam,
    declareGroup,
    declareRole,
    listElements,
    listGrants,
    listRoles,
} from "../aws/lives/account";
import { hsmRequest } from "../cloudhsm/hsm-control-plane";
import { clusterArgs, tlsFiles } from "../vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../vault/cluster/mock-refreshes";
import { requireProviders } from "../shared/providers";
import { foundOrSkip } from "../shared/skip";
import { listMissing, type GateCase, type RunningGate, type Surroundings } from "./suite";

const ROOT = resolve(__dirname, "../../..");
/** The parameters that tell two writes of one change apart, and that are the same in every run. */
const NAMING = /^(RoleName|PolicyArn|GroupName|IpPermissions\.1\.IpRanges\.1\.CidrIp)$/;

/** Lists whom each role trusts, its policies, and every ingress rule. */
async function listAwsAccess(aws: AwsMock): Promise<string[]> {
    const read = async (action: string, parameters: object, element: string) =>
        listElements(decodeURIComponent(await callIam(aws, action, parameters)), element);
    const roles = (await listRoles(aws)).map(async (RoleName) => {
        const inline = (await read("ListRolePolicies", { RoleName }, "member")).map((PolicyName) =>
            read("GetRolePolicy", { RoleName, PolicyName }, "PolicyDocument"),
        );
        const parts = await Promise.all([
            read("GetRole", { RoleName }, "AssumeRolePolicyDocument"),
            read("ListAttachedRolePolicies", { RoleName }, "PolicyArn"),
            ...inline,
        ]);
        return parts.flat().map((part) => `${RoleName}: ${part}`);
    });
    const rules = (await callEc2(aws.url, "DescribeSecurityGroupRules", {}))
        .split("<securityGroupRuleId>")
        .filter((rule) => rule.includes("<isEgress>false<"))
        .map((rule) =>
            ["groupId", "fromPort", "cidrIpv4"].flatMap((name) => listElements(rule, name)).join(" "),
        );
    return [...(await Promise.all(roles)).flat(), ...rules].sort();
}

type AwsGate = Pick<RunningGate<string>, "stack" | "listAccess" | "shellEnvironment">;

export async function openAws({
    calls,
    hook,
    onEnd,
}: Surroundings): Promise<AwsGate & { aws: AwsMock; directory: string }> {
    const moto = foundOrSkip(hook, await findMoto());
    await requireProviders(hook, "aws");
    const directory = mkdtempSync(join(tmpdir(), "portcullis-failed-"));
    onEnd(() => {
        rmSync(directory, { recursive: true, force: true });
    });
    const aws = await startAwsMock(moto);
    onEnd(() => aws.end());
    // A program runs in this process, and makes some calls itself.
    onEnd(setEnvironment(aws.environment));
    let queue: Promise<unknown> = Promise.resolve();
    const watch: Handler = async (call, next) => {
        if (/^(Get|List|Describe)/.test(call.action) || calls.listLockedOut === undefined) return next();
        const values = Object.entries(call.form).flatMap(([key, value]) => (NAMING.test(key) ? value : []));
        // A generated name ends in a random part.
        const policyName = call.form.PolicyName?.replace(/-?[\da-f]{7}$/, "") ?? [];
        const name = [call.action, ...values, policyName].flat().join(" ");
        // One write at a time, so that none slips in between the reads of a check.
        const response = queue.then(async () => {
            if (!calls.admit(name)) return errorResponse(call, "AccessDenied", "Denied by the test.", 403);
            const answer = await next();
            await calls.check(name);
            return answer;
        });
        queue = response;
        return response;
    };
    aws.use({ "iam:*": watch, "ec2:*": watch });
    const cli = await findPulumi();
    const plugins = await choosePlugins(["aws"], { cli, workDir: ROOT, awsMock: aws });
    const options = {
        project: "gates",
        stack: "prod",
        directory,
        workDir: ROOT,
        cli,
        plugins,
        timeoutMs: 400_000,
    };
    foundOrSkip(hook, await awsCliIn(join(directory, "cli")));
    return {
        aws,
        directory,
        stack: await openStack({ ...options, program: () => Promise.resolve() }),
        listAccess: () => listAwsAccess(aws),
        shellEnvironment: {
            ...aws.environment,
            AWS_DEFAULT_REGION: REGION,
            AWS_EC2_METADATA_DISABLED: "true",
            HOME: directory,
            PATH: join(directory, "cli"),
        },
    };
}

const managed = (name: string): string => `arn:aws:iam::aws:policy/${name}`;
const allow = (...Action: string[]) => ({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action, Resource: "*" }],
});

const FEDERATION_CHANGES = [
    "another policy",
    "another ARN",
    "a policy that is split",
    "another subject",
    "another role",
] as const;

export const FEDERATION: GateCase<
    (typeof FEDERATION_CHANGES)[number] | "a second policy" | "a wider policy"
> = {
    gate: "FederatedCredentials",
    changes: FEDERATION_CHANGES,
    samples: {
        "another policy": `AttachRolePolicy ${managed("PowerUserAccess")} deploy`,
        "another ARN": `AttachRolePolicy ${managed("PowerUserAccess")} deploy`,
        "a policy that is split": "PutRolePolicy ops queues",
    },
    killedChanges: ["a second policy", "a wider policy", "another ARN", "another subject", "another role"],
    kill: ["a second policy", "PutRolePolicy ops everything"],
    async open(surroundings) {
        const { aws, ...gate } = await openAws(surroundings);
        const read = async (action: string, parameters = {}) =>
            decodeURIComponent(await callIam(aws, action, parameters));
        return {
            ...gate,
            declare(change) {
                const label = change === "another policy" ? "power" : "all";
                const isSwapped = change === "another policy" || change === "another ARN";
                const inlinePolicies: Record<string, object> =
                    change === "a policy that is split"
                        ? { work: allow("s3:*"), queues: allow("sqs:*") }
                        : {
                              work: allow("s3:*", "sqs:*", ...(change === "a wider policy" ? ["kms:*"] : [])),
                              ...(change === "a second policy" && { everything: allow("*") }),
                          };
                new FederatedCredentials("sso", {
                    oidc: {
                        issuer: "https://sso.example.org",
                        clientIds: ["main"],
                    },
                    roles: {
                        deploy: {
                            subjects: ["pipeline", change === "another subject" ? "next" : "spare"],
                            managedPolicies: {
                                [label]: managed(isSwapped ? "PowerUserAccess" : "AdministratorAccess"),
                            },
                        },
                        ops: { subjects: ["ada"], inlinePolicies },
                        [change === "another role" ? "review" : "audit"]: {
                            subjects: ["bob"],
                            managedPolicies: { read: managed("ReadOnlyAccess") },
                        },
                    },
                    protect: ["deploy", "ops"],
                });
            },
            async listLockedOut() {
                const [OpenIDConnectProviderArn] = listElements(
                    await read("ListOpenIDConnectProviders"),
                    "Arn",
                );
                const hasClient = (
                    await read("GetOpenIDConnectProvider", { OpenIDConnectProviderArn })
                ).includes(">main<");
                const trusts = async (RoleName: string, subject: string): Promise<boolean> => {
                    const role = await read("GetRole", { RoleName });
                    return hasClient && role.includes(subject) && role.includes("main");
                };
                const names = listElements(await read("ListRolePolicies", { RoleName: "ops" }), "member");
                const inline = await Promise.all(
                    names.map((PolicyName) => read("GetRolePolicy", { RoleName: "ops", PolicyName })),
                );
                const attached = await read("ListAttachedRolePolicies", { RoleName: "deploy" });
                return listMissing({
                    deploy:
                        (await trusts("deploy", "pipeline")) &&
                        /AdministratorAccess|PowerUserAccess/.test(attached),
                    ops:
                        (await trusts("ops", "ada")) &&
                        ["s3:", "sqs:"].every((action) => inline.join().includes(action)),
                });
            },
        };
    },
};

/** Lists the source of each ingress rule for a port: a range, or a security group's id. */
async function listSources({ url }: AwsMock, port: number): Promise<string[]> {
    const rules = (await callEc2(url, "DescribeSecurityGroupRules", {})).split("<item>");
    return rules
        .filter((rule) => rule.includes(`<fromPort>${port}<`) && rule.includes("<isEgress>false<"))
        .map((rule) => findElementContent(rule, "cidrIpv4") ?? "a group");
}

export const HSM: GateCase<"another client" | "a second client" | "a client that is swapped"> = {
    gate: "HsmCluster",
    changes: ["another client"],
    // The verdict is unknown then.
    samples: { "another client": "CreateSecurityGroup pipeline" },
    killedChanges: ["a second client", "a client that is swapped"],
    kill: ["a second client", "AuthorizeSecurityGroupIngress"],
    async open(surroundings) {
        const { aws, directory, ...gate } = await openAws(surroundings);
        aws.use(createCloudHsm(aws.url, hsmRequest(directory)).handlers);
        return {
            ...gate,
            declare(change, confirmation) {
                const [runner, spare] = [declareGroup("runner").id, declareGroup("spare").id];
                const clients = {
                    "the first version": () => ({ runner }),
                    "another client": () => ({ pipeline: declareGroup("pipeline").id }),
                    "a second client": () => ({ runner, spare }),
                    "a client that is swapped": () => ({ runner: spare }),
                };
                new HsmCluster("hsm", {
                    subnetIds: NETWORK.subnets.slice(0, 2).map(({ id }) => id),
                    clientSecurityGroupIds: clients[change ?? "the first version"](),
                    ...confirmation,
                });
            },
            listLockedOut: async () =>
                listMissing({ "every client": (await listSources(aws, 2223)).length > 0 }),
        };
    },
};

const CLIENT_RANGES = {
    "a range that is split": ["10.0.0.0/17", "10.0.128.0/17"],
    "a second range": ["10.0.0.0/16", "10.9.0.0/16"],
    "a wider range": ["10.0.0.0/15"],
};

export const CLUSTER: GateCase<keyof typeof CLIENT_RANGES> = {
    gate: "VaultCluster",
    changes: ["a range that is split"],
    samples: { "a range that is split": "AuthorizeSecurityGroupIngress 10.0.0.0/17" },
    killedChanges: ["a second range", "a wider range", "a range that is split"],
    kill: ["a second range", "AuthorizeSecurityGroupIngress 10.9.0.0/16"],
    async open(surroundings) {
        const { aws, ...gate } = await openAws(surroundings);
        carryOutRefreshes(aws);
        const tls = await tlsFiles();
        return {
            ...gate,
            declare(change) {
                new VaultCluster("vault", {
                    ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
                    nodes: 3,
                    image: { id: aws.imageId },
                    subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
                    clients: {
                        cidrs: change === undefined ? ["10.0.0.0/16"] : CLIENT_RANGES[change],
                    },
                    protect: ["10.0.4.7", "10.0.200.7"],
                });
            },
            async listLockedOut() {
                const sources = await listSources(aws, 8200);
                const admits = (half: string): boolean =>
                    [half, "10.0.0.0/16", "10.0.0.0/15"].some((range) => sources.includes(range));
                return listMissing({
                    "10.0.4.7": admits("10.0.0.0/17"),
                    "10.0.200.7": admits("10.0.128.0/17"),
                });
            },
        };
    },
};

type RoleChange = "another label" | "a label that passes to another role" | "a second role";

/** @param argument what the names of the roles' policies contain */
function describeRoles(
    gate: string,
    argument: string,
    declare: (roles: Record<string, pulumi.Input<string>>) => unknown,
): GateCase<RoleChange> {
    return {
        gate,
        changes: ["another label", "a label that passes to another role"],
        samples: { "a label that passes to another role": `PutRolePolicy master ssh-${argument}-primary` },
        killedChanges: ["a second role", "a label that passes to another role"],
        kill: ["a second role", `PutRolePolicy other ssh-${argument}-second`],
        async open(surroundings) {
            const { aws, ...gate } = await openAws(surroundings);
            return {
                ...gate,
                declare(change) {
                    const [master, other] = [declareRole("master").name, declareRole("other").name];
                    if (change === undefined) declare({ main: master });
                    else if (change === "a second role") declare({ main: master, second: other });
                    else declare({ primary: master, ...(change !== "another label" && { main: other }) });
                },
                listLockedOut: async () =>
                    listMissing({ master: (await listGrants(aws, ["master"])).length > 0 }),
            };
        },
    };
}

const SSH = { address: "public" as const, protect: ["master"] };
export const KEY_ROTATION = describeRoles(
    "SshKeyRotation",
    "reader",
    (readers) => new SshKeyRotation("ssh", { ...SSH, user: "ec2-user", readers }),
);
export const CERTIFICATES = describeRoles(
    "SshCertificates",
    "caller",
    (callers) =>
        new SshCertificates("ssh", { ...SSH, authorities: ["2026"], principals: ["ec2-user"], callers }),
);
