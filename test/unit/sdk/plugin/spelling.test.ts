/** The names of arguments in messages, as each language spells them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "@jest/globals";
import { inspectArgs } from "../../../../components/shared/arguments/validate-args";
import { invalidArgsError } from "../../../../provider/shared/invalid-args";
import { nameArgument, nameSetting, setLanguage, withNaming } from "../../../../provider/shared/text/naming";
import { readProject } from "../../../../sdk/plugin/project";
import { readGeneratedSchema } from "../../../../sdk/plugin/schema";
import { createSpelling } from "../../../../sdk/plugin/spelling";
import { schemaPositions } from "../../../support/shared/languages/positions";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();

const schema = readGeneratedSchema();
const spellFor = (runtime: string | undefined) => createSpelling(runtime, () => schema);
const [python, go] = [spellFor("python"), spellFor("go")];

describe("a message", () => {
    afterEach(() => {
        setLanguage({ spell: spellFor("nodejs"), settingsNamespace: "outscale" });
    });

    it("spells the names of a validation error, and leaves a key that looks like one", () => {
        setLanguage({ spell: python, settingsNamespace: "portcullis" });
        const { failures } = inspectArgs("AccountMfa", { clients: { breakGlass: { comon_name: "x" } } });
        expect(invalidArgsError("AccountMfa", "keyType", failures).message).toContain(
            'clients["breakGlass"].comon_name: Unknown argument. Did you mean `common_name`?',
        );
    });

    it("spells an argument of a ProductionVault's part, but neither its value nor a file", () => {
        setLanguage({ spell: go, settingsNamespace: "portcullis" });
        const name = () => [
            nameArgument("volumeKeyArn", "dnsNames"),
            nameArgument("pgpKeys"),
            nameArgument("signed.issuer"),
        ];
        expect(withNaming({ vault: "main", part: "cluster" }, name)).toEqual([
            "`Cluster.VolumeKeyArn: dnsNames`",
            "`ShareHolders`",
            "issuer.pem",
        ]);
        expect(nameSetting("x509CertPath")).toBe("portcullis:x509CertPath");
    });
});

describe("a path", () => {
    it.each([
        ["protect", "protect", "Protect"],
        ["retainOnDelete", "retain_on_delete", "RetainOnDelete"],
        ["accessKeys.userName.userName", "access_keys.userName.user_name", "AccessKeys.userName.UserName"],
        ["certManager.values.dnsNames", "cert_manager.values.dnsNames", "CertManager.Values.dnsNames"],
        ["spec.dnsNames", "spec.dnsNames", "spec.dnsNames"],
        ["issuer.pem", "issuer.pem", "issuer.pem"],
        ["shareHolders/ada.asc", "shareHolders/ada.asc", "shareHolders/ada.asc"],
    ])("%s is %s and %s", (path, inPython, inGo) => {
        expect([python(path), go(path)]).toEqual([inPython, inGo]);
    });

    it("is rewritten after the name of a list's item", () => {
        expect(go('rules[0] "ipRanges".ipRanges[1]')).toBe('Rules[0] "ipRanges".IpRanges[1]');
    });

    it.each(Object.keys(schema.resources))("is rewritten at every place in the arguments of %s", (type) => {
        for (const { path } of schemaPositions(schema, type)) {
            expect(python(path)).toBe(
                path
                    .replace(/[A-Z]/g, "_$&")
                    .toLowerCase()
                    .replace(/\.from$/, ".from_"),
            );
            expect(go(path)).not.toMatch(/(?:^|\.)[a-z]/);
            // Pulumi has rules of its own for acronyms and for Python's keywords, which no other name needs so far.
            expect(path).not.toMatch(/[A-Z]{2}|\b(?:as|class|except|global|import|in|is|lambda|pass|with)\b/);
        }
    });
});

describe("the language", () => {
    it.each(["nodejs", "yaml", "java", undefined])("%s keeps the schema's names", (runtime) => {
        expect(spellFor(runtime)("authority.keepPrevious")).toBe("authority.keepPrevious");
    });

    it("dotnet is spelt as Go is", () => {
        expect(spellFor("dotnet")("authority.keepPrevious")).toBe("Authority.KeepPrevious");
    });

    it.each([
        ["Pulumi.yaml", "name: a\nruntime: python\n", "python"],
        ["Pulumi.yml", "runtime:\n  options: { binary: a }\n  name: go\n", "go"],
        ["Pulumi.json", '{ "runtime": { "name": "dotnet" } }', "dotnet"],
        ["Pulumi.yaml", "runtime: [", undefined],
        ["Pulumi.yaml", "", undefined],
    ])("is read from %s above the program's folder: %j", (file, text, runtime) => {
        const project = createFolder();
        mkdirSync(join(project, "main"));
        writeFileSync(join(project, file), text);
        expect(readProject(join(project, "main")).runtime).toBe(runtime);
    });
});
