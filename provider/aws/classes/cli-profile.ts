/** Declares the CliProfile resource class and its arguments for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";

/** A SAML identity provider, and the user who signs in there. */
export interface SamlSignInArgs {
    /** An https:// URL without a user name. */
    url: pulumi.Input<string>;
    /** The user name. For ADFS, include the domain, with an at sign or a backslash. Default: prompt at each sign-in. */
    username?: pulumi.Input<string>;
    /**
     * The device or method for the second factor: its name at the provider, a part of the name, or its number in the
     * provider's list. Default: prompt, if the user has several.
     */
    authenticator?: pulumi.Input<string>;
    /** Keep the password in the system's keyring once the provider has accepted it. Default: false. */
    storePassword?: pulumi.Input<boolean>;
}

export interface AdfsSignInArgs extends SamlSignInArgs {
    /** The identifier of the relying party. Default: `urn:amazon:webservices`. */
    relyingParty?: pulumi.Input<string>;
}

export interface OktaSignInArgs extends SamlSignInArgs {
    /** The kind of second factor. Default: any; if the user has several, push is preselected, then totp, then sms. */
    factor?: pulumi.Input<"totp" | "push" | "sms">;
}

export interface OidcSignInArgs {
    /** The URL of the issuer: https://… */
    url: pulumi.Input<string>;
    /** The client ID at the issuer. */
    clientId: pulumi.Input<string>;
    /**
     * The file with the OIDC client's secret, if any: Google's JSON file, or a file with only the secret. Use an
     * absolute path, or one that starts with `~/`. It is read at sign-in, never by the deployment. Default: no secret.
     */
    clientSecretFile?: pulumi.Input<string>;
    /** The name of an environment variable that holds the secret at sign-in. An alternative to `clientSecretFile`. */
    clientSecretEnv?: pulumi.Input<string>;
    /** Sign in with a browser on this machine, or with a code that is entered on any device. Default: the browser, or the code if none opens. */
    flow?: pulumi.Input<"browser" | "device">;
    /** The local port that the browser returns to, 1 to 65535. Default: any free port. */
    port?: pulumi.Input<number>;
    /** Scopes to request in addition to `openid`. */
    scopes?: pulumi.Input<pulumi.Input<string>[]>;
    /** The name of the session in AWS's logs. Default: the email address or user name in the ID token. */
    sessionName?: pulumi.Input<string>;
}

/** The identity provider to sign in with. Set exactly one. */
export interface SignInArgs {
    /** Keycloak. `url` is the SAML client's URL: `https://<host>/realms/<realm>/protocol/saml/clients/<url name>`. */
    keycloak?: pulumi.Input<SamlSignInArgs>;
    /** `url` is the server's address: `https://<host>`. */
    adfs?: pulumi.Input<AdfsSignInArgs>;
    /** `url` is the app's embed link: `https://<org>.okta.com/home/amazon_aws/…`. */
    okta?: pulumi.Input<OktaSignInArgs>;
    /** `url` is the issuer's URL. */
    oidc?: pulumi.Input<OidcSignInArgs>;
}

export interface CliProfileArgs {
    /** The profile's name, for `AWS_PROFILE` and `--profile`. Changing it makes a new profile. */
    profile: pulumi.Input<string>;
    /** The ARN of the role to assume, for example the output `roles.<name>.arn` of FederatedCredentials. */
    roleArn: pulumi.Input<string>;
    /** The ARN of the SAML provider in AWS. Only needed if the role trusts several providers. */
    providerArn?: pulumi.Input<string>; // @omissible
    /** Where to sign in. */
    signIn: pulumi.Input<SignInArgs>;
    /** How long a session lasts, from 20m to 12h, and no longer than the role allows. Default: `"1h"`. */
    duration?: pulumi.Input<string>; // @omissible
    /** The region that tools use with this profile, and whose STS is called. Default: none in the profile. */
    region?: pulumi.Input<string>; // @omissible
    /** A program that asks for passwords and codes when there is no terminal. An absolute path, or one that starts with `~/`. */
    askpass?: pulumi.Input<string>; // @omissible
    /** A PEM file with additional CA certificates to trust. An absolute path, or one that starts with `~/`. */
    caFile?: pulumi.Input<string>; // @omissible
    /** Where sessions are kept. Default: `"keyring"`, or a file if there is no keyring. */
    cache?: pulumi.Input<"keyring" | "file">; // @omissible
    /**
     * The program and first arguments that run `portcullis`. The program is a full path or a name on PATH. Default: the
     * copy in the Pulumi project, which stops working if the project's folder is removed. For a global installation,
     * use `["portcullis"]`. On Windows, the AWS CLI cannot start a global installation by that name.
     */
    command?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /**
     * The file to write: an absolute path, or one that starts with `~/`, the home directory of the user who runs the
     * deployment. Default: the file that AWS tools read, `AWS_CONFIG_FILE` or else `~/.aws/config`. A missing file is
     * created, and so is a missing directory (0700). A symbolic link is followed, and is not replaced.
     */
    path?: pulumi.Input<string>; // @omissible
    /**
     * Whether to adopt an existing profile of this name, at creation only. Default: false, and a profile that has
     * credentials already is refused (`AmbiguousMatch`). Adopting replaces only the credentials. The original is saved
     * in the state, encrypted, and in `<file>.<profile>.found` (0600); destroying this resource restores it.
     */
    adopt?: pulumi.Input<boolean>; // @omissible
}

/**
 * One profile in `~/.aws/config` that gets temporary credentials from `portcullis credentials`, for the AWS CLI, every
 * SDK, Pulumi and Terraform. The profile contains no secret. The resource owns `credential_process`, and `region` if
 * you set it here. The profile's other settings, and the rest of the file, are preserved byte for byte. The file is
 * written atomically, by one process at a time, with mode 0600. Destroying this resource removes its settings, the
 * profile if it has no others, and also the file if this resource created it.
 *
 * The profile belongs to the machine and the user that run the deployment. A refresh on another machine finds no
 * profile, and the next deployment creates it on that machine. Use one resource for each profile.
 *
 * Nothing is written (`InvalidConfiguration`) if the profile is also in `~/.aws/credentials`, whose keys tools would
 * use; if the file has the profile twice or with an indented header; or if the file belongs to another user. A setting
 * of this resource that was edited by hand cannot be updated or removed until `pulumi refresh` has seen the edit.
 */
export class CliProfile extends DynamicResource {
    /** The profile's name. */
    declare readonly profile: pulumi.Output<string>;
    /** The path of the file that contains the profile. `~` is not expanded. */
    declare readonly configFile: pulumi.Output<string>;
    /** The command line that tools run. */
    declare readonly credentialProcess: pulumi.Output<string>;
    /**
     * The names of this resource's settings that the last refresh found edited, and of those that override them. The
     * next update corrects the edited settings. Values are never shown.
     */
    declare readonly driftedKeys: pulumi.Output<string[]>;

    constructor(name: string, args: CliProfileArgs, opts?: pulumi.CustomResourceOptions) {
        super("aws:CliProfile", name, { ...args }, opts);
    }
}
