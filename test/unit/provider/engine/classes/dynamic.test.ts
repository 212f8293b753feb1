/** The text that stands for a provider in state: frozen, small, without secrets, and served by whatever is installed. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { toDynamicType, providerSource, RUNTIME } from "../../../../../provider/engine/classes/dynamic";
import { RESOURCE_TYPES } from "../../../../../provider/catalogue";
import { withAdvice } from "../../../../support/shared/advice";

/** What users' state holds. A line of this table may never change or go; new types add lines. */
const FROZEN: Readonly<Record<string, string>> = {
    "outscale:Ca": 'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:Ca");',
    "outscale:ApiAccessRule":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:ApiAccessRule");',
    "outscale:ApiAccessRuleRecord":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:ApiAccessRuleRecord");',
    "outscale:RetiredApiAccessRule":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:RetiredApiAccessRule");',
    "outscale:ApiAccessPlan":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:ApiAccessPlan");',
    "outscale:ApiAccessProof":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:ApiAccessProof");',
    "outscale:AccessKey":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:AccessKey");',
    "outscale:KeyAudit":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:KeyAudit");',
    "outscale:ApiAccessPolicy":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:ApiAccessPolicy");',
    "outscale:SdkProfile":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("outscale:SdkProfile");',
    "pki:CertificateAuthority":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:CertificateAuthority");',
    "pki:ClientCertificate":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:ClientCertificate");',
    "pki:CertificateRequest":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:CertificateRequest");',
    "pki:SignedCertificates":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:SignedCertificates");',
    "pki:TrustRecord":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:TrustRecord");',
    "pki:Pkcs12Bundle":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("pki:Pkcs12Bundle");',
    "vault:VaultInitialization":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("vault:VaultInitialization");',
    "vault:TlsFilesCheck":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("vault:TlsFilesCheck");',
    "vault:NodeRelease":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("vault:NodeRelease");',
    "shared:AccessRecord":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("shared:AccessRecord");',
    "shared:LeftoverCheck":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("shared:LeftoverCheck");',
    "shared:Refusal":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("shared:Refusal");',
    "shared:StateLookup":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("shared:StateLookup");',
    "aws:CliProfile":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("aws:CliProfile");',
    "cloudhsm:QuorumPolicy":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("cloudhsm:QuorumPolicy");',
    "cloudhsm:ApprovedOperation":
        'exports.handler = () => require("pulumi-portcullis/runtime").provider("cloudhsm:ApprovedOperation");',
};
const ENGINE_TYPES: Readonly<Record<string, string>> = {
    "outscale:Ca": "pulumi-nodejs:dynamic/outscale:Ca",
    "outscale:ApiAccessRule": "pulumi-nodejs:dynamic/outscale:ApiAccessRule",
    "outscale:ApiAccessRuleRecord": "pulumi-nodejs:dynamic/outscale:ApiAccessRuleRecord",
    "outscale:RetiredApiAccessRule": "pulumi-nodejs:dynamic/outscale:RetiredApiAccessRule",
    "outscale:ApiAccessPlan": "pulumi-nodejs:dynamic/outscale:ApiAccessPlan",
    "outscale:ApiAccessProof": "pulumi-nodejs:dynamic/outscale:ApiAccessProof",
    "outscale:AccessKey": "pulumi-nodejs:dynamic/outscale:AccessKey",
    "outscale:KeyAudit": "pulumi-nodejs:dynamic/outscale:KeyAudit",
    "outscale:ApiAccessPolicy": "pulumi-nodejs:dynamic/outscale:ApiAccessPolicy",
    "outscale:SdkProfile": "pulumi-nodejs:dynamic/outscale:SdkProfile",
    "pki:CertificateAuthority": "pulumi-nodejs:dynamic/pki:CertificateAuthority",
    "pki:ClientCertificate": "pulumi-nodejs:dynamic/pki:ClientCertificate",
    "pki:CertificateRequest": "pulumi-nodejs:dynamic/pki:CertificateRequest",
    "pki:SignedCertificates": "pulumi-nodejs:dynamic/pki:SignedCertificates",
    "pki:TrustRecord": "pulumi-nodejs:dynamic/pki:TrustRecord",
    "pki:Pkcs12Bundle": "pulumi-nodejs:dynamic/pki:Pkcs12Bundle",
    "vault:VaultInitialization": "pulumi-nodejs:dynamic/vault:VaultInitialization",
    "vault:TlsFilesCheck": "pulumi-nodejs:dynamic/vault:TlsFilesCheck",
    "vault:NodeRelease": "pulumi-nodejs:dynamic/vault:NodeRelease",
    "shared:AccessRecord": "pulumi-nodejs:dynamic/shared:AccessRecord",
    "shared:LeftoverCheck": "pulumi-nodejs:dynamic/shared:LeftoverCheck",
    "shared:Refusal": "pulumi-nodejs:dynamic/shared:Refusal",
    "shared:StateLookup": "pulumi-nodejs:dynamic/shared:StateLookup",
    "aws:CliProfile": "pulumi-nodejs:dynamic/aws:CliProfile",
    "cloudhsm:QuorumPolicy": "pulumi-nodejs:dynamic/cloudhsm:QuorumPolicy",
    "cloudhsm:ApprovedOperation": "pulumi-nodejs:dynamic/cloudhsm:ApprovedOperation",
};

