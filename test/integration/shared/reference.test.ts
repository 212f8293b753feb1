/** The reference pages, Pulumi's schema, and what arguments are judged by, are those of the types as they are. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, it } from "mocha";
import { COMPONENTS, RESOURCE_TYPES } from "../../../provider/catalogue";
import { findInputMismatches } from "../../../tools/reference/inputs";
import { generateReferenceFiles } from "../../../tools/reference/main";
import { writeExampleFiles } from "../../support/shared/languages/example-files";
import { readComponents } from "../../../tools/reference/components";
import { checkSchemas } from "../../../tools/reference/load-schemas";
import { readResources } from "../../../tools/reference/resources";
import { loadSources } from "../../../tools/reference/sources";

describe("the reference", function () {
    it("is what `npm run reference` writes", () => {
        const files = generateReferenceFiles();
        for (const [path, text] of files) {
            assert.equal(
                readFileSync(path, "utf8"),
                text,
                `${path} is out of date: run \`npm run reference\``,
            );
        }
        const pages = [...files.keys()].filter((path) => path.startsWith("docs/reference/"));
        const found = readdirSync("docs/reference", { recursive: true, encoding: "utf8" });
        assert.deepEqual(
            found.filter((path) => path.endsWith(".md") && !path.startsWith("topics/")).sort(),
            pages.map((path) => path.slice(15)).sort(),
        );
        const resources = pages.filter((path) => path.startsWith("docs/reference/resources/"));
        // The index, the exit codes and the limits stand beside the components.
        assert.equal(pages.filter((path) => path.split("/").length === 3).length, COMPONENTS.size + 3);
        // All but TlsFilesCheck, NodeRelease, TrustRecord and the four in `shared`, which programs cannot import.
        assert.equal(
            resources.length,
            Object.keys(RESOURCE_TYPES).length - 7,
            `Export each new resource from sdk/, or count it as internal in ${__filename}.`,
        );
    });

    it("is not written where the catalogue and the classes differ", () => {
        const sources = loadSources(resolve("."));
        for (const [name, wrong, message] of [
            ["TrustBundle", undefined, /Export TrustBundle from sdk/],
            ["TrustBundle", { module: "aws" }, /Export TrustBundle from sdk/],
            ["TrustBundle", { module: "kubernetes", removal: "closes" }, /TrustBundle must extend Gate/],
            ["VaultPki", { module: "vault" }, /VaultPki must extend Gate/],
        ] as const) {
            const entry = COMPONENTS.get(name) ?? assert.fail(name);
            try {
                if (wrong === undefined) COMPONENTS.delete(name);
                else COMPONENTS.set(name, wrong);
                assert.throws(() => readComponents(sources), message);
            } finally {
                COMPONENTS.set(name, entry);
            }
        }
        try {
            Reflect.deleteProperty(RESOURCE_TYPES["outscale:Ca"], "needsProtect");
            assert.throws(() => readResources(sources), /Set `needsProtect` for outscale:Ca/);
        } finally {
            Object.assign(RESOURCE_TYPES["outscale:Ca"], { needsProtect: true });
        }
    });

    it("fails where a component's schema has a key that is no argument", () => {
        const components = readComponents(loadSources(resolve(".")));
        checkSchemas(components);
        assert.throws(() => {
            checkSchemas(components.map((component) => ({ ...component, arguments: {} })));
        }, /account-mfa.schema\.ts: remove .*authority/);
    });

    it("is not written where arguments and the provider's schema differ", () => {
        const said = {
            isRequired: false,
            isPlain: false,
            comment: "",
            remedy: undefined,
            tags: {},
            file: "",
        };
        const text = { ...said, shape: { kind: "text", values: undefined, text: "string" } } as const;
        const number = { ...said, shape: { kind: "number", text: "number" } } as const;
        const args = { userName: number, state: text, lifetme: text };
        const differences = findInputMismatches("outscale:AccessKey", args);
        assert.deepEqual(differences.slice(0, 5), [
            "outscale:AccessKey: userName is number for the class, but string for the provider",
            "outscale:AccessKey: state is string for the class, but ACTIVE | INACTIVE for the provider",
            "outscale:AccessKey: the comment of state does not mention ACTIVE",
            "outscale:AccessKey: only the class accepts lifetme",
            "outscale:AccessKey: only the provider accepts expirationDate",
        ]);
    });

    it("has examples that preview, and warn of nothing but development and what is to be signed", async () => {
        const folder = mkdtempSync(join(tmpdir(), "portcullis-examples-"));
        try {
            await writeExampleFiles(folder);
            const examples = readdirSync("examples/reference")
                .filter((name) => name.endsWith(".ts"))
                .map((name) => resolve("examples/reference", name));
            const runner = resolve("test/support/shared/components/run-programs.ts");
            const { status, stdout, stderr } = spawnSync(
                resolve("node_modules/.bin/tsx"),
                [runner, ...examples],
                {
                    cwd: folder,
                    encoding: "utf8",
                    env: { ...process.env, OSC_ACCESS_KEY: "key", OSC_SECRET_KEY: "secret" },
                },
            );
            assert.equal(status, 0, stderr);
            assert.doesNotMatch(stderr, /^warning: /m);
            assert.match(stdout, /For development only: the keys of the root CA/);
            assert.match(stdout, /To be signed offline.*To be signed offline.*The next run also needs/s);
            assert.match(stdout, /has no certificate for Vault's issuer/);
            assert.deepEqual(
                stdout.split("\n").filter((line) => examples.includes(line)),
                examples,
            );
        } finally {
            rmSync(folder, { recursive: true, force: true });
        }
    });
});
