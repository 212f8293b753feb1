/** Lists every resource type that this package serves, with its implementation and its client factory. */
import { cliProfile } from "./aws/profile/cli-profile";
import { approvedOperation } from "./cloudhsm/approved-operation";
import { connectHsm } from "./cloudhsm/connect";
import { quorumPolicy } from "./cloudhsm/quorum-policy";
import { accessKey } from "./outscale/access-key/access-key";
import { apiAccessPolicy } from "./outscale/policy/api-access-policy";
import { apiAccessRule } from "./outscale/rule/api-access-rule";
import { apiAccessRuleRecord } from "./outscale/rule/api-access-rule-record";
import { bindToAccount } from "./outscale/binding/bind";
import { ca } from "./outscale/ca/ca";
import type { OutscaleApi } from "./outscale/api/client";
import { connectOutscale, withRegionNote } from "./outscale/connect";
import { keyAudit } from "./outscale/access-key/key-audit";
import { asAccountMfaChild, withRuleIdTracking } from "./outscale/mfa/children";
import { authorityGeneration } from "./outscale/mfa/generation";
import { accountMfaProof } from "./outscale/mfa/final-proof";
import { accountMfaPlan } from "./outscale/mfa/plan";
import { retiredApiAccessRule } from "./outscale/rule/retired-api-access-rule";
import { sdkProfile } from "./outscale/profile/sdk-profile";
import { certificateRequest } from "./pki/certificate-request";
import { clientCertificate } from "./pki/client-certificate";
import { pkcs12Bundle } from "./pki/pkcs12-bundle";
import { trustRecord } from "./pki/trust-record";
import { signedCertificates } from "./pki/signed-certificates";
import { refusalResource } from "./engine/refusal-resource";
import type { ResourceType } from "./engine/resource";
import type { ExplainError, ReadConfig } from "./engine/serve";
import type { TypeToken } from "./engine/type-declarations";
import { accessRecord } from "./shared/access/record";
import { loadVaultAccess } from "./vault/client/connect";
import { vaultInitialization } from "./vault/initialization/initialization";
import { nodeRelease } from "./vault/nodes/node-release";
import { tlsFilesCheck } from "./vault/nodes/tls-files-check";

/** A resource type whose inputs, state and client are untyped, so that all types fit in one table. */
export type AnyResourceType = ResourceType<Record<string, unknown>, Record<string, unknown>, unknown>;

export interface RegistryEntry {
    readonly type: AnyResourceType;
    /** Creates the type's API client from the stack's configuration. */
    readonly connect: (config: ReadConfig) => unknown;
    /** Adds context from the stack's configuration to an error that the type throws. */
    readonly explain?: ExplainError;
}

function createEntry<Inputs extends object, State extends Inputs, Client>(
    type: ResourceType<Inputs, State, Client>,
    connect: (config: ReadConfig) => Client,
): RegistryEntry {
    // The cast is safe: a type is only ever called with its own inputs, state and client.
    return { type: type as unknown as AnyResourceType, connect };
}

/** Creates the entry for a type that calls the OUTSCALE API. */
function outscaleEntry<Inputs extends object, State extends Inputs>(
    type: ResourceType<Inputs, State, OutscaleApi>,
): RegistryEntry {
    return { ...createEntry(type, connectOutscale), explain: withRegionNote };
}

const noClient = (): undefined => undefined;

/**
 * The resource types by token. Wrappers add behaviour to some OUTSCALE types:
 * - `bindToAccount` records the account's id, and refuses to act on another account.
 * - `asAccountMfaChild` adds the checks for children of the AccountMfa component.
 * - `withRuleIdTracking` records the id of each existing rule for that component.
 */
export const REGISTRY: Readonly<Record<TypeToken, RegistryEntry>> = {
    "outscale:Ca": outscaleEntry(bindToAccount(ca)),
    "outscale:ApiAccessRule": outscaleEntry(
        withRuleIdTracking(bindToAccount(asAccountMfaChild(apiAccessRule))),
    ),
    "outscale:ApiAccessRuleRecord": outscaleEntry(bindToAccount(asAccountMfaChild(apiAccessRuleRecord))),
    "outscale:RetiredApiAccessRule": outscaleEntry(bindToAccount(asAccountMfaChild(retiredApiAccessRule))),
    // `accountMfaPlan` and `accountMfaProof` are the plain types, extended for AccountMfa.
    "outscale:ApiAccessPlan": outscaleEntry(accountMfaPlan),
    "outscale:ApiAccessProof": outscaleEntry(bindToAccount(accountMfaProof)),
    "outscale:AccessKey": outscaleEntry(bindToAccount(accessKey)),
    "outscale:KeyAudit": outscaleEntry(bindToAccount(asAccountMfaChild(keyAudit))),
    "outscale:ApiAccessPolicy": outscaleEntry(bindToAccount(asAccountMfaChild(apiAccessPolicy))),
    "outscale:SdkProfile": createEntry(sdkProfile, noClient),
    // This PKI type needs the OUTSCALE API, so that it never recreates a CA that an AccountMfa still uses.
    "pki:CertificateAuthority": outscaleEntry(authorityGeneration),
    "pki:ClientCertificate": createEntry(clientCertificate, noClient),
    "pki:CertificateRequest": createEntry(certificateRequest, noClient),
    "pki:SignedCertificates": createEntry(signedCertificates, noClient),
    "pki:TrustRecord": createEntry(trustRecord, noClient),
    "pki:Pkcs12Bundle": createEntry(pkcs12Bundle, noClient),
    "vault:VaultInitialization": createEntry(vaultInitialization, (config) => loadVaultAccess(config)),
    "vault:TlsFilesCheck": createEntry(tlsFilesCheck, noClient),
    // This client is a function that loads the credentials on demand, because they may not exist yet.
    "vault:NodeRelease": createEntry(nodeRelease, (config) => () => loadVaultAccess(config)),
    "shared:AccessRecord": createEntry(accessRecord, noClient),
    "shared:Refusal": createEntry(refusalResource, noClient),
    "aws:CliProfile": createEntry(cliProfile, noClient),
    "cloudhsm:QuorumPolicy": createEntry(quorumPolicy, (config) => connectHsm(config)),
    "cloudhsm:ApprovedOperation": createEntry(approvedOperation, (config) => connectHsm(config)),
};
