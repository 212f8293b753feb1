/** Creates the certificate authorities (CAs) of SshCertificates in Vault or OpenBao: a mount, key and role for each. */
import * as pulumi from "@pulumi/pulumi";
import type * as Vault from "@pulumi/vault";
import { buildCriticalOptions } from "../../../workloads/ssh/certificates/grant";
import type { TrustedAuthority } from "../../../workloads/ssh/certificates/settings";
import { VAULT_ROLE } from "../../../workloads/ssh/certificates/vault-signer";
import { extractSshPublicKey } from "../../../provider/ssh/public-key";
import type { ResourceChain } from "../../shared/pulumi/chain";
import type { InputGate } from "../../shared/pulumi/guard";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { withTransform } from "../../vault/vault-pki/transforms";
import type { CertificatesConfig } from "./config";
import { loadPulumiVault } from "./vault";

/** Certificates are backdated by this much, because the clock of a worker (an SSH server) may be behind. */
const CLOCK_SKEW_SECONDS = 60;
export const NO_CRITICAL_OPTIONS = "none";

export function describeAuthority(name: string, authority: string): string {
    return `Signs certificates of SSH users: the authority ${authority} of ${name}`;
}

export interface VaultAuthorities {
    readonly authorities: pulumi.Output<TrustedAuthority[]>;
    /** The mounts' paths, in the order of the authorities. */
    readonly backends: readonly pulumi.Output<string>[];
}

/**
 * Creates the CAs' mounts and keys. The CAs cannot issue certificates until `createVaultRoles` adds their roles.
 * @param chain creates the resources one after another
 * @param afterChecks delays an input until the component's checks have passed
 * @param retained the authorities that `destroy` must leave in Vault
 */
export function createVaultAuthorities(
    name: string,
    { authorities }: CertificatesConfig,
    parentPath: string,
    chain: ResourceChain,
    afterChecks: InputGate,
    retained: Promise<ReadonlySet<string>>,
): VaultAuthorities {
    const { Mount, ssh } = loadPulumiVault();
    const created = authorities.map((authority) => {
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
        return { backend, trustedAuthority };
    });
    return {
        authorities: pulumi.all(created.map(({ trustedAuthority }) => trustedAuthority)),
        backends: created.map(({ backend }) => backend),
    };
}

/**
 * Creates each CA's signing role.
 * @param chain must start after the workers trust the CAs, so that no unusable certificate is issued
 */
export function createVaultRoles(
    name: string,
    { authorities, rules }: CertificatesConfig,
    { backends }: VaultAuthorities,
    chain: ResourceChain,
): readonly pulumi.Resource[] {
    const { ssh } = loadPulumiVault();
    return backends.map((backend, index) => {
        const resourceName = `${name}-authority-${authorities[index] ?? ""}-role`;
        return chain.create(ssh.SecretBackendRole, resourceName, { backend, ...buildRoleArgs(rules) });
    });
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
