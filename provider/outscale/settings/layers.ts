/** Reads each source of OUTSCALE settings (stack configuration, environment, profile) into a uniform layer. */
import type { NamedSetting } from "../../shared/settings/sources";
import type { ArgumentSettings } from "./settings";

/** A PEM setting, which is either a file path or base64 content. */
export interface PemSetting {
    readonly file: NamedSetting | undefined;
    readonly base64: NamedSetting | undefined;
    /**
     * The name of the setting that holds the file path, for error messages. Present even if that setting is not set.
     */
    readonly name: string;
}

/** The settings from one source. A `NamedSetting` is a value with the name of its setting, for error messages. */
export interface Layer {
    readonly accessKey: NamedSetting | undefined;
    readonly secretKey: NamedSetting | undefined;
    readonly region: NamedSetting | undefined;
    /** May contain the placeholder `{region}`. */
    readonly endpoint: NamedSetting | undefined;
    readonly caFile: NamedSetting | undefined;
    readonly certificate: PemSetting;
    readonly privateKey: PemSetting;
    /** The names of the access key and secret key settings in this source, for error messages. */
    readonly keyNames: readonly [accessKey: string, secretKey: string];
}

/** The names of the settings in one source. In a list of alternatives, the first name that is set wins. */
interface SettingNames {
    readonly accessKey: string;
    readonly secretKey: string;
    readonly region: readonly string[];
    readonly endpoint: readonly string[];
    readonly caFile: readonly string[];
    readonly certificate: readonly [file: string, base64?: string];
    readonly privateKey: readonly [file: string, base64?: string];
}

const STACK_CONFIG_NAMES: SettingNames = {
    accessKey: "accessKeyId",
    secretKey: "secretKeyId",
    region: ["region"],
    endpoint: ["endpoint"],
    caFile: ["caFile"],
    certificate: ["x509CertPath"],
    privateKey: ["x509KeyPath"],
};

const ENVIRONMENT_NAMES: SettingNames = {
    accessKey: "OSC_ACCESS_KEY",
    secretKey: "OSC_SECRET_KEY",
    region: ["OSC_REGION"],
    endpoint: ["OSC_ENDPOINT_API"],
    caFile: ["OSC_CA_FILE"],
    certificate: ["OSC_X509_CLIENT_CERT", "OSC_X509_CLIENT_CERT_B64"],
    privateKey: ["OSC_X509_CLIENT_KEY", "OSC_X509_CLIENT_KEY_B64"],
};

/** The variables of older releases of OUTSCALE's Terraform provider. */
const LEGACY_ENVIRONMENT_NAMES: SettingNames = {
    accessKey: "OUTSCALE_ACCESSKEYID",
    secretKey: "OUTSCALE_SECRETKEYID",
    region: ["OUTSCALE_REGION"],
    endpoint: ["OUTSCALE_OAPI_URL"],
    caFile: [],
    certificate: ["OUTSCALE_X509CERT"],
    privateKey: ["OUTSCALE_X509KEY"],
};

const PROFILE_NAMES: SettingNames = {
    accessKey: "access_key",
    secretKey: "secret_key",
    region: ["region", "region_name"],
    endpoint: ["endpoints.api", "endpoint", "host"],
    caFile: ["ca_file"],
    certificate: ["x509_client_cert", "x509_client_cert_b64"],
    privateKey: ["x509_client_key", "x509_client_key_b64"],
};

export function readStackConfigLayer(args: ArgumentSettings): Layer {
    return readLayer(STACK_CONFIG_NAMES, { ...args });
}

export function readEnvironmentLayers(
    environment: Readonly<Record<string, string | undefined>>,
): readonly Layer[] {
    return [ENVIRONMENT_NAMES, LEGACY_ENVIRONMENT_NAMES].map((names) => readLayer(names, environment));
}

/** @param label names the profile and its file, for error messages */
export function readProfileLayer(values: Readonly<Record<string, string | undefined>>, label: string): Layer {
    return readLayer(PROFILE_NAMES, values, (name) => `${name} of ${label}`);
}

/** Returns the trimmed value with its name, or undefined if the value is missing or blank. */
export function readNonBlank(name: string, value: string | undefined): NamedSetting | undefined {
    const trimmed = value?.trim();
    return trimmed === undefined || trimmed === "" ? undefined : { name, value: trimmed };
}

function readLayer(
    names: SettingNames,
    values: Readonly<Record<string, string | undefined>>,
    describeSetting = (name: string) => name,
): Layer {
    const readFirst = (candidates: readonly string[]): NamedSetting | undefined =>
        candidates
            .map((name) => readNonBlank(describeSetting(name), values[name]))
            .find((setting) => setting !== undefined);
    const readPem = ([file, base64]: readonly [string, string?]): PemSetting => ({
        file: readFirst([file]),
        base64: base64 === undefined ? undefined : readFirst([base64]),
        name: describeSetting(file),
    });
    return {
        accessKey: readFirst([names.accessKey]),
        secretKey: readFirst([names.secretKey]),
        region: readFirst(names.region),
        endpoint: readFirst(names.endpoint),
        caFile: readFirst(names.caFile),
        certificate: readPem(names.certificate),
        privateKey: readPem(names.privateKey),
        keyNames: [describeSetting(names.accessKey), describeSetting(names.secretKey)],
    };
}
