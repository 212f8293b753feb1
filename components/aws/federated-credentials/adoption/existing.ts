/** Reads the provider and the roles that FederatedCredentials takes over, before anything changes (docs/adr/0081). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../../provider/engine/classes/engine";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { listValues, readCondition, type Gate } from "../../../../provider/shared/access/gate";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { nameArgument } from "../../../../provider/shared/text/naming";
import { resolvePlanned } from "../../../shared/arguments/planned-values";
import { readStoredAccess } from "../../../shared/access/stored-access";
import { isPlain, valueIfKnown } from "../../../shared/arguments/plain-values";
import { mergeTags } from "../../../shared/aws/role";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import { acceptsSame, SHARED_PROVIDER, type TrustedProvider } from "../access";
import type { CheckContext } from "../context";
import type { Declared } from "../declared";
import { filterRoles, findProvider, nameProvider, readProvider, type Properties } from "../deployed-access";
import type { RoleLookup } from "../deployer";
import { findProviderArn, lookUpProvider, lookUpRole } from "./look-up";
import { TRUST_STATEMENT_ID } from "../policies";
import { readInlinePolicies } from "../rights";
import { listRoles, type FederationSettings, type RoleSettings } from "../schema";
import { listKnownTexts, selectConditions } from "../trust";

export interface ExistingRole {
    readonly properties: Properties;
    /** Whether its trust policy and settings are still those of its former owner. */
    readonly isAdopted: boolean;
    /** The declared inline policies that this component has not written yet. */
    readonly newPolicies: readonly string[];
    /** The tags that the program gives it. */
    readonly tags: unknown;
    /** Whether the program has a secret for its trust policy. */
    readonly isSecret: boolean;
}

export interface Existing {
    /** Undefined if there is none yet, and empty if it could not be read. */
    readonly provider: Properties | undefined;
    /** Whether the stack has that provider already, as its own or not. */
    readonly isSameProvider: boolean;
    readonly adoptsProvider: boolean;
    /** The component's own deployed provider, if there are no roles before or after the update. */
    readonly loneProvider: DeployedChild | undefined;
    /** The ARN of the component's own provider, if the program names another in its place. */
    readonly replacedArn: string | undefined;
    /** The tags that the program gives a provider that it adopts. */
    readonly tags?: unknown;
    /** The stack's other roles that trust the component's own provider. */
    readonly otherRoles?: readonly Properties[];
    readonly roles: ReadonlyMap<string, ExistingRole>;
}

