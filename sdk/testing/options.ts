/** Defines the options of `deploy`, `preview` and `createMocks`. */
import type * as pulumi from "@pulumi/pulumi";

type Answer<T> = T | undefined | Promise<T | undefined>;

/** Mocks as `pulumi.runtime.setMocks` takes them, except that they may leave out any method, answer or property. */
export interface OwnMocks {
    /**
     * Called for each new or changed resource, except this package's own custom resources. A preview calls it only
     * for those that are read or imported.
     */
    newResource?(args: pulumi.runtime.MockResourceArgs): Answer<Partial<pulumi.runtime.MockResourceResult>>;
    /** Called for each function of a provider, such as `aws.getRegion`. */
    call?(args: pulumi.runtime.MockCallArgs): Answer<pulumi.runtime.MockCallResult>;
}

export interface MockOptions {
    /** Your own mocks. The properties that they return override the built-in ones. Default: none. */
    readonly mocks?: OwnMocks;
    /** The IP address from which Pulumi calls the emulated OUTSCALE account. Default: `203.0.113.9`. */
    readonly sourceAddress?: string;
    /** The certificate and key in Pulumi's own settings, for a stack that has no client's private key. Default: none. */
    readonly clientCertificate?: { readonly certificatePem: string; readonly privateKeyPem: string };
    /** Whether Pulumi's key in a new OUTSCALE account was made in Cockpit, and expires in 30 days. Default: false. */
    readonly trustedKey?: boolean;
}

export interface DeployOptions extends MockOptions {
    /**
     * The stack's configuration, as in its settings file: `{ "aws:region": "us-east-1", subnetIds: ["subnet-0a"] }`. A key
     * without a colon belongs to the project. Default: none.
     */
    readonly config?: Readonly<Record<string, unknown>>;
    /** The project's name. Default: `project`. */
    readonly project?: string;
    /** The stack's name. Default: `stack`. */
    readonly stack?: string;
}
