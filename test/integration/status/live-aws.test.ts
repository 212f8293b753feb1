/** `portcullis status --live` on moto: what the components declare, then changes by hand, then too few rights. */
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import { Policy } from "@pulumi/aws/iam/policy";
import { Role } from "@pulumi/aws/iam/role";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { marshall } from "@aws-sdk/util-dynamodb";
import { listen } from "../../../emulators/shared/listening";
import { ENCRYPTED_VALUE, type ExportedResource } from "../../../provider/engine/state/exported-state";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { VaultBackup } from "../../../sdk/kubernetes";
import { VaultCluster } from "../../../sdk/vault";
import { enforcePolicies, findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { CREDENTIALS } from "../../../tools/services/aws/moto-calls";
import { generateKeyPair } from "../../../workloads/ssh/login/key-pair";
import { metadataOf } from "../../support/aws/sign-in/saml-metadata";
import { currentAuthority } from "../../support/pki/certificates";
import { foundOrSkip } from "../../support/shared/skip";
import { assertFinding, runChecks, type Findings } from "../../support/status/findings";
import {
    connectToMoto,
    deployToMoto,
    putSnapshot,
    toPermission,
    type CallAws,
} from "../../support/status/moto-stack";
import { clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { backup, DRILL } from "../../support/vault/snapshot/backup-arguments";

const DAY_MS = 86_400_000;
const GATES = ["saml", "oidc", "vault", "hsm", "keys", "certificates", "backup"];
const FOLDER = "main";
const BUCKET = "example-vault-backup";
const RIGHTS = [
    ...["iam:Get*", "iam:ListAttachedRolePolicies", "iam:ListRolePolicies"],
    ...["ec2:DescribeSecurityGroupRules", "ec2:DescribeInstances", "lambda:GetPolicy", "lambda:GetFunction"],
    ...["kms:GetKeyPolicy", "kms:DescribeKey", "kms:ListGrants", "cloudhsm:DescribeClusters"],
    ...["secretsmanager:GetResourcePolicy", "secretsmanager:DescribeSecret", "dynamodb:Scan"],
    ...["s3:ListBucket", "s3:GetObject", "s3:GetBucketPolicy"],
];
const toPolicy = (statement: object): string =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] });
const TRUST_ANYONE = toPolicy({ Principal: { AWS: "*" }, Action: "sts:AssumeRole" });

