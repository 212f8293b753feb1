/** Maps lose their order on the way to the plugin, so what a component declares must mean the same in every order. */
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "@jest/globals";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { readGeneratedSchema } from "../../../../sdk/plugin/schema";
import { withAdvice } from "../../../support/shared/advice";
import { schemaPositions, stepsIn, valueAt } from "../../../support/shared/languages/positions";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";
import { classOf, declareChildren } from "../../../unit/components/shared/declare";
import { isPassedThrough, programsWithMaps, type Bag } from "../../../unit/components/shared/programs";

afterAll(removeMaterial);

/** The same value with the keys of every object in any order. */
function shuffled(value: unknown): fc.Arbitrary<unknown> {
    if (typeof value !== "object" || value === null) return fc.constant(value);
    if (Array.isArray(value)) return fc.tuple(...value.map(shuffled));
    const entries = Object.entries(value).map(([key, part]) => fc.tuple(fc.constant(key), shuffled(part)));
    return fc
        .tuple(...entries)
        .chain((all) => fc.shuffledSubarray(all, { minLength: all.length }))
        .map((all) => Object.fromEntries(all));
}

/**
 * Lists and texts whose items follow the order of a map, where order means nothing to their reader. Components do not
 * sort them, since that would update the resources of existing stacks.
 */
const UNORDERED_LISTS = new Set([
    // Prometheus evaluates groups and alerting rules independently.
    "groups",
    "rules",
    // Of an Auto Scaling group.
    "tags",
    // AccountMfa matches these by name.
    "holders",
    "protect",
]);
const TESTED_ELSEWHERE = [
    // They exclude the trusted session of the program here: the last test of this file.
    "AccountMfa addresses",
    "AccountMfa expiringKeys.expire",
    // It excludes the made authority of the program here: account-mfa/issuer.test.ts.
    "AccountMfa authority.certificates",
    // They exclude the shorthand `matchLabels` of the program here, and become the same object.
    "GatewayTls allowedListeners.namespaces.selector.matchLabels",
    "GatewayTls listeners[0].allowedRoutes.namespaces.selector.matchLabels",
    // They need signed lists: offline-authority/trust.test.ts.
    "OfflineAuthority revocation.lists",
    "VaultMonitoring revocationLists",
];
const UNORDERED_TEXTS = [
    // Label matchers in PromQL.
    { part: /(?<=\{)\w+=\\?"[^{}]*(?=\})/g, separator: "," },
    // Conditions of a CloudWatch filter.
    { part: /(?<=^\{ )\(\$.*(?= \}$)/g, separator: " && " },
];

function normalise(value: unknown, key = "", type = ""): unknown {
    if (typeof value === "string") {
        if (["policy", "assumeRolePolicy"].includes(key) && value.startsWith("{")) return JSON.parse(value);
        return UNORDERED_TEXTS.reduce(
            (text, { part, separator }) =>
                text.replace(part, (found) => found.split(separator).sort().join(separator)),
            value,
        );
    }
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value)) {
        const entries = Object.entries(value).sort(([one], [other]) => one.localeCompare(other));
        return Object.fromEntries(entries.map(([name, part]) => [name, normalise(part, name, type)]));
    }
    const items = value.map((item) => normalise(item, "", type));
    // The rules of a route are tried in their order.
    const isUnordered = UNORDERED_LISTS.has(key) && !type.endsWith("Route");
    return isUnordered ? items.map((item) => JSON.stringify(item)).sort() : items;
}

async function declared(kind: string, args: unknown): Promise<unknown> {
    const children = await declareChildren(kind, (opts) => new (classOf(kind))("example", args as Bag, opts));
    return Object.fromEntries(
        children.map((child) => [
            child.urn,
            {
                ...child,
                dependsOn: [...child.dependsOn].sort(),
                inputs: normalise(child.inputs, "", child.type),
            },
        ]),
    );
}

describe.each(Object.keys(ARGUMENTS))("%s", (kind) => {
    test("is tried with several entries in each of its maps", async () => {
        const args = programsWithMaps(await tlsFiles())[kind];
        const filled = stepsIn(args).filter(
            (steps) => Object.keys(Object(valueAt(args, steps)) as object).length > 1,
        );
        const untried = schemaPositions(readGeneratedSchema(), `portcullis:index:${kind}`)
            .filter(({ spec }) => spec.additionalProperties !== undefined)
            .filter(
                ({ path }) => !isPassedThrough(kind, path) && !TESTED_ELSEWHERE.includes(`${kind} ${path}`),
            )
            .filter(
                ({ steps }) =>
                    !filled.some(
                        (each) =>
                            each.length === steps.length &&
                            steps.every((step, index) => step === "entry" || step === each[index]),
                    ),
            );
        withAdvice(
            `Give each of these maps of ${kind} two entries in programsWithMaps of test/unit/components/shared/programs.ts.`,
            () => {
                expect(untried.map(({ path }) => path)).toEqual([]);
            },
        );
    });

    test("declares the same in every order of its maps", async () => {
        const args = programsWithMaps(await tlsFiles())[kind];
        const expected = await declared(kind, args);
        await fc.assert(
            fc.property(shuffled(args), async (other) => {
                expect(await declared(kind, other)).toEqual(expected);
            }),
            { numRuns: 8, endOnFailure: true },
        );
    });
});

test("AccountMfa without certificates declares the same in any order", async () => {
    const addresses = Object.entries({ office: ["198.51.100.7"], runner: ["203.0.113.9"] });
    const expire = Object.entries({ ABCDEFGHIJ0123456789: "80d", KLMNOPQRST0123456789: "70d" });
    const declareIn = (order: <T>(list: T[]) => T[]) =>
        declared("AccountMfa", {
            addresses: Object.fromEntries(order(addresses)),
            expiringKeys: { maxAccessKeyExpiration: "90d", expire: Object.fromEntries(order(expire)) },
        });
    expect(await declareIn((list) => list.toReversed())).toEqual(await declareIn((list) => list));
});
