/** Declares the cert-manager Certificates of GatewayTls, and delays Gateway changes until they are ready. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { CheckFailure } from "../../../provider/engine/resource";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { isDeferred } from "../../shared/arguments/type-guards";
import { refuseArgument } from "../../shared/pulumi/guard";
import { isRenderingYaml } from "../../shared/kubernetes/rendering";
import { inform, warnNow } from "../../shared/pulumi/warn";
import {
    describeRetry,
    describeWait,
    formatDescribeCommand,
    isReady,
    toCustomTimeouts,
    WAIT_ANNOTATIONS,
} from "../readiness";
import type { CertificateArgs, GatewayTlsArgs, IssuerArgs } from "./args";
import {
    buildDeclaredCertificate,
    buildDefaultCertificate,
    readReferencedNames,
    type ObjectInputs,
} from "./inputs";
import { getDefaultSecretName, getListenerSecretName, getSharedSecretName, isManaged } from "./listeners";
import { decideWait } from "./secret-moves";
import { declareObject, type DeclaredObject, type GatewayContext } from "./resources";
import { getIssuer } from "./secrets";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";

export interface DeclaredCertificate {
    readonly resource: DeclaredObject;
    /** Resolves once the Gateway may use the certificate. */
    readonly usable: Promise<void>;
}

/** No listener or secret can have this name. */
const SHARED_SUFFIX = "_shared";

interface CertificateSource {
    /** Ends the Pulumi name: the secret's name if the program states it, or else the listener's or `SHARED_SUFFIX`. */
    readonly suffix: string;
    /** The suffix in the other case. It becomes an alias, so that stating a default name keeps the Certificate. */
    readonly aliasSuffix: Promise<string | undefined>;
    readonly inputs: ObjectInputs;
    readonly issuer: IssuerArgs;
}

/** Refuses the secrets' names that cannot become a resource's name. */
export function checkReferencedNames({ certificates, listeners }: GatewayTlsArgs): readonly CheckFailure[] {
    const reason = `The secret's name is an output, so no Certificate can be declared for it. Set ${spellArgument("ownCertificate")} if the secret contains your own certificate. Otherwise use a plain string, or declare the secret in ${nameArgument("certificates")}.`;
    return listeners.flatMap((listener, index) =>
        certificates === undefined && isManaged(listener) && readReferencedNames(listener).some(isDeferred)
            ? [{ property: `listeners[${index}].tls.certificateRefs`, reason }]
            : [],
    );
}

/** Refuses a mode that turns out to need no certificate after one has been declared. */
export function checkModes(args: GatewayTlsArgs, resolved: GatewayTlsArgs): readonly CheckFailure[] {
    const reason = '"Passthrough" decides which Certificates are declared. Give it as a plain string.';
    return resolved.listeners.flatMap(({ tls }, index) =>
        tls?.mode === "Passthrough" && isDeferred(args.listeners[index]?.tls?.mode)
            ? [{ property: `listeners[${index}].tls.mode`, reason }]
            : [],
    );
}

export function declareCertificates(context: GatewayContext): readonly DeclaredCertificate[] {
    const { args } = context;
    const gatewayName = valueIfKnown(pulumi.output(context.gatewayName));
    const managed = args.listeners.filter(isManaged);
    const referenced = managed.flatMap(readReferencedNames).filter((secret) => typeof secret === "string");
    const named = args.certificates ?? Object.fromEntries(referenced.map((secret) => [secret, {}] as const));
    const unnamed = args.certificates ? [] : managed.filter(({ tls }) => tls?.certificateRefs === undefined);
    const isShared = args.secretPerListener === false;
    const sources: readonly CertificateSource[] = [
        ...(isShared ? unnamed.slice(0, 1) : unnamed).map((listener) => ({
            suffix: isShared ? SHARED_SUFFIX : listener.name,
            aliasSuffix: gatewayName.then(
                (gateway) => gateway && getDefaultSecretName(args, gateway, listener.name),
            ),
            inputs: buildDefaultCertificate(context, listener, isShared ? unnamed : [listener]),
            issuer: getIssuer(args),
        })),
        ...Object.entries<CertificateArgs>(named).map(([secret, certificateArgs]) => ({
            suffix: secret,
            aliasSuffix: gatewayName.then((gateway = "") =>
                secret === getSharedSecretName(gateway)
                    ? SHARED_SUFFIX
                    : managed.find(({ name }) => getListenerSecretName(gateway, name) === secret)?.name,
            ),
            inputs: buildDeclaredCertificate(context, secret, certificateArgs),
            issuer: getIssuer(args, certificateArgs),
        })),
    ];
    return sources.map((source) => declareCertificate(context, source));
}

function declareCertificate(context: GatewayContext, source: CertificateSource): DeclaredCertificate {
    const { args, name, parent } = context;
    const { metadata, spec } = source.inputs;
    const waitDecision = (async () => {
        const [plan, children, secretName, namespace, waitForCertificates] = await Promise.all([
            context.plan,
            context.readChildren(),
            valueIfKnown(metadata.name),
            valueIfKnown(metadata.namespace),
            valueIfKnown(pulumi.output(source.issuer.waitForCertificates)),
        ]);
        const decision = decideWait(children, plan, {
            secretName,
            waitForReady: (await isRenderingYaml(parent)) ? false : args.waitForReady,
            waitForCertificates,
        });
        const certificateRef = { kind: "Certificate", name: secretName ?? "", namespace };
        if (decision.logsWait && !pulumi.runtime.isDryRun())
            inform(describeWait(certificateRef, args), parent);
        return { ...decision, object: certificateRef };
    })();
    const annotations = pulumi.output(
        waitDecision.then(({ isAnnotated }) => (isAnnotated ? WAIT_ANNOTATIONS : undefined)),
    );
    // An empty alias means the resource's own URN, so it has no effect.
    const alias = source.aliasSuffix.then((suffix) =>
        suffix ? { name: `${name}-certificate-${suffix}` } : {},
    );
    const inputs = { metadata: { ...metadata, annotations }, spec };
    const options = { aliases: [alias], customTimeouts: toCustomTimeouts(args) };
    const resource = declareObject(context, `certificate-${source.suffix}`, "Certificate", inputs, options);
    const usable = waitDecision.then(async ({ isAnnotated, blocksGateway, object }) => {
        if (!isAnnotated || pulumi.runtime.isDryRun() || !(await isUnready(resource))) return;
        const problem = `The Certificate "${object.name}" was not ready when Pulumi last read it`;
        const remedy = `\`${formatDescribeCommand(object)}\` says why. ${describeRetry(object)} Once it is ready, run \`pulumi up --refresh\`.`;
        if (!blocksGateway) {
            warnNow(`${problem}, so the certificate in its secret may expire. ${remedy}`, parent);
            return;
        }
        const reason = `${problem}, so the Gateway stays as it is. ${remedy} To update the Gateway without waiting, set ${nameArgument("waitForReady", "false")}.`;
        await refuseArgument(context, "waitForReady", reason);
    });
    return { resource, usable };
}

const liveMetadataSchema = z.object({ uid: z.string() });

/**
 * Checks whether a Certificate exists in a cluster (a rendered YAML file has no uid) but is not ready. If a wait times
 * out and the stack is then refreshed, the Kubernetes provider does not wait for the Certificate again.
 */
async function isUnready(resource: DeclaredObject): Promise<boolean> {
    const [metadata, status] = await Promise.all([resource.metadata, resource.status].map(valueIfKnown));
    return liveMetadataSchema.safeParse(metadata).success && !isReady(status);
}
