/** After a write of access has failed or was cut short, the service decides. All other runs are without checkpoints. */
import assert from "node:assert/strict";
import { IAM } from "@aws-sdk/client-iam";
import * as pulumi from "@pulumi/pulumi";
import { Provider } from "@pulumi/vault/provider";
import { after, before, describe, it } from "mocha";
import { FederatedCredentials, type FederatedRoleArgs } from "../../../sdk/aws";
import { VaultPki } from "../../../sdk/vault";
import type { EngineStack, UpOptions } from "../../../tools/pulumi/engine";
import { openAws } from "../../support/failed-updates/aws-gates";
import { WatchedCalls } from "../../support/failed-updates/calls";
import {
    findPrintedCommand,
    runPrintedCommand,
    WITHOUT_CHECKPOINTS,
} from "../../support/failed-updates/suite";
import { openProxiedVault } from "../../support/failed-updates/vault-gates";
import { OPENING } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

function useCalls() {
    const [calls, closers] = [new WatchedCalls(), new Array<() => unknown>()];
    after(async () => {
        for (const close of closers.reverse()) await close();
    });
    calls.listLockedOut = () => Promise.resolve([]);
    return { calls, onEnd: (close: () => unknown) => void closers.push(close) };
}

const toProgram = (declare: () => unknown) => () => Promise.resolve(void declare());
const run = (stack: EngineStack, declare: () => unknown, options: UpOptions = {}) =>
    stack.up({
        program: toProgram(declare),
        outputs: false,
        environment: WITHOUT_CHECKPOINTS,
        ...options,
    });

/** Kills the engine once the service has carried out the write. */
async function kill(stack: EngineStack, calls: WatchedCalls, name: string, declare: () => unknown) {
    calls.reset({ name, kill: () => void stack.kill() });
    await assert.rejects(run(stack, declare, { environment: {} }), /killed/);
    calls.reset();
    await stack.cancel();
}

async function readCommand(stopped: Promise<unknown>): Promise<string> {
    const { message } = await failureOf(stopped);
    assert.doesNotMatch(message, /Who gets in/);
    return findPrintedCommand(message) ?? assert.fail(message);
}

describe("an unfinished update of Vault", function () {
    this.timeout(OPENING);
    const ROLE = "auth/approle/role/cert-manager";
    const { calls, onEnd } = useCalls();
    let vault: Awaited<ReturnType<typeof openProxiedVault>>;

    let token: string;

    const createToken = async (): Promise<string> =>
        String((await vault.api.call("POST", "auth/token/create", {})).token);
    const declare = (tokenTtl: string) => () => {
        const address = vault.proxied.server.url;
        const provider = new Provider("vault", { address, token: pulumi.secret(token) });
        const names = { commonName: "Issuer", organization: "Example", country: "FR" };
        const certManager = { boundCidrs: ["127.0.0.0/24"], tokenTtl };
        new VaultPki(
            "pki",
            { address, ...names, domains: ["example.org"], certManager },
            { providers: [provider] },
        );
    };
    const up = (tokenTtl: string, options?: UpOptions) => run(vault.stack, declare(tokenTtl), options);
    const readTtl = async () => (await vault.api.call("GET", ROLE)).data.token_ttl;

    before(async function () {
        vault = await openProxiedVault({ calls, hook: this, onEnd });
        token = await createToken();
        await up("1h");
    });

    it("stops the retry of a failed write that the provider has stored, until the printed command has run", async () => {
        calls.reset({ name: `PUT ${ROLE}` });
        await assert.rejects(up("10m"), /Code: 403/);
        calls.reset();
        const command = await readCommand(up("10m"));
        assert.match(
            command,
            /^pulumi up --yes --stack test --target \S+:vault::vault && pulumi refresh --run-program=false --yes --stack test --target '[^']+::pki-cert-manager'$/,
        );
        // The next job has another token, and the one in the state has ended.
        await vault.api.call("POST", "auth/token/revoke", { token });
        token = await createToken();
        await runPrintedCommand(vault, command, toProgram(declare("10m")));
        await up("10m");
        assert.equal(await readTtl(), 600);
    });

    it("stops the revert of a write that was cut short, unless the run has a refresh", async () => {
        await kill(vault.stack, calls, `PUT ${ROLE}`, declare("30d"));
        assert.equal(await readTtl(), 2_592_000);
        await readCommand(up("10m"));
        await up("10m", { refresh: true, runProgram: true });
        assert.equal(await readTtl(), 600);
        await up("10m", { expectNoChanges: true });
    });
});

