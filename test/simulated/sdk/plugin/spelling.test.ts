/** A program's language decides how messages spell arguments, and nothing that is deployed. */
import { MARK } from "../../../support/shared/languages/marked-spelling";
import { afterAll, expect, it } from "@jest/globals";
import { PROTECTED_SUFFIX } from "../../../../components/shared/children/anchor";
import { ARGUMENTS } from "../../../../generated/component-arguments";
import { setLanguage } from "../../../../provider/shared/text/naming";
import type { Child } from "../../../support/shared/components/children";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf, declareChildren } from "../../../unit/components/shared/declare";
import { programsWithMaps } from "../../../unit/components/shared/programs";
import { removeMaterial } from "../../../unit/components/vault/vault-pki/fixture";

afterAll(removeMaterial);
// The next test file may run in this process.
afterAll(() => {
    setLanguage({ spell: (path) => path, settingsNamespace: "outscale" });
});

it("the anchor's name has one spelling", () => {
    expect(PROTECTED_SUFFIX).not.toContain(MARK);
});

it.each(Object.keys(ARGUMENTS))("%s spells no argument in a child's name or inputs", async (kind) => {
    const args = programsWithMaps(await tlsFiles())[kind] ?? {};
    const children = await declareChildren(kind, (opts) => new (classOf(kind))("example", args, opts));
    expect(children.length).toBeGreaterThan(0);
    // The record keeps remedies for `status`.
    const isSpelt = ({ urn, inputs }: Child) =>
        JSON.stringify([urn, urn.includes("AccessRecord::") || inputs]).includes(MARK);
    expect(children.filter(isSpelt)).toEqual([]);
});
