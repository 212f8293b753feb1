/** Looks at Vault before VaultPki's first write of a run, and decides what to refuse, import and retain. */
import * as pulumi from "@pulumi/pulumi";
import { invalidInput } from "../../../../provider/shared/errors";
import { knowsStackKeys } from "../../../pki/keep-signed";
import { isObject } from "../../../shared/arguments/type-guards";
import { resolveUrn } from "../../../shared/arguments/plain-values";
import { checkClaims } from "../../ownership/claims";
import { formatContents } from "../../ownership/decision";
import { shouldRetain } from "../../ownership/retention";
import { listPolicies } from "../auth/policy-list";
import { APP_ROLE_PROPERTIES } from "../schema";
import type { TakeoverPlan } from "../transforms";
import { locatePage } from "../../../../provider/shared/manual";
import { nameArgument, nameOutput } from "../../../../provider/shared/text/naming";
import type { CheckContext } from "../context";
import { claimDefaultIssuer } from "./default-issuer";
import { claimMount, describeMounts, type ImportClaim } from "./mounts";
import {
    buildAppRolePath,
    buildPolicyPath,
    buildRolePath,
    assertNoReusedName,
    listLastObjects,
    listStoredObjects,
} from "./objects";
import { findAppRole, findPolicy, findRole, listForeignAuthorities, type Survey } from "./survey";

/** @throws PortcullisError if the update would touch others' objects, or if that cannot be found out */
export async function checkExistingObjects(context: CheckContext): Promise<TakeoverPlan> {
    const { parent, lookups, settings, issuer, warn } = context;
    const deployed = await context.readChildren();
    const [lastUpdate, namespace] = [await context.lastUpdate, await context.namespace.path];
    // In another namespace, the same names are other objects.
    const isSamePlace = (lastUpdate.namespace ?? namespace) === namespace;
    const children = isSamePlace ? deployed : [];
    const last = listLastObjects(isSamePlace ? lastUpdate : {});
    // A run that goes on without the state has only the last outputs.
    const stored = children.length > 0 ? listStoredObjects(children) : last;
    const survey = { lookups, settings, issuer, stored, last, urn: await resolveUrn(parent.urn) };
    assertNoReusedName(settings, children);

    const mounts = describeMounts(survey, lastUpdate);
    const claims: readonly ImportClaim[] = [
        ...mounts.flatMap((mount) => claimMount(mount, survey)),
        ...(await claimDefaultIssuer(survey, children, warn)),
        ...claimRole(survey),
        ...claimAppRoles(survey),
        ...claimPolicies(survey),
    ];
    const own = await checkClaims(parent, { kind: "VaultPki", adopt: settings.adopt ?? false }, claims);
    if (issuer !== undefined && stored.mount !== settings.mount && knowsStackKeys())
        await assertMountExists(survey);
    const imports = new Map(own.flatMap((claim) => (claim.imports ? [claim.imports] : [])));
    const decisions = mounts.map(async ({ key, title, path, isKept, listForeign, wayToShare }) => {
        if (path === undefined || isKept || (stored[key] !== path && !imports.has(key))) return [];
        const mount = {
            what: `${title} "${path}"`,
            listForeign: () => listForeign(path),
            remedy: wayToShare,
        };
        return (await shouldRetain(mount, warn)) ? [key] : [];
    });
    const [retained] = await Promise.all([Promise.all(decisions), warnOfTakeovers(survey, imports, warn)]);
    return { importIds: imports, retained: new Set(retained.flat()) };
}

/** A new mount gets a new key, which no certificate can match yet. `checkClaims` has reported a failed look-up. */
async function assertMountExists({ lookups, settings: { mount } }: Survey): Promise<void> {
    const mounts = await lookups.readExisting("sys/mounts").catch(() => undefined);
    if (!isObject(mounts) || `${mount}/` in mounts) return;
    throw invalidInput(
        "signed.issuer",
        `The certificate is for a key that Vault does not have, because the mount "${mount}" is new.`,
        `Keep the deployed ${nameArgument("mount")}, if there is one. For a new CA, which issues nothing until it is signed, run \`pulumi up\` once without the certificate and with ${nameArgument("keepSigned", "false")}, and sign the CSR in the output ${nameOutput("request")}.`,
    );
}

function claimRole(survey: Survey): readonly ImportClaim[] {
    const { mount, role } = survey.settings;
    if (survey.stored.paths.includes(buildRolePath(mount, role))) return [];
    return [
        {
            what: `The role "${role}" of the mount "${mount}"`,
            property: "role",
            ...(survey.stored.mount !== mount && {
                alternative: `set another ${nameArgument("mount")}, or another ${nameArgument("role")} if the mount is this component's`,
            }),
            find: () => findRole(survey),
        },
    ];
}

function claimAppRoles(survey: Survey): readonly ImportClaim[] {
    const { settings, stored, lookups } = survey;
    const { authMount, enableAuthMount } = settings;
    // A mount that moves takes its roles along. They can only be imported once it has moved, so not in a preview.
    const source = enableAuthMount ? (stored.authMount ?? authMount) : authMount;
    const canImport = source === authMount || !pulumi.runtime.isDryRun();
    return APP_ROLE_PROPERTIES.flatMap((property) => {
        const name = settings[property]?.name;
        if (name === undefined || stored.paths.includes(buildAppRolePath(authMount, name))) return [];
        return {
            what: `The AppRole "${name}" of the auth mount "${source}"`,
            property: `${property}.name`,
            ...(canImport && { imports: [property, `auth/${authMount}/role/${name}`] as const }),
            async find() {
                if (enableAuthMount && stored.authMount === undefined) {
                    const mount = await lookups.findMount("sys/auth", authMount, "approle");
                    if (mount === undefined || mount.obstacle !== undefined) return undefined;
                }
                const found = await findAppRole(survey, source, name);
                return found && stored.paths.includes(buildAppRolePath(source, name))
                    ? { isRecognized: true }
                    : found;
            },
        };
    });
}

function claimPolicies(survey: Survey): readonly ImportClaim[] {
    return listPolicies(survey.settings)
        .filter(({ name }) => !survey.stored.paths.includes(buildPolicyPath(name)))
        .map((policy) => ({
            what: `The policy "${policy.name.toLowerCase()}"`,
            property: policy.property,
            alternative: `set another ${nameArgument(policy.property)}, which the policy is named after, or have its owner rename the policy`,
            find: () => findPolicy(survey, policy),
        }));
}

async function warnOfTakeovers(
    survey: Survey,
    imports: TakeoverPlan["importIds"],
    warn: CheckContext["warn"],
): Promise<void> {
    const { lookups, stored } = survey;
    const { mount, authMount } = survey.settings;
    if (
        imports.has("authMount") &&
        (await lookups.findMount("sys/auth", authMount, "approle"))?.owner === undefined
    )
        warn(
            `Taking over the auth mount "${authMount}", which no VaultPki has marked. A destroy deletes it: if others will use it, set ${nameArgument("enableAuthMount", "false")} instead.`,
        );
    if (stored.mount !== mount) return;
    // Releases up to 0.3.0 adopted mounts that were in use. No write depends on this look-up, so it may fail.
    const authorities = await listForeignAuthorities(survey, mount).catch(() => []);
    if (authorities.length > 0)
        warn(
            `The mount "${mount}" also holds ${formatContents(authorities)}, which VaultPki did not create, but this component sets the whole mount's URLs, lifetimes and default issuer. Give it another ${nameArgument("mount")}: see "Give back a PKI mount" in ${locatePage("docs/reference/topics/earlier-upgrades.md")}.`,
        );
}
