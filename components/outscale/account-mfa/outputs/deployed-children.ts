/** Selects what the provider's checks need of the deployed children of AccountMfa components (docs/adr/0053). */
import { readStackState, type StoredOutputs } from "../../../../provider/engine/classes/stack-state";
import { parseResourceName, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { filterByToken } from "../../../../provider/engine/state/stored-resources";
import { findDeployment, type DeployedChild } from "../../../shared/state/find-deployment";

/** The only secrets that the checks need. Any other could reach a message, or the plain list of certificates. */
const PULUMI_CERTIFICATES = ["clientCertificates", "formerCertificates"];

/** Returns the hint `deployed`. The usual run needs only the retired rules: the plan's last inputs say the rest. */
export async function describeDeployed(
    urn: string,
    clientNames: readonly string[],
    children: readonly DeployedChild[],
    saved: StoredOutputs["outputs"] | undefined,
): Promise<string> {
    const suffixes = new Set(clientNames.map((name) => `client-${name}`));
    const hasLeaver = children.some(({ suffix }) => suffix.startsWith("client-") && !suffixes.has(suffix));
    const hasList = children.some(({ outputs }) => outputs.certificateList !== undefined);
    const isUsualRun = saved?.lastDeployment !== undefined && hasList && !hasLeaver;
    const all = children.map((child) => toResource(child, urn));
    const own = isUsualRun ? filterByToken(all, "outscale:RetiredApiAccessRule") : all;
    const others = saved === undefined ? await listOtherChildren(urn) : [];
    const strangers = others.filter((other) => !own.some((child) => child.urn === other.urn));
    return JSON.stringify([...own, ...strangers]);
}

/** A component that is new may be one of these under another name. */
async function listOtherChildren(ownUrn: string): Promise<readonly ExportedResource[]> {
    const state = await readStackState();
    return ("resources" in state ? state.resources : [])
        .filter(({ type, urn }) => type === "portcullis:index:AccountMfa" && urn !== ownUrn)
        .flatMap(({ urn, outputs }) => {
            const last = findDeployment(state, { urn, outputs, aliasUrns: [] });
            return (last.status === "found" ? last.children : [])
                .filter(({ suffix }) => !suffix.startsWith("client-"))
                .map((child) => toResource(child, urn));
        });
}

function toResource(
    { urn, type, suffix, outputs, secretNames = [] }: DeployedChild,
    parent: string,
): ExportedResource {
    const shown = Object.entries(outputs).filter(
        ([name]) => !secretNames.includes(name) || PULUMI_CERTIFICATES.includes(name),
    );
    const name = `${parseResourceName(parent)}-${suffix}`;
    return { urn, type, name, parent, outputs: Object.fromEntries(shown), isPendingDelete: false };
}
