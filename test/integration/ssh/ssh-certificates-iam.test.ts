/** The policies of SshCertificates, enforced: functions and callers do their work, need each right for it, and can do no more. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { buildSendCommandPolicy } from "../../../components/ssh/function-policies";
import { policyDocument } from "../../../components/shared/aws/policies";
import {
    buildAuthorityKeyPolicy,
    buildCallerPolicy,
    buildSignerPolicy,
    buildTrustFunctionPolicy,
} from "../../../components/ssh/ssh-certificates/policies";
import { SETTINGS_VARIABLE, type KmsAuthoritySettings } from "../../../workloads/ssh/certificates/settings";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import { findSimulator, simulate, type Simulator } from "../../oracles/aws/iam-simulate";
import { arnAt, callOf, HeldCluster, PLACE } from "../../support/ssh/held-cluster";
import { runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { createAuthority } from "../../support/ssh/ssh-authority";
import { findSshCluster } from "../../support/ssh/ssh-cluster";
import { startLambdaApi, type LambdaApi } from "../../support/ssh/ssh-signer";
import type { Attempted } from "../../support/aws/used-rights";
import { assertShown } from "../../support/shared/pages";

const TAG = { key: "TrustSSHCertificates", value: "True" };
const DOCUMENT = "trusted-authorities";
const SIGNER = arnAt("lambda", "function:signer");
const RULES = { principals: ["ec2-user"], validitySeconds: 300, extensions: [], sourceAddresses: [] };

describe("the policies of SshCertificates, enforced", function () {
    const ends: (() => unknown)[] = [];
    let simulator: Simulator;
    let held: HeldCluster;
    let api: LambdaApi;
    let authority: KmsAuthoritySettings;
    /** Of another component. */
    let foreign: KmsAuthoritySettings;

    const keysPolicy = () =>
        buildAuthorityKeyPolicy(PLACE, [held.role("signer").arn, held.role("trust").arn]);
    const also = (attempt: Attempted): readonly Attempted[] => [
        attempt.action.startsWith("kms:") ? { ...attempt, resourcePolicy: keysPolicy() } : attempt,
    ];

    before(async function () {
        this.timeout(600_000);
        const parts = foundOrSkip(this, await findSshCluster());
        simulator = foundOrSkip(this, await findSimulator());
        held = await HeldCluster.start(parts, simulator, { tag: TAG, also });
        ends.push(() => held.end());
        const { cluster, usage, lambda } = held;
        authority = await createAuthority(cluster.moto.url, "2026");
        foreign = await createAuthority(cluster.moto.url, "other");
        const { table } = cluster;
        const tableArn = arnAt("dynamodb", `table/${table}`);
        cluster.systemsManager.manager.execute("CreateDocument", {
            Name: DOCUMENT,
            DocumentType: "Command",
            Content: buildTrustedAuthoritiesDocument({ user: "ec2-user", marker: `managed-by=${tableArn}` }),
        });
        const trust = [
            buildTrustFunctionPolicy(tableArn, [authority.keyArn]),
            buildSendCommandPolicy(PLACE, DOCUMENT, TAG),
        ];
        await held.hold({
            signer: buildSignerPolicy([authority.keyArn]),
            trust: policyDocument(trust.flatMap(({ Statement }) => Statement)),
            caller: buildCallerPolicy({ signerArn: SIGNER, tableArn }),
        });
        const authorities = [authority];
        const signing = { ...RULES, authorities, table };
        const trusting = {
            authorities,
            table,
            tableArn,
            document: DOCUMENT,
            tag: TAG,
            overlapSeconds: 300,
            maxAbsent: "0",
            address: "private",
        };
        for (const [name, program, settings] of [
            ["signer", "signer.js", signing],
            ["trust", "trust.js", trusting],
        ] as const)
            held.deploy(name, {
                role: name,
                program,
                variables: { [SETTINGS_VARIABLE]: JSON.stringify(settings) },
            });
        api = await startLambdaApi(async ({ functionArn, headers, event }) => {
            const [, accessKeyId = ""] = /Credential=([^/]+)/.exec(headers.authorization ?? "") ?? [];
            const call = { permission: "lambda:InvokeFunction", resource: functionArn, accessKeyId };
            return usage.authorize(call) ? lambda.invoke(functionArn, event) : undefined;
        });
        ends.push(() => api.close());
    });
    after(async () => {
        for (const end of ends.reverse()) await end();
    });

    const release = (action: "create" | "delete") =>
        held.lambda.invoke("trust", { action: "release", document: DOCUMENT, tag: TAG, tf: { action } });
    const exec = () =>
        runPortcullis(["ssh", "exec", SIGNER, "--", "echo", "hello"], {
            directory: held.directory,
            environment: { ...held.environmentOf("caller"), ...api.environment },
        });

    it("let workers trust an authority, and a caller in by its certificates", async () => {
        await release("create");
        const { out, err } = await exec();
        assert.equal(out, `${held.cluster.workers[0]?.id ?? ""} | hello\n`, err);
        assertShown(out, "ssh", "3. Log in");
    });

    it("let in nobody who may not call the signer", async () => {
        held.usage.withheld.add("lambda:InvokeFunction");
        const { code, err } = await exec();
        held.usage.withheld.clear();
        assert.equal(code, 1);
        assert.match(err, /did not issue a certificate \(AccessDeniedException\)[^]*to the `callers`/);
    });

    it("hold nothing that is not needed, and all that is", async () => {
        await release("delete");
        for (const role of ["signer", "trust", "caller"])
            assert.deepEqual(await held.usage.of(held.role(role)), { refused: [], needless: [] }, role);
    });

    it("refuse other signers, keys, tables, documents and tags", async () => {
        const { cluster, usage } = held;
        const machine = { id: "i-0123456789abcdef0", tags: { RotateSSHKeys: "True" }, address: "127.0.0.1" };
        const run = () => Promise.resolve({ code: 0, stdout: "", stderr: "" });
        cluster.systemsManager.manager.fleet.register({ ...machine, run });
        const own = {
            signer: [`kms:Sign ${authority.keyArn}`],
            trust: [`kms:Sign ${authority.keyArn}`],
            caller: [`lambda:InvokeFunction ${SIGNER}`],
        };
        for (const [name, expected] of Object.entries(own)) {
            const allowed = await usage.allowed(held.role(name), [
                ["kms:Sign", authority.keyArn],
                ["kms:Sign", foreign.keyArn],
                ["kms:ScheduleKeyDeletion", authority.keyArn],
                ["lambda:InvokeFunction", SIGNER],
                ["lambda:InvokeFunction", arnAt("lambda", "function:signer-2")],
                ["ssm:SendCommand", arnAt("ssm", "document/AWS-RunShellScript")],
                ["ssm:SendCommand", arnAt("ec2", `instance/${machine.id}`)],
                ["dynamodb:Scan", arnAt("dynamodb", "table/other")],
            ]);
            assert.deepEqual(allowed, expected, name);
            const sign = (KeyId: string) =>
                callOf("kms", "sign", { KeyId, Message: "x", SigningAlgorithm: "ECDSA_SHA_256" });
            const codes = await held.ask(name, [
                sign(authority.keyArn),
                callOf("dynamodb", "scan", { TableName: cluster.table }),
                sign(foreign.keyArn),
                callOf("dynamodb", "scan", { TableName: "other" }),
            ]);
            const isRefused = codes.map((code) => /^(AccessDenied.*|403)$/.test(code));
            assert.deepEqual(isRefused, [name === "caller", name === "signer", true, true], codes.join());
        }
    });

    it("let nobody else sign with an authority's key, whatever their own rights are", async () => {
        const all = { Sid: "All", Effect: "Allow", Action: ["kms:*"], Resource: ["*"] } as const;
        const by = (principal: string, action: string) => ({
            principal,
            action,
            resource: authority.keyArn,
            context: { "aws:PrincipalArn": principal },
            identityPolicy: policyDocument([all]),
            resourcePolicy: keysPolicy(),
        });
        const administrator = `arn:aws:iam::${PLACE.account}:role/administrator`;
        const verdicts = await simulate(simulator, [
            by(held.role("signer").arn, "kms:Sign"),
            by(administrator, "kms:GetPublicKey"),
            by(administrator, "kms:ScheduleKeyDeletion"),
            by(administrator, "kms:Sign"),
            by(administrator, "kms:CreateGrant"),
        ]);
        assert.deepEqual(verdicts, ["Allowed", "Allowed", "Allowed", "ImplicitlyDenied", "ImplicitlyDenied"]);
    });
});
