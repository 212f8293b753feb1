/** `portcullis status` on what the real engine exports of a stack with three gates, two of which have a secret argument. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import type { StackReport } from "../../../cli/status/report";
import { AccountMfa } from "../../../sdk";
import { FederatedCredentials } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { makeSamlProvider, type SamlIdentityProvider } from "../../support/aws/sign-in/saml-responses";
import {
    openDeployment,
    OPENING,
    OUTSIDE,
    skipWherePlain,
    type Deployment,
} from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";
import { assertHidden } from "../../support/shared/secrets";

const EC = { keyAlgorithm: "EC-P256" } as const;
/** The tests call from this address, so `--live` gets in without a certificate. */
const SECRET_ADDRESS = OUTSIDE;
const SECRET_REALM = "https://undercover.example.org/realms/main";

describe("the status of a deployed stack", function () {
    this.timeout(600_000);
    let deployment: Deployment;
    let provider: SamlIdentityProvider, secretProvider: SamlIdentityProvider;
    let encrypted: string, revealed: string;

    const createProgram = (keyEnd: string) => () => {
        new AccountMfa("account", {
            authority: EC,
            clients: { operator: EC, pipeline: EC },
            accessKeys: { pipeline: { expirationDate: keyEnd } },
            backupIpRanges: pulumi.secret([`${SECRET_ADDRESS}/32`]),
        });
        new FederatedCredentials("sso", { saml: { metadata: provider.metadata }, roles: { admin: {} } });
        const metadata = pulumi.secret(secretProvider.metadata);
        new FederatedCredentials("partner", { saml: { metadata }, roles: { guest: {} } });
        return Promise.resolve();
    };
    const inDays = (days: number): string =>
        new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
    const runStatus = (input: string, ...args: string[]) =>
        runPortcullis(["status", "--state", "-", "--within", "10d", ...args], {
            directory: deployment.home,
            input,
        });
    const readReport = async (input: string) =>
        JSON.parse((await runStatus(input, "--json")).out) as StackReport;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        provider = await makeSamlProvider("https://sso.example.org/realms/main");
        secretProvider = await makeSamlProvider(SECRET_REALM);
        const workDir = resolve(__dirname, "..", "..", "..");
        const plugins = await choosePlugins(["aws"], { cli: await findPulumi(), workDir });
        deployment = await openDeployment({ program: createProgram(inDays(5)), plugins, timeoutMs: 400_000 });
        const { stack } = deployment;
        await stack.up({ outputs: false });
        encrypted = await stack.command(["stack", "export"]);
        revealed = await stack.command(["stack", "export", "--show-secrets"]);
    });
    after(() => deployment.close());

    it("has the dates that the account and the identity provider have, and says which gates depend on secrets", async () => {
        const { expiries, findings, gates } = await readReport(encrypted);
        const findEnd = (text: string) => expiries.find(({ what }) => what.includes(text))?.at;
        assert.equal(
            findEnd('certificate of "sso"'),
            new Date(new X509Certificate(provider.certificate).validTo).toISOString(),
        );
        assert.equal(findEnd("access key"), `${inDays(5)}T00:00:00.000Z`);
        assert.deepEqual(gates.map(({ component, isComplete }) => [component, isComplete]).sort(), [
            ["account", false],
            ["account", true],
            ["partner", false],
            ["sso", true],
        ]);
        assert.ok(
            findings.length > 0 && findings.every(({ remedy = "" }) => remedy.includes("--show-secrets")),
        );
    });

    it("knows everything with --show-secrets, and prints no secret in any format", async () => {
        assert.ok(revealed.includes(SECRET_ADDRESS) && revealed.includes(SECRET_REALM));
        assert.deepEqual((await readReport(revealed)).findings, []);
        for (const format of ["--details", "--json", "--prometheus"]) {
            const { out, err } = await runStatus(revealed, format);
            assertHidden([SECRET_ADDRESS, SECRET_REALM, "PRIVATE KEY"], [[format, out + err]]);
        }
    });

    it("needs attention until the key is renewed as it says, and then fails only for what is unknown", async () => {
        const due = await runStatus(encrypted);
        assert.equal(due.code, 20);
        assert.match(due.out, /Set a later `expirationDate`, and run `pulumi up`\./);
        await deployment.stack.up({ program: createProgram(inDays(50)), outputs: false });
        encrypted = await deployment.stack.command(["stack", "export"]);
        revealed = await deployment.stack.command(["stack", "export", "--show-secrets"]);
        assert.equal((await runStatus(encrypted)).code, 21);
        assert.equal((await runStatus(encrypted, "--allow-unknown", "account", "partner")).code, 0);
    });

    it("finds with --live that a secret rule was changed, and does not say how", async () => {
        const { emulator, account, home } = deployment;
        const environment = {
            OSC_ACCESS_KEY: emulator.accessKey,
            OSC_SECRET_KEY: emulator.secretKey,
            OSC_ENDPOINT_API: emulator.endpoint,
            OSC_CA_FILE: emulator.caFile,
            // Without credentials, AWS is not asked.
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_ENDPOINT_URL: emulator.endpoint,
        };
        const checkLive = async (input: string) => {
            const args = ["status", "--state", "-", "--live", "--json"];
            const { out, err } = await runPortcullis(args, { directory: home, input, environment });
            assertHidden([SECRET_ADDRESS, SECRET_REALM], [["the report", out + err]]);
            const drift = (JSON.parse(out) as StackReport).findings.filter(({ topic }) => topic === "drift");
            return Object.fromEntries(drift.map(({ component, state }) => [component, state]));
        };
        assert.deepEqual(await checkLive(encrypted), {
            account: "unknown",
            sso: "unknown",
            partner: "unknown",
        });
        assert.equal((await checkLive(revealed)).account, "ok");
        const snapshot = account.snapshot();
        const rules = snapshot.rules.map((rule) =>
            rule.CaIds.length === 0 ? { ...rule, IpRanges: ["0.0.0.0/0"] } : rule,
        );
        account.restore({ ...snapshot, rules });
        assert.equal((await checkLive(revealed)).account, "attention");
    });
});
