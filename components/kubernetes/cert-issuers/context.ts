/** Declares the context that the CertIssuers component passes to the functions that create its resources. */
import type * as pulumi from "@pulumi/pulumi";
import type { InputGate } from "../../shared/pulumi/guard";
import type { DeployedContext } from "../../shared/children/context";
import type { CertIssuersArgs } from "./args";
import type { CertManagerSettings } from "./cert-manager-settings";

export interface BaseContext extends DeployedContext {
    readonly parent: pulumi.ComponentResource;
    readonly manager: CertManagerSettings;
    /** Delays an input until the arguments have been validated. */
    readonly gate: InputGate;
    /** Whether the Kubernetes provider writes YAML files instead of deploying to a cluster. */
    readonly isRendering: boolean | Promise<boolean>;
    readonly tags: NonNullable<CertIssuersArgs["tags"]>;
    readonly permissionsBoundary: CertIssuersArgs["permissionsBoundary"];
}

/** The resources that install cert-manager. They depend on `isRendering`, so they too may be a promise. */
export type Installation = readonly pulumi.Resource[] | Promise<readonly pulumi.Resource[]>;

export interface IssuersContext extends BaseContext {
    readonly installation: Installation;
}

export function dependOnInstallation(
    { installation }: IssuersContext,
    otherResources: readonly pulumi.Resource[] = [],
): pulumi.Resource[] | Promise<pulumi.Resource[]> {
    const addOthers = (resources: readonly pulumi.Resource[]) => [...resources, ...otherResources];
    return installation instanceof Promise ? installation.then(addOthers) : addOthers(installation);
}
