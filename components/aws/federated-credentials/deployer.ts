/** Asks AWS as which IAM role Pulumi runs. The call needs no permission, and no further provider (docs/adr/0078). */
import type * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks } from "../../../provider/engine/classes/engine";
import { fetchProvider } from "../../../provider/engine/classes/internals";
import { compareGates } from "../../../provider/shared/access/compare";
import { readCondition } from "../../../provider/shared/access/gate";
import { reviewAccess, type AccessChange } from "../../../provider/shared/access/review";
import { PortcullisError } from "../../../provider/shared/errors";
import type { DeployerLookup } from "../../shared/access/deployer";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/labels";
import { changesIdentityProvider } from "./access";
import { aws } from "./aws";

const ROLE_SESSION = /^arn:[\w-]+:sts::\d+:assumed-role\/([^/]+)\//;
const DEFAULT_PROVIDER = /^default(_\d|$)/;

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
    const chooseProvider = async (change: AccessChange): Promise<pulumi.ProviderResource | undefined> => {
        const declared = getChild().getProvider("aws:index:getCallerIdentity");
        const deployed = await readResources("pulumi:providers:aws");
        // Starting a default provider that has no settings would fail the whole run.
        const canAskNow =
            declared !== undefined ||
            hasTestingMocks() ||
            deployed.some(({ name }) => DEFAULT_PROVIDER.test(name));
        const { refusal, isConfirmed } = reviewAccess(change);
        const passesSoFar = refusal === undefined && !isConfirmed;
        const dependsOnAnswer = passesSoFar && mayLockOutDeployer(change);
        // The stack's only provider leaves no doubt, so nothing has to be registered before a possible refusal.
        if (dependsOnAnswer && canAskNow && deployed.length <= 1) return declared;
        if (passesSoFar && !changesIdentityProvider(change.deployed, change.planned)) {
            releaseChild({ isConfirmed: false });
            return fetchProvider((await valueIfKnown(getChild().urn)) ?? "");
        }
        if (canAskNow) return declared;
        throw unknownProviderError(dependsOnAnswer);
    };
    return {
        identify: ({ conditions }) => readCondition(conditions.role),
        source: "sts:GetCallerIdentity",
        fix: "keep this role until `pulumi up` has run as the role that replaces it. To rename the role, list its old name in `formerNames` until then",
        childReleased: new Promise((resolve) => (releaseChild = resolve)),
        async findCurrent(change) {
            const provider = await chooseProvider(change);
            const options = { parent: getChild(), ...(provider && { provider }) };
            const { arn } = await aws("getCallerIdentity").getCallerIdentity({}, options);
            return ROLE_SESSION.exec(arn)?.[1];
        },
    };
}

/** Returns whether the change would be refused if one of the roles ran it. */
function mayLockOutDeployer(change: AccessChange): boolean {
    const { deployed, planned, now, deployer } = change;
    if (deployer === undefined) return false;
    const lost = compareGates(deployed, planned, now).flatMap((gate) => gate.lost);
    return [...new Set(lost.map(deployer.identify))].some(
        (current) => reviewAccess({ ...change, deployer: { ...deployer, current } }).refusal !== undefined,
    );
}

function unknownProviderError(isRefused: boolean): PortcullisError {
    const problem =
        "It is not known which role runs this change: the component's options name no AWS provider, and the stack has no default one.";
    const remedy = "If a transform chooses the provider, also pass it in the option `providers`.";
    if (!isRefused) return new PortcullisError({ code: "InvalidConfiguration", problem, remedy });
    return new PortcullisError({
        code: "Lockout",
        problem: `${problem} The change takes all access from a role, so it might lock out whoever deploys. Nothing was changed.`,
        remedy: `${remedy} Or change the identity provider and the roles in separate updates.`,
    });
}
