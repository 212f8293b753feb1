/** Defines the settings of the native plugin `pulumi-resource-portcullis`, for its schema and its configuration. */

export interface PluginSetting {
    /** The key that resources read, such as `outscale:region`. Without the plugin, users set this key directly. */
    readonly key: string;
    readonly description: string;
    readonly secret?: true;
}

const outscaleSetting = (name: string, description: string): PluginSetting => ({
    key: `outscale:${name}`,
    description: `${description} If not set here, it is taken from the environment or the profile files.`,
});

export const PLUGIN_SETTINGS: Readonly<Record<string, PluginSetting>> = {
    region: outscaleSetting("region", 'Region of the OUTSCALE account, for example "eu-west-2".'),
    profile: outscaleSetting("profile", "Profile of OUTSCALE's clients to read settings from."),
    configFile: outscaleSetting("configFile", "Profile file. Default: `~/.osc/config.json`."),
    accessKeyId: { ...outscaleSetting("accessKeyId", "Access key of the OUTSCALE account."), secret: true },
    secretKeyId: { ...outscaleSetting("secretKeyId", "Secret key of the OUTSCALE account."), secret: true },
    endpoint: outscaleSetting("endpoint", "URL of the API endpoint, if it is not OUTSCALE's own."),
    caFile: outscaleSetting("caFile", "File with the CA certificates that verify the API endpoint, PEM."),
    x509CertPath: outscaleSetting("x509CertPath", "File with the client certificate to present, PEM."),
    x509KeyPath: outscaleSetting("x509KeyPath", "File with the private key of the client certificate, PEM."),
    vaultClientCert: {
        key: "portcullis:vaultClientCert",
        description: "File with the certificate of a Vault administrator, PEM. Default: VAULT_CLIENT_CERT.",
    },
    vaultClientKey: {
        key: "portcullis:vaultClientKey",
        description:
            "File with the private key of the Vault administrator's certificate, PEM. Default: VAULT_CLIENT_KEY.",
    },
    vaultCaCert: {
        key: "portcullis:vaultCaCert",
        description:
            "File with the CA certificates that verify Vault's server certificate, PEM. Default: VAULT_CACERT.",
    },
};
