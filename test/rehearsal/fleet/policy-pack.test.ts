/** The example's policy pack on the real engine: what it refuses, at preview and before anything is touched, and what not. */
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { AccountMfa, outscale } from "../../../sdk";
import { FederatedCredentials } from "../../../sdk/aws";
import { QuorumPolicy } from "../../../sdk/cloudhsm";
import { makeSamlProvider } from "../../support/aws/sign-in/saml-responses";
import { findPulumi } from "../../../tools/pulumi/cli";
import type { Violation } from "../../../tools/pulumi/events";
import { currentAuthority } from "../../support/pki/certificates";
import { ACCOUNT, accountProgram, EC } from "../../support/outscale/account-program";
import { Bridged, writeBridgedPlugin } from "../../support/outscale/bridged-outscale";
import {
    configFor,
    openDeployment,
    OPENING,
    type Deployment,
    type DeploymentOptions,
} from "../../support/shared/deployment";
import { ensureLanguageHost } from "../../support/shared/sdk/language-host";
import { assertHidden, failureOf, linesOf, toldBy } from "../../support/shared/secrets";

const PACK = resolve(__dirname, "..", "..", "..", "examples", "policy-pack");
const policyPacks = [PACK];
const DAY = 86_400_000;

const keyPem = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({
    type: "pkcs8",
    format: "pem",
});

/** A program that declares this and puts nothing out. */
const declares = (declare: () => unknown): PulumiFn => {
    return () => {
        declare();
        return Promise.resolve({});
    };
};

/** The resource's name and the policy, one line a violation. */
const briefly = (violations: readonly Violation[]): string[] =>
    violations.map(({ urn = "", policy }) => `${urn.slice(urn.lastIndexOf("::") + 2)}: ${policy}`).sort();

/** The engine asks the language host to start a pack, even for an inline program. */
async function openWithHost(options: DeploymentOptions): Promise<Deployment> {
    const deployment = await openDeployment(options);
    ensureLanguageHost(deployment.directory, await findPulumi());
    return deployment;
}

