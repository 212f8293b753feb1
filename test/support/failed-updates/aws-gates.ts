/** The gates on AWS, on the real provider and the mock of AWS. Who gets in is read from the mock's account. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { VaultCluster } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import {
    errorResponse,
    findElementContent,
    type AwsCall,
    type Handler,
} from "../../../tools/services/aws/mock/calls";
import { createCloudHsm } from "../../../tools/services/aws/mock/cloudhsm";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { setEnvironment } from "../shared/environment";
import { callEc2 } from "../../../tools/services/aws/moto-calls";
import { callIam, declareGroup, declareRole, listElements, listGrants } from "../aws/lives/account";
import { hsmRequest } from "../cloudhsm/hsm-control-plane";
import { clusterArgs, tlsFiles } from "../vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../vault/cluster/mock-refreshes";
import { requireProviders } from "../shared/providers";
import { foundOrSkip } from "../shared/skip";
import { listMissing, type GateCase, type Surroundings } from "./suite";

const ROOT = resolve(__dirname, "../../..");
/** The parameters that tell two writes of one change apart, and that are the same in every run. */
const NAMING = /^(RoleName|PolicyArn|GroupName|IpPermissions\.1\.IpRanges\.1\.CidrIp)$/;

function deleteCreated(aws: AwsMock, { action, form }: AwsCall, answer: string): Promise<string> {
    const { RoleName, PolicyName, PolicyArn, GroupId = findElementContent(answer, "groupId") ?? "" } = form;
    if (action === "CreateRole") return callIam(aws, "DeleteRole", { RoleName });
    if (action === "PutRolePolicy") return callIam(aws, "DeleteRolePolicy", { RoleName, PolicyName });
    if (action === "AttachRolePolicy") return callIam(aws, "DetachRolePolicy", { RoleName, PolicyArn });
    if (action !== "AuthorizeSecurityGroupIngress")
        return callEc2(aws.url, "DeleteSecurityGroup", { GroupId });
    const rule = findElementContent(answer, "securityGroupRuleId") ?? "";
    return callEc2(aws.url, "RevokeSecurityGroupIngress", { GroupId, "SecurityGroupRuleId.1": rule });
}

export async function openAws({
    calls,
    hook,
    onEnd,
}: Surroundings): Promise<{ aws: AwsMock; stack: EngineStack; directory: string }> {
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
            await calls.check(name, () => deleteCreated(aws, call, answer.body.toString()));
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
    return { aws, directory, stack: await openStack({ ...options, program: () => Promise.resolve() }) };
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

export const FEDERATION: GateCase<(typeof FEDERATION_CHANGES)[number]> = {
    gate: "FederatedCredentials",
    changes: FEDERATION_CHANGES,
    samples: {
        "another policy": `AttachRolePolicy ${managed("PowerUserAccess")} deploy`,
        "another ARN": `AttachRolePolicy ${managed("PowerUserAccess")} deploy`,
        "a policy that is split": "PutRolePolicy ops queues",
    },
    async open(surroundings) {
        const { aws, stack } = await openAws(surroundings);
        const read = async (action: string, parameters = {}) =>
            decodeURIComponent(await callIam(aws, action, parameters));
        return {
            stack,
            declare(change) {
                const label = change === "another policy" ? "power" : "all";
                const isSwapped = change === "another policy" || change === "another ARN";
                const inlinePolicies: Record<string, object> =
                    change === "a policy that is split"
                        ? { work: allow("s3:*"), queues: allow("sqs:*") }
                        : { work: allow("s3:*", "sqs:*") };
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
                        [change === "another role" ? "review" : "audit"]: { subjects: ["bob"] },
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

export const HSM: GateCase<"another client"> = {
    gate: "HsmCluster",
    changes: ["another client"],
    // The verdict is unknown then.
    samples: { "another client": "CreateSecurityGroup pipeline" },
    async open(surroundings) {
        const { aws, stack, directory } = await openAws(surroundings);
        aws.use(createCloudHsm(aws.url, hsmRequest(directory)).handlers);
        return {
            stack,
            declare(change, confirmation) {
                const runner = declareGroup("runner").id;
                new HsmCluster("hsm", {
                    subnetIds: NETWORK.subnets.slice(0, 2).map(({ id }) => id),
                    clientSecurityGroupIds:
                        change === undefined ? { runner } : { pipeline: declareGroup("pipeline").id },
                    ...confirmation,
                });
            },
            listLockedOut: async () =>
                listMissing({ "every client": (await listSources(aws, 2223)).length > 0 }),
        };
    },
};

export const CLUSTER: GateCase<"a range that is split"> = {
    gate: "VaultCluster",
    changes: ["a range that is split"],
    samples: { "a range that is split": "AuthorizeSecurityGroupIngress 10.0.0.0/17" },
    async open(surroundings) {
        const { aws, stack } = await openAws(surroundings);
        carryOutRefreshes(aws);
        const tls = await tlsFiles();
        return {
            stack,
            declare(change) {
                new VaultCluster("vault", {
                    ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
                    nodes: 3,
                    image: { id: aws.imageId },
                    subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
                    clients: {
                        cidrs: change === undefined ? ["10.0.0.0/16"] : ["10.0.0.0/17", "10.0.128.0/17"],
                    },
                    protect: ["10.0.4.7", "10.0.200.7"],
                });
            },
            async listLockedOut() {
                const sources = await listSources(aws, 8200);
                const admits = (half: string): boolean =>
                    sources.includes(half) || sources.includes("10.0.0.0/16");
                return listMissing({
                    "10.0.4.7": admits("10.0.0.0/17"),
                    "10.0.200.7": admits("10.0.128.0/17"),
                });
            },
        };
    },
};

type RoleChange = "another label" | "a label that passes to another role";

/** @param argument what the names of the roles' policies contain */
function describeRoles(
    gate: string,
    argument: string,
    declare: (roles: Record<string, pulumi.Input<string>>) => unknown,
): GateCase<RoleChange> {
    return {
        gate,
        changes: ["another label", "a label that passes to another role"],
        samples: { "another label": `PutRolePolicy master ssh-${argument}-primary` },
        async open(surroundings) {
            const { aws, stack } = await openAws(surroundings);
            return {
                stack,
                declare(change) {
                    const [master, other] = [declareRole("master").name, declareRole("other").name];
                    if (change === undefined) declare({ main: master });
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
