/** Defines the TrustBundle component, which distributes root certificates in Kubernetes through trust-manager. */
import * as pulumi from "@pulumi/pulumi";
import { compareWithChildren, refuseSwaps, reportGains } from "../../shared/access/gains";
import { createInputGate } from "../../shared/pulumi/guard";
import { createKubernetesLoader } from "../../shared/pulumi/kubernetes";
import { assertSafeRename, readObjectName } from "../../shared/children/labels";
import type { DeployedContext, Context } from "../../shared/children/context";
import { noteUnverified } from "../unverified";
import type { TrustBundleArgs } from "./args";
import { compareBundle } from "./gains";
import { parseRoots } from "./roots";
import { createBundleSchema, type BundleSettings } from "./schema";
import { Component } from "../../shared/component";
import { warnAboutCertificates } from "../../pki/certificate-warnings";

const kubernetes = createKubernetesLoader("TrustBundle");

/**
 * Puts root certificates into a ConfigMap in each namespace, for pods to mount. It declares a Bundle
 * (`trust.cert-manager.io/v1alpha1`), from which trust-manager writes the ConfigMaps and keeps them up to date.
 *
 * trust-manager must already be installed. The deployment does not wait for the ConfigMaps.
 */
export class TrustBundle extends Component {
    /** The name of the ConfigMap in each namespace. A resource that uses it is deployed after the Bundle. */
    public readonly configMapName: pulumi.Output<string>;
    /** The ConfigMap's key for the PEM file, which is also the file's name in a volume. */
    public readonly key: string;
    /** The ConfigMap's key for the PKCS#12 trust store, if there is one. */
    public readonly pkcs12Key: string | undefined;

    /** @throws PortcullisError `InvalidInput` that lists every invalid argument with its remedy */
    constructor(name: string, args: TrustBundleArgs, opts?: pulumi.ComponentResourceOptions) {
        // The arguments are not registered, because `roots` may contain a private key by mistake.
        super({ type: "portcullis:index:TrustBundle" }, name, opts);
        const now = new Date();
        const settings = this.parseArgs(args, createBundleSchema(name, now));
        const roots = readRoots(this, settings.roots, now);
        const context = this.createChildContext(settings);
        const comparison = compareWithChildren(context, compareBundle({ ...settings, roots }));
        const swaps = refuseSwaps(context, comparison, settings.allowLockout);
        const { bundle, configMapName } = declareBundle(context, settings, roots, swaps);
        reportGains(context, comparison);
        noteUnverified(context, bundle, { kind: "Bundle", name: settings.configMapName ?? name });

        this.configMapName = configMapName;
        this.key = settings.key;
        this.pkcs12Key = settings.pkcs12Key;
        this.registerOutputs(this.collectOutputs());
    }
}

function readRoots(
    component: pulumi.Resource,
    roots: pulumi.Input<string>,
    now: Date,
): pulumi.Output<string> {
    return pulumi.output(roots).apply((text) => {
        const { pem, warnings } = parseRoots(text, now);
        warnAboutCertificates(component, "roots", warnings);
        return pem;
    });
}

function declareBundle(
    context: Context,
    args: BundleSettings,
    roots: pulumi.Output<string>,
    checked: Promise<void>,
) {
    const { configMapName = context.name, includePublicRoots } = args;
    const gate = createInputGate(Promise.all([rejectBundleRename(context, args), checked]));
    const sources = [{ inLine: roots }, ...(includePublicRoots === true ? [{ useDefaultCAs: true }] : [])];
    const bundle = new (kubernetes("apiextensions/customResource").CustomResource)(
        `${context.name}-bundle`,
        {
            apiVersion: "trust.cert-manager.io/v1alpha1",
            kind: "Bundle",
            metadata: { name: gate(configMapName) },
            spec: { sources, target: pulumi.output(buildTarget(args)) },
        },
        { parent: context.parent },
    );
    // Unlike the Bundle's metadata, its URN is known in every preview.
    return { bundle, configMapName: bundle.urn.apply(() => configMapName) };
}

async function rejectBundleRename(deployed: DeployedContext, args: TrustBundleArgs): Promise<void> {
    if (args.configMapName !== undefined) return;
    await assertSafeRename(deployed, {
        property: "configMapName",
        planned: deployed.name,
        child: "bundle",
        read: readObjectName,
        effect: "The ConfigMaps that pods mount would be deleted.",
    });
}

/** The API server gives each namespace this label, with the namespace's name as its value. */
const NAME_LABEL = "kubernetes.io/metadata.name";

function buildTarget({ key, pkcs12Key, namespaces, namespaceLabels }: BundleSettings): object {
    const namespaceSelector = {
        ...(Object.keys(namespaceLabels).length > 0 && { matchLabels: namespaceLabels }),
        ...(namespaces !== undefined && {
            matchExpressions: [{ key: NAME_LABEL, operator: "In", values: namespaces }],
        }),
    };
    return {
        configMap: { key },
        // The API server fills in the empty password. Without it here, a refresh could show a difference.
        ...(pkcs12Key !== undefined && { additionalFormats: { pkcs12: { key: pkcs12Key, password: "" } } }),
        ...(Object.keys(namespaceSelector).length > 0 && { namespaceSelector }),
    };
}
