/** A message that is reworded where it is written must not slip past ProductionVault's table of terms. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { invalidArgsError } from "../../../../../provider/shared/invalid-args";
import { TERMS } from "../../../../../provider/shared/text/production-terms";

/** The sources, with sample values in the placeholders that the terms span. */
const sources = ["provider", "components", "cli/status"]
    .flatMap((folder) =>
        readdirSync(folder, { recursive: true, encoding: "utf8" }).map((path) => join(folder, path)),
    )
    .filter((path) => path.endsWith(".ts") && !path.endsWith("production-terms.ts"))
    .map((path) =>
        readFileSync(path, "utf8")
            .replaceAll(/^ *(\/\/|\/?\*).*/gm, "")
            .replaceAll("\\`", "`")
            .replaceAll(/\$\{NEXT_SUFFIX\}/g, "-next")
            .replaceAll(/\$\{kind\}/g, "certificate")
            .replaceAll(/"\$\{[^}]+\}"/g, '"ada-next"'),
    );
const texts = [...sources, invalidArgsError("VaultPki", "main-pki", []).message];

test("each term occurs in the sources, outside comments", () => {
    const unused = TERMS.filter(([from, to]) => texts.every((text) => text.replaceAll(from, to) === text));
    expect(unused).toEqual([]);
});
