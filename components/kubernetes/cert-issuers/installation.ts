/** Installs cert-manager as a Helm release, or renders its chart if the provider only writes files. */
import type { Release } from "@pulumi/kubernetes/helm/v3/release";
import * as pulumi from "@pulumi/pulumi";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { refuseArgument } from "../../shared/pulumi/guard";
import type { DeployedChild } from "../../shared/state/find-deployment";
import type { DeployedContext } from "../../shared/children/context";
import type { BaseContext, Installation } from "./context";
import { kubernetes } from "./kubernetes";
import {
    buildChartValues,
    locateChart,
    mergeValues,
    type CertManagerSettings,
} from "./cert-manager-settings";
import { renderChart } from "./rendered-chart";
import type { ParsedIssuersArgs } from "./schema";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";
import type { DnsIdentity } from "./identity";

const RELEASE_SUFFIX = "cert-manager";
/** A program cannot read `retainOnDelete` from the state, so a release with that option has its own name suffix. */
const RETAINED_RELEASE_SUFFIX = "cert-manager-retained";

/** Installs or renders the chart. */
export function installCertManager(
    context: BaseContext,
    { certManager, enableGatewayApi, enableListenerSets, letsEncrypt }: ParsedIssuersArgs,
    identity: DnsIdentity | undefined,
): Installation {
    // With Pod Identity, EKS gives the role only to pods that start after the Pod Identity association exists.
    const dependsOn = identity && letsEncrypt?.identity.type === "podIdentity" ? identity.dependencies : [];
    const { gate, manager, isRendering } = context;
    const ownValues = buildChartValues(manager.minor, enableGatewayApi, enableListenerSets);
    // `gate` delays the values until the component's arguments have been validated.
    const values = gate(certManager.values).apply((userValues) => mergeValues(userValues, ownValues));
    const chart = manager.chart && pulumi.output(manager.chart.repository).apply(locateChart);
    const isRetained = chart !== undefined && certManager.retainRelease === true;
    const install = (): readonly Release[] => {
        if (chart === undefined) return [];
        const [suffix, otherSuffix] = isRetained
            ? [RETAINED_RELEASE_SUFFIX, RELEASE_SUFFIX]
            : [RELEASE_SUFFIX, RETAINED_RELEASE_SUFFIX];
        const release = new (kubernetes("helm/v3/release").Release)(
            `${context.name}-${suffix}`,
            {
                // With any other release name, the chart would add that name as a prefix to its objects' names.
                name: "cert-manager",
                chart: chart.chart,
                // The cast is safe: Pulumi leaves out an input without a value.
                repositoryOpts: chart.apply(({ repo }) =>
                    repo === undefined ? undefined : { repo },
                ) as pulumi.Output<object>,
                version: manager.version,
                namespace: manager.namespace,
                createNamespace: true,
                values,
            },
            {
                parent: context.parent,
                dependsOn: [...dependsOn],
                // Toggling `retainRelease` changes the suffix. The alias prevents a replacement.
                aliases: [{ name: `${context.name}-${otherSuffix}` }],
                ...(isRetained && { retainOnDelete: true }),
            },
        );
        return [release];
    };
    const render = async (): Promise<readonly pulumi.Resource[]> => {
        await rejectSwitchToRendering(context);
        return chart === undefined ? [] : renderChart(context, chart, values);
    };
    // A retained release is always installed. `isRendering` is a boolean, or a promise of one.
    if (isRetained || isRendering === false) return install();
    return Promise.resolve(isRendering).then((shouldRender) => (shouldRender ? render() : install()));
}

function isUnretainedRelease({ type, suffix }: DeployedChild): boolean {
    return type.endsWith(":Release") && suffix === RELEASE_SUFFIX;
}

/** Rejects switching to rendering while a release is deployed: the provider would uninstall it from the cluster. */
async function rejectSwitchToRendering(context: BaseContext): Promise<void> {
    const release = (await context.readChildren()).find(isUnretainedRelease);
    if (release === undefined) return;
    const reason = `The provider renders to a directory, but this stack has installed cert-manager in a cluster, and the update would uninstall it. Deploy once with the chart and ${nameArgument("certManager", `{ ${spellArgument("retainRelease")}: true }`)}, then remove ${spellArgument("retainRelease")}: cert-manager stays installed, and is rendered from then on. If that cluster is gone, run \`pulumi state delete --target-dependents ${shellQuote(release.urn)}\`.`;
    await refuseArgument(context, "certManager", reason);
}

/** Rejects changes that would uninstall the deployed release, which would stop all certificate renewals. */
export async function rejectReleaseRemoval(
    context: DeployedContext,
    { chart, namespace }: CertManagerSettings,
): Promise<void> {
    const release = (await context.readChildren()).find(isUnretainedRelease);
    const deployedNamespace = release?.outputs.namespace;
    if (typeof deployedNamespace !== "string" || (chart !== undefined && deployedNamespace === namespace))
        return;
    if (chart === undefined) {
        const reason = `This stack has installed cert-manager, and the update would uninstall it. Deploy once with the chart and ${nameArgument("certManager", `{ ${spellArgument("retainRelease")}: true }`)}, and then set ${spellArgument("existingVersion")}.`;
        return refuseArgument(context, "certManager.existingVersion", reason);
    }
    const reason = `cert-manager is installed in "${deployedNamespace}". Helm cannot move a release, and its CRDs would block a second installation. Keep the namespace "${deployedNamespace}".`;
    return refuseArgument(context, "certManager.namespace", reason);
}