describe("an unfinished update of AWS", function () {
    this.timeout(OPENING);
    const { calls, onEnd } = useCalls();
    let gate: Awaited<ReturnType<typeof openAws>>;
    let iam: IAM;

    const allow = (Action: string) =>
        JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", Action, Resource: "*" }] });
    const declare =
        (action = "s3:*", more: Record<string, FederatedRoleArgs> = {}) =>
        () =>
            new FederatedCredentials("sso", {
                oidc: { issuer: "https://sso.example.org", clientIds: ["main"] },
                roles: {
                    ci: { subjects: ["ada"], inlinePolicies: { work: pulumi.output(allow(action)) } },
                    ops: { subjects: ["bob"], inlinePolicies: { work: allow("ec2:*") } },
                    ...more,
                },
            });
    const up = (program = declare(), options?: UpOptions) => run(gate.stack, program, options);
    const readPolicy = async (RoleName: string) =>
        decodeURIComponent((await iam.getRolePolicy({ RoleName, PolicyName: "work" })).PolicyDocument ?? "");
    const readResources = async () =>
        ((await gate.stack.exportState()).deployment as { resources: unknown[] }).resources.map((each) =>
            JSON.stringify(each, (key, value: unknown) =>
                /^(ciphertext|stackTrace)$/.test(key)
                    ? undefined
                    : key === "dependencies"
                      ? (value as string[]).toSorted()
                      : value,
            ),
        );

    before(async function () {
        gate = await openAws({ calls, hook: this, onEnd });
        const credentials = { accessKeyId: "mock", secretAccessKey: "mock" };
        iam = new IAM({ endpoint: gate.aws.url, region: "us-east-1", credentials });
        await up();
    });

    it("is not seen in an unchanged update, which stores and prints nothing of the component's", async () => {
        const before = await readResources();
        assert.doesNotMatch((await up()).stdout, /Refusal|AccessRecord|Who gets in/);
        assert.deepEqual((await readResources()).sort(), before.sort());
    });

    it("touches only the policy whose write has failed, and keeps another's change by hand", async () => {
        await iam.putRolePolicy({ RoleName: "ops", PolicyName: "work", PolicyDocument: allow("rds:*") });
        calls.reset({ name: "PutRolePolicy ci work" });
        await assert.rejects(up(declare("s3:Get*")), /Denied by the test/);
        calls.reset();
        const program = toProgram(declare("s3:Get*"));
        const command = await readCommand(gate.stack.preview({ program }));
        assert.match(
            command,
            /^pulumi refresh --run-program=false --yes --stack prod --target '[^']+::sso-ci-work-policy'$/,
        );
        await runPrintedCommand(gate, command, program);
        await up(declare("s3:Get*"));
        assert.match(await readPolicy("ci"), /s3:Get\*/);
        assert.match(await readPolicy("ops"), /rds:/);
    });

    it("repeats a write that was cut short without a word", async () => {
        await kill(gate.stack, calls, "PutRolePolicy ci work", declare());
        assert.doesNotMatch((await up()).stdout, /lookup|cut short|finish/);
    });

    it("names a role whose creation was cut short, in the retry and in the revert", async () => {
        const added = declare("s3:*", { audit: { subjects: ["eve"] } });
        await kill(gate.stack, calls, "CreateRole audit", added);
        const command = await readCommand(up(added));
        assert.deepEqual(
            [command, await readCommand(up())],
            ["aws iam delete-role --role-name audit", command],
        );
        await runPrintedCommand(gate, command, toProgram(added));
        assert.doesNotMatch((await up()).stdout, /Who gets in/);
    });

    it("leaves a role alone that was there before, even if it is the same", async () => {
        const { Role } = await iam.getRole({ RoleName: "ops" });
        const AssumeRolePolicyDocument = decodeURIComponent(Role?.AssumeRolePolicyDocument ?? "");
        await iam.createRole({ RoleName: "taken", AssumeRolePolicyDocument });
        await assert.rejects(up(declare("s3:*", { taken: { subjects: ["bob"] } })), /EntityAlreadyExists/);
        assert.doesNotMatch((await up(declare("s3:*", { free: { subjects: ["bob"] } }))).stdout, /taken/);
    });

    it("leaves a valid state if `--exclude` names a new child, and narrows no policy before it", async () => {
        await iam.putRolePolicy({ RoleName: "ops", PolicyName: "work", PolicyDocument: allow("ec2:*") });
        const declareWith = (work: string) =>
            declare("s3:*", {
                ops: { subjects: ["bob"], inlinePolicies: { work: allow(work), more: allow("sqs:*") } },
                free: { subjects: ["bob"] },
            });
        const [program, exclude] = [declareWith("ec2:*"), ["**::sso-ops-more-policy"]];
        await assert.rejects(up(declareWith("ec2:Describe*"), { exclude }), /must exist first/);
        assert.doesNotMatch(await readPolicy("ops"), /Describe/);
        await assert.rejects(up(program, { exclude }), /leaves out the change of sso-ops-more-policy/);
        await up(program);
        // With such a dependency, the next run with `--target` fails at random.
        const work = (await readResources()).find((each) => /"urn":"[^"]*::sso-ops-work-policy"/.test(each));
        assert.doesNotMatch(work ?? assert.fail(), /sso-ops-more-policy/);
    });

    it("has rows only for what a run with `--target` does", async () => {
        const inlinePolicies = { work: allow("ec2:*"), more: allow("sqs:*") };
        // It removes the role "free", adds "extra", and narrows "ci".
        const changed = declare("s3:Get*", {
            ops: { subjects: ["bob"], inlinePolicies },
            extra: { subjects: ["eve"] },
        });
        const preview = async (...target: string[]) =>
            (await gate.stack.preview({ program: toProgram(changed), ...(target[0] && { target }) })).stdout;
        assert.match(await preview(), /(?=.*\+ eve)(?=.*- bob)(?=.*role ci: s3:\*)/s);
        assert.doesNotMatch((await up(changed, { target: ["**::other"] })).stdout, /Who gets in/);
        const part = await preview("**::sso-extra", "**::sso-ci-work-policy");
        assert.match(part, /(?=.*\+ eve)(?=.*role ci: s3:\*)/s);
        assert.doesNotMatch(part, /- bob/);
        await up(
            declare("s3:*", { ops: { subjects: ["bob"], inlinePolicies }, free: { subjects: ["bob"] } }),
        );
    });

    it("has a row for what a preview has refreshed", async () => {
        const policy = { RoleName: "ci", PolicyName: "work" };
        await iam.putRolePolicy({ ...policy, PolicyDocument: allow("rds:*") });
        const program = toProgram(declare());
        assert.match((await gate.stack.preview({ program, refresh: true })).stdout, /- role ci: rds:\*/);
        await iam.putRolePolicy({ ...policy, PolicyDocument: allow("s3:*") });
    });

    it("shows no gain in the revert of a deletion that has not happened", async () => {
        const inlinePolicies = { work: allow("ec2:*"), more: allow("sqs:*") };
        const free = { subjects: ["bob"] };
        calls.reset({ name: "DeleteRolePolicy ops more" });
        await assert.rejects(up(declare("s3:*", { free })), /Denied by the test/);
        calls.reset();
        const { stdout } = await up(declare("s3:*", { ops: { subjects: ["bob"], inlinePolicies }, free }));
        assert.doesNotMatch(stdout, /Who gets in/);
    });
});
