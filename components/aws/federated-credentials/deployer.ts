/** Asks AWS as which IAM role Pulumi runs. The call needs no permission, and no further provider (docs/adr/0078). */
import type * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import { fetchProvider, listDeclared, toProvider } from "../../../provider/engine/classes/internals";
import type { Deployer } from "../../../provider/shared/access/deployer";
import { readCondition } from "../../../provider/shared/access/gate";
import { reviewAccess, type AccessChange } from "../../../provider/shared/access/review";
import type { DeployerLookup } from "../../shared/access/deployer";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/labels";
import { changesIdentityProvider } from "./access";
import { aws } from "./aws";

const ROLE_SESSION = /^arn:[\w-]+:sts::\d+:assumed-role\/([^/]+)\//;
const PROVIDER_TYPE = "pulumi:providers:aws";
const DEFAULT_PROVIDER = /^default(_\d|$)/;
/** A call with this provider fails, and starts no default provider, unless an invoke transform gives it another. */
const NO_PROVIDER = "urn:pulumi:none::none::pulumi:providers:aws::none::none";

const ROLE: Deployer = {
    identify: ({ conditions }) => readCondition(conditions.role),
    current: undefined,
    source: "sts:GetCallerIdentity",
    fix: "keep this role until `pulumi up` has run as the role that replaces it. To rename the role, list its old name in `formerNames` until then",
};
const UNKNOWN_ROLE = {
    reason: "Pulumi may be using this access, and the component has no AWS provider that it can ask",
    fix: "change the identity provider and the roles in separate updates, or pass the AWS provider in `providers`",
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
    const askRole = async (provider: pulumi.ProviderResource | undefined): Promise<string | undefined> => {
        const options = { parent: getChild(), ...(provider && { provider }) };
        const { arn } = await aws("getCallerIdentity").getCallerIdentity({}, options);
        return ROLE_SESSION.exec(arn)?.[1];
    };
    return {
        ...ROLE,
        childReleased: new Promise((resolve) => (releaseChild = resolve)),
        async findCurrent(change) {
            const declared = getChild().getProvider("aws:index:getCallerIdentity");
            const deployed = await readResources(PROVIDER_TYPE);
            // Starting a default provider that has no settings would fail the whole run.
            const canAskNow =
                declared !== undefined ||
                hasTestingMocks() ||
                deployed.some(({ name }) => DEFAULT_PROVIDER.test(name));
            const passesForAnyRole = passesUnconfirmed({
                ...change,
                deployer: { ...ROLE, unknown: UNKNOWN_ROLE },
            });
            // The stack's only provider leaves no doubt, so nothing has to be registered before a possible refusal.
            if (!passesForAnyRole && canAskNow && deployed.length <= 1) return askRole(declared);
            const mayPass = passesForAnyRole || passesUnconfirmed(change);
            if (mayPass && !changesIdentityProvider(change.deployed, change.planned)) {
                releaseChild({ isConfirmed: false });
                return askRole(await fetchProvider((await valueIfKnown(getChild().urn)) ?? ""));
            }
            if (canAskNow) return askRole(declared);
            // The cast is safe: only providers have this type.
            const providers = listDeclared(getChild(), PROVIDER_TYPE) as readonly pulumi.ProviderResource[];
            // The deployed roles then use this provider, so it cannot wait for them.
            if (change.deployed.length > 0 && deployed.length === 1 && providers.length === 1)
                return askRole(providers[0]);
            return askRole(toProvider(NO_PROVIDER)).catch((error: unknown) => {
                if (!String(error).includes(NO_PROVIDER)) throw error;
                return UNKNOWN_ROLE;
            });
        },
    };
}

function passesUnconfirmed(change: AccessChange): boolean {
    const { refusal, isConfirmed } = reviewAccess(change);
    return refusal === undefined && !isConfirmed;
}
