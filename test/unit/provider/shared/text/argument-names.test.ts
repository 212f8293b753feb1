/** No message has an argument's name in its fixed text, where Python's and Go's users would read TypeScript's spelling. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import ts from "typescript";
import { readGeneratedSchema } from "../../../../../sdk/plugin/schema";
import { findArgumentNames, listPropertyNames } from "../../../../../tools/reference/argument-names";

const ROOT = join(__dirname, "../../../../..");
const names = listPropertyNames(readGeneratedSchema());

/** Files whose texts have such words, but not as the arguments of a program. */
const EXCEPTIONS = [
    // Lists of names, separated by spaces.
    "components/aws/federated-credentials/adoption/look-up.ts",
    "components/shared/grants/grant-values.ts",
    "components/aws/look-up-grants.ts",
    "components/shared/grants/writes.ts",
    "provider/shared/access/record.ts",
    "provider/aws/access/resource-policies.ts",
    "provider/review/shared-objects.ts",
    // Settings, which have one name in every language.
    "provider/outscale/api/unreachable.ts",
    "provider/outscale/settings/",
    // The keys of a JSON file, and a field of a CRL.
    "provider/cloudhsm/quorum/policy.ts",
    "provider/pki/x509/revocation-list.ts",
    // A resource's name, the text of a deployed alert, and texts that older releases have stored.
    "components/shared/children/anchor.ts",
    "components/vault/vault-monitoring/alerts.ts",
    "provider/shared/access/stored/",
];

function findFixedNames(source: string): readonly string[] {
    const found: string[] = [];
    const visit = (node: ts.Node): void => {
        const text = ts.isTemplateExpression(node)
            ? [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join("$")
            : ts.isStringLiteralLike(node)
              ? node.text
              : "";
        if (/[ `]/.test(text)) found.push(...findArgumentNames(text, names).map(([name]) => name));
        ts.forEachChild(node, visit);
    };
    visit(ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest));
    return found.filter((name) => /[A-Z]/.test(name));
}

test("a name is found in a sentence, but not in a call that spells it", () => {
    expect(findFixedNames('warn("Set `dnsNames`, or seal.kmsKeyArn.")')).toEqual([
        "dnsNames",
        "seal.kmsKeyArn",
    ]);
    expect(findFixedNames('warn("Set " + nameArgument("dnsNames"))')).toEqual([]);
});

test("the sources name arguments with nameArgument, quoteArgument or spellArgument", () => {
    const files = ["provider", "components"]
        .flatMap((folder) =>
            readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map(
                (file) => `${folder}/${file.replaceAll("\\", "/")}`,
            ),
        )
        .filter((file) => file.endsWith(".ts") && !EXCEPTIONS.some((start) => file.startsWith(start)));
    expect(files.length).toBeGreaterThan(100);
    expect(
        files.flatMap((file) =>
            findFixedNames(readFileSync(join(ROOT, file), "utf8")).map((name) => `${file}: ${name}`),
        ),
    ).toEqual([]);
});
