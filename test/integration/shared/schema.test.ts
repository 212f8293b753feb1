/** Pulumi's schema of the package holds what the provider serves, and what Pulumi itself accepts. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "mocha";
import { z } from "zod";
import { ARGUMENTS } from "../../../generated/component-arguments";
import { REGISTRY } from "../../../provider/registry";
import { RESOURCE_TYPES, type TypeToken, type TypeDeclaration } from "../../../provider/catalogue";
import { buildServedSchema } from "../../../sdk/plugin/schema";
import { findPulumi } from "../../../tools/pulumi/cli";
import { runProgram } from "../../../tools/pulumi/processes";

const FILE = "generated/schema.json";

const properties = z.record(z.string(), z.looseObject({ secret: z.boolean().optional() }));
const form = z.looseObject({
    types: z.record(z.string(), z.looseObject({ properties })),
    resources: z.record(
        z.string(),
        z.looseObject({
            isComponent: z.boolean().optional(),
            inputProperties: properties,
            requiredInputs: z.array(z.string()),
            properties,
        }),
    ),
});

/** Where the program gives what the arguments leave out; the provider cannot do without. */
const GIVEN_BY_CLASS = ["vault:VaultInitialization.owner"];

/** The properties with the tag `@secret`. */
const TAGGED_SECRETS = [
    "index:AccessKeyOutput.secretKey",
    "index:AccountMfaAuthority.privateKeyPem",
    "index:AccountMfaClient.privateKeyPem",
    "index:AppRoleAccess.wrappingToken",
    "index:AuthorityTls.privateKey",
    "index:Bundle.password",
    "index:ClientOutput.privateKeyPem",
    "index:CustomKeyStore.password",
    "index:KeyPair.secretKey",
    "index:SnapshotAccess.wrappingToken",
    "index:Tls.privateKey",
    "index:VaultOidc.clientSecret",
    "outscale:PresentedCertificate.privateKeyPem",
];

function listSecrets(token: string, all: z.infer<typeof properties>): readonly string[] {
    return Object.keys(all)
        .filter((name) => all[name]?.secret)
        .map((name) => `${token.replace("portcullis:", "")}.${name}`);
}

describe("the schema for other languages", () => {
    const { resources, types } = form.parse(JSON.parse(readFileSync(FILE, "utf8")));
    const components = Object.entries(resources).filter(([, { isComponent }]) => isComponent);
    // Only states of 0.7.0 have a LeftoverCheck.
    const tokens = Object.keys(RESOURCE_TYPES).filter(
        (token) => token !== "shared:LeftoverCheck",
    ) as TypeToken[];
    const described = (token: TypeToken) => {
        const resource = resources[`portcullis:${token}`];
        assert.ok(resource, `${FILE} lacks ${token}: run \`npm run reference\``);
        return resource;
    };

    it("is one that Pulumi accepts", async () => {
        const { command } = await findPulumi();
        const home = mkdtempSync(join(tmpdir(), "portcullis-schema-"));
        try {
            const { code, stdout, stderr } = await runProgram(command, ["schema", "check", FILE], {
                environment: { PULUMI_HOME: home, PULUMI_SKIP_UPDATE_CHECK: "1" },
                timeoutMs: 60_000,
            });
            assert.equal(code, 0, `${stdout}${stderr}`);
        } finally {
            rmSync(home, { recursive: true, force: true });
        }
    });

    it("describes the value of each output, and not its methods", () => {
        assert.deepEqual(readFileSync(FILE, "utf8").match(/it is a function: .*`apply`/g), null);
    });

    it("has no output that is internal to the package", () => {
        const outputs = Object.values(resources).flatMap((resource) => Object.keys(resource.properties));
        assert.deepEqual(
            outputs.filter((name) => name.startsWith("_")),
            [],
        );
    });

    it("lets YAML pass a role of VaultAccess as `auth.jwt`", () => {
        const role = types["portcullis:index:WorkloadRoleAccess"]?.properties ?? assert.fail("no role");
        for (const [name, { type }] of Object.entries(role))
            assert.equal(type, types["portcullis:index:JwtAuth"]?.properties[name]?.type, name);
    });

    it("has every resource and every component, and no other", () => {
        const names = Object.keys(ARGUMENTS).map((name) => `index:${name}`);
        assert.deepEqual(
            Object.keys(resources).sort(),
            [...tokens, ...names].map((token) => `portcullis:${token}`).sort(),
        );
        assert.equal(components.length, names.length);
    });

    it("is served without `plain`, so an argument keeps its type in Go when it starts to take outputs", () => {
        const hasPlain = (json: string) => /"plain":\s*true/.test(json);
        assert.equal(hasPlain(readFileSync(FILE, "utf8")), true);
        assert.equal(hasPlain(buildServedSchema()), false);
    });

    it("marks as secret what is encrypted in state", () => {
        for (const token of tokens) {
            const { secrets }: TypeDeclaration = RESOURCE_TYPES[token];
            const resource = described(token);
            for (const all of [resource.inputProperties, resource.properties]) {
                const marked = Object.keys(all).filter((name) => all[name]?.secret);
                assert.deepEqual(marked.sort(), secrets.filter((name) => name in all).sort(), token);
            }
        }
    });

    it("marks the keys, passwords and tokens in arguments and object types, and nothing else", () => {
        const marked = [
            ...Object.entries(types).flatMap(([token, type]) => listSecrets(token, type.properties)),
            ...components.flatMap(([token, { inputProperties }]) => listSecrets(token, inputProperties)),
        ];
        assert.deepEqual(marked.sort(), TAGGED_SECRETS);
    });

    it("marks no output of a component, with which Java and C# would not compile", () => {
        assert.deepEqual(
            components.flatMap(([token, component]) => listSecrets(token, component.properties)),
            [],
        );
    });

    it("requires what the provider refuses to do without", () => {
        for (const token of tokens) {
            const { failures } = REGISTRY[token].type.check({}, new Date(), {});
            const missing = failures
                .filter(({ reason }) => !/at least one of/.test(reason))
                .map(({ property }) => property)
                .filter((property) => !GIVEN_BY_CLASS.includes(`${token}.${property}`));
            assert.deepEqual([...described(token).requiredInputs].sort(), missing.sort(), token);
        }
    });

    it("has the inputs that the provider knows", () => {
        for (const token of tokens) {
            const { failures } = REGISTRY[token].type.check({ unheardOf: true }, new Date(), {});
            const [refused] = failures.filter(({ property }) => property === "unheardOf");
            const [, known = ""] = / use one of: (.*)\.$/.exec(refused?.reason ?? "") ?? [];
            assert.deepEqual(
                Object.keys(described(token).inputProperties).sort(),
                known.split(", ").sort(),
                token,
            );
        }
    });
});
