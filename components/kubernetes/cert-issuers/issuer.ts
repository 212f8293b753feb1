/** Declares one cert-manager issuer, and waits until cert-manager reports it as ready. */
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { refuseArgument } from "../../shared/pulumi/guard";
import type { CertificateDefaults, IssuerLimits } from "../api/issuer";
import type { KubernetesObject } from "../api/object";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { inform, warnNow } from "../../shared/pulumi/warn";
import {
    describeWait,
    formatDescribeCommand,
    isReady,
    toCustomTimeouts,
    WAIT_ANNOTATIONS,
    type ReadinessArgs,
} from "../readiness";
import { noteUnverified } from "../unverified";
import { dependOnInstallation, type IssuersContext } from "./context";
import { kubernetes } from "./kubernetes";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";

/** An issuer, for GatewayTls and for your own certificates. */
export interface IssuerHandle {
    /** The issuer's name, which is already known in a preview. Resources that use it are created after the issuer. */
    readonly name: pulumi.Output<string>;
    readonly kind: "ClusterIssuer" | "Issuer";
    /** The namespace of an Issuer; a ClusterIssuer has none. */
    readonly namespace?: string;
    /** What signs the certificates. */
    readonly type?: "vault" | "acme";
    /** The host names, keys and lifetimes that the issuer allows. */
    readonly limits?: IssuerLimits;
    readonly certificateDefaults?: CertificateDefaults;
    /** True if the deployment waits until the issuer can issue. A new Gateway can then wait for its certificates. */
    readonly waitForCertificates?: boolean;
}

export interface IssuerDefinition extends Pick<IssuerHandle, "limits" | "certificateDefaults"> {
    readonly object: KubernetesObject;
    readonly dependencies: readonly pulumi.Resource[];
    /** The default for `waitForReady`. False if the issuer needs a Secret that may be created after the deployment. */
    readonly waitsByDefault: boolean;
    /** Whether the issuer can issue certificates as soon as it reports ready. */
    readonly issuesWhenReady: boolean;
}

export function declareIssuer(
    context: IssuersContext,
    readiness: ReadinessArgs,
    { object, dependencies, limits, certificateDefaults, waitsByDefault, issuesWhenReady }: IssuerDefinition,
): IssuerHandle {
    const { name, namespace } = object.metadata;
    const kind = namespace === undefined ? "ClusterIssuer" : "Issuer";
    const shouldWait = readiness.waitForReady ?? waitsByDefault;
    // `isRendering` means that the Kubernetes provider only writes YAML files, so there is nothing to wait for.
    const willWait = Promise.resolve(context.isRendering).then((isRendering) => shouldWait && !isRendering);
    const issuer = new (kubernetes("apiextensions/customResource").CustomResource)(
        `${context.name}-${name}`,
        {
            apiVersion: object.apiVersion,
            kind,
            metadata: context.gate({
                ...object.metadata,
                annotations: willWait.then((isWaiting) => (isWaiting ? WAIT_ANNOTATIONS : undefined)),
            }),
            spec: object.spec,
            // Declaring `status` as an input makes it available as an output.
            status: undefined,
        },
        {
            parent: context.parent,
            dependsOn: dependOnInstallation(context, dependencies),
            ...(shouldWait && { customTimeouts: toCustomTimeouts(readiness) }),
        },
    );
    if (!shouldWait && readiness.waitForReady === undefined)
        noteUnverified(context, issuer, { kind, name, namespace });
    const readinessCheck = willWait.then(async (isWaiting) => {
        await warnAboutUntestedChange(context, object);
        if (!isWaiting || !canRunProviders() || pulumi.runtime.isDryRun()) return;
        await requireReady(context, readiness, issuer, object);
    });
    return {
        name: pulumi.all([issuer.urn, readinessCheck]).apply(() => name),
        kind,
        ...(namespace !== undefined && { namespace }),
        type: "vault" in object.spec ? "vault" : "acme",
        ...(limits !== undefined && { limits }),
        ...(certificateDefaults !== undefined && { certificateDefaults }),
        ...(shouldWait && issuesWhenReady && { waitForCertificates: true }),
    };
}

async function findDeployedIssuer(context: IssuersContext, kind: string, name: string) {
    const children = await context.readChildren();
    return children.find(({ type, suffix }) => suffix === name && type.endsWith(`:${kind}`));
}

/** The settings that decide whether Vault signs, by the names of their arguments. */
const signingSchema = z
    .object({
        vault: z.object({
            server: z.string(),
            path: z.string(),
            namespace: z.string().optional(),
            auth: z.unknown(),
        }),
    })
    .transform(({ vault: { server, path, namespace, auth } }): Record<string, unknown> => ({
        path,
        vaultNamespace: namespace,
        auth,
        address: server,
    }));

/** A Vault issuer is ready once it can sign in, and a change to it renews no certificate. */
async function warnAboutUntestedChange(
    context: IssuersContext,
    { kind, metadata: { name }, spec }: KubernetesObject,
): Promise<void> {
    const deployed = signingSchema.safeParse(
        (await findDeployedIssuer(context, kind, name))?.outputs.spec,
    ).data;
    if (deployed === undefined) return;
    const planned = signingSchema.safeParse(await valueIfKnown(pulumi.output(spec))).data;
    const changed =
        planned && Object.keys(planned).find((key) => !isDeepStrictEqual(planned[key], deployed[key]));
    if (changed === undefined) return;
    warnNow(
        `${spellArgument(`vault["${name}"].${changed}`)} changes. The issuer reports Ready even if Vault refuses to sign, so a wrong path or policy only shows at the next renewal. After the update, run \`cmctl renew <certificate> -n <namespace>\`, and check the result with \`kubectl get certificaterequest -n <namespace>\`.`,
        context.parent,
    );
}

/** Logs a message if the Kubernetes provider will wait. Fails the run if a deployed issuer is still not ready. */
async function requireReady(
    context: IssuersContext,
    readiness: ReadinessArgs,
    issuer: pulumi.CustomResource,
    { kind, metadata, spec }: KubernetesObject,
): Promise<void> {
    const { name, namespace } = metadata;
    const deployedIssuer = await findDeployedIssuer(context, kind, name);
    const [plannedSpec] = await Promise.all([valueIfKnown(context.gate(spec)), context.installation]);
    const wasReady = deployedIssuer !== undefined && isReady(deployedIssuer.outputs.status);
    if (!wasReady || !isDeepStrictEqual(deployedIssuer.outputs.spec, JSON.parse(JSON.stringify(plannedSpec))))
        inform(describeWait({ kind, name, namespace }, readiness), context.parent);
    // The provider waits only on create and update. An unchanged issuer whose earlier wait failed would therefore pass
    // unnoticed, so the code below checks an issuer that is deployed but was not ready.
    if (deployedIssuer === undefined || wasReady) return;
    // The cast is safe: `declareIssuer` declares `status`.
    const { status } = issuer as pulumi.CustomResource & { readonly status: pulumi.Output<unknown> };
    if ((await valueIfKnown(status.apply(isReady))) !== false) return;
    const command = formatDescribeCommand({ kind, name, namespace });
    const reason = `The ${kind} "${name}" was not ready when Pulumi last read it: \`${command}\` says why. Once it is ready, run \`pulumi up --refresh\`. To deploy without waiting, set ${nameArgument("waitForReady", "false")}.`;
    await refuseArgument(context, "waitForReady", reason);
}
