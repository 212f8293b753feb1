/** Checks the Vault policies of the manual and the examples against a rule that the tests' servers are too old to have. */
import { globSync, readFileSync } from "node:fs";
import { expect, test } from "@jest/globals";
import { PAGES } from "../../support/shared/pages";

const RULE = /path "([^"]+)"\s*\{\s*capabilities = \[([^\]]*)\]/g;
const POLICIES = [...PAGES, ...globSync("examples/permissions/*.hcl")].map((file) => ({
    file,
    rules: new Map(
        [...readFileSync(file, "utf8").matchAll(RULE)].map(([, path = "", capabilities = ""]) => [
            path,
            capabilities,
        ]),
    ),
}));

const METHODS = POLICIES.flatMap(({ file, rules }) =>
    [...rules.keys()].flatMap((path) => {
        const method = /^sys\/auth\/(.+)/.exec(path)?.[1];
        return method === undefined
            ? []
            : { file, method, tune: rules.get(`sys/mounts/auth/${method}/tune`) };
    }),
);

test("finds the policies that enable an auth method", () => {
    expect(METHODS.map(({ file }) => file)).toEqual(
        expect.arrayContaining([
            "docs/start/existing-vault.md",
            "examples/permissions/vault-access.hcl",
            "examples/permissions/vault-pki.hcl",
        ]),
    );
});

test.each(METHODS)("$file may read and tune $method, which takes sudo from Vault 2.2 on", ({ tune }) => {
    expect(tune).toBe('"read", "update", "sudo"');
});
