/** The check of CertIssuers over several arguments, and over arguments that a preview does not know. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import { resolvePlanned } from "../../../../../components/shared/arguments/planned-values";
import {
    acme,
    ACME,
    IRSA,
    refusals,
    VAULT,
    parseIssuers,
} from "../../../../support/kubernetes/issuer-arguments";

test("an unknown argument is not refused, and hides no fault of the others", async () => {
    // Pulumi's marker for a value that a preview does not know, which its types leave out.
    const unknown = pulumi.output((pulumi as unknown as { unknown: string }).unknown);
    const vault = { "a.b": { ...VAULT, address: unknown, path: pulumi.output("pki/issue/server") } };
    const letsEncrypt = { ...ACME, zones: [], hostedZoneId: unknown };
    expect(refusals({ letsEncrypt, vault, readyTimeout: "soon" }).map((line) => line.split(":")[0])).toEqual([
        "letsEncrypt.zones",
        "readyTimeout",
    ]);
    const late = { "a.b": { ...vault["a.b"], path: Promise.resolve("pki/issue/server") } };
    await expect(resolvePlanned(parseIssuers("certs", { vault: late }))).rejects.toThrow(
        'is refused:\n  - vault["a.b"].path: With issue/',
    );
});

test.each([
    [acme({ serviceAccount: "dns" }), 'Only the identity "irsa"'],
    [acme({ identity: IRSA, serviceAccount: "DNS" }), "Invalid service account name"],
    [acme({ identity: IRSA, serviceAccount: "cert-manager" }), "cert-manager itself"],
])("a service account for DNS that cannot work is refused: %#", (args, reason) => {
    expect(refusals(args)).toEqual([expect.stringContaining(reason)]);
});

test("a name that is too long for the role is refused only if there is a role", () => {
    const withRole = acme({ identity: { type: "podIdentity", clusterName: "blue" } });
    expect(() => parseIssuers("a".repeat(48), withRole, new Date())).toThrow("at most 47");
    expect(() => parseIssuers("a".repeat(47), withRole, new Date())).not.toThrow();
    expect(() => parseIssuers("a".repeat(48), acme({ identity: IRSA }), new Date())).not.toThrow();
});
