/** Whose an object in Vault is, when its evidence is mixed. */
import { expect, test } from "@jest/globals";
import { decideOwnership, type Found } from "../../../../../components/vault/ownership/decision";

const toUrn = (place: string, name = "pki") => `urn:pulumi:${place}::portcullis:index:VaultPki::${name}`;
const urn = toUrn("prod::shop");

test.each<[Found | Error, adopt: boolean | undefined, string]>([
    [new Error("sealed"), true, "unknown"],
    [{ owner: urn, obstacle: "is of another type" }, true, "foreign"],
    [{ owner: toUrn("prod::shop", "other"), isAdoptable: true }, true, "foreign"],
    [{ owner: toUrn("prod::blog"), isAdoptable: true }, true, "ours"],
    [{ owner: toUrn("test::shop"), isAdoptable: true }, false, "foreign"],
    [{ isAdoptable: true }, undefined, "foreign"],
    [{ isAdoptable: true, foreignContents: ["a role"] }, true, "foreign"],
    [{}, true, "foreign"],
])("%j with adopt: %p is %s", (found, adopt, status) => {
    expect(decideOwnership(found, { kind: "VaultPki", urn, adopt }).status).toBe(status);
});
