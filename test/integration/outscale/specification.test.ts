/**
 * The client and the emulator against the specification in the newest release of OUTSCALE's Go SDK, which no version
 * pins.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, describe, it } from "mocha";
import { parse } from "yaml";
import { z } from "zod";
import { OutscaleAccount } from "../../../emulators/outscale";
import { requestSchemas } from "../../../emulators/outscale/requests";
import { responseSchemas } from "../../../provider/outscale/api/calls";
import { runProgram } from "../../../tools/pulumi/processes";
import { currentAuthority } from "../../support/pki/certificates";
import { foundOrSkip } from "../../support/shared/skip";

interface Schema {
    readonly $ref?: string;
    readonly items?: Schema;
    readonly properties?: Readonly<Record<string, Schema>>;
    readonly required?: readonly string[];
    readonly deprecated?: boolean;
    readonly description?: string;
}

interface Specification {
    readonly paths: Readonly<Record<string, { readonly post: Schema } | undefined>>;
    readonly components: { readonly schemas: Readonly<Record<string, Schema | undefined>> };
}

async function downloadSpecification(): Promise<Specification | { missing: string }> {
    const args = ["mod", "download", "-json", "github.com/outscale/osc-sdk-go/v2@latest"];
    const result = await runProgram("go", args, { cwd: tmpdir(), timeoutMs: 120_000 }).catch(() => undefined);
    if (result?.code !== 0) return { missing: "Go could not download OUTSCALE's SDK" };
    const { Dir } = JSON.parse(result.stdout) as { Dir: string };
    return parse(readFileSync(join(Dir, "api", "openapi.yaml"), "utf8")) as Specification;
}

const isDeprecated = ({ deprecated = false, description = "" }: Schema) =>
    deprecated || /deprecated/i.test(description);

describe("OUTSCALE's current specification", function () {
    this.timeout(180_000);
    let specification: Specification;

    before(async function () {
        specification = foundOrSkip(this, await downloadSpecification());
    });

    const find = (name: string) =>
        specification.components.schemas[name] ?? assert.fail(`There is no ${name}.`);
    /** Lists the paths of all properties, with "!" after a required one, and "?" after a deprecated one. */
    function listPaths(schema: Schema): string[] {
        if (schema.$ref) return listPaths(find(schema.$ref.replace(/.*\//, "")));
        if (schema.items) return listPaths(schema.items);
        return Object.entries(schema.properties ?? {}).flatMap(([name, property]) => [
            name + (schema.required?.includes(name) ? "!" : "") + (isDeprecated(property) ? "?" : ""),
            ...listPaths(property).map((path) => `${name}.${path}`),
        ]);
    }
    const listOwnPaths = (schema: z.ZodType) =>
        listPaths(
            JSON.parse(
                JSON.stringify(z.toJSONSchema(schema, { io: "input", reused: "inline" }), dropNull),
            ) as Schema,
        );
    const dropNull = (_key: string, value: { anyOf?: unknown[] } | null) => value?.anyOf?.[0] ?? value;
    const listValuePaths = (value: unknown): string[] =>
        Array.isArray(value)
            ? value.flatMap(listValuePaths)
            : Object.entries(typeof value === "object" ? (value ?? {}) : {}).flatMap(([name, part]) => [
                  name,
                  ...listValuePaths(part).map((path) => `${name}.${path}`),
              ]);
    const listUnspecified = (call: string, paths: readonly string[]) => {
        const known = listPaths(find(`${call}Response`));
        return paths.map((path) => path.replace("!", "")).filter((path) => !known.includes(path));
    };

    // The emulator refuses whatever the client sends beside these, or leaves out.
    it("has the emulator's parameters, and requires and deprecates no others", () => {
        for (const [call, schema] of Object.entries(requestSchemas))
            assert.deepEqual(listOwnPaths(schema).sort(), listPaths(find(`${call}Request`)).sort(), call);
    });

    it("deprecates no call of the client but those for CAs", () => {
        const deprecated = Object.keys(responseSchemas).filter((call) =>
            isDeprecated(specification.paths[`/${call}`]?.post ?? { deprecated: true }),
        );
        assert.deepEqual(deprecated, ["CreateCa", "ReadCas", "UpdateCa", "DeleteCa"]);
    });

    it("has every property that the client reads", () => {
        for (const [call, schema] of Object.entries(responseSchemas))
            assert.deepEqual(listUnspecified(call, listOwnPaths(schema)), [], call);
    });

    it("has every property that the emulator answers with, and no other of the policy", async () => {
        const account = new OutscaleAccount();
        const ask = (call: string, request = {}) => {
            const { status, body } = account.execute(call, request, { sourceAddress: "192.0.2.1" });
            assert.deepEqual([status, listUnspecified(call, listValuePaths(body))], [200, []], call);
            return listValuePaths(body).sort();
        };
        ask("CreateCa", { CaPem: (await currentAuthority()).certificatePem, Description: "any" });
        ask("CreateUser", { UserName: "ci" });
        ask("CreateAccessKey", { Tag: "any", ExpirationDate: "2099-01-01" });
        for (const call of Object.keys(responseSchemas).filter((name) => name.startsWith("Read"))) ask(call);
        assert.deepEqual(ask("ReadApiAccessPolicy"), listPaths(find("ReadApiAccessPolicyResponse")).sort());
    });
});
