/** Describes who signs in through VaultPki's AppRoles, and when its issuer and secret ids stop working. */
import { z } from "zod";
import { hasUnknown } from "../../../provider/engine/inputs";
import { UNKNOWN, type Planned } from "../../../provider/engine/resource";
import { describeRenewal, formatIssuerRenewal } from "../../../provider/pki/history/steps";
import { formatCertificate, parseBundle } from "../../../provider/pki/x509/issuance";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import type { Entry, Expiry, Gate } from "../../../provider/shared/access/gate";
import { isRange } from "../../../provider/shared/ranges";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { listValues } from "../../../provider/vault/client/lost-values";
import type { VaultObjects } from "../ownership/reader";
import { buildAppRolePath, buildRolePath } from "./existing/objects";
import type { VaultPkiArgs } from "./args";
import { getAppRoleSuffix } from "./auth/app-role";
import { normalizeBoundCidrs } from "./auth/cidrs";
import { APP_ROLE_SUCCESSORS, getWorkloadPolicySuffix } from "./auth/workload-roles";
import { getSigningEnd, type ValidatedIssuer } from "./authority/issuer";
import type { AppRoleSettings, VaultPkiSettings } from "./settings";
import type { ReadChild, Setting } from "../../shared/access/gains";
import { readFlag, readLifetime, readText, type ReadValue } from "../../shared/access/setting-values";
import { nameArgument, nameComponent, quoteArgument } from "../../../provider/shared/text/naming";
import { APP_ROLE_PROPERTIES, type AppRoleProperty } from "./schema";

/** Where a client signs in. Changing any part breaks the clients that are set up today. */
interface AppRoleLocation {
    /** "" is the root namespace. */
    readonly namespace: string;
    readonly authMount: string;
    readonly roleName: string;
}

/** Describes the planned AppRoles. Throws `InvalidInput` if a known range is malformed or too broad. */
export function describeAppRoles(
    name: string,
    settings: VaultPkiSettings,
    namespace: string,
    boundCidrs: Readonly<Record<AppRoleProperty, Planned<readonly string[]>>>,
): Gate {
    const roles = APP_ROLE_PROPERTIES.flatMap((property) => {
        const roleName = settings[property]?.name;
        return roleName === undefined ? [] : [{ property, roleName, argument: `${property}.boundCidrs` }];
    });
    const entries = roles.flatMap(({ property, roleName, argument }) => {
        const cidrs = boundCidrs[property];
        const known = cidrs === UNKNOWN ? [] : cidrs.filter((cidr) => cidr !== UNKNOWN);
        if (known.length === 0 && hasUnknown(cidrs)) return [];
        const ranges = normalizeBoundCidrs(known, argument).forSecretIds;
        return listEntries(property, { namespace, authMount: settings.authMount, roleName }, ranges);
    });
    const unknown = roles.filter(({ property }) => hasUnknown(boundCidrs[property]));
    return { ...buildGate(name, entries), unknown: unknown.map(({ argument }) => argument) };
}

const deployedRoleSchema = z.object({
    backend: z.string(),
    roleName: z.string(),
    secretIdBoundCidrs: z.array(z.string()),
});

/** Reconstructs the gate from the deployed AppRoles, which do not record their namespace. */
export function readDeployedAppRoles(
    name: string,
    children: readonly DeployedChild[],
    namespace: string,
): readonly Gate[] {
    const entries = APP_ROLE_PROPERTIES.flatMap((property) => {
        const child = children.find(({ suffix }) => suffix === getAppRoleSuffix(property));
        const role = deployedRoleSchema.safeParse(child?.outputs).data;
        if (role === undefined) return [];
        const location = { namespace, authMount: role.backend, roleName: role.roleName };
        return listEntries(property, location, role.secretIdBoundCidrs.filter(isRange));
    });
    return entries.length === 0 ? [] : [buildGate(name, entries)];
}

/** Describes the AppRoles that Vault has in the namespace `at`, and the state lacks. */
export function describeFoundRoles(
    name: string,
    pki: VaultPkiSettings,
    at: string,
    found: VaultObjects,
): Gate[] {
    const entries = APP_ROLE_PROPERTIES.flatMap((property) => {
        const location = { namespace: at, authMount: pki.authMount, roleName: pki[property]?.name ?? "" };
        const role = found[buildAppRolePath(pki.authMount, location.roleName)];
        return listEntries(property, location, listValues(role?.secret_id_bound_cidrs));
    });
    return entries.length === 0 ? [] : [buildGate(name, entries)];
}

