/** Issues short-lived SSH certificates for a public key, one from each certificate authority (CA) in KMS. */
import { KMS } from "@aws-sdk/client-kms";
import { PortcullisError } from "../../../provider/shared/errors";
import { buildAwsClientOptions } from "../lambda/client-options";
import { signCertificate } from "./certificate";
import { buildCertificateContent, signingRequestSchema } from "./grant";
import { createKmsAuthority } from "./kms-authority";
import type { SignerResponse } from "./signer-response";
import type { SignerSettings } from "./settings";

/**
 * Handles one request to the signer's Lambda function.
 * @param requestId Lambda's request ID, which sshd logs and CloudTrail links to the caller
 * @throws PortcullisError `InvalidInput` for an invalid or forbidden request; KMS's error if no CA can sign
 */
export async function issueCertificates(
    { authorities, table: workersTableName, ...rules }: SignerSettings,
    event: unknown,
    requestId: string,
    now = new Date(),
): Promise<SignerResponse> {
    const request = signingRequestSchema.safeParse(event);
    if (!request.success) {
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "Invalid certificate request. Nothing was signed.",
            remedy: 'Send {"publicKey":"ssh-ed25519 …"}, optionally with principals and validitySeconds.',
        });
    }
    const content = buildCertificateContent(rules, request.data, { keyId: `portcullis ${requestId}`, now });
    const kms = new KMS(buildAwsClientOptions());
    const results = await Promise.allSettled(
        authorities.map(({ keyArn, publicKey }) =>
            signCertificate(content, createKmsAuthority(kms, keyArn, publicKey)),
        ),
    );
    // While a CA is being added or removed, IAM may deny signing with it. One certificate is enough.
    const certificates = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
    const failure = results.find((result) => result.status === "rejected");
    if (failure !== undefined) {
        if (certificates.length === 0) throw failure.reason;
        const error = failure.reason instanceof Error ? failure.reason.name : "unknown error";
        process.stdout.write(`${JSON.stringify({ event: "authority-cannot-sign", error })}\n`);
    }
    // The last CA is the newest. Clients use it to look up the workers (SSH hosts) that trust it.
    return { certificates, authority: authorities.at(-1)?.publicKey ?? "", workers: workersTableName };
}
