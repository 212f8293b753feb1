/** Implements VaultInitialization's argument `development`: the administrator's key is an input, and no share is kept. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { z } from "zod";
import { isKnown } from "../../engine/inputs";
import { UNKNOWN, type CheckFailure, type Context, type Planned } from "../../engine/resource";
import type { ClientIdentity } from "../client/client";
import type { VaultAccess } from "../client/connect";
import { toReadablePem } from "../../pki/x509/file-formats";
import { quoteArgument } from "../../shared/text/naming";

export const developmentSchema = z.strictObject({
    certificatePem: z.string().transform(toReadablePem),
    privateKeyPem: z.string(),
});

export const DEVELOPMENT_RECOVERY = "There are no recovery shares: run `pulumi destroy`, then `pulumi up`.";

interface Inputs extends Partial<Record<"nodes" | "adopt" | "pgpKeys" | "secretsManager", unknown>> {
    readonly development?: Planned<ClientIdentity> | undefined;
}

/** Keeps `development` away from anything that may hold real data. */
export function validateDevelopment(inputs: Inputs): readonly CheckFailure[] {
    const { development, nodes, adopt } = inputs;
    if (development === undefined) return [];
    const isSet = (value: unknown): boolean => value !== undefined && value !== UNKNOWN;
    const problems = [
        isSet(nodes) &&
            nodes !== 1 &&
            `Needs a single node: set ${quoteArgument("nodes", "1")}, or remove ${quoteArgument("development")}.`,
        adopt === true &&
            `Cannot take over an existing cluster: remove either ${quoteArgument("development")} or ${quoteArgument("adopt")}.`,
        (isSet(inputs.pgpKeys) || isSet(inputs.secretsManager)) &&
            `A development server discards the recovery shares: remove either ${quoteArgument("development")}, or ${quoteArgument("pgpKeys")} and ${quoteArgument("secretsManager")}.`,
        isKnown<ClientIdentity>(development) &&
            !isKeyPair(development) &&
            "Give an administrator's certificate and its unencrypted private key, both PEM.",
    ];
    return problems.flatMap((reason) => (reason === false ? [] : { property: "development", reason }));
}

function isKeyPair({ certificatePem, privateKeyPem }: ClientIdentity): boolean {
    try {
        return new X509Certificate(certificatePem).checkPrivateKey(createPrivateKey(privateKeyPem));
    } catch {
        return false;
    }
}

/** Returns a context that signs in with the certificate in `development`, if that is set, instead of this machine's. */
export function withDevelopmentIdentity(
    context: Context<VaultAccess>,
    { development: identity }: Inputs,
): Context<VaultAccess> {
    if (identity === undefined || !isKnown<ClientIdentity>(identity)) return context;
    const { client } = context;
    const open: VaultAccess["open"] = (target, options) => client.open(target, options, identity);
    return { ...context, client: { ...client, identity, open } };
}