describe("the policy pack on the real engine", function () {
    this.timeout(180_000);

    let deployment: Deployment;

    before(async function () {
        this.timeout(OPENING);
        deployment = await openWithHost({ program: () => Promise.resolve({}) });
        writeBridgedPlugin(deployment.directory);
    });

    after(() => deployment.close());

    /** What the pack refuses of a program, at preview and at deployment alike; the account stays as it was. */
    async function refused(
        program: PulumiFn,
        configs: readonly string[] = [],
    ): Promise<readonly Violation[]> {
        const { account, stack } = deployment;
        const found = account.snapshot();
        const options = { program, policyPacks, policyPackConfigs: configs };
        const preview = await failureOf(stack.preview(options));
        assert.ok(preview.report.violations.length > 0, preview.message);
        assert.deepEqual(account.snapshot(), found);
        return preview.report.violations;
    }

    it("lets an account with certificates pass, and again when it stands", async () => {
        const { stack } = deployment;
        const program = accountProgram();
        assert.deepEqual((await stack.preview({ program, policyPacks })).violations, []);
        assert.deepEqual((await stack.up({ program, policyPacks, outputs: false })).violations, []);
        assert.deepEqual((await stack.preview({ program, policyPacks })).violations, []);
        await stack.destroy();
    });

    it("refuses rules that are open to the world, and no others", async () => {
        const { certificatePem: caPem } = await currentAuthority();
        const program = declares(() => {
            const { caId } = new outscale.Ca("gate", { caPem });
            new outscale.ApiAccessRule("certified", { caIds: [caId], ipRanges: ["0.0.0.0/0"] });
            new outscale.ApiAccessRule("office", { ipRanges: ["198.51.100.0/24"] });
            new outscale.ApiAccessRule("world", { ipRanges: ["192.0.2.1/32", "0.0.0.0/0"] });
            new Bridged("apiAccessRule:ApiAccessRule", "bridged-world", { ipRanges: ["::/0"] });
            new Bridged("apiAccessRule:ApiAccessRule", "bridged-certified", {
                caIds: [caId],
                ipRanges: ["::/0"],
            });
            new Bridged("apiAccessRule:ApiAccessRule", "bridged-broad", { ipRanges: ["64.0.0.0/2"] });
        });
        const violations = await refused(program);
        assert.deepEqual(briefly(violations), [
            "bridged-broad: no-world-open-rule",
            "bridged-world: no-world-open-rule",
            "world: no-world-open-rule",
        ]);
        assert.equal(
            violations.find(({ urn }) => urn?.endsWith("::world"))?.message,
            "An access rule that requires no certificate is not open to the world.\n" +
                'The rule "world" allows calls from anywhere. Add a CA to `caIds`, so that callers need ' +
                "a certificate, or allow only the addresses that need access.",
        );
        const { account, stack } = deployment;
        const found = account.snapshot();
        const up = await failureOf(stack.up({ program: declaresWorld, policyPacks, outputs: false }));
        assert.deepEqual(briefly(up.report.violations), ["world: no-world-open-rule"]);
        assert.deepEqual(account.snapshot(), found, "no call was made");
    });

    it("refuses an account that keeps the rule for everybody", async () => {
        const violations = await refused(accountProgram({ keepDefaultRule: true }));
        assert.match(
            violations.map(({ message }) => message).join(),
            /The account keeps its default rule "\S+-default-rule", which allows calls from anywhere/,
        );
    });

    const declaresWorld = declares(() => new outscale.ApiAccessRule("world", { ipRanges: ["0.0.0.0/0"] }));

    it("refuses rules that are open together, as its configuration says", async () => {
        const config = join(deployment.directory, "policies.json");
        const halves = { broadestIpv4Prefix: 1 };
        writeFileSync(
            config,
            JSON.stringify({ "no-world-open-rule": halves, "no-world-open-rules-together": halves }),
        );
        const program = (...ranges: string[]) =>
            declares(() => {
                ranges.forEach((range, index) => {
                    new outscale.ApiAccessRule(`half-${index}`, { ipRanges: [range] });
                });
            });
        const violations = await refused(program("0.0.0.0/1", "128.0.0.0/1"), [config]);
        assert.deepEqual(
            violations.map(({ policy }) => policy),
            ["no-world-open-rules-together"],
        );
        assert.match(violations[0]?.message ?? "", /The rules "half-[01]", "half-[01]" together leave/);
        const { stack } = deployment;
        const run = { program: program("0.0.0.0/1"), policyPacks, policyPackConfigs: [config] };
        assert.deepEqual((await stack.preview(run)).violations, []);
    });

    it("refuses access keys that never expire, live too long, or are in state in plain text", async () => {
        const inDays = (days: number) => new Date(Date.now() + days * DAY).toISOString();
        const secret = { additionalSecretOutputs: ["secretKey"] };
        const program = declares(() => {
            new Bridged("accessKey:AccessKey", "good", { expirationDate: inDays(89) }, secret);
            new Bridged("accessKey:AccessKey", "endless", {}, secret);
            new Bridged("accessKey:AccessKey", "long", { expirationDate: inDays(91) }, secret);
            new Bridged("accessKey:AccessKey", "plain", { expirationDate: inDays(1) });
            const later = pulumi.output(
                new Bridged("accessKey:AccessKey", "first", { expirationDate: inDays(1) }, secret).id,
            );
            new Bridged("accessKey:AccessKey", "unknown", { expirationDate: later }, secret);
            new outscale.AccessKey("ours-good", { lifetime: "90d" });
            new outscale.AccessKey("ours-endless", { userName: "ci", state: "INACTIVE" });
            new outscale.AccessKey("ours-long", { lifetime: "91d" });
        });
        assert.deepEqual(briefly(await refused(program)), [
            "endless: access-key-expires",
            "long: access-key-max-lifetime",
            "ours-endless: access-key-expires",
            "ours-long: access-key-max-lifetime",
            "plain: access-key-secret-encrypted",
        ]);
    });

    it("refuses private keys in plain inputs of whatever resource, and lets encrypted ones pass", async () => {
        const files = { nested: [{ file: Buffer.from(keyPem).toString("base64") }] };
        const program = declares(() => {
            new Bridged("ca:Ca", "plain", { caPem: `${keyPem}\n`, ...files });
            new Bridged("ca:Ca", "encrypted", { caPem: pulumi.secret(keyPem), files: pulumi.secret(files) });
        });
        const violations = await refused(program);
        assert.deepEqual(
            violations.map(({ policy, message }) => [
                policy,
                /The property (\S+) of "plain" holds/.exec(message)?.[1],
            ]),
            [
                ["no-plain-private-key", "caPem"],
                ["no-plain-private-key", "nested[0].file"],
            ],
        );
        const told = toldBy(await failureOf(deployment.stack.preview({ program, policyPacks })));
        assertHidden([...linesOf(keyPem), files.nested[0]?.file ?? ""], [["the refusal", told]]);
    });

    for (const plugin of [false, true])
        it(`requires \`protect\` if it is told to, ${plugin ? "with the plugin" : "without the plugin"}`, async () => {
            const { metadata } = await makeSamlProvider("https://sso.example.org/realms/main");
            const federation = (role: string) => ({ saml: { metadata }, roles: { [role]: {} } });
            const approvers = ["ada", "bob", "eve"].map((username) => ({
                username,
                quorumKey: generateKeyPairSync("rsa", { modulusLength: 2048 }).publicKey.export({
                    type: "spki",
                    format: "pem",
                }),
            }));
            const quorum = { approvers, approvals: { user: 2, quorum: 2 } };
            const program = declares(() => {
                new AccountMfa("by-default", { authority: EC, clients: { operator: EC } });
                new AccountMfa("empty", { ...ACCOUNT, protect: [] });
                new FederatedCredentials("listed", { ...federation("admin"), protect: ["admin"] });
                new FederatedCredentials("omitted", federation("reader"));
                new QuorumPolicy("listed", { ...quorum, cluster: "cluster-aaaaaaaaaaa", protect: ["ada"] });
                new QuorumPolicy("omitted", { ...quorum, cluster: "cluster-bbbbbbbbbbb" });
            });
            const other = await openWithHost({ program, plugin, plugins: { standIns: ["aws"] } });
            try {
                const config = join(other.directory, "policies.json");
                writeFileSync(config, JSON.stringify({ "access-is-protected": "advisory" }));
                const { violations } = await other.stack.preview({
                    policyPacks,
                    policyPackConfigs: [config],
                });
                assert.deepEqual(
                    violations.map(({ message }) => /^(.*) protects nobody\./m.exec(message)?.[1]).sort(),
                    ['AccountMfa "empty"', 'FederatedCredentials "omitted"', 'QuorumPolicy "omitted"'],
                );
            } finally {
                await other.close();
            }
        });

    for (const plugin of [false, true])
        it(`refuses even confirmed subjects that admit all of GitHub, ${plugin ? "with" : "without"} the plugin`, async () => {
            const oidc = { issuer: "https://token.actions.githubusercontent.com", clientIds: ["sts"] };
            const confirmation: { allowLockout?: string } = {};
            const program = declares(() => {
                const subjects = ["repo:*", "repo:example/*", pulumi.secret("repo:hidden*")];
                return new FederatedCredentials("ci", {
                    oidc,
                    roles: { deploy: { subjects } },
                    ...confirmation,
                });
            });
            const other = await openWithHost({ program, plugin, plugins: { standIns: ["aws"] } });
            try {
                const { message } = await failureOf(other.stack.preview());
                confirmation.allowLockout = /from-\w+/.exec(message)?.[0] ?? assert.fail(message);
                const { violations } = (await failureOf(other.stack.preview({ policyPacks }))).report;
                assert.deepEqual(briefly(violations), ["ci-access: no-open-subject"]);
                assert.match(
                    violations[0]?.message ?? "",
                    /open in repo:\* \(role deploy\) and \[secret\]\./,
                );
            } finally {
                await other.close();
            }
        });

    it("refuses a secret setting in plain configuration, and does not show it", async () => {
        let secretKey = "";
        const other = await openWithHost({
            program: accountProgram(),
            config: (emulator) => {
                secretKey = emulator.secretKey;
                return { ...configFor(emulator), "outscale:secretKeyId": secretKey, "gatehouse:key": keyPem };
            },
        });
        try {
            const failure = await failureOf(other.stack.preview({ policyPacks }));
            assert.deepEqual(
                failure.report.violations.map(({ policy, message }) => [
                    policy,
                    /`pulumi config set (\S+) --secret`/.exec(message)?.[1],
                ]),
                [
                    ["no-plain-private-key", "outscale:secretKeyId"],
                    ["no-plain-private-key", "gatehouse:key"],
                ],
            );
            const told = JSON.stringify(failure.report.violations);
            assertHidden([secretKey, ...linesOf(keyPem)], [["the violations", told]]);
            assert.deepEqual(
                other.emulator.calls.filter(({ name }) => !name.startsWith("Read")),
                [],
            );
        } finally {
            await other.close();
        }
    });
});
