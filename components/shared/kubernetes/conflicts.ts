/** Decides whether an object in the cluster stands in the way of a claim, and says what to do about it. */
import type { Claim } from "./claims";
import { quoteArgument } from "../../../provider/shared/text/naming";

/** cert-manager and trust-manager mark what they write with the name of the Certificate or the Bundle. */
export const CERTIFICATE_ANNOTATION = "cert-manager.io/certificate-name";
export const BUNDLE_LABEL = "trust.cert-manager.io/bundle";

/** A field that the object lacks is empty. */
export interface LiveObject {
    readonly name: string;
    readonly namespace: string;
    readonly certificate: string;
    readonly bundle: string;
    /** The programs that have written its fields. */
    readonly managers: string;
    /** The kinds of the objects that own it. */
    readonly owners: string;
}

export interface Conflict {
    readonly isRefused: boolean;
    readonly message: string;
}

const RENAME = "Use another name or namespace";
const REMEDIES: Readonly<Record<string, string>> = {
    ServiceAccount: `To use it as it is, set ${quoteArgument("createServiceAccount", "false")}`,
    ClusterIssuer: `${RENAME}, or leave this issuer out and give GatewayTls its name`,
    Issuer: `${RENAME}, or leave this issuer out and give GatewayTls its name`,
    Gateway: `Set another ${quoteArgument("gatewayName")}, or add listeners to it with ${quoteArgument("parentGateway")}`,
    Bundle: `Set another ${quoteArgument("configMapName")}`,
};
export const OVERWRITE_VARIABLE = "PORTCULLIS_ALLOW_OVERWRITE";
export const UPSERT = "PULUMI_K8S_UPSERT_EXISTING_OBJECTS=true PULUMI_K8S_ENABLE_PATCH_FORCE=true";

export function formatObject({
    kind,
    name,
    namespace = "",
}: Pick<Claim, "kind" | "name" | "namespace">): string {
    return `${kind} "${namespace === "" ? "" : `${namespace}/`}${name}"`;
}

/** @param target kubectl's arguments for the objects */
export function formatDisownCommand(target: string): string {
    return `kubectl patch ${target} --type=merge -p '{"metadata":{"ownerReferences":null}}'`;
}

/** @param upserts whether the provider is set to take existing objects over */
export function findConflict(claim: Claim, live: LiveObject, upserts: boolean): Conflict | undefined {
    const { kind, name } = claim;
    const exists = `The ${formatObject({ ...live, kind })} exists already`;
    const target = `${name} -n ${live.namespace} --overwrite`;
    switch (claim.writer) {
        case "cert-manager": {
            // Each of our Certificates is named after its Secret, which outlives it.
            if (live.certificate === name) return undefined;
            const first = live.certificate === "" ? "" : `delete the Certificate "${live.certificate}" and `;
            const message = `${exists}, and cert-manager would overwrite its key and certificate. Use another secret, or serve this one with ${quoteArgument("ownCertificate")}. To let cert-manager overwrite it, ${first}run \`kubectl annotate secret ${target} ${CERTIFICATE_ANNOTATION}=${name}\`.`;
            return { isRefused: true, message };
        }
        case "trust-manager": {
            if (live.bundle === name) return undefined;
            const message = `${exists}. trust-manager would overwrite it, and it would be deleted with the Bundle. Set another ${quoteArgument("configMapName")}, or leave that namespace out. To let trust-manager overwrite it, run \`kubectl label configmap ${target} ${BUNDLE_LABEL}=${name}\`.`;
            return { isRefused: true, message };
        }
        case "helm": {
            const message = `The ${formatObject({ ...claim, kind: "Helm release" })} exists already, so Helm will refuse to install it. To use it as it is, set ${quoteArgument("certManager.existingVersion")}.`;
            return { isRefused: false, message };
        }
        case "provider": {
            if (kind === "Certificate" && live.owners !== "") {
                const command = formatDisownCommand(`certificate ${name} -n ${live.namespace}`);
                const message = `${exists}, and its owner (${live.owners}) would undo changes to it. Use another secret. To take it over, run \`${command}\`, and then one update with ${UPSERT}.`;
                return { isRefused: true, message };
            }
            const remedy = REMEDIES[kind] ?? RENAME;
            const message = upserts
                ? `${exists}. With upsertExistingObjects, this stack takes it over, and \`pulumi destroy\` will delete it. If it is not yours, stop. ${remedy}.`
                : `${exists}, and is not in this stack's state, so it cannot be created. ${remedy}. To take it over, as after a lost state, run one update with ${UPSERT}, or with the equivalent settings of the Kubernetes provider.`;
            // What Pulumi has written may be ours from before a lost state. The provider still refuses to create it.
            return { isRefused: !upserts && !live.managers.includes("pulumi-kubernetes"), message };
        }
    }
}

interface Unseen {
    /** Why kubectl has no answer. */
    readonly problem: string;
    /** The provider's answer, if it has one. */
    readonly exists: boolean | undefined;
    readonly accepted: readonly string[];
    readonly isPreview: boolean;
}

/** Judges a claim that kubectl could not look up, and whose writer overwrites without asking. */
export function judgeUnseen(claim: Claim, { problem, exists, accepted, isPreview }: Unseen): Conflict[] {
    const { writer, kind, namespace, name } = claim;
    const id = [kind, namespace ?? [], name].flat().join("/");
    if (exists === false || accepted.includes(id)) return [];
    const fact = exists
        ? `The ${formatObject(claim)} exists already, and ${writer} would overwrite it. Its owner`
        : `If a ${formatObject(claim)} exists already, it will be overwritten. Its existence`;
    const doubt = `${fact} cannot be checked, because ${problem}.`;
    // With upsertExistingObjects, an answer would only lead to a warning too.
    if (writer === "provider") return [{ isRefused: false, message: doubt }];
    const way =
        namespace === undefined ? `list the ${quoteArgument("namespaces")}` : "let the provider get it";
    const remedy = `Correct that, or ${exists ? "use another name" : way}. If nobody else uses that name, add ${id} to the comma-separated ${OVERWRITE_VARIABLE} for one run.`;
    const isRefused = exists === true || !isPreview;
    return [
        {
            isRefused,
            message: `${doubt} ${isRefused ? "" : "The update stops if it cannot either. "}${remedy}`,
        },
    ];
}
