/** Resources and components served by the plugin `pulumi-resource-portcullis`, on the real engine. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { before, describe, it } from "mocha";
import { findPulumi } from "../../../../tools/pulumi/cli";
import { AccountMfa, outscale, pki, type AccountMfaArgs } from "../../../../sdk";
import {
    changesOf,
    openDeployment,
    OPENING,
    pluginConfigFor,
    skipWherePlain,
    type Deployment,
    type DeploymentOptions,
} from "../../../support/shared/deployment";
import { RemoteComponent } from "../../../support/shared/languages/examples";
import { addHandMadeKeys, HAND_KEY, HAND_MADE_SECRETS } from "../../../support/outscale/hand-made-keys";

const BACKUP = "192.0.2.10/32";

/** A program that has chosen the plugin, or that has not. */
const program =
    (more: Partial<AccountMfaArgs> = {}, plugin = true): pulumi.automation.PulumiFn =>
    () => {
        pulumi.runtime.setConfig("portcullis:plugin", String(plugin));
        const account = new AccountMfa("account", {
            clients: { operator: {}, pipeline: {} },
            backupIpRanges: [BACKUP],
            deletionProtection: false,
            ...more,
        });
        return Promise.resolve({ certificates: account.certificates });
    };

async function within(options: DeploymentOptions, work: (deployment: Deployment) => Promise<void>) {
    const deployment = await openDeployment(options);
    try {
        await work(deployment);
    } finally {
        await deployment.close();
    }
}

