/** Asks AWS as which IAM role Pulumi runs. The call needs no permission, and no further provider (docs/adr/0078). */
import type * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import {
    fetchProvider,
    getResourceName,
    listDeclared,
    toProvider,
} from "../../../provider/engine/classes/internals";
import { parseUrn } from "../../../provider/engine/engine-names";
import type { Deployer } from "../../../provider/shared/access/deployer";
import { readCondition } from "../../../provider/shared/access/gate";
import { reviewAccess, type AccessChange } from "../../../provider/shared/access/review";
import type { Answer, DeployerLookup } from "../../shared/access/deployer";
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
    const askRole = async (provider: pulumi.ProviderResource | undefined): Promise<Answer> => {
        const options = { parent: getChild(), ...(provider && { provider }) };
        const { arn } = await aws("getCallerIdentity").getCallerIdentity({}, options);
        return { current: ROLE_SESSION.exec(arn)?.[1] };
    };
    return {
        ...ROLE,
        childReleased: new Promise((resolve) => (releaseChild = resolve)),
        async findCurrent(change, lastProvider) {
            const given = getChild().getProvider("aws:index:getCallerIdentity");
            const deployed = (await readResources(PROVIDER_TYPE)).map(({ name }) => name);
            // The cast is safe: only providers have this type.
            const declared = listDeclared(getChild(), PROVIDER_TYPE) as readonly pulumi.ProviderResource[];
            // Starting a default provider that has no settings would fail the whole run.
            const canAskGiven =
                given !== undefined ||
                hasTestingMocks() ||
                (lastProvider === undefined && deployed.some((name) => DEFAULT_PROVIDER.test(name)));
            const isOnlyProvider =
                canAskGiven && deployed.length <= 1 && declared.every((each) => each === given);
            const passesForAnyRole = passesUnconfirmed({
                ...change,
                deployer: { ...ROLE, unknown: UNKNOWN_ROLE },
            });
            // Nothing has to be registered before a possible refusal.
            if (isOnlyProvider && !passesForAnyRole) return askRole(given);

            const mayPass = passesForAnyRole || passesUnconfirmed(change);
            if (mayPass && !changesIdentityProvider(change.deployed, change.planned)) {
                releaseChild({ isConfirmed: false });
                const chosen = await fetchProvider((await valueIfKnown(getChild().urn)) ?? "");
                if (chosen === undefined) return askRole(given);
                const name = parseProviderName(chosen);
                const isGiven = given ? getResourceName(given) === name : DEFAULT_PROVIDER.test(name);
                return { ...(await askRole(toProvider(chosen))), provider: isGiven ? undefined : chosen };
            }

            // The options are today's, while the last provider may be out of date.
            if (given !== undefined) return askRole(given);
            // Only ask a provider that the deployed roles use. Any other may be waiting for them.
            const onlyName = change.deployed.length > 0 && deployed.length === 1 ? deployed[0] : undefined;
            const lastName = lastProvider === undefined ? onlyName : parseProviderName(lastProvider);
            const [last, ...namesakes] = declared.filter((each) => getResourceName(each) === lastName);
            if (last && namesakes.length === 0) return { ...(await askRole(last)), provider: lastProvider };
            if (canAskGiven) return askRole(given);
            const reference = lastProvider ?? NO_PROVIDER;
            const answer = await askRole(toProvider(reference)).catch((error: unknown) => {
                if (!String(error).includes(reference)) throw error;
                return { current: undefined, unknown: UNKNOWN_ROLE };
            });
            return { ...answer, provider: lastProvider };
        },
    };
}

function parseProviderName(reference: string): string {
    return parseUrn(reference.slice(0, reference.lastIndexOf("::"))).name;
}

function passesUnconfirmed(change: AccessChange): boolean {
    const { refusal, isConfirmed } = reviewAccess(change);
    return refusal === undefined && !isConfirmed;
}
