/** Creates the certificate authorities (CAs) of SshCertificates in Vault or OpenBao: a mount, key and role for each. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import { buildCriticalOptions } from "../../../workloads/ssh/certificates/grant";
import {
    VAULT_ROLE,
    formatVaultSigner,
    buildSignPath,
} from "../../../workloads/ssh/certificates/vault-signer";
import { extractSshPublicKey } from "../../../provider/ssh/public-key";
import { ResourceChain } from "../../shared/pulumi/chain";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { withTransform } from "../../vault/vault-pki/transforms";
import { loadOptionalPeer } from "../../shared/pulumi/optional-peer";
import type { SshContext } from "../context";
import type { FunctionPrerequisites } from "../packaged-function";
import type { CertificatesConfig } from "./config";
import { createTrustResources } from "./trust";
import { buildVaultSigningPolicy, buildCallerPolicy } from "./policies";

/** Certificates are backdated by this much, because the clock of a worker (an SSH server) may be behind. */
const CLOCK_SKEW_SECONDS = 60;
export const NO_CRITICAL_OPTIONS = "none";

export function describeAuthority(name: string, authority: string): string {
    return `Signs certificates of SSH users: the authority ${authority} of ${name}`;
}

/**
 * Creates the CAs' mounts and keys, and has the workers trust them. The CAs' roles come last, so that no unusable
 * certificate is issued.
 */
export function createVaultSigning(
    context: SshContext & {
        readonly parent: pulumi.ComponentResource;
        retained: Promise<ReadonlySet<string>>;
    },
    config: CertificatesConfig,
    trustBase: FunctionPrerequisites,
    parentPath: string,
    dependsOn: pulumi.ResourceOptions["dependsOn"],
) {
    const { name, parent, afterChecks, retained } = context;
    const chain = new ResourceChain(parent, dependsOn);
    const { Mount, ssh } = loadPulumiVault();
    const created = config.authorities.map((authority) => {
        const prefix = `${name}-authority-${authority}`;
        const description = describeAuthority(name, authority);
        const retention = withTransform(async (child) =>
            (await retained).has(authority)
                ? replaceOptions(child, { ...child.opts, retainOnDelete: true })
                : undefined,
        );
        const path = afterChecks(`${parentPath}/${authority}`);
        const mount = chain.create(Mount, `${prefix}-mount`, { type: "ssh", path, description }, retention);
        const backend = mount.path;
        const keyArgs = { backend, generateSigningKey: true, keyType: "ec", keyBits: 256 };
        const { publicKey } = chain.create(ssh.SecretBackendCa, `${prefix}-key`, keyArgs, retention);
        // Strip the trailing newline, so that the key matches the one that workers report.
        const trustedAuthority = withMockFallback(publicKey, "").apply((keyLine) => ({
            name: authority,
            publicKey: extractSshPublicKey(keyLine) ?? keyLine,
        }));
        return { prefix, backend, trustedAuthority };
    });
    const authorities = pulumi.all(created.map(({ trustedAuthority }) => trustedAuthority));
    const trust = createTrustResources(context, config, authorities, trustBase);
    const afterTrust = new ResourceChain(parent, [trust.verified]);
    const roles = created.map(({ prefix, backend }) =>
        afterTrust.create(ssh.SecretBackendRole, `${prefix}-role`, {
            backend,
            ...buildRoleArgs(config.rules),
        }),
    );
    // These outputs resolve only after the roles exist, and so after the workers trust the authorities.
    const rolesReady = pulumi.all(roles.map(({ urn }) => urn));
    const signer = pulumi
        .all([trust.table.arn, rolesReady])
        .apply(([tableArn]) => formatVaultSigner({ mounts: parentPath, tableArn }));
    const paths = config.authorities.map((ca) => [ca, buildSignPath(parentPath, ca)] as const);
    const signPaths = rolesReady.apply(() => Object.fromEntries(paths));
    const vault = { signPaths, policy: buildVaultSigningPolicy(parentPath) };
    const callerPolicy = trust.table.arn.apply((tableArn) => buildCallerPolicy({ tableArn }));
    return { trust, resources: roles, signer, callerPolicy, vault };
}

/** Converts the signing rules to a Vault role. A request without options gets everything that the rules allow. */
function buildRoleArgs(rules: CertificatesConfig["rules"]): Omit<Vault.ssh.SecretBackendRoleArgs, "backend"> {
    const { principals, validitySeconds, extensions, command, sourceAddresses } = rules;
    const users = principals.apply((names) => names.join());
    const criticalOptions = pulumi.output({ command, sourceAddresses }).apply((limits) => {
        const options = buildCriticalOptions({ ...limits, principals: [], validitySeconds, extensions });
        return Object.keys(options).length > 0 ? options : undefined;
    });
    const validity = String(validitySeconds);
    return {
        name: VAULT_ROLE,
        keyType: "ca",
        allowUserCertificates: true,
        allowHostCertificates: false,
        allowedUsers: users,
        defaultUser: users,
        ttl: validity,
        maxTtl: validity,
        notBeforeDuration: String(CLOCK_SKEW_SECONDS),
        allowedExtensions: extensions.join(),
        defaultExtensions: Object.fromEntries(extensions.map((extension) => [extension, ""])),
        // The cast is safe: Pulumi omits a property whose value is undefined.
        defaultCriticalOptions: criticalOptions as pulumi.Output<Record<string, string>>,
        // Forbid critical options in requests: they would override the forced command and source addresses. Vault reads
        // an empty list as "allow all". So the list has one made-up option, "none", which sshd would reject.
        allowedCriticalOptions: NO_CRITICAL_OPTIONS,
    };
}

/** @throws PortcullisError InvalidConfiguration if the package is not installed */
export function loadPulumiVault(): typeof Vault {
    const fallbackHint = "Without the argument vault, the CAs are in KMS.";
    return loadOptionalPeer("@pulumi/vault", "SshCertificates", { otherwise: fallbackHint }) as typeof Vault;
}