/**
 * Lets an AppRole go if its clients can have moved to a JWT role: the last deployment had that role's policy, and the
 * program still has it. Losing such an AppRole is shown, and refused if it is in `protect`, but is no total lock-out.
 */
export function releaseMovedAppRoles(
    gates: readonly Gate[],
    children: readonly DeployedChild[],
    args: VaultPkiArgs,
): readonly Gate[] {
    const findChild = (wanted: string) => children.find(({ suffix }) => suffix === wanted);
    const movedNames = APP_ROLE_PROPERTIES.filter(
        (property) =>
            args[property] === undefined &&
            (property === "certManager" ? args.workloads : args.workloads?.backup) !== undefined &&
            findChild(getWorkloadPolicySuffix(APP_ROLE_SUCCESSORS[property])) !== undefined,
    ).map((property) => findChild(getAppRoleSuffix(property))?.outputs.roleName);
    // A refusal quotes the deployed gate's `fix` only if no AppRole is left.
    return gates.map((gate) => ({
        ...gate,
        fix: `keep the AppRoles, and deploy ${nameArgument("workloads")} first, with ${quoteArgument("backup")} if snapshots are taken. Remove the AppRoles in a later deployment, once their clients sign in by JWT`,
        entries: gate.entries.map((entry) =>
            movedNames.includes(entry.who) ? { ...entry, isAuxiliary: true } : entry,
        ),
    }));
}

function buildGate(name: string, entries: Entry[]): Gate {
    return {
        id: "approles",
        title: `the AppRole sign-in of ${nameComponent("VaultPki", name)}`,
        entries,
        protectBy: ["address"],
        unchecked: ["who has a secret id, or which address Vault sees behind a proxy"],
        fix: `add the new range to ${quoteArgument("boundCidrs")}, deploy, and remove the old one once the clients have moved. Keep each AppRole's ${quoteArgument("name")}, the ${nameArgument("authMount")} and the provider's namespace: clients must be set up again if one changes`,
        briefRecovery: "An administrator restores the arguments, and runs `pulumi up`.",
        recovery:
            "An administrator of Vault needs no AppRole: restore the arguments, and run `pulumi up`. If an AppRole was deleted, deliver its new role id and secret id.",
    };
}

function listEntries(
    property: AppRoleProperty,
    { namespace, authMount, roleName }: AppRoleLocation,
    ranges: readonly string[],
): Entry[] {
    const path = [namespace, "auth", authMount].filter((part) => part !== "").join("/");
    return [...new Set(ranges)].sort().map((range) => ({
        who: roleName,
        how: [[`from ${range}`, "address"], [`at ${path}`]],
        conditions: {
            namespace: { equals: namespace },
            authMount: { equals: authMount },
            appRole: { equals: roleName },
            address: { within: range },
        },
        // The drill only signs in to a restored copy, so it is of no use to the clients of the live server.
        ...(property === "drill" && { isAuxiliary: true }),
    }));
}

/** Lists when the issuer stops signing, and when the authorities above it expire. */
export function listIssuerExpiries(
    name: string,
    { certificate, parents }: ValidatedIssuer,
    { leafLifetime, limits, generations: [generation = 1] }: VaultPkiSettings,
): Expiry[] {
    return [
        {
            what: `the issuer of VaultPki "${name}", for leaves of ${limits.leafLifetime}`,
            mentions: name,
            at: getSigningEnd(parseCertificate(certificate).notAfter, leafLifetime).toISOString(),
            ...describeRenewal(
                "issuer",
                parseBundle(certificate + parents.intermediate + parents.root),
                formatIssuerRenewal(generation + 1),
            ),
        },
        ...(["intermediate", "root"] as const).flatMap((tier) =>
            parseBundle(parents[tier]).map((authority, index) => ({
                what: `the ${index === 0 ? `${tier} certificate` : `authority ${formatCertificate(authority)}`} above the issuer of VaultPki "${name}"`,
                mentions: name,
                at: authority.notAfter.toISOString(),
                renewal: `Have its owner renew it for the same key, and deploy it as ${nameArgument(`signed.${tier}`)}.`,
                fingerprint: authority.x509.fingerprint256,
            })),
        ),
    ];
}

