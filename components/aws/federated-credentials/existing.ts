/** Reads the provider and the roles that FederatedCredentials takes over, before anything changes (docs/adr/0082). */
import { isDeepStrictEqual } from "node:util";
import type { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider";
import type { Role } from "@pulumi/aws/iam/role";
import type { SamlProvider } from "@pulumi/aws/iam/samlProvider";
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { readCondition, type Gate } from "../../../provider/shared/access/gate";
import { resolvePlanned } from "../../shared/access/planned-values";
import { readStoredAccess } from "../../shared/access/stored-access";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { mergeTags } from "../../shared/iam-role";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { listCredentials, SHARED_PROVIDER, type TrustedProvider } from "./access";
import { aws } from "./aws";
import type { CheckContext } from "./context";
import { filterRoles, readProvider, type Properties } from "./deployed-access";
import type { RoleLookup } from "./deployer";
import { TRUST_STATEMENT_ID } from "./policies";
import { readInlinePolicies } from "./rights";
import { listRoles, type FederationSettings, type RoleSettings } from "./schema";
import { listKnownTexts, selectConditions } from "./trust";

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
    /** The tags that the program gives a provider that it adopts. */
    readonly tags?: unknown;
    /** The stack's other roles that trust the component's own provider. */
    readonly otherRoles?: readonly Properties[];
    readonly roles: ReadonlyMap<string, ExistingRole>;
}

const PROVIDER_OUTPUTS = "url clientIdLists name samlMetadataDocument tags";
const ROLE_OUTPUTS =
    "arn assumeRolePolicy description inlinePolicies managedPolicyArns maxSessionDuration path permissionsBoundary tags tagsAll";

/** Unlike the provider's functions, `get` returns a role's policies too, and needs only the rights of an import. */
export async function readExisting(
    { name, parent, readChildren, readResources }: CheckContext,
    args: FederationSettings,
    planned: TrustedProvider,
    findAwsProvider: RoleLookup["findAwsProvider"],
): Promise<Existing> {
    const children = await readChildren(true);
    const deployed = children.find(
        ({ type, suffix }) => suffix === "provider" && type.endsWith("Provider"),
    )?.outputs;
    const { adoptArn, existingArn } = args.saml ?? args.oidc ?? {};
    const arn = adoptArn ?? (await valueIfKnown(pulumi.output(existingArn)));
    const isNew = arn !== deployed?.arn;
    // Users' unit tests have no account, and count the resources.
    if (!canRunProviders() || hasTestingMocks())
        return { provider: deployed, isSameProvider: !isNew, adoptsProvider: false, roles: new Map() };
    const [gate] = readStoredAccess(children, undefined).recorded ?? [];
    const roles = selectRoles(args, children, gate);
    const isOwned = !isNew && gate !== undefined && gate.unmanaged?.includes(SHARED_PROVIDER) !== true;
    const isShared = existingArn !== undefined;
    const adoptsProvider =
        !isShared && ((adoptArn !== undefined && !isOwned) || dropsOthersClient(deployed, planned, gate));
    const readsRoles = roles.some(({ mustRead }) => mustRead);
    const needsClients = isNew || readsRoles || listMissingClients(deployed, planned).length > 0;
    const readsProvider = adoptsProvider || (isShared && arn !== undefined && needsClients);
    const providerArn = String(arn ?? deployed?.arn);
    const [before, after] = [readProvider(deployed) ?? planned, planned].map(listCredentials);
    const heldArn = adoptsProvider || !isDeepStrictEqual(before, after) ? providerArn : undefined;
    const provider = (readsRoles || readsProvider) && !isShared ? await findAwsProvider(heldArn) : undefined;
    const read = async (type: Readable, label: string, id: string, outputs: string): Promise<Properties> => {
        // The program may declare the same values as secrets. The colon keeps the name apart from those of the children.
        const opts = { parent, provider, additionalSecretOutputs: outputs.split(" ") };
        const resource = type.get(`${name}:${label}`, id, undefined, opts);
        const readOutput = async (key: string) =>
            [key, await valueIfKnown(pulumi.output<unknown>(Reflect.get(resource, key)))] as const;
        return Object.fromEntries(await Promise.all(outputs.split(" ").map(readOutput)));
    };
    const found = roles.map(async ({ name: role, mustRead, settings, ...others }) => {
        const { all: tags } = await resolvePlanned(mergeTags(args.tags ?? {}, settings.tags));
        const stored = {
            ...others,
            tags,
            isSecret: (await resolvePlanned(selectConditions(settings))).hasSecrets,
        };
        const live = mustRead ? await read(aws("iam/role").Role, role, role, ROLE_OUTPUTS) : {};
        return [
            role,
            live.assumeRolePolicy === undefined ? stored : { ...stored, properties: live },
        ] as const;
    });
    const properties = readsProvider
        ? await read(getProviderClass(args), "provider", providerArn, PROVIDER_OUTPUTS)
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
        otherRoles,
        provider: properties,
        isSameProvider: !isNew,
        // A preview reads nothing while its AWS provider's settings are unknown.
        adoptsProvider:
            adoptsProvider && (readProvider(properties) !== undefined || !pulumi.runtime.isDryRun()),
        tags: adoptsProvider ? (await resolvePlanned(args.tags ?? {})).all : {},
        roles: new Map(await Promise.all(found)),
    };
}

