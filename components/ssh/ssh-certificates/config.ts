/** Converts the checked arguments of SshCertificates to what its functions and Vault's roles take. */
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import type { Settings } from "../../shared/arguments/schema";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import type { SshCertificatesArgs } from "./args";
import type { createCertificatesSchema } from "./schema";
import { listNetworks } from "./networks";

export type CertificatesConfig = ReturnType<typeof resolveCertificatesConfig>;

export function resolveCertificatesConfig(
    name: string,
    args: Settings<SshCertificatesArgs, typeof createCertificatesSchema>,
) {
    const { authorities, principals, address, logRetentionDays } = args;
    const users = resolveList(principals);
    // An unknown second principal must not make the first one unknown.
    const leading = Array.isArray(principals) ? resolveList(principals.slice(0, 1)) : users;
    return {
        authorities,
        rules: {
            principals: users,
            validitySeconds: parseDuration(args.validity) / 1_000,
            extensions: args.extensions,
            command: args.command,
            sourceAddresses: resolveList(args.sourceAddresses).apply(listNetworks),
        },
        address,
        maxAbsent: String(args.maxAbsent),
        /** The user for test logins, which verify that a worker trusts an authority. Only mocks can leave it out. */
        user: leading.apply(([user = "mock"]) => user),
        /** The parent path of the authorities' mounts in Vault. Undefined if their keys are in KMS. */
        mounts: args.vault && (args.vault.mounts ?? `ssh-${name}`),
        reconcileSeconds: parseDuration(args.reconcileEvery) / 1_000,
        logRetentionDays,
    };
}

/** Leaves out what Pulumi's usual mocks give no value. */
function resolveList(list: pulumi.Input<pulumi.Input<string>[]>): pulumi.Output<string[]> {
    return withMockFallback(pulumi.output(list), []).apply((items) => items.filter(Boolean));
}
