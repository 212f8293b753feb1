/** Reads for which names a role of Vault's PKI issues certificates. */
import { matchesAny } from "../../shared/access/patterns";
import { findName, grantInputs, namePlace, type Reader } from "../../shared/grants/grant";
import { createFactKind, OTHER_SETTINGS } from "../../shared/grants/kinds";
import { toList, toProperties, toText } from "../../shared/grants/stack";
import { findMount, nameService } from "./holders";

const NAME_INPUTS = [
    "allowedDomains",
    "allowAnyName",
    "allowSubdomains",
    "allowBareDomains",
    "allowGlobDomains",
];

function listNames(value: unknown) {
    const { allowedDomains, allowAnyName, allowSubdomains, allowBareDomains, allowGlobDomains } =
        toProperties(value);
    const names = toList(allowedDomains)
        .map((domain) => toText(domain).toLowerCase())
        .flatMap((domain) => [
            ...(allowBareDomains === true || (allowGlobDomains === true && domain.includes("*"))
                ? [domain]
                : []),
            ...(allowSubdomains === true ? [`*.${domain}`] : []),
        ]);
    return (allowAnyName === true ? ["*"] : names).map((name) => ({
        name,
        how: `certificates for ${name === "*" ? "any name" : name}`,
    }));
}

const NAMES = createFactKind(listNames, (wide, narrow) => matchesAny([wide.name], narrow.name));

export const readPkiRole: Reader = (role, stack) => {
    if (role.type !== "vault:pkiSecret/secretBackendRole:SecretBackendRole") return undefined;
    const label = `role ${findName(role).name} at ${findMount(role, stack, "pki").path}`;
    const grant = grantInputs(
        { place: namePlace(nameService(role), role), key: label, label, resource: role },
        role,
    );
    const select = (keys: readonly string[]) =>
        [
            keys.find((key) => role.changed?.includes(key) !== false) ?? "its settings",
            Object.fromEntries(keys.map((key) => [key, role.inputs[key]])),
        ] as const;
    const others = Object.keys(role.inputs).filter(
        (key) => !NAME_INPUTS.includes(key) && /^(allow|enforce|maxTtl$|issuerRef$)|Flag$|Usage/.test(key),
    );
    return [...grant(NAMES, ...select(NAME_INPUTS)), ...grant(OTHER_SETTINGS, ...select(others))];
};
