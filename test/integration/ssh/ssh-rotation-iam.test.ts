/** The policies of SshKeyRotation, enforced: the function and the readers do their work, and need each right for it. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import {
    buildNetworkDenyPolicy,
    buildRuntimePolicy,
    buildSendCommandPolicy,
} from "../../../components/ssh/function-policies";
import { policyDocument } from "../../../components/shared/aws/policies";
import {
    buildRotationFunctionPolicy,
    buildSecretKeyPolicy,
    buildReaderPolicy,
} from "../../../components/ssh/ssh-key-rotation/policies";
import { startSecretsManager, type RunningSecretsManager } from "../../../tools/services/aws/secrets-manager";
import { SETTINGS_VARIABLE } from "../../../workloads/ssh/rotation/settings";
import { buildAuthorizedKeysDocument } from "../../../workloads/ssh/scripts/document";
import { REGION, terminateInstance } from "../../../tools/services/aws/moto-calls";
import { pollUntil } from "../../../tools/services/shared/poll";
import { findSimulator, simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import { arnAt, callOf, HeldCluster, PLACE } from "../../support/ssh/held-cluster";
import { runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { queued, stateChange } from "../../support/ssh/instance-events";
import { findSshCluster } from "../../support/ssh/ssh-cluster";
import type { Attempted } from "../../support/aws/used-rights";

const TAG = { key: "RotateSSHKeys", value: "True" };
const DOCUMENT = "keys";
/** What Secrets Manager does with the secret's key in the name of who calls. */
const WITH_KEY: Readonly<Record<string, string | undefined>> = {
    "secretsmanager:GetSecretValue": "kms:Decrypt",
    "secretsmanager:PutSecretValue": "kms:GenerateDataKey",
};

