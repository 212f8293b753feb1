/** The names of arguments in messages, as each language spells them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { readProject } from "../../../../sdk/plugin/project";
import { readGeneratedSchema } from "../../../../sdk/plugin/schema";
import { createRecaser } from "../../../../sdk/plugin/recaser";
import { schemaPositions } from "../../../support/shared/languages/positions";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();

const schema = readGeneratedSchema();
const [python, go] = [createRecaser("python", schema), createRecaser("go", schema)];
const refused = (line: string): string => `AccountMfa "keyType" is refused:\n  - ${line}\n`;

describe("a message", () => {
    it.each([
        ["Set `backupIpRanges`.", "Set `backup_ip_ranges`.", "Set `BackupIpRanges`."],
        ["Set `onlyClients: true`.", "Set `only_clients: true`.", "Set `OnlyClients: true`."],
        ["`authority.keepPrevious`", "`authority.keep_previous`", "`Authority.KeepPrevious`"],
        ["`defaultRule: { ruleId }`", "`default_rule: { rule_id }`", "`DefaultRule: { RuleId }`"],
        ["`protect` names the operator", "`protect` names the operator", "`Protect` names the operator"],
        ["Remove `retainOnDelete`.", "Remove `retain_on_delete`.", "Remove `RetainOnDelete`."],
        ["Add it to dnsNames.", "Add it to dns_names.", "Add it to DnsNames."],
        ["saml.metadata has ended", "saml.metadata has ended", "Saml.Metadata has ended"],
        [
            "Give { path, passphraseVariable }.",
            "Give { path, passphrase_variable }.",
            "Give { Path, PassphraseVariable }.",
        ],
        [
            "`accessKeys.userName.userName`",
            "`access_keys.userName.user_name`",
            "`AccessKeys.userName.UserName`",
        ],
        ["`certManager.values.dnsNames`", "`cert_manager.values.dnsNames`", "`CertManager.Values.dnsNames`"],
        [
            refused("clients: It is missing."),
            refused("clients: It is missing."),
            refused("Clients: It is missing."),
        ],
        [
            refused('clients["breakGlass"].comon_name: Did you mean `commonName`?'),
            refused('clients["breakGlass"].comon_name: Did you mean `common_name`?'),
            refused('Clients["breakGlass"].comon_name: Did you mean `CommonName`?'),
        ],
    ])("is rewritten: %s", (text, inPython, inGo) => {
        expect([python?.recaseMessage(text, {}), go?.recaseMessage(text, {})]).toEqual([inPython, inGo]);
    });

    it.each([
        'The client "commonName" of "a \\" dnsNames" is unknown.',
        "Run `vault operator rekey`, or `pulumi up --replace`.",
        "Set `portcullis:accessKeyId`, or accessKeyId and secretKeyId in the configuration.",
        "Cannot reach vault.example.org or vault.internal, or read authority.pem and /etc/caBundle.",
        "See https://example.org/dnsNames?keyType=1 and --dnsNames.",
        "spec.dnsNames is invalid",
        "Cannot reach dnsNames.example.org, or read caBundle.pem.",
        refused("issuer.pem: It has expired."),
        "Access goes to:\n  - operator: from anywhere",
        "Give { operator: {}, ci: {} }.",
    ])("stays: %s", (text) => {
        expect([python?.recaseMessage(text, {}), go?.recaseMessage(text, {})]).toEqual([text, text]);
    });

    it.each([
        ["a key", { clients: { breakGlass: { commonName: "x" } } }],
        ["a key within an output", { clients: { value: { breakGlass: {} } } }],
        ["a text", { holders: [{ name: "breakGlass" }] }],
    ])("keeps a word that the inputs have as %s", (_what, inputs) => {
        expect(
            python?.recaseMessage("Use breakGlass, or set commonName or `guard.breakGlass`.", inputs),
        ).toBe("Use breakGlass, or set common_name or `guard.break_glass`.");
    });

    it("whose inputs are not at hand keeps everything outside backticks", () => {
        const row = "- saml.metadata: { commonName }, from dnsNames.example.org";
        expect(go?.recaseLogLine(row)).toBe(row);
        expect(python?.recaseLogLine("breakGlass gets in until `onlyClients` is set")).toBe(
            "breakGlass gets in until `only_clients` is set",
        );
    });
});

describe("a path", () => {
    it("is rewritten after the name of a list's item", () => {
        expect(go?.recasePath('rules[0] "ipRanges".ipRanges[1]')).toBe('Rules[0] "ipRanges".IpRanges[1]');
    });

    it.each(Object.keys(schema.resources))("is rewritten at every place in the arguments of %s", (type) => {
        for (const { path } of schemaPositions(schema, type)) {
            expect(python?.recaseLogLine(`\`${path}\``)).toBe(
                `\`${path.replace(/[A-Z]/g, "_$&").toLowerCase()}\``,
            );
            expect(go?.recasePath(path)).not.toMatch(/(?:^|\.)[a-z]/);
            // Pulumi has rules of its own for acronyms and for Python's keywords, which no other name needs so far.
            expect(path).not.toMatch(
                /[A-Z]{2}|\b(?:as|class|except|from|global|import|in|is|lambda|pass|with)\b/,
            );
        }
    });
});

describe("the language", () => {
    it.each(["nodejs", "yaml", "java", undefined])("%s keeps the schema's names", (runtime) => {
        expect(createRecaser(runtime, schema)).toBeUndefined();
    });

    it("dotnet is spelt as Go is", () => {
        expect(createRecaser("dotnet", schema)?.recasePath("authority.keepPrevious")).toBe(
            "Authority.KeepPrevious",
        );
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
