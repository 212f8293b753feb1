/** Tests what the whole policy pack refuses, by calling its policies in the engine's order. */
import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "@jest/globals";
import { Secret, type ResourceValidationArgs, type StackValidationArgs } from "@pulumi/policy";
import { accessPolicies, type AccessPolicyOptions } from "../../../policy";

const KEY_PEM = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
const BRIDGED_KEY = "outscale:index/accessKey:AccessKey";

const declare = (type: string, props: object, name = "it", additionalSecretOutputs: string[] = []) => ({
    type,
    name,
    props,
    urn: `${type}::${name}`,
    opts: { additionalSecretOutputs },
});
const rule = (props: object) => declare("portcullis:outscale:ApiAccessRule", props);
const key = (props: object) => declare("portcullis:outscale:AccessKey", props);
const DEFAULT_RULE = declare(
    "portcullis:outscale:ApiAccessRuleRecord",
    { ipRanges: ["0.0.0.0/0"] },
    "default-record",
);
type Resources = readonly ReturnType<typeof declare>[];

/** Returns the violations that stop a deployment, each as "policy: message". */
async function listViolations(
    resources: Resources,
    options: AccessPolicyOptions = {},
    config = {},
    remediates = true,
) {
    const violations: string[] = [];
    const getConfig = () => config;
    for (const policy of accessPolicies(options)) {
        if (policy.enforcementLevel !== "mandatory" && policy.enforcementLevel !== "remediate") continue;
        const report = (message: string) => void violations.push(`${policy.name}: ${message}`);
        // The casts leave out only fields that the policies do not read.
        if ("validateStack" in policy) {
            await policy.validateStack({ resources, getConfig } as unknown as StackValidationArgs, report);
            continue;
        }
        for (const resource of resources) {
            const args = { ...resource, getConfig } as unknown as ResourceValidationArgs;
            if (remediates && policy.enforcementLevel === "remediate")
                expect(await policy.remediateResource?.(args)).toBeUndefined();
            for (const validate of [policy.validateResource ?? []].flat()) await validate(args, report);
        }
    }
    return violations;
}

test.each<[string, Resources, RegExp, object?]>([
    ["a rule for every address", [rule({ ipRanges: ["0.0.0.0/0"] })], /^no-world-open-rule:/],
    ["a rule without criteria", [rule({})], /^no-world-open-rule: .*neither/],
    [
        "a range that its configuration calls too broad",
        [rule({ ipRanges: ["11.0.0.0/16"] })],
        /^no-world-open-rule:/,
        { broadestIpv4Prefix: 24 },
    ],
    ["a default rule that is kept", [DEFAULT_RULE], /^no-world-open-rules-together: .*keepDefaultRule/],
    [
        "rules that are open together",
        [rule({ ipRanges: ["0.0.0.0/1"] }), rule({ ipRanges: ["128.0.0.0/1"] })],
        /^no-world-open-rules-together:/,
        { broadestIpv4Prefix: 1 },
    ],
    ["a key that never expires", [key({})], /^access-key-expires:/],
    ["a key that lives too long", [key({ lifetime: "91d" })], /^access-key-max-lifetime:/],
    [
        "a key that outlives the configured limit",
        [key({ lifetime: "8d" })],
        /^access-key-max-lifetime:/,
        { maxKeyLifetime: "7d" },
    ],
    [
        "an unencrypted secret key",
        [declare(BRIDGED_KEY, { lifetime: "1d" })],
        /^access-key-secret-encrypted:/,
    ],
    [
        "a plain private key",
        [declare("any:index:File", { files: [{ text: KEY_PEM }] })],
        /^no-plain-private-key: .*files/,
    ],
    [
        "a plain secret setting",
        [declare("pulumi:providers:pulumi-nodejs", { "outscale:secretKeyId": "hunter2" })],
        /^no-plain-private-key: .*--secret/,
    ],
])("refuses %s, unless it is disabled", async (...[, resources, reason, config]) => {
    const violations = await listViolations(resources, {}, config);
    expect(violations).toEqual([expect.stringMatching(reason)]);
    expect(violations.join()).not.toMatch(/hunter2|PRIVATE KEY/);
    expect(await listViolations(resources, { enforcementLevel: "disabled" }, config)).toEqual([]);
});

test("accepts the safe form of each", async () => {
    const resources = [
        declare("pulumi:pulumi:Stack", {}),
        rule({ ipRanges: ["0.0.0.0/0"], caIds: ["ca-1"] }),
        rule({ ipRanges: ["192.0.2.0/24"] }),
        DEFAULT_RULE,
        declare("portcullis:outscale:RetiredApiAccessRule", {}, "default"),
        key({ lifetime: "90d" }),
        declare(BRIDGED_KEY, { lifetime: "1d" }, "bridged", ["secretKey"]),
        declare("any:index:File", { text: new Secret(KEY_PEM) }),
    ];
    expect(await listViolations(resources)).toEqual([]);
});

test("requires `protect` if it is told to", async () => {
    const resources = [[], ["alice"]].map((protect, index) =>
        declare("portcullis:cloudhsm:QuorumPolicy", { protect }, `quorum-${index}`),
    );
    expect(await listViolations(resources, { requireProtect: "mandatory" })).toEqual([
        expect.stringMatching(/^access-is-protected: .*"quorum-0"/),
    ]);
});

test("refuses a level at which it cannot see which values are encrypted", async () => {
    expect(await listViolations([declare("pulumi:pulumi:Stack", {})], {}, {}, false)).toEqual([
        expect.stringContaining('"remediate"'),
    ]);
});
