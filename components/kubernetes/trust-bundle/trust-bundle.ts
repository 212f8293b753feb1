/** Defines the TrustBundle component, which distributes root certificates in Kubernetes through trust-manager. */
import * as pulumi from "@pulumi/pulumi";
import { compareWithChildren, refuseSwaps, reportGains } from "../../shared/access/gains";
import { createInputGate } from "../../shared/pulumi/guard";
import { createKubernetesLoader } from "../../shared/pulumi/kubernetes";
import { assertSafeRename, readObjectName } from "../../shared/children/labels";
import type { DeployedContext } from "../../shared/children/context";
import { noteUnverified } from "../unverified";
import type { TrustBundleArgs } from "./args";
import { compareBundle } from "./gains";
import { buildSources, buildTarget } from "./manifest";
import { parseRoots } from "./roots";
import { createBundleSchema } from "./schema";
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
        const { configMapName = name, key, pkcs12Key } = settings;
        const pem = pulumi.output(settings.roots).apply((roots) => {
            const parsed = parseRoots(roots, now);
            warnAboutCertificates(this, "roots", parsed.warnings);
            return parsed.pem;
        });
        const context = this.createChildContext(settings);
        const comparison = compareWithChildren(context, compareBundle({ ...settings, roots: pem }));
        const swaps = refuseSwaps(context, comparison, settings.allowLockout);
        const gate = createInputGate(Promise.all([rejectBundleRename(context, settings), swaps]));
        const bundle = new (kubernetes("apiextensions/customResource").CustomResource)(
            `${name}-bundle`,
            {
                apiVersion: "trust.cert-manager.io/v1alpha1",
                kind: "Bundle",
                metadata: { name: gate(configMapName) },
                spec: { sources: buildSources(pem, settings), target: pulumi.output(buildTarget(settings)) },
            },
            { parent: this },
        );
        reportGains(context, comparison);
        noteUnverified(context, bundle, { kind: "Bundle", name: configMapName });
        // Unlike the Bundle's metadata, its URN is known in every preview.
        this.configMapName = bundle.urn.apply(() => configMapName);
        this.key = key;
        this.pkcs12Key = pkcs12Key;
        this.registerOutputs({ configMapName: this.configMapName, key, pkcs12Key });
    }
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