test("every type has its line", () => {
    withAdvice(
        `Add each new type to FROZEN and ENGINE_TYPES in ${__filename}, in the catalogue's order.`,
        () => {
            expect(Object.keys(FROZEN)).toEqual(Object.keys(RESOURCE_TYPES));
        },
    );
});

describe.each(Object.keys(FROZEN))("%s", (token) => {
    test("has its frozen text, the same each time, of less than 600 bytes", () => {
        expect(providerSource(token)).toBe(FROZEN[token]);
        expect(providerSource(token)).toBe(providerSource(token));
        expect(Buffer.byteLength(providerSource(token))).toBeLessThan(600);
    });

    test("has its frozen type", () => {
        expect(toDynamicType(token)).toBe(ENGINE_TYPES[token]);
    });
});

test("the subpath is frozen, and the package exports it", () => {
    expect(RUNTIME).toBe("pulumi-portcullis/runtime");
    // The package's own description has this part.
    const { exports } = JSON.parse(readFileSync("package.json", "utf8")) as {
        exports: Record<string, unknown>;
    };
    expect(exports["./runtime"]).toEqual({
        types: "./dist/sdk/runtime.d.ts",
        default: "./dist/sdk/runtime.js",
    });
});

test("a token cannot end the text that holds it", () => {
    expect(providerSource('x"); evil("')).toContain('.provider("x\\"); evil(\\"");');
});

describe("evaluated as the plugin process does", () => {
    let answers: Record<string, Record<string, string> | string>;

    beforeAll(() => {
        if (!existsSync("dist/sdk/runtime.js"))
            execFileSync(process.execPath, ["tools/build.mjs", "--quiet"]);
        const texts = { ...FROZEN, "outscale:Nothing": providerSource("outscale:Nothing") };
        const script = `
            // The plugin process's own evaluator, found where that process finds it.
            const { createRequire } = require("node:module");
            const evaluate = createRequire(require.resolve("@pulumi/pulumi/package.json"))("require-from-string");
            const answer = (text) => {
                try {
                    const provider = evaluate(text).handler();
                    return Object.fromEntries(Object.entries(provider).map(([name, value]) => [name, typeof value]));
                } catch (error) {
                    return error.message;
                }
            };
            const texts = JSON.parse(process.argv[1]);
            const answers = Object.entries(texts).map(([token, text]) => [token, answer(text)]);
            process.stdout.write(JSON.stringify(Object.fromEntries(answers)));
        `;
        const output = execFileSync(process.execPath, ["-e", script, JSON.stringify(texts)], {
            encoding: "utf8",
        });
        // The script above prints this form.
        answers = JSON.parse(output) as typeof answers;
    }, 120_000);

    test.each(Object.keys(FROZEN))("%s is a provider with every function", (token) => {
        expect(answers[token]).toEqual({
            configure: "function",
            check: "function",
            diff: "function",
            create: "function",
            read: "function",
            update: "function",
            delete: "function",
            import: "function",
        });
    });

    test("what no installed version serves is a clear error", () => {
        expect(answers["outscale:Nothing"]).toBe(
            'This version of pulumi-portcullis serves no resource "outscale:Nothing". ' +
                "The state was written by a newer version: install that version.",
        );
    });
});