export async function readExisting(
    { name, parent, readChildren, readResources }: CheckContext,
    args: FederationSettings,
    planned: TrustedProvider,
    findAwsProvider: RoleLookup["findAwsProvider"],
): Promise<Existing> {
    const children = await readChildren();
    const child = findProvider(children);
    const deployed = child?.outputs;
    const { adoptArn, existingArn } = args.saml ?? args.oidc ?? {};
    const arn = adoptArn ?? (await valueIfKnown(pulumi.output(existingArn)));
    const isNew = arn !== deployed?.arn;
    const [gate] = readStoredAccess(children, undefined).recorded ?? [];
    const isShared = existingArn !== undefined;
    const hasOwned = gate !== undefined && gate.unmanaged?.includes(SHARED_PROVIDER) !== true;
    const hasRoles = filterRoles(children).length > 0 && Object.keys(args.roles).length > 0;
    const isReleased = isShared && (arn === undefined || !isNew);
    const loneProvider = hasOwned && !hasRoles && !isReleased ? child : undefined;
    const isReplaced =
        hasOwned &&
        hasRoles &&
        !isReleased &&
        nameProvider(readProvider(deployed) ?? planned) !== nameProvider(planned);
    const known = {
        isSameProvider: !isNew,
        loneProvider,
        replacedArn: isReplaced ? String(deployed?.arn) : undefined,
    };
    // Users' unit tests have no account, and count the resources.
    if (!canRunProviders() || hasTestingMocks())
        return { ...known, provider: deployed, adoptsProvider: false, roles: new Map() };
    const roles = selectRoles(args, children, gate);
    const isOwned = !isNew && hasOwned;
    const adoptsProvider =
        !isShared && ((adoptArn !== undefined && !isOwned) || dropsOthersClient(deployed, planned, gate));
    const readsRoles = roles.some(({ mustRead }) => mustRead);
    const needsClients = isNew || readsRoles || listMissingClients(deployed, planned).length > 0;
    const readsProvider = adoptsProvider || (isShared && arn !== undefined && needsClients);
    const providerArn = String(arn ?? deployed?.arn);
    const heldArn =
        adoptsProvider || !acceptsSame(readProvider(deployed) ?? planned, planned) ? providerArn : undefined;
    const provider = (readsRoles || readsProvider) && !isShared ? await findAwsProvider(heldArn) : undefined;
    const options = { name, parent, provider };
    const found = roles.map(async ({ name: role, mustRead, settings, ...others }) => {
        const { all: tags } = await resolvePlanned(mergeTags(args.tags ?? {}, settings.tags));
        const stored = {
            ...others,
            tags,
            isSecret: (await resolvePlanned(selectConditions(settings))).hasSecrets,
        };
        const live = mustRead ? await lookUpRole(options, role, others.newPolicies) : {};
        return [
            role,
            live.assumeRolePolicy === undefined ? stored : { ...stored, properties: live },
        ] as const;
    });
    const existingRoles = new Map(await Promise.all(found));
    const properties = readsProvider
        ? await lookUpProvider(options, providerArn, args.oidc !== undefined)
        : deployed;
    const ownRoles = new Set([
        ...filterRoles(children).map(({ suffix }) => suffix),
        ...roles.map((role) => role.name),
    ]);
    const otherRoles = (isShared ? [] : await readResources("aws:iam/role:Role"))
        .map(({ outputs }) => outputs)
        .filter(
            (role) =>
                !ownRoles.has(String(role.name)) &&
                String(role.assumeRolePolicy).includes(`"${providerArn}"`),
        );
    return {
        ...known,
        otherRoles,
        provider: properties,
        // A preview reads nothing while its AWS provider's settings are unknown.
        adoptsProvider:
            adoptsProvider && (readProvider(properties) !== undefined || !pulumi.runtime.isDryRun()),
        tags: adoptsProvider ? (await resolvePlanned(args.tags ?? {})).all : {},
        roles: existingRoles,
    };
}

/**
 * Refuses a preview that would create a provider which the account has. It waits for the child, because only the engine
 * knows whether an alias or an import makes that an existing one, and which AWS provider a transform has given it.
 */
export async function refuseTakenProvider(
    { kind, name, parent, readChildren }: CheckContext,
    { saml, oidc }: FederationSettings,
    child: pulumi.CustomResource,
    findAwsProvider: RoleLookup["findAwsProvider"],
): Promise<void> {
    const { adoptArn, existingArn } = saml ?? oidc ?? {};
    if (!pulumi.runtime.isDryRun() || !canRunProviders() || hasTestingMocks()) return;
    if ((adoptArn ?? existingArn) !== undefined || (await valueIfKnown(child.id))) return;
    const issuer = await valueIfKnown(pulumi.output(oidc?.issuer));
    if (oidc !== undefined && issuer === undefined) return;
    const resource = issuer?.replace("https://", "oidc-provider/") ?? `saml-provider/${saml?.name ?? name}`;
    // A preview may lack credentials, or the right to read providers. AWS itself refuses a second one.
    const arn = await findAwsProvider(undefined)
        .then((provider) => findProviderArn({ name, parent, provider }, resource))
        .catch(() => undefined);
    const children = await readChildren();
    const [gate] = readStoredAccess(children, undefined).recorded ?? [];
    const isReplaced =
        children.some(({ outputs }) => outputs.arn === arn) &&
        gate?.unmanaged?.includes(SHARED_PROVIDER) !== true;
    if (arn === undefined || isReplaced) return;
    const line = nameArgument("existingArn", JSON.stringify(arn));
    const remedy = oidc
        ? `To use it, add ${line} to ${nameArgument("oidc")}.`
        : `If it is another identity provider's, choose another name. To use it, give ${nameArgument("saml")} ${line} in place of ${nameArgument("metadata")} and ${nameArgument("name")}.`;
    const reason = `The account has this identity provider already, and AWS allows no second one. ${remedy} If nothing else manages it, this stack can own it with that ARN in ${nameArgument("adoptArn")} instead.`;
    throwIfFailures(kind, name, [{ property: oidc ? "oidc.issuer" : "saml.name", reason }]);
}

