/** Mocks Vault: its initialisation, and the resources of @pulumi/vault that components declare. */
import { createCsr } from "../../../provider/pki/offline/create-csr";
import { generatePrivateKey, KEY_ALGORITHMS } from "../../../provider/pki/x509/keys";
import type { VaultInitializationInputs } from "../../../provider/vault/initialization/inputs";
import { parsePgpKey } from "../../../provider/vault/initialization/pgp";
import { listShareSecretNames } from "../../../provider/vault/initialization/share-secrets";
import { spkiToSshPublicKey } from "../../../workloads/ssh/certificates/kms-authority";
import { asText, type Properties } from "../values";
import { deriveHex, derivePublicKey, deriveUuid } from "./mocked-resource";
import type { ComputedOutputs, MockedResource } from "./mocked-resource";

/** The recovery shares are made up, so no key decrypts them. An adopted cluster keeps its own. */
export function computeInitializationOutputs(inputs: VaultInitializationInputs): Properties {
    const { adopt, pgpKeys, secretsManager, recoveryShares = 0 } = inputs;
    const cluster = {
        clusterName: "vault-cluster",
        clusterId: deriveUuid("cluster"),
        condition: "ready",
        drifted: [],
    };
    if (adopt || inputs.development !== undefined) return cluster;
    if (secretsManager !== undefined)
        return { ...cluster, shareSecrets: listShareSecretNames(secretsManager.prefix, recoveryShares) };
    const pgpFingerprints = (pgpKeys ?? []).map((key) => parsePgpKey(key).fingerprint);
    const encryptedShares = pgpFingerprints.map((holder) =>
        Buffer.from(`share of ${holder}`).toString("base64"),
    );
    return { ...cluster, pgpFingerprints, encryptedShares };
}

export async function computeVaultOutputs({ type, name, inputs }: MockedResource): Promise<ComputedOutputs> {
    // Vault replaces these objects when their inputs change, so their ids change too.
    const seed = `${name} ${JSON.stringify(inputs)}`;
    switch (type.slice(type.lastIndexOf(":") + 1)) {
        case "Mount":
        case "AuthBackend":
            return { path: inputs.path ?? inputs.type, accessor: deriveHex(name, 8) };
        case "AuthBackendRole":
            return { roleId: inputs.roleId ?? deriveUuid(name) };
        case "AuthBackendRoleSecretId":
            return {
                accessor: deriveUuid(seed),
                wrappingAccessor: deriveUuid(seed),
                wrappingToken: `s.${deriveHex(`${seed} token`, 24)}`,
            };
        case "SecretBackendIntermediateCertRequest": {
            const wanted = `${inputs.keyType === "ec" ? "EC-P" : "RSA-"}${String(inputs.keyBits)}`;
            const key = await generatePrivateKey(
                KEY_ALGORITHMS.find((known) => known === wanted) ?? "RSA-2048",
            );
            const subject = {
                commonName: asText(inputs.commonName) ?? name,
                organization: asText(inputs.organization),
                country: asText(inputs.country),
            };
            return { keyId: deriveUuid(seed), csr: await createCsr({ subject, tier: "issuer" }, key) };
        }
        case "SecretBackendIntermediateSetSigned":
            return { importedIssuers: [deriveUuid(seed)] };
        case "SecretBackendIssuer":
            return { issuerId: inputs.issuerRef };
        case "SecretBackendCa":
            return { publicKey: inputs.publicKey ?? spkiToSshPublicKey(derivePublicKey(seed)) };
        case "Endpoint":
            return { writeData: {} };
        default:
            return {};
    }
}
