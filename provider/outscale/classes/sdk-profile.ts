/** Defines the public SdkProfile class, which declares a profile in the configuration file of OUTSCALE's clients. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { PresentedCertificateArgs } from "./shared";

export interface SdkProfileArgs {
    /**
     * The profile's format. Default: `"sdk"`, the only one, for octl, the SDKs, the Terraform provider and this
     * package. osc-cli can read such a profile if it has neither a certificate nor an endpoint.
     */
    client?: pulumi.Input<"sdk">; // @neutral
    /** The profile's name. A change replaces the profile. */
    profile: pulumi.Input<string>;
    /**
     * The profile file: an absolute path, or `~/…` for the home directory of the user who runs the deployment. Default:
     * `~/.osc/config.json`. That file is not created if `~/.osc_sdk/config.json` exists, because osc-cli would then
     * ignore the older file. Otherwise a missing file and its directory (0700) are created. Symbolic links are
     * followed.
     */
    path?: pulumi.Input<string>; // @neutral
    /** The profile's access key. */
    accessKeyId: pulumi.Input<string>;
    /** The access key's secret. Always encrypted in state. */
    secretKey: pulumi.Input<string>;
    /**
     * The profile's region. Default: the region in `endpoint`, if that is an OUTSCALE endpoint; otherwise the region
     * that the deployment uses (from the stack's configuration, the environment or a profile); otherwise "eu-west-2".
     */
    region?: pulumi.Input<string>; // @neutral
    /**
     * The API endpoint: `https://<host>[:<port>]`, with or without `/api/v1`. Default: OUTSCALE's endpoint for `region`
     * or, if `region` is unset, the deployment's endpoint.
     */
    endpoint?: pulumi.Input<string>; // @neutral
    /**
     * The certificate to present, with its key. Both are written to one file next to the profile file,
     * `<file>.<profile>.pem` (0600), because osc-sdk-python only reads certificates from files. The profile refers
     * to that file, and it is deleted with the profile. Always encrypted in state. Default: none.
     */
    clientCertificate?: pulumi.Input<PresentedCertificateArgs>; // @omissible
    /**
     * Instead of `clientCertificate`: a PEM file of your own with the certificate and its key, in one file because some
     * clients do not accept two. An absolute path, or one that begins with `~/`. Default: none.
     */
    clientCertificateFile?: pulumi.Input<string>; // @omissible
    /**
     * Take over an existing profile of this name. Default: false, which refuses an existing profile (`AmbiguousMatch`).
     * Only used at creation. The original profile is kept in state, encrypted, and next to the file in
     * `<file>.<profile>.found` (0600). Destroying this resource restores the keys that it overwrote.
     */
    adopt?: pulumi.Input<boolean>; // @neutral
}

/**
 * One profile in the configuration file of OUTSCALE's clients (`~/.osc/config.json`), in the format that they read. The
 * rest of the file is preserved byte for byte. The file is written atomically, by one process at a time, with mode
 * 0600. The resource owns only the keys that it writes: octl's mark, other endpoints and your own keys stay. Destroying
 * it removes its keys, the profile if that is then empty, and the file if only `{}` is left in it.
 *
 * The profile belongs to the machine and the user that run the deployment. If you deploy or refresh elsewhere, it is
 * not found there, and the next deployment creates it there. Declare only one resource for each profile.
 *
 * Nothing is written (`InvalidConfiguration`) if the file is not a JSON object or not UTF-8, contains the profile
 * twice, belongs to another user, or is a broken link. Previews detect these problems if the file exists. Updating or
 * removing a key that was edited outside Pulumi is also refused until `pulumi refresh` has read the edit, and so is an
 * update that would begin to write a key that you have set; previews do not detect these.
 */
export class SdkProfile extends DynamicResource {
    /** The file's path as declared: `~` is not expanded. */
    declare readonly path: pulumi.Output<string>;
    /** The profile's name. */
    declare readonly profile: pulumi.Output<string>;
    /**
     * Keys of the profile whose values in the file differ from those that were written, as of the last refresh. The
     * next update corrects them. Their values are never shown.
     */
    declare readonly driftedKeys: pulumi.Output<string[]>;

    constructor(name: string, args: SdkProfileArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:SdkProfile", name, { ...args }, opts);
    }
}
