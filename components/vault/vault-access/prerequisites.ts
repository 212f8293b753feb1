/** Names what VaultAccess needs, and only VaultInitialization and managed Kubernetes clusters provide by themselves. */
import { isIP } from "node:net";
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { UNKNOWN } from "../../../provider/engine/resource";
import { ADMINISTRATOR_POLICY } from "../../../provider/vault/initialization/policies";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import type { Context } from "../../shared/children/context";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { warn } from "../../shared/pulumi/warn";
import type { VaultReader } from "../ownership/reader";
import { readDeployedTrust } from "./deployed";
import type { PlannedCluster, PlannedSettings } from "./planned";
import type { AccessSettings } from "./settings";
import { listAdministratorGrants } from "./policies/stack-policies";
import { nameProperty, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

/** The hosts at which EKS, GKE and AKS publish their clusters' keys. */
const PUBLIC_ISSUER = /^oidc[.-]eks\.|^container\.googleapis\.com$|\.oic\.prod-aks\.azure\.com$/;

const DISCOVERY_ADVICE = `Vault fetches the cluster's keys from this URL without credentials, which a Kubernetes API server refuses by default. If the update fails with "error checking oidc discovery URL", do one of these, and run it again:\n- Set ${quoteArgument("publicKeys")} to a list with the output of \`kubectl get --raw /openid/v1/jwks\`, and leave out ${quoteArgument("caBundle")}.\n- Run \`kubectl create clusterrolebinding issuer-discovery --clusterrole=system:service-account-issuer-discovery --group=system:unauthenticated\`, and give the API server's CA as ${quoteArgument("caBundle")}. Vault must reach the server, and the server must allow anonymous requests.`;

export async function explainPrerequisites(
    context: Omit<Context, "tags">,
    reader: VaultReader,
    settings: AccessSettings,
): Promise<void> {
    // The cast is safe: only the settings' inputs can be unknown.
    const planned = (await resolvePlanned(settings)).all as PlannedSettings;
    explainDiscovery(context.parent, planned.clusters, await context.readChildren());
    await warnOfMissingAdministrators(context, reader, planned);
}

/** An internal name, an IP address, a port or a private CA suggests that the issuer is the API server itself. */
function isApiServer(issuer: string, hasCaBundle: boolean): boolean {
    const { hostname = "", port = "" } = URL.parse(issuer) ?? {};
    if (PUBLIC_ISSUER.test(hostname)) return false;
    return (
        /^kubernetes\.default(\.|$)|^\[/.test(hostname) || isIP(hostname) !== 0 || port !== "" || hasCaBundle
    );
}

/**
 * Explains discovery until Vault has once succeeded in it. Vault's error has no cause, and a request from this machine
 * would not show what Vault can reach.
 */
function explainDiscovery(
    parent: pulumi.Resource,
    clusters: readonly PlannedCluster[],
    children: readonly DeployedChild[],
): void {
    // Pulumi's usual mocks have no last deployment, so the advice would never end.
    if (!canRunProviders()) return;
    for (const { label, mount, issuer, caBundle, publicKeys, roles } of clusters) {
        if (publicKeys !== undefined || issuer === UNKNOWN) continue;
        if (readDeployedTrust(children, mount)?.oidc_discovery_url === issuer) continue;
        const hasAccounts = roles.some(({ serviceAccount }) => serviceAccount !== undefined);
        if (hasAccounts && isApiServer(issuer, caBundle !== undefined))
            warn(`${nameProperty(`workloads["${label}"].issuer`)}: ${DISCOVERY_ADVICE}`, parent);
    }
}

/** Only warns, because the same update may be about to write the policy. */
async function warnOfMissingAdministrators(
    { parent, readResources }: Pick<Context, "parent" | "readResources">,
    reader: VaultReader,
    settings: PlannedSettings,
): Promise<void> {
    const properties = listAdministratorGrants(settings);
    if (properties.length === 0 || (await readResources("vault:VaultInitialization")).length > 0) return;
    // Every Vault has the policy "default", so an empty list is no answer.
    const policies = await reader.list("sys/policies/acl").catch((): readonly string[] => []);
    if (policies.length === 0 || policies.includes(ADMINISTRATOR_POLICY)) return;
    warn(
        `${properties.map(spellArgument).join(", ")}: This grants nothing, because Vault has no policy "${ADMINISTRATOR_POLICY}", which VaultInitialization writes. Name your own administrators' policy in ${quoteArgument("policies")} instead.`,
        parent,
    );
}