/** @param end the time that Vault reports for the secret id */
export function describeSecretIdExpiry(
    name: string,
    property: AppRoleProperty,
    role: AppRoleSettings,
    end: string,
): Expiry {
    return {
        what: `the newest secret id of the AppRole ${role.name} of VaultPki "${name}"`,
        mentions: name,
        at: new Date(end).toISOString(),
        ends: { appRole: role.name },
        renewal: `Set ${nameArgument(`${property}.secretIdGeneration`, String(role.secretIdGeneration + 1))}, run \`pulumi up\`, and deliver the new secret id.`,
    };
}

const readDomains: ReadValue = (domains) => ({
    value: listValues(domains)
        .map((domain) => `*.${domain.toLowerCase()}`)
        .sort(),
});
/** All types count as one value: which of them clients request is not known. */
const readKeyTypes: ReadValue = (type = "any") => ({ value: [type === "any" ? "*" : String(type)] });

/** By argument: the field of the PKI role, as the Vault provider names it. */
const ROLE_FIELDS: Readonly<Record<string, readonly [field: string, effect: Setting[3]]>> = {
    role: [
        "name",
        {
            read: readText(),
            fix: `keep today's name. Clients in other stacks cannot renew until they have the new ${quoteArgument("signPath")}, so confirm another name only if you then deploy those`,
        },
    ],
    domains: [
        "allowedDomains",
        {
            read: readDomains,
            so: "clients get certificates for more names",
            fix: `keep today's name in ${quoteArgument("domains")}, add the new one, and deploy. Remove the old one once no client requests it`,
        },
    ],
    leafKeyType: [
        "keyType",
        {
            read: readKeyTypes,
            fix: `deploy with ${nameArgument("leafKeyType", '"any"')} until every client requests keys of the new type, and then confirm the change. cert-manager requests RSA keys by default`,
        },
    ],
    leafLifetime: ["maxTtl", { read: readLifetime, so: "certificates last longer" }],
    allowClientAuth: ["clientFlag", { read: readFlag, so: "certificates can sign in as TLS clients" }],
    allowWildcards: [
        "allowWildcardCertificates",
        { read: readFlag, so: "clients get wildcard certificates" },
    ],
    allowBareDomains: [
        "allowBareDomains",
        { read: readFlag, so: "clients get certificates for the domains themselves" },
    ],
};

const LIFETIMES = [
    ["tokenTtl", "", "its tokens last longer"],
    ["secretIdTtl", "", "its next secret id lasts longer"],
    ["wrappingTtl", "-secret-id", "its next secret id can be unwrapped for longer"],
] as const;

/**
 * @param role the PKI role's inputs, and whether clients can have used it
 * @param found the objects that the update takes over
 */
export function listRoleSettings(
    read: ReadChild,
    settings: VaultPkiSettings,
    role: { readonly inputs: object; readonly isUsed: boolean },
    found: VaultObjects,
): Setting[] {
    const readFound = (path: string, field: string) =>
        found[path] && { value: found[path][field.replaceAll(/[A-Z]/g, "_$&").toLowerCase()] };
    const ofRole = Object.entries(ROLE_FIELDS).map(([argument, [field, effect]]): Setting => {
        const child = read("role", field);
        const deployed = child ?? readFound(buildRolePath(settings.mount, settings.role), field);
        // What an adoption takes away is refused as its removal.
        const fix = child && role.isUsed ? effect.fix : undefined;
        return [argument, deployed, Reflect.get(role.inputs, field), { ...effect, fix }];
    });
    const ofAppRoles = APP_ROLE_PROPERTIES.flatMap((property) => {
        const appRole = settings[property];
        if (appRole === undefined) return [];
        const path = buildAppRolePath(settings.authMount, appRole.name);
        return LIFETIMES.map(([field, end, so]): Setting => {
            const deployed = read(getAppRoleSuffix(property) + end, field) ?? readFound(path, field);
            return [`${property}.${field}`, deployed, appRole[field], { read: readLifetime, so }];
        });
    });
    return [...ofRole, ...ofAppRoles];
}