describe("the live status of components on AWS", function () {
    this.timeout(300_000);
    let moto: RunningMoto | undefined;
    let call: CallAws;
    let resources: readonly ExportedResource[];

    const output = (resource: string, name: string): string =>
        z.string().parse(resources.find((each) => each.name === resource)?.outputs[name]);
    const check = (
        environment: Readonly<Record<string, string>> = {},
        only = /./,
        days = 0,
    ): Promise<Findings> => {
        const url = moto?.url ?? "";
        const endpoints = { AWS_ENDPOINT_URL: url, PORTCULLIS_SNAPSHOT_S3_ENDPOINT: url };
        const now = new Date(Date.now() + days * DAY_MS);
        return runChecks(
            resources.filter(({ name }) => only.test(name)),
            { ...CREDENTIALS, ...endpoints, ...environment },
            { now },
        );
    };
    const checkBackup = (days = 0) => check({}, /^backup-/, days);
    const putObject = (name: string, Body: string) =>
        call("s3", "put_object", { Bucket: BUCKET, Key: `${FOLDER}/${name}`, Body });
    const putRecord = (component: string, record: object) =>
        call("dynamodb", "put_item", {
            TableName: output(`${component}-workers`, "name"),
            Item: marshall(record, { removeUndefinedValues: true }),
        });

    async function assumeRole(RoleArn: string): Promise<Record<string, string>> {
        const answer = await call("sts", "assume_role", { RoleArn, RoleSessionName: "status" });
        const keys = z.object({
            AccessKeyId: z.string(),
            SecretAccessKey: z.string(),
            SessionToken: z.string(),
        });
        const { AccessKeyId, SecretAccessKey, SessionToken } = z
            .object({ Credentials: keys })
            .parse(answer).Credentials;
        return {
            AWS_ACCESS_KEY_ID: AccessKeyId,
            AWS_SECRET_ACCESS_KEY: SecretAccessKey,
            AWS_SESSION_TOKEN: SessionToken,
        };
    }

    before(async function () {
        this.timeout(600_000);
        const found = foundOrSkip(this, await findMoto());
        const { url } = (moto = await startMoto(found, { checksResourceArns: true }));
        call = connectToMoto(found, url);
        const [tls, signer] = [await tlsFiles(), await currentAuthority("Identity provider")];
        resources = await deployToMoto(() => {
            const attach = (name: string) => ({ [name]: `arn:aws:iam::123456789012:policy/${name}` });
            const staff = new Policy("staff", {
                name: "staff",
                policy: toPolicy({ Action: "s3:ListBucket", Resource: "*" }),
            });
            new FederatedCredentials("saml", {
                saml: { metadata: metadataOf([signer]) },
                roles: { staff: { managedPolicies: { staff: staff.arn } } },
            });
            new FederatedCredentials("oidc", {
                oidc: { issuer: "https://login.example.org/realms/main", clientIds: ["aws"] },
                roles: { reader: { managedPolicies: attach("reader"), subjects: ["alice", "bob"] } },
            });
            new VaultCluster("vault", clusterArgs(tls));
            new HsmCluster("hsm", {
                subnetIds: ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"],
                clientSecurityGroupIds: { runner: new SecurityGroup("runner").id },
            });
            const master = new Role("master", { name: "master", assumeRolePolicy: TRUST_ANYONE }).name;
            new SshKeyRotation("keys", {
                user: "ec2-user",
                schedule: "rate(30 days)",
                address: "public",
                readers: { master },
            });
            new SshCertificates("certificates", {
                authorities: ["2026"],
                principals: ["ec2-user"],
                address: "public",
                callers: { master },
            });
            new VaultBackup("backup", backup(tls.authorities, { drill: DRILL, clusterName: FOLDER }));
        }, call);
    });
    after(() => moto?.end("SIGKILL"));

    it("finds no drift after a deployment, and does not call an empty backup healthy", async () => {
        const findings = await check();
        for (const gate of GATES) assertFinding(findings, `${gate} drift`, "ok");
        assert.deepEqual(
            [...findings.values()].flatMap(({ additions = [] }) => additions),
            [],
        );
        assertFinding(findings, "vault health", "unknown", /no VaultInitialization/);
        assertFinding(findings, "backup snapshot", "attention", /no snapshot/);
        assertFinding(findings, "backup restore", "unknown", /No drill .* is recorded/);
        assertFinding(findings, "keys workers", "attention", /No worker has received the current key/);
    });

    it("holds the newest snapshot and the last drill against their schedules", async () => {
        const at = new Date();
        const { id: snapshot } = await putSnapshot(call, BUCKET, resources, at);
        const passed = { snapshot, at: at.toISOString() };
        await putObject("last-drill.json", JSON.stringify({ version: 1, ...passed, result: "passed" }));
        // Saves are daily, and drills weekly.
        const [tomorrow, later, nextWeek] = [
            await checkBackup(1),
            await checkBackup(2),
            await checkBackup(8),
        ];
        assertFinding(tomorrow, "backup snapshot", "ok", new RegExp(snapshot));
        assertFinding(later, "backup snapshot", "attention", /a later run should have succeeded/);
        assertFinding(later, "backup restore", "ok");
        assertFinding(nextWeek, "backup restore", "attention", /restored in a drill 8 days ago/);
        assert.equal(later.get("backup restore")?.at, passed.at);

        const { id: newer } = await putSnapshot(call, BUCKET, resources, new Date(at.getTime() + 1_000));
        await putObject(
            `${newer}.snap.drill.json`,
            JSON.stringify({ version: 1, snapshot: newer, at, result: "failed" }),
        );
        assertFinding(
            await checkBackup(),
            "backup restore",
            "attention",
            /failed \d+ seconds? ago\. The snapshot .* was restored/,
        );
        await putObject(
            `${newer}.snap.drill.json`,
            JSON.stringify({ version: 2, snapshot: newer, at, result: "passed" }),
        );
        assertFinding(await checkBackup(), "backup restore", "attention", /newer release/);
    });

    it("notices a copy that falls behind, and finds the receipt of a drill from the copy", async () => {
        const { authorities } = await tlsFiles();
        const changes = {
            bucketName: "copied",
            clusterName: "two",
            copyTo: { region: "eu-central-1" },
            drill: { ...DRILL, source: "copy" },
        };
        const deployed = await deployToMoto(() => {
            new VaultBackup("two", backup(authorities, changes));
        }, call);
        const url = moto?.url ?? "";
        const environment = { ...CREDENTIALS, AWS_ENDPOINT_URL: url, PORTCULLIS_SNAPSHOT_S3_ENDPOINT: url };
        const checkIn = (days: number) =>
            runChecks(deployed, environment, { now: new Date(Date.now() + days * DAY_MS) });
        const put = (Bucket: string, name: string, Body: string) =>
            call("s3", "put_object", { Bucket, Key: `two/${name}`, Body });
        const at = new Date();
        const { id: snapshot } = await putSnapshot(call, "copied", deployed, at);
        assertFinding(await checkIn(0), "two copy", "attention", /has no snapshot/);
        await putSnapshot(call, "copied-copy", deployed, at);
        await put(
            "copied-copy",
            "last-drill.json",
            JSON.stringify({ version: 1, snapshot, at, result: "passed" }),
        );
        const tomorrow = await checkIn(1);
        assertFinding(tomorrow, "two copy", "ok", new RegExp(snapshot));
        assertFinding(tomorrow, "two restore", "ok");
        assertFinding(await checkIn(2), "two copy", "attention", /should have produced a newer one/);
    });

    it("names the workers that lack the current key or authority", async () => {
        const since = new Date().toISOString();
        const secret = { SecretId: output("keys-secret", "arn"), SecretString: "not read" };
        const { VersionId } = z
            .object({ VersionId: z.string() })
            .parse(await call("secretsmanager", "put_secret_value", secret));
        const invocation = resources.find(({ name }) => name.startsWith("certificates-settled"));
        const { authorities } = z
            .object({ authorities: z.tuple([z.string()]) })
            .parse(JSON.parse(String(invocation?.outputs.input)));
        const current = { keys: (await generateKeyPair("ed25519")).publicKey, certificates: authorities[0] };
        for (const [component, publicKey] of Object.entries(current)) {
            const id = computeSshFingerprint(publicKey);
            await putRecord(component, { id, publicKey, versionId: VersionId, since, currentSince: since });
            await putRecord(component, {
                id: "fleet",
                tag: { key: "worker", value: "yes" },
                document: "keys",
            });
            await putRecord(component, { id: "mi-1", status: "ready", since, seen: { [id]: since } });
        }
        await putRecord("keys", { id: "mi-2", status: "ready", since, seen: {} });
        const findings = await check();
        assertFinding(findings, "keys workers", "attention", /^No test login to mi-2 .* current key/);
        assertFinding(findings, "certificates workers", "ok", /current authority: 1 of 1/);
    });

    it("knows nothing with the credentials of another account", async () => {
        const findings = await check(await assumeRole("arn:aws:iam::210987654321:role/other"));
        for (const key of [
            ...GATES.map((gate) => `${gate} drift`),
            "keys workers",
            "backup snapshot",
            "backup restore",
        ])
            assertFinding(
                findings,
                key,
                "unknown",
                /account 123456789012, but the credentials are those of 210987654321/,
            );
    });

    it("knows nothing of a service that does not answer, or of an encrypted value", async () => {
        const silent = await listen(createServer(() => undefined));
        const environment = { ...CREDENTIALS, AWS_ENDPOINT_URL: `http://127.0.0.1:${silent.port}` };
        const encrypted = resources.map((resource) =>
            resource.name === "saml-provider"
                ? { ...resource, outputs: { ...resource.outputs, samlMetadataDocument: ENCRYPTED_VALUE } }
                : resource,
        );
        const findings = await runChecks(encrypted, environment, { timeoutMs: 200 }).finally(silent.close);
        assertFinding(findings, "oidc drift", "unknown", /no answer within 0\.2 s/);
        const saml = encrypted.filter(({ name }) => name.startsWith("saml-"));
        const answering = { ...CREDENTIALS, AWS_ENDPOINT_URL: moto?.url ?? "" };
        assertFinding(await runChecks(saml, answering), "saml drift", "unknown", /--show-secrets/);
        assert.deepEqual(
            [...findings.values()].filter(({ state }) => state !== "unknown"),
            [],
        );
    });

    it("names what was changed by hand at each gate", async () => {
        const trust = output("oidc-reader", "assumeRolePolicy").replace('"bob"', '"mallory"');
        await call("iam", "update_assume_role_policy", { RoleName: "reader", PolicyDocument: trust });
        const SAMLMetadataDocument = metadataOf([await currentAuthority("Another realm")]);
        await call("iam", "update_saml_provider", {
            SAMLProviderArn: output("saml-provider", "arn"),
            SAMLMetadataDocument,
        });
        const GroupId = output("vault-balancer-access", "id");
        const api = { fromPort: 8200, toPort: 8200 };
        await call("ec2", "revoke_security_group_ingress", {
            GroupId,
            ...toPermission({ ...api, cidrIpv4: "10.0.0.0/16" }),
        });
        await call("ec2", "authorize_security_group_ingress", {
            GroupId,
            ...toPermission({ ...api, cidrIpv4: "0.0.0.0/0" }),
        });
        await call("ec2", "authorize_security_group_ingress", {
            GroupId: output("hsm-cluster", "securityGroupId"),
            ...toPermission({ fromPort: 2223, toPort: 2225, referencedSecurityGroupId: GroupId }),
        });
        const grant = (Action: string) =>
            toPolicy({ Principal: { AWS: "arn:aws:iam::210987654321:root" }, Action, Resource: "*" });
        const ResourcePolicy = grant("secretsmanager:GetSecretValue");
        await call("secretsmanager", "put_resource_policy", {
            SecretId: output("keys-secret", "arn"),
            ResourcePolicy,
        });
        const KeyId = output("certificates-authority-2026", "arn");
        await call("kms", "put_key_policy", { KeyId, PolicyName: "default", Policy: grant("kms:Sign") });
        await call("iam", "delete_role_policy", {
            RoleName: "master",
            PolicyName: output("certificates-caller-master", "name"),
        });

        const PolicyArn = "arn:aws:iam::123456789012:policy/staff";
        await call("iam", "attach_role_policy", { RoleName: "reader", PolicyArn });
        const PolicyDocument = toPolicy({ Action: "*", Resource: "*" });
        await call("iam", "put_role_policy", { RoleName: "reader", PolicyName: "more", PolicyDocument });
        await call("iam", "create_policy_version", { PolicyArn, PolicyDocument, SetAsDefault: true });
        await call("iam", "update_role", { RoleName: "staff", MaxSessionDuration: 43_200 });
        await call("lambda", "delete_function", {
            FunctionName: output("certificates-signer-function", "arn"),
        });
        await call("kms", "schedule_key_deletion", { KeyId: KeyId.split("/")[1], PendingWindowInDays: 7 });

        const findings = await check();
        assertFinding(findings, "oidc drift", "attention", /inline policy more/, /managed policy \S+staff/);
        assertFinding(
            findings,
            "saml drift",
            "attention",
            /policy\/staff has gained the statement Allow \* on/,
        );
        assertFinding(findings, "saml drift", "attention", /staff can last 43200 seconds instead of 3600/);
        assertFinding(
            findings,
            "certificates drift",
            "attention",
            /function \S+ was deleted/,
            /state PendingDeletion/,
        );
        assertFinding(
            findings,
            "oidc drift",
            "attention",
            /of reader has gained .* sub StringLike mallory\b.*, and lost .* sub StringLike bob\b/,
        );
        assertFinding(findings, "saml drift", "attention", /The metadata of .* was changed/);
        assertFinding(
            findings,
            "vault drift",
            "attention",
            /gained tcp 8200 from 0\.0\.0\.0\/0\. .* lost tcp 8200 from 10\.0\.0\.0\/16\./,
        );
        assertFinding(
            findings,
            "hsm drift",
            "attention",
            new RegExp(`gained tcp 2223-2225 from ${GroupId}\\.`),
        );
        assertFinding(findings, "keys drift", "attention", /secret.* has gained .* for account 210987654321/);
        assertFinding(
            findings,
            "certificates drift",
            "attention",
            /of the role master was deleted/,
            /key\/.* has gained .*210987654321/,
        );
    });

    it("works with the documented rights and checked signatures, and names a missing right", async () => {
        const createRole = async (RoleName: string, Action: readonly string[]) => {
            await call("iam", "create_role", { RoleName, AssumeRolePolicyDocument: TRUST_ANYONE });
            const PolicyDocument = toPolicy({ Action, Resource: "*" });
            await call("iam", "put_role_policy", { RoleName, PolicyName: "status", PolicyDocument });
            return assumeRole(`arn:aws:iam::123456789012:role/${RoleName}`);
        };
        const complete = await createRole("complete", RIGHTS);
        const partial = await createRole(
            "partial",
            RIGHTS.filter((right) => right !== "iam:ListRolePolicies"),
        );
        const unrestricted = await check();
        assert(moto);
        await enforcePolicies(moto);
        const toStates = (findings: Findings) => [...findings].map(([key, { state }]) => `${key} ${state}`);
        const restricted = await check(complete);
        assert.deepEqual(toStates(restricted), toStates(unrestricted), JSON.stringify([...restricted]));
        assertFinding(
            await check(partial, /^vault-role/),
            "vault drift",
            "unknown",
            /Grant this role iam:ListRolePolicies\./,
        );
    });
});
