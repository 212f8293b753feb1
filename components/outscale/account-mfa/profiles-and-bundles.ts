/** Declares the files that AccountMfa creates for clients: profiles for OUTSCALE's tools, and PKCS#12 bundles. */
import * as pulumi from "@pulumi/pulumi";
import type { AccessKey } from "../../../provider/outscale/classes/access-key";
import { SdkProfile } from "../../../provider/outscale/classes/sdk-profile";
import { Pkcs12Bundle } from "../../../provider/pki/classes/pkcs12-bundle";
import { mapValues } from "../../../provider/shared/group-by";
import type { KeyPairArgs } from "./args";
import { findAccessKey, findClientWithKey } from "./references";
import { UNPROTECTED } from "./options";
import type { Setup } from "./setup";
import { nameInputs } from "../../../provider/engine/classes/dynamic";

/** Writes the profiles last, so that a file's error cannot stop the update between closing and the trusted session. */
export function createProfiles(
    { name, args, parent, clients }: Setup,
    keys: ReadonlyMap<string, AccessKey>,
    lastStep: pulumi.Resource,
): void {
    // Do not inherit Pulumi's `protect` option, so that a profile can be removed.
    const opts = { parent, dependsOn: lastStep, ...UNPROTECTED };
    for (const [profile, { holder, accessKey, ...profileArgs }] of Object.entries(args.profiles)) {
        const argPath = `profiles["${profile}"]`;
        const { certificatePem, privateKeyPem } = findClientWithKey(holder, clients, argPath);
        const keyPair = resolveKeyPair(accessKey, keys, argPath);
        const clientCertificate = { certificatePem, privateKeyPem };
        const key = (field: string) =>
            `${argPath}.accessKey${typeof accessKey === "string" ? "" : `.${field}`}`;
        const names = {
            clientCertificate: `clients["${holder}"]`,
            accessKeyId: key("accessKeyId"),
            secretKey: key("secretKey"),
        };
        const inputs = { ...profileArgs, ...keyPair, profile, clientCertificate, ...nameInputs(names) };
        new SdkProfile(`${name}-profile-${profile}`, inputs, opts);
    }
}

/** Returns the PKCS#12 bundles in base64, by client name. */
export function createBundles({ name, args, parent, clients }: Setup): pulumi.Output<Record<string, string>> {
    const bundles = mapValues(args.bundles, (bundleArgs, client) => {
        const { certificatePem, privateKeyPem } = findClientWithKey(client, clients, "bundles");
        const path = `clients["${client}"]`;
        const names = { certificatePem: `${path}.certificatePem`, privateKeyPem: `${path}.privateKeyPem` };
        const inputs = { ...bundleArgs, certificatePem, privateKeyPem, ...nameInputs(names) };
        return new Pkcs12Bundle(`${name}-bundle-${client}`, inputs, { parent, ...UNPROTECTED }).pkcs12;
    });
    return pulumi.secret(bundles);
}

function resolveKeyPair(
    accessKey: string | KeyPairArgs,
    keys: ReadonlyMap<string, AccessKey>,
    argPath: string,
): KeyPairArgs {
    if (typeof accessKey !== "string") return accessKey;
    const key = findAccessKey(accessKey, keys, argPath);
    // The secret of an adopted (pre-existing) key is unknown. Pass "", so that SdkProfile reports it as missing.
    const secretKey = pulumi.secret(key.secretKey.apply((secret) => secret ?? ""));
    return { accessKeyId: key.accessKeyId, secretKey };
}
