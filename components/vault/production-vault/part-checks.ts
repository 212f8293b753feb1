/** Checks ProductionVault's arguments with the schemas of all its parts, including those that a later run declares. */
import type { z } from "zod";
import { checkInputs } from "../../../provider/engine/inputs";
import { UNKNOWN, type CheckFailure } from "../../../provider/engine/resource";
import { readNameConstraints } from "../../../provider/pki/offline/name-constraints";
import { parseBundle } from "../../../provider/pki/x509/issuance";
import { initializationSchema, validateInitialization } from "../../../provider/vault/initialization/inputs";
import { checkSignedArgs, createAuthoritySchema } from "../../pki/offline-authority/schema";
import { toPreviewInputs } from "../../shared/arguments/child-checks";
import { findPartFailures } from "../../shared/arguments/parse-args";
import { refuseAll, rule } from "../../shared/arguments/rules";
import { accessSchema } from "../vault-access/schema";
import { createClusterSchema } from "../vault-cluster/schema";
import { pkiSchema } from "../vault-pki/schema";
import { findServerAdministrators } from "./file-checks";
import type { Folder } from "./folder";
import { createAsPart } from "./namings";
import {
    buildAccessArgs,
    buildAuthorityArgs,
    buildClusterArgs,
    buildInitializationArgs,
    buildIssuerArgs,
    reduceDomains,
} from "./parts";
import type { ProductionSettings } from "./args";
import { nameProperty, spellArgument, type ProductionPart } from "../../../provider/shared/text/naming";

/** Names each failure after the argument or the file that it comes from. The plain values must have valid types. */
export function createPartsRule(name: string, folder: Folder): z.core.$ZodCheck<object> {
    return rule((values, refuse) => {
        // The cast is safe: only inputs can be unknown, and the parts' builders pass those on without reading them.
        const args = toPreviewInputs(values) as unknown as ProductionSettings;
        const mismatch = explainOtherConstraints(args, folder);
        if (mismatch !== undefined) refuse("authority.intermediate.permittedDnsDomains", mismatch);
        refuseAll(refuse, checkParts(name, args, folder));
    });
}

/** The default constraints follow `domains`, but a signed intermediate does not. Says how to keep or to change it. */
function explainOtherConstraints(args: ProductionSettings, folder: Folder): string | undefined {
    if (args.authority?.intermediate?.permittedDnsDomains !== undefined) return undefined;
    const { signed = {}, intermediate } = buildAuthorityArgs(args, folder);
    const { certificates, problems } = checkSignedArgs(signed);
    const [certificate] = parseBundle(certificates.intermediate ?? "");
    if (certificate === undefined || problems.length > 0) return undefined;
    const wanted = intermediate.permittedDnsDomains ?? [];
    const actual = reduceDomains(readNameConstraints(certificate)?.permittedDns ?? []);
    if (actual.join() === wanted.join()) return undefined;
    const both = reduceDomains([...actual, ...wanted]);
    const problem = `The default is ${wanted.join(", ")}, but ${folder.signed.intermediate.path} permits ${actual.join(", ") || "every name"}.`;
    return actual.length === 0 || both.join() === actual.join()
        ? `${problem} To accept that certificate, set it to ${JSON.stringify(actual)}.`
        : `${problem} Set it to ${JSON.stringify(both)}, deploy with your former names, and have the root sign ${spellArgument("requests.intermediate")} again. Then add the new names.`;
}

function checkParts(name: string, args: ProductionSettings, folder: Folder): readonly CheckFailure[] {
    const asPart = createAsPart(name, folder);
    const check = (part: ProductionPart, findFailures: () => readonly CheckFailure[]) =>
        asPart(part, () =>
            findFailures().map(({ property, reason }) => ({ property: nameProperty(property), reason })),
        );
    const initialization = {
        address: args.address ?? UNKNOWN,
        product: args.product,
        owner: UNKNOWN,
        auditDevices: UNKNOWN,
        ...buildInitializationArgs(args, folder, UNKNOWN),
    };
    const authority = buildAuthorityArgs(args, folder);
    const cluster = { ...buildClusterArgs(args), tls: UNKNOWN };
    const issuer = { ...buildIssuerArgs(args, folder), address: UNKNOWN };
    const access = { ...buildAccessArgs(args, {}), address: UNKNOWN };
    return [
        ...check("authority", () =>
            findPartFailures("OfflineAuthority", authority, createAuthoritySchema(name)),
        ),
        ...check("cluster", () => findPartFailures("VaultCluster", cluster, createClusterSchema(name))),
        ...check("initialization", () => [
            ...checkInputs(initializationSchema, initialization, (planned) =>
                validateInitialization(planned, {}),
            ).failures,
            ...findServerAdministrators(initialization.administrators, folder, new Date()),
        ]),
        ...check("issuer", () => findPartFailures("VaultPki", issuer, pkiSchema)),
        ...check("access", () => findPartFailures("VaultAccess", access, accessSchema)),
    ];
}
