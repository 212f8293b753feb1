/** Outputs without a value, from the form in which YAML, Python and Go send them to the component's schema. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ConstructRequest } from "@pulumi/pulumi/proto/provider_pb";
import * as server from "@pulumi/pulumi/provider/server";
import type { z } from "zod";
import { accountSchema } from "../../../../components/outscale/account-mfa/schema";
import { parseArgs } from "../../../../components/shared/arguments/parse-args";
import { createMonitoringSchema } from "../../../../components/vault/vault-monitoring/schema";
import { resolveArgs } from "../../../../sdk/plugin/arguments";
import { dropRepeatedDependencies } from "../../../../sdk/plugin/components";
import { Struct } from "../../../../sdk/plugin/protocol";
import { readGeneratedSchema } from "../../../../sdk/plugin/schema";
import { wrapSecrets, type PropertyMap } from "../../../../sdk/plugin/values";
import { settled } from "../../../support/shared/components/children";

const schema = readGeneratedSchema();
const SOURCE = "urn:pulumi:test::gates::pulumi:pulumi:StackReference::network";
// The SDK exports this function, but its types omit it.
const deserializeInputs = Reflect.get(server, "deserializeInputs") as (
    ...parts: unknown[]
) => Promise<pulumi.Inputs>;

const output = (value: unknown, secret = false) => ({
    "4dabf18193072939515e22adb298388d": "d0e6a833031e9bbcd3f4e8bde6ca49a4",
    value,
    secret,
});
const office = (ipRanges: unknown) => ({ office: { ipRanges } });

/** @param dependent the arguments for which the engine lists a dependency */
async function receive(kind: string, args: PropertyMap, dependent: readonly string[] = []) {
    const request = new ConstructRequest().setInputs(Struct.fromJavaScript(wrapSecrets(args, [])));
    for (const name of dependent)
        request
            .getInputdependenciesMap()
            .set(name, new ConstructRequest.PropertyDependencies().setUrnsList([SOURCE]));
    dropRepeatedDependencies(request);
    const inputs = await deserializeInputs(request.getInputs(), request.getInputdependenciesMap());
    return resolveArgs(schema, `portcullis:index:${kind}`, "example", inputs);
}

async function findRefusal(kind: string, argsSchema: z.ZodType, given: PropertyMap): Promise<string> {
    return new Promise((resolve) => {
        // Like the real guard, this never settles after a refusal.
        const refuse = (error: unknown) =>
            new Promise<never>(() => {
                resolve(String(error));
            });
        const guard = <T>(work: () => T | Promise<T>) => Promise.resolve().then(work).catch(refuse);
        receive(kind, given)
            .then(({ args }) =>
                settled(pulumi.output(parseArgs({ kind, name: "example", guard }, args, argsSchema))),
            )
            .then(() => {
                resolve("none");
            }, refuse);
    });
}

const checkAccount = (args: PropertyMap) =>
    findRefusal("AccountMfa", accountSchema, {
        clients: { operator: {} },
        backupIpRanges: ["192.0.2.10/32"],
        ...args,
    });

test.each([
    ["a property", { rules: office(output(null)) }, 'rules["office"].ipRanges'],
    ["a secret", { rules: office(output(null, true)) }, 'rules["office"].ipRanges'],
    ["an item", { rules: office([output(null)]) }, 'rules["office"].ipRanges[0]'],
    ["an argument", { backupIpRanges: output(null) }, "backupIpRanges"],
    ["an entry", { rules: { office: output(null) } }, 'rules["office"]'],
    ["a nested plain argument", { authority: { keepPrevious: output(null) } }, "authority.keepPrevious"],
    ["the operator", { operator: output(null) }, "operator"],
    ["a plain argument", { rules: output(null) }, "rules"],
])("an output without a value is refused as %s", async (_case, args, path) => {
    expect(await checkAccount(args)).toContain(`- ${path}: The output has no value.`);
});

test.each([
    ["the list", office(output([]))],
    ["its entry", { office: output({ ipRanges: [] }) }],
    ["the argument", output(office([]))],
    ["the argument, as a secret", output(office([]), true)],
])("an empty limit is refused if the output is %s", async (_case, rules) => {
    expect(await checkAccount({ rules })).toContain(
        '- rules["office"].ipRanges: The output is an empty list',
    );
});

test.each([
    ['rules["office"].ipRanges[0]', office([null])],
    ['rules["office"]', { office: null }],
])("a null within an output is refused as %s", async (path, rules) => {
    expect(await checkAccount({ rules: output(rules) })).toContain(`- ${path}: `);
});

test.each([
    ["a plain null", office(null)],
    ["a null property within an output", output(office(null))],
    ["a plain empty list beside an output", { office: { cns: [], ipRanges: output(["192.0.2.0/24"]) } }],
    ["a description without a value", { office: { description: output(null) } }],
])("%s is accepted", async (_case, rules) => {
    expect(await checkAccount({ rules })).toBe("none");
});

test.each<[string, (none: unknown) => PropertyMap]>([
    ["AccountMfa", (none) => ({ keepCockpitRule: none, accessKeys: none })],
    ["FederatedCredentials", (none) => ({ roles: { admin: { description: none } } })],
    ["VaultBackup", (none) => ({ schedule: none, copyTo: { region: "eu-west-1", keepLast: none } })],
])(
    "%s goes without the plain arguments that have no value, but keeps their dependencies",
    async (kind, give) => {
        const { args, dependsOn } = await receive(kind, give({ ...output(null), dependencies: [SOURCE] }));
        expect(args).toEqual(give(undefined));
        expect(await Promise.all(dependsOn.map(({ urn }) => settled(urn)))).toContain(SOURCE);
    },
);

test("VaultPki's absent `secretIdEnd` can be passed on", async () => {
    const args = {
        namespace: "vault",
        selector: { job: "vault" },
        nodes: 3,
        secretIds: { certManager: output(null) },
    };
    expect(await findRefusal("VaultMonitoring", createMonitoringSchema("example"), args)).toBe("none");
});

test.each([
    ["an output beside a null", { home: { cns: null }, office: { ...output({}), dependencies: [SOURCE] } }],
    ["a bare value, as Java sends it", { office: {} }],
])("the dependency is kept for %s", async (_case, rules) => {
    const { dependsOn } = await receive("AccountMfa", { rules }, ["rules"]);
    expect(await Promise.all(dependsOn.map(({ urn }) => settled(urn)))).toEqual([SOURCE]);
});
