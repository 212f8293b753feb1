/** Asks AWS as which IAM role Pulumi runs. The call needs no permission, and no further provider (docs/adr/0074). */
import type * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import { fetchProvider, listDeclared, toProvider } from "../../../provider/engine/classes/internals";
import { compareGates, losesEverybody } from "../../../provider/shared/access/compare";
import type { Deployer } from "../../../provider/shared/access/deployer";
import { readCondition, type Entry, type Gate } from "../../../provider/shared/access/gate";
import { allowsAction } from "../../../provider/shared/access/rights";
import { passesUnconfirmed } from "../../../provider/shared/access/review";
import type { Answer, DeployerLookup } from "../../shared/access/deployer";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/children/context";
import { changesIdentityProvider } from "./access";
import { aws } from "./aws";
import { quoteArgument } from "../../../provider/shared/text/naming";

type Provider = pulumi.ProviderResource | undefined;

const ROLE_SESSION = /^arn:[\w-]+:sts::\d+:assumed-role\/([^/]+)\/(.+)/;
const PROVIDER_TYPE = "pulumi:providers:aws";
const DEFAULT_PROVIDER = /^default(_\d|$)/;

const ROLE: Deployer = {
    identify: ({ conditions }) => readCondition(conditions.role),
    current: undefined,
    source: "sts:GetCallerIdentity",
    fix: `keep this role until \`pulumi up\` has run as the role that replaces it. To rename the role, list its old name in ${quoteArgument("formerNames")} until then`,
};

/**
 * STS only names the last role of a chain. Returns whether an entry's role may be an earlier one: the last role's trust
 * policy names it, or it is given the right to assume roles. An administrator needs no other role of its account.
 */
export function mayLeadTo({ conditions, role, hasAllRights }: Entry, trustPolicy = ""): boolean {
    const name = readCondition(conditions.role) ?? "";
    return (
        [...trustPolicy.matchAll(/:role\/(?:[^"]*\/)?([^"/]+)"/g)].some(([, named]) => named === name) ||
        (hasAllRights !== true &&
            role?.rights?.some((right) => allowsAction(right, "sts:AssumeRole")) === true)
    );
}

/** Returns whether the roles do not all depend on one identity provider. */
function trustsSeveral(gates: readonly Gate[]): boolean {
    const signIns = gates.flatMap(({ entries }) => entries).filter(({ conditions }) => !conditions.principal);
    return (
        new Set(signIns.map(({ conditions }) => readCondition(conditions.providerName ?? conditions.issuer)))
            .size > 1
    );
}

export interface RoleLookup extends DeployerLookup {
    /** Resolves if the identity provider need not wait for the check. The lookup then waits for it instead. */
    readonly childReleased: Promise<{ readonly isConfirmed: false }>;
    /**
     * Returns the children's AWS provider, for reads, which transforms do not reach.
     * @param heldArn the identity provider's ARN, if that must wait for the check. Its account then decides.
     */
    readonly findAwsProvider: (heldArn: string | undefined) => Promise<Provider>;
}

/**
 * A transform may choose a child's AWS provider, and the engine only names that once the child is registered.
 * @param getChild returns the identity provider
 * @param parent the component. Only providers that were declared before it are tried: others may wait for its roles.
 */
export function createRoleLookup(
    { readResources }: Pick<DeployedContext, "readResources">,
    getChild: () => pulumi.Resource,
    parent?: pulumi.Resource,
): RoleLookup {
    // The cast is safe: they have the type of a provider.
    const earlier = (parent ? listDeclared(parent, PROVIDER_TYPE) : []) as readonly Provider[];
    let releaseChild: (verdict: { readonly isConfirmed: false }) => void;
    const askCaller = (provider: Provider) =>
        aws("getCallerIdentity").getCallerIdentity({}, { parent: getChild(), ...(provider && { provider }) });
    const readTrust = async (name: string, provider: Provider): Promise<string> =>
        (await aws("iam/getRole").getRole({ name }, { parent: getChild(), provider })).assumeRolePolicy;
    const surveyProviders = async () => {
        const given = getChild().getProvider("aws:index:getCallerIdentity");
        const deployed = await readResources(PROVIDER_TYPE);
        // Starting a default provider that has no settings would fail the whole run.
        const isInUse = given !== undefined || deployed.some(({ name }) => DEFAULT_PROVIDER.test(name));
        const isOnlyProvider =
            isInUse &&
            deployed.length <= 1 &&
            listDeclared(getChild(), PROVIDER_TYPE).every((each) => each === given);
        return { given, isInUse, isOnlyProvider };
    };
    const askEngine = async (given: Provider): Promise<Provider> => {
        releaseChild({ isConfirmed: false });
        const chosen = await fetchProvider((await valueIfKnown(getChild().urn)) ?? "");
        return chosen === undefined ? given : toProvider(chosen);
    };
    return {
        ...ROLE,
        childReleased: new Promise((resolve) => (releaseChild = resolve)),
        async findAwsProvider(heldArn) {
            const { given, isInUse, isOnlyProvider } = await surveyProviders();
            if (isOnlyProvider) return given;
            if (heldArn === undefined) return askEngine(given);
            for (const candidate of new Set([...(isInUse ? [given] : []), ...earlier])) {
                const caller = await askCaller(candidate).catch(() => undefined);
                if (caller?.accountId === heldArn.split(":")[4]) return candidate;
            }
            return given;
        },
        async findCurrent(change, startChange) {
            const { given, isInUse, isOnlyProvider } = await surveyProviders();
            const askRole = async (provider: Provider): Promise<Answer> => {
                const [, current, sessionName] = ROLE_SESSION.exec((await askCaller(provider)).arn) ?? [];
                const lost = compareGates(change.deployed, change.planned, change.now)
                    .filter(losesEverybody)
                    .flatMap((gate) => gate.lost);
                if (current === undefined || lost.length === 0) return { current, sessionName };
                // Users' unit tests have no account.
                const trust = hasTestingMocks() ? "" : await readTrust(current, provider).catch(() => "");
                return { current, sessionName, isUnanswered: lost.some((entry) => mayLeadTo(entry, trust)) };
            };
            const isChildChanging = changesIdentityProvider(change.deployed, change.planned);
            const passesForAnyRole = passesUnconfirmed({ ...change, deployer: { ...ROLE, isUnknown: true } });
            // Mocks have no transforms.
            if (hasTestingMocks() || (isOnlyProvider && (isChildChanging || !passesForAnyRole)))
                return askRole(given);
            // Right, unless a transform overrides it. Its answer may stop a change, but never lets one pass.
            const askLikely = async () => (isInUse ? askRole(given).catch(() => undefined) : undefined);
            const unknown = { current: undefined, isUnknown: true };
            // The change is refused, or confirmed, whoever deploys it.
            if (!passesForAnyRole && !passesUnconfirmed({ ...change, deployer: ROLE }))
                return (await askLikely()) ?? unknown;
            if (isChildChanging) {
                if (!passesForAnyRole && trustsSeveral(change.deployed)) return unknown;
                const likely = await askLikely();
                // All roles share the identity provider, and one keeps a way in, so its change alone locks none out.
                if (!(await startChange("the identity provider", likely))) return likely ?? unknown;
            }
            return askRole(await askEngine(given));
        },
    };
}
