/** Components' outputs have the types that generated packages expect, and are secret without a flag in the schema. */
import { afterAll, afterEach, expect, it, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { constructComponent } from "../../../../sdk/plugin/construct";
import { readGeneratedSchema, type ObjectSpec, type TypeSpec } from "../../../../sdk/plugin/schema";
import { deploy } from "../../../../sdk/testing";
import { withAdvice } from "../../../support/shared/advice";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf } from "../../../unit/components/shared/declare";
import { programs, type Bag } from "../../../unit/components/shared/programs";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";

afterAll(removeMaterial);
afterEach(() => void jest.restoreAllMocks());

const { resources, types } = readGeneratedSchema();
const COMPONENTS = Object.entries(resources)
    .filter(([, { isComponent }]) => isComponent)
    .map(([token, spec]) => [token.replace("portcullis:index:", ""), spec] as const);

/** The outputs that contain a secret although no argument is one. */
const SECRET_OUTPUTS: Readonly<Record<string, readonly string[]>> = {
    AccountMfa: ["accessKeys", "bundles", "certificates"],
    OfflineAuthority: ["files", "tls"],
    VaultPki: ["approles"],
};

/**
 * Fields that the schema requires, although they can be absent. Making them optional would change their types in
 * released Go programs. docs/reference/topics/languages.md lists them.
 */
const ABSENT_FIELDS: Readonly<Record<string, readonly string[]>> = {
    VaultPki: [
        ...["certManager", "drill", "snapshot"].map((role) => `approles.${role}.secretIdEnd`),
        ...["drill", "sign", "snapshot"].map((role) => `workloadRoles.${role}`),
    ],
};

/** Arguments without which a component would lack its secret outputs. */
const EXTRA_ARGUMENTS: Readonly<Record<string, Bag>> = {
    OfflineAuthority: { mode: "development", intermediate: {} },
};

function buildObjectValidator({ properties, required }: ObjectSpec): z.ZodType {
    const fields = Object.entries(properties).map(
        ([name, spec]) =>
            [name, required.includes(name) ? buildValidator(spec) : buildValidator(spec).optional()] as const,
    );
    return z.strictObject(Object.fromEntries(fields));
}

function buildValidator({ type, $ref, items, additionalProperties, oneOf }: TypeSpec): z.ZodType {
    const named = types[$ref?.replace("#/types/", "") ?? ""];
    if (named !== undefined) return buildObjectValidator(named);
    if (items !== undefined) return z.array(buildValidator(items));
    if (additionalProperties !== undefined) return z.record(z.string(), buildValidator(additionalProperties));
    if (oneOf !== undefined) return z.union(oneOf.map(buildValidator));
    if (type === "string") return z.string();
    // The integers of Java and C# have 32 bits.
    if (type === "integer") return z.int32();
    return type === "boolean" ? z.boolean() : z.unknown();
}

it.each(COMPONENTS)(
    "%s",
    async (kind, spec) => {
        for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
        const args = { ...programs(await tlsFiles())[kind]?.[0], ...EXTRA_ARGUMENTS[kind] };
        let returned: pulumi.Inputs = {};
        const { outputs } = await deploy(() => {
            const { getOutputs } = constructComponent(
                classOf(kind),
                "main",
                { args, dependsOn: [], secretTexts: new Map() },
                {},
            );
            returned = getOutputs(Object.keys(spec.properties));
            return returned;
        });
        const issues = buildObjectValidator(spec).safeParse(outputs).error?.issues ?? [];
        expect(issues.map(({ path }) => path.join("."))).toEqual(ABSENT_FIELDS[kind] ?? []);
        const isSecret = await Promise.all(
            Object.values(returned).map((value) => pulumi.isSecret(pulumi.output(value))),
        );
        withAdvice(`List the secret outputs of ${kind} in SECRET_OUTPUTS of ${__filename}.`, () => {
            expect(Object.keys(returned).filter((_, index) => isSecret[index])).toEqual(
                SECRET_OUTPUTS[kind] ?? [],
            );
        });
    },
    120_000,
);