describe("the policies of SshKeyRotation, enforced", function () {
    const ends: (() => unknown)[] = [];
    let simulator: Simulator;
    let held: HeldCluster;
    let secrets: RunningSecretsManager;
    let secretArn = "";

    const also = (attempt: Attempted): readonly Attempted[] => {
        const action = WITH_KEY[attempt.action];
        if (action === undefined) return [attempt];
        const context = {
            "kms:ViaService": `secretsmanager.${REGION}.amazonaws.com`,
            "kms:EncryptionContext:SecretARN": attempt.resource,
        };
        const resource = held.cluster.keyArn;
        return [attempt, { action, resource, context, resourcePolicy: buildSecretKeyPolicy(PLACE) }];
    };

    before(async function () {
        this.timeout(600_000);
        const parts = foundOrSkip(this, await findSshCluster());
        simulator = foundOrSkip(this, await findSimulator());
        held = await HeldCluster.start(parts, simulator, { tag: TAG, also });
        ends.push(() => held.end());
        secrets = await startSecretsManager({
            authorize: held.usage.authorize,
            invoke: (_arn, event) => held.lambda.invoke("rotate", event),
        });
        ends.push(() => secrets.stop());
        const made = await secrets.manager.call("CreateSecret", {
            Name: "key",
            ClientRequestToken: randomUUID(),
        });
        secretArn = String(made.ARN);
        const { cluster } = held;
        const marker = `managed-by=${secretArn}`;
        cluster.systemsManager.manager.execute("CreateDocument", {
            Name: DOCUMENT,
            DocumentType: "Command",
            Content: buildAuthorizedKeysDocument({ user: "ec2-user", marker }),
        });
        const tableArn = arnAt("dynamodb", `table/${cluster.table}`);
        const objects = { secretArn, kmsKeyArn: cluster.keyArn, tableArn };
        const function_ = policyDocument([
            ...buildRotationFunctionPolicy(PLACE, objects).Statement,
            ...buildSendCommandPolicy(PLACE, DOCUMENT, TAG).Statement,
        ]);
        await held.hold({ function: function_, reader: buildReaderPolicy(PLACE, objects) }, secrets);
        const settings = {
            secretArn,
            table: cluster.table,
            document: DOCUMENT,
            tag: TAG,
            overlapSeconds: 3_600,
            maxAbsent: "0",
            keyType: "ed25519",
            address: "private",
        };
        const program = "rotation.js";
        const variables = { [SETTINGS_VARIABLE]: JSON.stringify(settings) };
        held.deploy("rotate", { role: "function", program, variables });
        // A new role's rights take a while to be known in AWS: where there is time, the function tries again.
        held.deploy("hasty", { role: "function", program, variables }, 19);
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    const release = (name: string, action: "create" | "delete"): Promise<unknown> =>
        held.lambda.invoke(name, { action: "release", document: DOCUMENT, tag: TAG, tf: { action } });
    /** Runs `portcullis ssh` as somebody who logs in by the key. */
    const read = (command: string, ...rest: readonly string[]) =>
        runPortcullis(["ssh", command, secretArn, ...rest], {
            directory: held.directory,
            environment: held.environmentOf("reader"),
        });

    it("let the function rotate, and readers log in on workers and see when the key changes", async () => {
        const { manager } = secrets;
        await manager.call("RotateSecret", {
            SecretId: secretArn,
            ClientRequestToken: randomUUID(),
            RotationLambdaARN: arnAt("lambda", "function:rotate"),
            RotationRules: { AutomaticallyAfterDays: 30 },
        });
        await manager.settled();
        assert.deepEqual(
            manager.delivered.flatMap(({ error }) => (error instanceof Error ? [error.message] : [])),
            [],
        );
        const { out, err } = await read("exec", "--", "echo in");
        assert.equal(out, `${held.cluster.workers[0]?.id ?? ""} | in\n`, err);
        const { rotation } = JSON.parse((await read("status", "--json")).out) as {
            readonly rotation: unknown;
        };
        assert.notEqual(rotation, null);
    });

    it("let the function serve a new worker, and readers see that it is starting and that it is gone", async () => {
        const { cluster } = held;
        const added = await held.asAdministrator(() => cluster.launch());
        const starting = await read("status");
        assert.deepEqual([starting.code, starting.err], [0, ""], starting.out);
        assert.match(starting.out, /^1 of 2 workers are starting\.$/m);
        await held.lambda.invoke("rotate", queued(stateChange(added.id, "running")));
        assert.equal((await read("exec", "--worker", added.id, "--", "echo in")).out, `${added.id} | in\n`);

        await added.ssh.stop();
        assert.equal((await read("exec", "--", "true")).code, 2, "a worker that is only unreachable");
        await added.ssh.start();

        const marker = join(added.ssh.home, "busy");
        const running = read(
            "exec",
            "--",
            `[ "$HOME" != '${added.ssh.home}' ] || { touch '${marker}'; sleep 100; }`,
        );
        await pollUntil("the command runs on the new worker", 60_000, () => existsSync(marker));
        await held.asAdministrator(() => terminateInstance(cluster.moto.url, added.id));
        await added.ssh.stop();
        const { code, err } = await running;
        assert.equal(code, 0, err);
        assert.match(
            err,
            new RegExp(`^Skipped \\(terminated\\): ${added.id}$[^]*^1 of 1 workers done$`, "m"),
        );
    });

    it("have the function say what it was refused, and readers do without what they can", async () => {
        const { withheld } = held.usage;
        withheld.add("ssm:DescribeInstanceInformation").add("secretsmanager:DescribeSecret");
        await assert.rejects(release("hasty", "create"), /not authorized/);
        // Without a word about the next change, the status is still told.
        const { code, out } = await read("status", "--json");
        withheld.clear();
        assert.equal(code, 0, out);
        assert.match(out, /"rotation":null/);
    });

    it("are not needed for EC2: a reader that cannot ask it is warned, and uses the table", async () => {
        const [{ id } = { id: "" }] = held.cluster.workers;
        // Secrets Manager's emulator refuses calls of EC2.
        const environment = { ...held.environmentOf("reader"), AWS_ENDPOINT_URL_EC2: secrets.endpoint };
        const args = ["ssh", "exec", "--worker", id, secretArn, "--", "echo in"];
        const { out, err } = await runPortcullis(args, { directory: held.directory, environment });
        assert.equal(out, `${id} | in\n`, err);
        assert.match(err, /^Cannot ask EC2/);
    });

    it("hold nothing that is not needed, and all that is", async () => {
        await release("rotate", "delete");
        for (const role of ["function", "reader"])
            assert.deepEqual(await held.usage.of(held.role(role)), { refused: [], needless: [] }, role);
    });

    it("refuse other secrets, documents, machines and tables to both", async () => {
        const { cluster, usage } = held;
        const machine = { id: "i-0123456789abcdef0", tags: { RotateSSHKeys: "False" }, address: "127.0.0.1" };
        const run = () => Promise.resolve({ code: 0, stdout: "", stderr: "" });
        cluster.systemsManager.manager.fleet.register({ ...machine, run });
        for (const name of ["function", "reader"]) {
            const allowed = await usage.allowed(held.role(name), [
                ["secretsmanager:GetSecretValue", secretArn],
                ["secretsmanager:GetSecretValue", arnAt("secretsmanager", "secret:other-AbCdEf")],
                ["secretsmanager:PutSecretValue", arnAt("secretsmanager", "secret:other-AbCdEf")],
                ["secretsmanager:DeleteSecret", secretArn],
                ["ssm:SendCommand", arnAt("ssm", "document/AWS-RunShellScript")],
                ["ssm:SendCommand", arnAt("ec2", `instance/${machine.id}`)],
            ]);
            assert.deepEqual(allowed, [`secretsmanager:GetSecretValue ${secretArn}`], name);
            const worker = cluster.workers[0]?.id;
            const [own, ...others] = await held.ask(name, [
                callOf("dynamodb", "scan", { TableName: cluster.table }),
                callOf("dynamodb", "scan", { TableName: "other" }),
                callOf("dynamodb", "delete_table", { TableName: cluster.table }),
                callOf("ec2", "terminate_instances", { InstanceIds: [worker] }),
                callOf("ec2", "create_tags", { Resources: [worker], Tags: [{ Key: "a" }] }),
            ]);
            assert.equal(own, "ok");
            for (const code of others) assert.match(code, /^(AccessDenied.*|UnauthorizedOperation|403)$/);
        }
    });

    it("let Lambda join the VPC, but not the program itself", async () => {
        const functionArn = arnAt("lambda", "function:rotate");
        const joining = buildRuntimePolicy({ logGroupArn: "arn:x", queueArn: "arn:y", isInVpc: true });
        const attempt = {
            principal: `arn:aws:iam::${PLACE.account}:role/r`,
            action: "ec2:DescribeNetworkInterfaces",
            resource: "*",
            context: {},
            identityPolicy: policyDocument([
                ...joining.Statement,
                ...buildNetworkDenyPolicy(functionArn).Statement,
            ]),
        };
        const byProgram = { ...attempt, context: { "lambda:SourceFunctionArn": functionArn } };
        assert.deepEqual(await simulate(simulator, [attempt, byProgram]), ["Allowed", "ExplicitlyDenied"]);
    });
});
