/** `portcullis status --live` is never OK about what it did not see: fails each call of each probe, in every way. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, it } from "mocha";
import type { LiveFinding, Probe } from "../../../cli/status/live/probe";
import { createAwsApi } from "../../../provider/aws/api/calls";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { findMoto } from "../../../tools/services/aws/moto";
import { CREDENTIALS } from "../../../tools/services/aws/moto-calls";
import { listActions, readPolicy } from "../../support/aws/deployer-policies";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { OPENING } from "../../support/shared/deployment";
import { withEnvironment } from "../../support/shared/environment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { listFailures, type Call } from "../../support/status/failures";
import { assertFinding, ISOLATED, runChecks } from "../../support/status/findings";
import {
    deployOnAws,
    deployOnHsms,
    deployOnOutscale,
    deployOnVault,
} from "../../support/status/healthy-stacks";
import { startReplay, TIMEOUT_MS, type Replay } from "../../support/status/replay";
import { VaultScene } from "../../support/vault/vault-scene";

/** The failures after which a finding may be OK. */
const HARMLESS: readonly (readonly [call: RegExp, failure: RegExp, reason: string])[] = [
    [
        /^lambda:GetPolicy$/,
        /^not found$/,
        "The signer has no policy. lambda:GetFunction shows that it exists.",
    ],
    [/auth\/token\/revoke-self$/, /./, "It reads nothing, and the token expires by itself."],
];

type ListProbes = (resources: readonly ExportedResource[]) => readonly Probe[];

/** Reads the table itself, so that a new probe needs a stack here. */
function readProbeSources(): [type: string, sources: ListProbes[]][] {
    const source = readFileSync("cli/status/live/check-live.ts", "utf8");
    const load = (name: string): ListProbes => {
        const [, file = ""] = new RegExp(`\\b${name}\\b[^;]*? from "(.+?)"`).exec(source) ?? [];
        // oxlint-disable-next-line typescript/no-require-imports -- mocha needs the tests before any promise settles
        const exported = require(`../../../cli/status/live/${file}`) as Record<string, ListProbes>;
        return exported[name] ?? assert.fail(`${file} has no ${name}.`);
    };
    const [, table = ""] = /const PROBE_SOURCES = \{([^}]*)\}/.exec(source) ?? [];
    return [...table.matchAll(/([\w:]+)"?: \[([^\]]*)\]/g)].map(([, type = "", names = ""]) => [
        type,
        (names.match(/\w+/g) ?? []).map(load),
    ]);
}

/** Says what is wrong with the finding of a probe whose call has failed, if anything is. */
function judge({ name }: Call, failure: string, finding: LiveFinding): string | undefined {
    if (failure === "throttled" && /credentials|Grant /.test(finding.remedy ?? ""))
        return "blames the caller";
    // The root user's keys are hidden from every other user, so no right would help.
    if (failure === "denied" && /^Read(AccessKeys|Users)$/.test(name))
        return finding.unchecked?.some((line) => line.includes(name)) ? undefined : "does not name the right";
    const isHarmless = HARMLESS.some(([call, kind]) => call.test(name) && kind.test(failure));
    if (finding.state === "ok") return isHarmless ? undefined : "is OK";
    return failure === "denied" && finding.topic === "drift" && finding.state !== "unknown"
        ? "is not unknown"
        : undefined;
}

