/** Defines the Provider class, which gives some resources separate settings, such as those of a second account. */
import * as pulumi from "@pulumi/pulumi";
import { DYNAMIC_PACKAGE, PACKAGE, PROVIDER_NAME_SETTING } from "../engine-names";
import { PortcullisError } from "../../shared/errors";
import { suggestName } from "../../shared/text/suggest-name";
import { PLUGIN_SETTINGS } from "../plugin-settings";
import { canRunProviders } from "./engine";
import { DYNAMIC_PROVIDER, usesPlugin } from "./plugin";
import { readStackState } from "./stack-state";

/** The provider's settings. Omitted ones come from the environment or the profile files, never from the stack. */
export interface ProviderArgs {
    /** Name of the profile in OUTSCALE's profile file to read settings from. It overrides the environment. */
    profile?: pulumi.Input<string>;
    /** Profile file. Default: `~/.osc/config.json`. */
    configFile?: pulumi.Input<string>;
    /** Region of the OUTSCALE account, for example "eu-west-2". */
    region?: pulumi.Input<string>;
    /** Access key of the OUTSCALE account. Always encrypted in state. */
    accessKeyId?: pulumi.Input<string>;
    /** Secret key of the OUTSCALE account. Always encrypted in state. */
    secretKeyId?: pulumi.Input<string>;
    /** URL of the API endpoint, if it is not OUTSCALE's own. */
    endpoint?: pulumi.Input<string>;
    /** File with the CA certificates that verify the API endpoint, PEM. */
    caFile?: pulumi.Input<string>;
    /** File with the client certificate to present, PEM. */
    x509CertPath?: pulumi.Input<string>;
    /** File with the private key of the client certificate, PEM. */
    x509KeyPath?: pulumi.Input<string>;
    /** File with the certificate of a Vault administrator, PEM. */
    vaultClientCert?: pulumi.Input<string>;
    /** File with the private key of the Vault administrator's certificate, PEM. */
    vaultClientKey?: pulumi.Input<string>;
    /** File with the CA certificates that verify Vault's server certificate, PEM. */
    vaultCaCert?: pulumi.Input<string>;
}

/**
 * Supplies separate settings to the resources and components that name it in their `provider` or `providers` option. It
 * works with and without the plugin.
 */
export class Provider extends pulumi.ProviderResource {
    constructor(name: string, args: ProviderArgs = {}, opts?: pulumi.ResourceOptions) {
        const isPlugin = usesPlugin();
        const settings = toSettings(name, args, isPlugin);
        const inputs = isPlugin ? settings : { ...settings, [PROVIDER_NAME_SETTING]: name };
        // A new provider must not be saved before the state is read, or it would seem to own deployed resources.
        const dependsOn = canRunProviders() ? readStackState().then(() => []) : [];
        super(isPlugin ? PACKAGE : DYNAMIC_PACKAGE, name, inputs, pulumi.mergeOptions(opts, { dependsOn }));
        if (isPlugin) return;
        // Pulumi requires a dynamic resource's provider to report DYNAMIC_PACKAGE, so store a view of `this` that does.
        const dynamicView: unknown = Object.create(this, { getPackage: { value: () => DYNAMIC_PACKAGE } });
        Object.defineProperty(this, DYNAMIC_PROVIDER, { value: dynamicView });
    }

    /** Never returns DYNAMIC_PACKAGE, or the program's own dynamic resources would inherit this provider. */
    public getPackage(): string {
        return PACKAGE;
    }
}

function toSettings(name: string, args: ProviderArgs, isPlugin: boolean): pulumi.Inputs {
    const definedArgs = Object.entries(args).filter(([, value]) => value !== undefined);
    return Object.fromEntries(
        definedArgs.map(([argument, value]: [string, unknown]) => {
            const setting = Object.hasOwn(PLUGIN_SETTINGS, argument) ? PLUGIN_SETTINGS[argument] : undefined;
            if (setting === undefined) throw unknownArgumentError(name, argument);
            return [isPlugin ? argument : setting.key, setting.secret ? pulumi.secret(value) : value];
        }),
    );
}

/** An unknown argument is an error, because ignoring it could select the account in the environment instead. */
function unknownArgumentError(name: string, argument: string): PortcullisError {
    const names = Object.keys(PLUGIN_SETTINGS);
    const suggestion = suggestName(argument, names);
    return new PortcullisError({
        code: "InvalidInput",
        property: argument,
        problem: `Provider "${name}" has no argument \`${argument}\`.`,
        remedy:
            suggestion === undefined ? `Use one of: ${names.join(", ")}.` : `Did you mean \`${suggestion}\`?`,
    });
}