describe("the plugin", function () {
    this.timeout(240_000);

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING);
        await findPulumi();
    });

    it("takes over a stack of dynamic resources without a change, and names what changes from then on", async () => {
        await within({ program: program({}, false) }, async ({ stack, account }) => {
            await stack.up();
            const before = account.snapshot();
            const plugin = { program: program() };
            // The new provider, which has the stack's settings.
            assert.deepEqual((await stack.preview(plugin)).changes, { create: 1, same: 16 });
            await stack.up(plugin);
            assert.deepEqual(account.snapshot(), before);
            assert.deepEqual(changesOf(await stack.preview(plugin)), {});
            const { stdout } = await stack.preview({
                diff: true,
                program: program({ backupIpRanges: ["192.0.2.11/32"] }),
            });
            assert.match(stdout, /~ \[0\]: "192\.0\.2\.10\/32" => "192\.0\.2\.11\/32"/);
            assert.doesNotMatch(stdout, /BEGIN CERTIFICATE/, "only what changes is shown");
            assert.deepEqual(changesOf(await stack.refresh()), {});

            // And back: each state gets what Pulumi's own process for dynamic resources needs.
            const back = await stack.up();
            assert.deepEqual(back.changes, { delete: 1, same: 3, update: 13 }, back.stdout);
            assert.deepEqual(account.snapshot(), before);
            assert.deepEqual(changesOf(await stack.preview()), {});
            await stack.destroy();
            assert.deepEqual(account.cas(), []);
        });
    });

    it("names exactly what changes", async () => {
        const certificate = (name: string) =>
            new pki.CertificateAuthority(name, { commonName: name }).certificatePem;
        const plain = {
            ca: { description: "ours", name: "one" },
            office: { ipRanges: ["198.51.100.0/24"], description: "office" },
            bearers: { cns: ["operator"], description: "bearers" },
            key: { tag: "pipeline", state: "ACTIVE" as const, expirationDate: "2098-01-01" },
            profile: {
                client: "sdk" as const,
                profile: "gates",
                region: "eu-west-2",
                accessKeyId: "AK",
                secretKey: "SK",
            },
        };
        type Parts = typeof plain;
        const declare =
            (change: (parts: Parts) => Partial<Parts> = () => ({})): pulumi.automation.PulumiFn =>
            () => {
                const { ca, office, bearers, key, profile } = { ...plain, ...change(plain) };
                const [one, other] = [certificate("one"), certificate("other")];
                const { caId } = new outscale.Ca("ca", {
                    caPem: ca.name === "one" ? one : other,
                    description: ca.description,
                });
                new outscale.ApiAccessRule("office", office);
                new outscale.ApiAccessRule("bearers", { ...bearers, caIds: [caId] });
                new outscale.AccessKey("key", key);
                new outscale.SdkProfile("profile", profile);
                return Promise.resolve();
            };
        const cases: readonly (readonly [
            Parameters<typeof declare>[0],
            Readonly<Record<string, string[]>>,
        ])[] = [
            [({ ca }) => ({ ca: { ...ca, description: "theirs" } }), { ca: ["description"] }],
            // Another certificate is another authority, whose id the rule has to name.
            [({ ca }) => ({ ca: { ...ca, name: "other" } }), { ca: ["caPem"], bearers: ["caIds"] }],
            [
                ({ office }) => ({ office: { ...office, ipRanges: ["198.51.100.0/24", "203.0.113.0/24"] } }),
                { office: ["ipRanges"] },
            ],
            [
                ({ office }) => ({ office: { ...office, description: "all offices" } }),
                { office: ["description"] },
            ],
            [
                ({ bearers }) => ({ bearers: { ...bearers, cns: ["operator", "pipeline"] } }),
                { bearers: ["cns"] },
            ],
            [({ key }) => ({ key: { ...key, tag: "other" } }), { key: ["tag"] }],
            [({ key }) => ({ key: { ...key, state: "INACTIVE" as never } }), { key: ["state"] }],
            [({ key }) => ({ key: { ...key, expirationDate: "2099-01-01" } }), { key: ["expirationDate"] }],
            [({ profile }) => ({ profile: { ...profile, region: "us-east-2" } }), { profile: ["region"] }],
            [({ profile }) => ({ profile: { ...profile, profile: "others" } }), { profile: ["profile"] }],
        ];
        await within({ program: declare(), plugin: true }, async ({ stack }) => {
            await stack.up();
            for (const [change, expected] of cases) {
                const { resources } = await stack.preview({ program: declare(change) });
                const changed = resources
                    .filter(
                        ({ phase, operation }) => phase === "start" && !["same", "read"].includes(operation),
                    )
                    .map(({ urn, changed: names }) => [urn.split("::").at(-1) ?? "", [...names]] as const)
                    .filter(([, names]) => names.length > 0);
                assert.deepEqual(Object.fromEntries(changed), expected);
            }
        });
    });

    it("uses changed settings in the run that brings them", async () => {
        const office = (region: string, description: string) => () => {
            pulumi.runtime.setConfig("portcullis:region", region);
            new outscale.ApiAccessRule("office", { ipRanges: ["198.51.100.0/24"], description });
            return Promise.resolve();
        };
        await within({ program: office("eu-west-2", "office"), plugin: true }, async ({ stack }) => {
            await stack.up();
            // A region knows only its own keys.
            await assert.rejects(stack.up({ program: office("us-east-2", "all offices") }), /us-east-2/);
        });
    });

    it("constructs a component for a program in another language", async () => {
        const remote: pulumi.automation.PulumiFn = () => {
            const { certificates } = new RemoteComponent("portcullis:AccountMfa", "account", {
                clients: { operator: {}, pipeline: {} },
                backupIpRanges: [BACKUP],
                deletionProtection: false,
            });
            return Promise.resolve({ certificates });
        };
        await within({ program: remote, config: pluginConfigFor }, async ({ stack, account }) => {
            const { outputs } = await stack.up();
            assert.equal(outputs.certificates?.secret, true);
            assert.deepEqual(Object.keys(outputs.certificates.value as object), ["operator", "pipeline"]);
            assert.deepEqual(changesOf(await stack.preview()), {});
            assert.equal(account.cas().length, 1);
            const state = JSON.stringify(await stack.exportState());
            assert.doesNotMatch(state, /PRIVATE KEY-----/);
            await stack.destroy();
            assert.deepEqual(account.cas(), []);
        });
    });

    it("imports what was made by hand, and a program of what it says changes nothing", async () => {
        let declared: pulumi.automation.PulumiFn = () => Promise.resolve();
        const options: DeploymentOptions = { program: () => declared(), config: pluginConfigFor };
        await within(options, async ({ stack, account, emulator, home }) => {
            addHandMadeKeys(account);
            const caPem = readFileSync(emulator.caFile, "utf8");
            const caller = { sourceAddress: "198.51.100.7" };
            const ca = account.execute("CreateCa", { CaPem: caPem, Description: "by hand" }, caller);
            const rule = account.execute(
                "CreateApiAccessRule",
                { IpRanges: ["198.51.100.0/24"], Description: "office" },
                caller,
            );
            const ids = {
                ca: String(/ca-[0-9a-f]+/.exec(JSON.stringify(ca))),
                rule: String(/aar-[0-9a-f]+/.exec(JSON.stringify(rule))),
            };
            mkdirSync(join(home, ".osc"), { recursive: true });
            const profile = {
                access_key: HAND_KEY,
                secret_key: HAND_MADE_SECRETS[0] ?? "",
                region: "eu-west-2",
                endpoints: { api: emulator.endpoint },
            };
            writeFileSync(join(home, ".osc", "config.json"), JSON.stringify({ default: profile }));
            // As `pulumi import` writes them: what is not said here has its default.
            const declare = (import_: Readonly<Record<string, string>>) => () => {
                pulumi.runtime.setConfig("portcullis:plugin", "true");
                const from = (name: string) => ({ ...(import_[name] && { import: import_[name] }) });
                new outscale.Ca("authority", { caPem, description: "by hand" }, from("authority"));
                const office = { description: "office", ipRanges: ["198.51.100.0/24"] };
                new outscale.ApiAccessRule("office", office, from("office"));
                new outscale.AccessKey("hand", { tag: "by hand" }, from("hand"));
                const { access_key: accessKeyId, secret_key: secretKey } = profile;
                const content = { client: "sdk", profile: "default", accessKeyId, secretKey } as const;
                new outscale.SdkProfile("profile", content, from("profile"));
                return Promise.resolve();
            };
            const before = account.snapshot();
            declared = declare({
                authority: `${ids.ca}=${emulator.caFile}`,
                office: ids.rule,
                hand: HAND_KEY,
                profile: "~/.osc/config.json#default",
            });
            const { changes, stdout } = await stack.up({ diff: true });
            assert.deepEqual(changes, { create: 1, import: 4 }, stdout);
            assert.deepEqual(account.snapshot(), before);
            declared = declare({});
            const preview = await stack.preview({ diff: true });
            assert.deepEqual(changesOf(preview), {}, preview.stdout);
        });
    });
});
