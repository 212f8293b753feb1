/** Asks AWS as which IAM role Pulumi runs. The call needs no permission, and no further provider (docs/adr/0078). */
import type * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import { fetchProvider, listDeclared, toProvider } from "../../../provider/engine/classes/internals";
import type { Deployer } from "../../../provider/shared/access/deployer";
import { readCondition } from "../../../provider/shared/access/gate";
import { passesUnconfirmed } from "../../../provider/shared/access/review";
import type { Answer, DeployerLookup } from "../../shared/access/deployer";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/labels";
import { changesIdentityProvider } from "./access";
import { aws } from "./aws";

const ROLE_SESSION = /^arn:[\w-]+:sts::\d+:assumed-role\/([^/]+)\//;
const PROVIDER_TYPE = "pulumi:providers:aws";
const DEFAULT_PROVIDER = /^default(_\d|$)/;

const ROLE: Deployer = {
    identify: ({ conditions }) => readCondition(conditions.role),
    current: undefined,
    source: "sts:GetCallerIdentity",
    fix: "keep this role until `pulumi up` has run as the role that replaces it. To rename the role, list its old name in `formerNames` until then",
};

interface RoleLookup extends DeployerLookup {
    /** Resolves if the identity provider need not wait for the check. The lookup then waits for it instead. */
    readonly childReleased: Promise<{ readonly isConfirmed: false }>;
}

/**
 * A transform may choose a child's AWS provider, and the engine only names that once the child is registered.
 * @param getChild returns the identity provider
 */
export function createRoleLookup(
    { readResources }: Pick<DeployedContext, "readResources">,
    getChild: () => pulumi.Resource,
): RoleLookup {
    let releaseChild: (verdict: { readonly isConfirmed: false }) => void;
    const askRole = async (provider: pulumi.ProviderResource | undefined): Promise<Answer> => {
        const options = { parent: getChild(), ...(provider && { provider }) };
        const { arn } = await aws("getCallerIdentity").getCallerIdentity({}, options);
        return { current: ROLE_SESSION.exec(arn)?.[1] };
    };
    return {
        ...ROLE,
        childReleased: new Promise((resolve) => (releaseChild = resolve)),
        async findCurrent(change, startChange) {
            const given = getChild().getProvider("aws:index:getCallerIdentity");
            const deployed = await readResources(PROVIDER_TYPE);
            // Starting a default provider that has no settings would fail the whole run.
            const isInUse = given !== undefined || deployed.some(({ name }) => DEFAULT_PROVIDER.test(name));
            const isOnlyProvider =
                isInUse &&
                deployed.length <= 1 &&
                listDeclared(getChild(), PROVIDER_TYPE).every((each) => each === given);
            const isChildChanging = changesIdentityProvider(change.deployed, change.planned);
            const passesForAnyRole = passesUnconfirmed({ ...change, deployer: { ...ROLE, isUnknown: true } });
            // Mocks have no transforms.
            if (hasTestingMocks() || (isOnlyProvider && (isChildChanging || !passesForAnyRole)))
                return askRole(given);
            // Right, unless a transform overrides it. Its answer may stop a change, but never lets one pass.
            const askLikely = async () => (isInUse ? askRole(given).catch(() => undefined) : undefined);
            const unknown = { current: undefined, isUnknown: true };
            // The change is refused, or confirmed, whoever deploys it.
            if (!passesForAnyRole && !passesUnconfirmed(change)) return (await askLikely()) ?? unknown;
            if (isChildChanging) {
                const likely = await askLikely();
                // All roles share the identity provider, and one keeps a way in, so its change alone locks none out.
                if (!(await startChange("the identity provider", likely))) return likely ?? unknown;
            }
            releaseChild({ isConfirmed: false });
            const chosen = await fetchProvider((await valueIfKnown(getChild().urn)) ?? "");
            return askRole(chosen === undefined ? given : toProvider(chosen));
        },
    };
}