/** Refuses a program that the existing identity provider cannot serve. */
export function checkExistingProvider(
    { oidc }: FederationSettings,
    { provider, isShared, isProviderKnown }: Declared,
    existing: Existing,
): readonly CheckFailure[] {
    if (isShared) {
        // An owner in the same program may add the client ID during the update.
        const isFinal = isPlain(oidc?.existingArn) || !pulumi.runtime.isDryRun();
        return (isFinal ? listMissingClients(existing.provider, provider) : []).map((id) => ({
            property: "oidc.clientIds",
            reason: `The provider in ${nameArgument("existingArn")} lacks the client ID ${id}, so AWS would refuse its tokens. Have the provider's owner add it, or remove it here.`,
        }));
    }
    const isAdopting = oidc?.adoptArn !== undefined && existing.adoptsProvider && isProviderKnown;
    const real = isAdopting ? readProvider(existing.provider) : undefined;
    if (!real || !("oidc" in real && "oidc" in provider) || real.oidc.issuer === provider.oidc.issuer)
        return [];
    const reason = `The provider in ${nameArgument("adoptArn")} has the issuer ${real.oidc.issuer}. Another issuer would replace it, and lock out every role that trusts it. Correct one of the two.`;
    return [{ property: "oidc.issuer", reason }];
}

/** Lists the program's client IDs that a provider is known to lack. */
function listMissingClients(provider: Properties | undefined, planned: TrustedProvider): readonly string[] {
    if (provider?.clientIdLists === undefined || !("oidc" in planned)) return [];
    return planned.oidc.clientIds.filter((id) => !listKnownTexts(provider.clientIdLists).includes(id));
}

/** While all roles have `adopt`, a client ID may be used by none of them. No table would then show its loss. */
function dropsOthersClient(provider: Properties | undefined, planned: TrustedProvider, gate?: Gate): boolean {
    if (gate?.unmanaged?.includes(SHARED_PROVIDER) !== false || !("oidc" in planned)) return false;
    const used = gate.entries.flatMap(({ conditions }) => listValues(conditions.clientId));
    return listKnownTexts(provider?.clientIdLists).some(
        (id) => ![...used, ...planned.oidc.clientIds].includes(id),
    );
}

type SelectedRole = Pick<ExistingRole, "properties" | "isAdopted" | "newPolicies"> & {
    readonly name: string;
    readonly mustRead: boolean;
    readonly settings: RoleSettings;
};

/** Returns whether a deployed role still has the trust policy of its former owner. */
export function isUnmanaged(role: string, { assumeRolePolicy }: Properties, gate: Gate | undefined): boolean {
    if (gate?.unmanaged?.includes(role) === true) return true;
    const recorded = gate?.entries.findLast(({ conditions }) => readCondition(conditions.role) === role);
    // Releases up to 0.5.0 recorded no path for an adopted role.
    if (recorded !== undefined) return recorded.conditions.rolePath === undefined;
    return !String(assumeRolePolicy).includes(TRUST_STATEMENT_ID);
}

/** Selects the roles that have something of a former owner's. The state will do while the update leaves that alone. */
function selectRoles(
    args: FederationSettings,
    children: readonly DeployedChild[],
    gate: Gate | undefined,
): SelectedRole[] {
    const deployed = new Map(filterRoles(children).map(({ suffix, outputs }) => [suffix, outputs]));
    const suffixes = new Set(children.map(({ suffix }) => suffix));
    return listRoles(args).flatMap((settings) => {
        const { name, adopt, inlinePolicies } = settings;
        const stored = deployed.get(name);
        const isAdopted = adopt || (stored !== undefined && isUnmanaged(name, stored, gate));
        const newPolicies = Object.keys(inlinePolicies).filter(
            (policy) =>
                !suffixes.has(`${name}-${policy}-policy`) &&
                (isAdopted || readInlinePolicies(stored).has(policy)),
        );
        const mustRead = !adopt || stored === undefined || newPolicies.length > 0;
        return isAdopted || newPolicies.length > 0
            ? [{ name, properties: stored ?? {}, isAdopted, newPolicies, mustRead, settings }]
            : [];
    });
}