describe("the live status, if one call fails", function () {
    this.timeout(OPENING);
    const ends: (() => unknown)[] = [];
    const defer = (end: () => unknown): void => void ends.unshift(end);
    let replay: Replay;
    let resources: readonly ExportedResource[];
    let getEnvironment: (type: string) => Record<string, string>;

    before(async function () {
        foundOrSkip(this, hsmGround);
        await requireProviders(this, "vault");
        const moto = foundOrSkip(this, await findMoto());
        const scene = foundOrSkip(this, await VaultScene.set(3));
        defer(() => scene.close());
        // One after the other, because Pulumi's SDK runs one program at a time.
        const aws = await deployOnAws(moto, defer);
        const vault = await deployOnVault(scene, defer);
        const outscale = await deployOnOutscale(defer);
        const cloudhsm = await deployOnHsms(defer);
        const others = new Map(Object.entries({ vault, outscale, cloudhsm }));
        replay = await startReplay(scene.server, (call, ...rest) =>
            (others.get(call.service) ?? aws).upstream(call, ...rest),
        );
        defer(() => replay.close());
        const { parent = "" } = aws.resources.find(({ name }) => name === "certificates-workers") ?? {};
        const { initialization } = vault;
        resources = [
            ...[aws, outscale, cloudhsm].flatMap((service) => service.resources),
            ...vault.resources.map((each) => (each.name.startsWith("ssh-") ? { ...each, parent } : each)),
            { ...initialization, outputs: { ...initialization.outputs, address: replay.tlsUrl } },
        ];
        const environment = {
            ...ISOLATED,
            ...CREDENTIALS,
            ...outscale.environment,
            ...cloudhsm.relayTo(replay.url),
            AWS_ENDPOINT_URL: replay.url,
            PORTCULLIS_SNAPSHOT_S3_ENDPOINT: replay.url,
            OSC_ENDPOINT_API: `${replay.tlsUrl}/api/v1`,
            OSC_CA_FILE: scene.authority.certificate,
            VAULT_ADDR: replay.tlsUrl,
            VAULT_CACERT: scene.authority.certificate,
        };
        getEnvironment = (type) => ({
            ...environment,
            ...(type === "vault:VaultInitialization"
                ? { VAULT_CLIENT_CERT: scene.alice.certificate, VAULT_CLIENT_KEY: scene.alice.privateKey }
                : { VAULT_TOKEN: vault.tokens[toFileName(type)] ?? "" }),
        });
    });
    after(async () => {
        for (const end of ends) await end();
    });

    async function sweep(type: string, sources: readonly ListProbes[]): Promise<void> {
        const own = resources.filter((each) =>
            new RegExp(`\\b${type}\\b`).test(`${each.urn} ${each.type} ${each.parent ?? ""}`),
        );
        const faults: string[] = [];
        const made = new Set<string>();
        for (const listProbes of sources) {
            const probes = listProbes(own);
            assert.ok(probes.length > 0, `No stack reaches ${listProbes.name} for ${type}.`);
            for (const probe of probes) {
                const key = `${probe.component} ${probe.topic}`;
                const check = () => runChecks(own, getEnvironment(type), { timeoutMs: TIMEOUT_MS });
                const healthy = await check();
                assertFinding(healthy, key, "ok");
                assert.equal(healthy.get(key)?.unchecked, undefined, `${key} lacks a right.`);
                await replay.waitUntilQuiet();
                const context = {
                    now: new Date(),
                    timeoutMs: TIMEOUT_MS,
                    outscale: {},
                    allowPlainHttp: false,
                    getAwsApi: createAwsApi,
                };
                const { calls } = await replay.record(() => probe.run(context));
                assert.ok(calls.length > 0, `${key} makes no call.`);
                for (const call of calls) {
                    // One function makes such a call for each role, policy or key.
                    if (/^(iam|kms):/.test(call.name) && made.has(call.name)) continue;
                    made.add(call.name);
                    // All three findings list the folder, but only the drill's rests on a receipt.
                    if (call.key.includes(".snap.drill.json") && probe.topic !== "restore") continue;
                    for (const [name, failure] of Object.entries(listFailures(call))) {
                        const { result } = await replay.fail(call, failure, check);
                        const finding = result.get(key) ?? assert.fail(`${key} is missing.`);
                        const fault = judge(call, name, finding);
                        if (fault !== undefined)
                            faults.push(`${call.name}, ${name}: ${key} ${fault}: ${finding.text}`);
                    }
                }
            }
        }
        assert.deepEqual(faults, []);
        const actions = [...made].filter((name) => /^(?!sts)\w+:\w+$/.test(name));
        const allowed =
            actions.length === 0
                ? []
                : [`${toFileName(type)}-preview`, "status"].flatMap((file) => listActions(readPolicy(file)));
        assert.deepEqual(
            actions.filter((name) => !allowed.includes(name)),
            [],
            "examples/permissions lacks rights.",
        );
    }

    const sources = readProbeSources();
    it("knows the components that have probes", () => {
        assert.equal(sources.length, 11);
    });
    for (const [type, own] of sources) {
        // The variables stay until late retries are over, which would otherwise go to the real services.
        it(`is not OK about ${type}`, () =>
            withEnvironment(getEnvironment(type), () =>
                sweep(type, own).finally(() => replay.waitUntilQuiet()),
            ));
    }
});

function toFileName(type: string): string {
    return type.replaceAll(/\B[A-Z]/g, "-$&").toLowerCase();
}
