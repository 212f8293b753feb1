/** Closes the gates of a Vault whose server certificate, or an authority above it, has expired. */
import type { ComponentAccess } from "../../provider/read-access";
import { listValidEntries, type Expiry, type Gate } from "../../provider/shared/access/gate";

/** A ProductionVault has the gates of its VaultInitialization. */
const INITIALIZATION_TYPES = ["VaultInitialization", "ProductionVault"];
const SIGN_IN_TYPES = [...INITIALIZATION_TYPES, "VaultPki", "VaultAccess"];
const RECOVERY = 'Renew the certificates of Vault\'s server: they are listed under "Expired".';

export function closeExpiredServers(
    components: readonly ComponentAccess[],
    now: Date,
): readonly ComponentAccess[] {
    const hasExpired = (server: ComponentAccess): boolean =>
        listChain(server).some(({ at }) => Date.parse(at) <= now.getTime());
    return components.map((component) => {
        const servers = listPossibleServers(component, components);
        if (servers.length === 0 || !servers.every(hasExpired)) return component;
        const gates = component.access.gates.map((gate) => closeGate(gate, now));
        return { ...component, access: { ...component.access, gates } };
    });
}

/** No record names its server. It is the cluster of the same name, or else any, unless the stack has other Vaults. */
function listPossibleServers(
    component: ComponentAccess,
    components: readonly ComponentAccess[],
): readonly ComponentAccess[] {
    if (component.type === "VaultCluster") return [component];
    if (!SIGN_IN_TYPES.includes(component.type)) return [];
    const listOfType = (wanted: string) => components.filter(({ type }) => type === wanted);
    const clusters = listOfType("VaultCluster");
    if (clusters.length === 0)
        return listOfType("OfflineAuthority").filter((authority) => certifiesNodes(authority, component));
    const parent = listOfType("ProductionVault").find(({ name }) =>
        [`${name}-pki`, `${name}-sign-in`].includes(component.name),
    );
    const namesake = clusters.find(({ name }) => name === (parent ?? component).name);
    if (namesake !== undefined) return [namesake];
    const hasOtherVault =
        INITIALIZATION_TYPES.flatMap(listOfType).length > clusters.length ||
        listOfType("DevelopmentVault").length > 0;
    return hasOtherVault ? [] : clusters;
}

function listChain({ type, access }: ComponentAccess): readonly Expiry[] {
    return access.expiries.filter(
        ({ kind, tier }) =>
            kind === undefined && (type === "VaultCluster" || (tier !== undefined && tier !== "issuer")),
    );
}

/** Checks whether the authority has a server's certificate, below a root that the VaultInitialization trusts. */
function certifiesNodes(authority: ComponentAccess, { type, access }: ComponentAccess): boolean {
    const chain = listChain(authority);
    if (!INITIALIZATION_TYPES.includes(type) || !chain.some(({ tier }) => tier === "server")) return false;
    return chain.some(
        ({ fingerprint }) =>
            fingerprint !== undefined && access.expiries.some((own) => own.fingerprint === fingerprint),
    );
}

function closeGate(gate: Gate, now: Date): Gate {
    // A gate that is closed for a reason of its own keeps its own way back in.
    if (listValidEntries(gate, now).length === 0) return gate;
    const unchecked = [...(gate.unchecked ?? []), "callers that do not verify the server's certificate"];
    return {
        ...gate,
        entries: [],
        unchecked,
        recovery: RECOVERY,
        hasRecoverySection: false,
        briefRecovery: RECOVERY,
    };
}