type Readable = ReturnType<typeof getProviderClass> | typeof Role;

export function getProviderClass({
    oidc,
}: FederationSettings): typeof OpenIdConnectProvider | typeof SamlProvider {
    return oidc
        ? aws("iam/openIdConnectProvider").OpenIdConnectProvider
        : aws("iam/samlProvider").SamlProvider;
}

/** Lists the program's client IDs that a provider is known to lack. */
export function listMissingClients(
    provider: Properties | undefined,
    planned: TrustedProvider,
): readonly string[] {
    if (provider?.clientIdLists === undefined || !("oidc" in planned)) return [];
    return planned.oidc.clientIds.filter((id) => !listKnownTexts(provider.clientIdLists).includes(id));
}

/** While all roles have `adopt`, a client ID may be used by none of them. No table would then show its loss. */
function dropsOthersClient(provider: Properties | undefined, planned: TrustedProvider, gate?: Gate): boolean {
    if (gate?.unmanaged?.includes(SHARED_PROVIDER) !== false || !("oidc" in planned)) return false;
    const used = gate.entries.map(({ conditions }) => readCondition(conditions.clientId));
    return listKnownTexts(provider?.clientIdLists).some(
        (id) => ![...used, ...planned.oidc.clientIds].includes(id),
    );
}

type SelectedRole = Pick<ExistingRole, "properties" | "isAdopted" | "newPolicies"> & {
    readonly name: string;
    readonly mustRead: boolean;
    readonly settings: RoleSettings;
};

/** Selects the roles that have something of a former owner's. The state will do while the update leaves that alone. */
function selectRoles(
    args: FederationSettings,
    children: readonly DeployedChild[],
    gate: Gate | undefined,
): SelectedRole[] {
    const deployed = new Map(filterRoles(children).map(({ suffix, outputs }) => [suffix, outputs]));
    const suffixes = new Set(children.map(({ suffix }) => suffix));
    const recorded = new Map(
        gate?.entries.map(({ conditions }) => [readCondition(conditions.role), conditions]),
    );
    const wasAdopted = (role: string, { assumeRolePolicy }: Properties): boolean => {
        if (gate?.unmanaged?.includes(role) === true) return true;
        // Releases up to 0.5.0 recorded no path for an adopted role.
        if (recorded.has(role)) return recorded.get(role)?.rolePath === undefined;
        return !String(assumeRolePolicy).includes(TRUST_STATEMENT_ID);
    };
    return listRoles(args.roles).flatMap((settings) => {
        const { name, adopt, inlinePolicies } = settings;
        const stored = deployed.get(name);
        const isAdopted = adopt || (stored !== undefined && wasAdopted(name, stored));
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
