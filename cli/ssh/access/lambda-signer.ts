/** Generates a temporary SSH key, and gets certificates for it from the signer (SshCertificates' Lambda function). */
import { z } from "zod";
import { PortcullisError } from "../../../provider/shared/errors";
import { describeAwsError, explainAwsFailure } from "../../../provider/shared/https/aws-client";
import { tryParseJson } from "../../../provider/shared/json";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { buildAwsClientOptions } from "../../../workloads/ssh/lambda/client-options";
import { signerResponseSchema } from "../../../workloads/ssh/certificates/signer-response";
import { createCertifiedKey } from "../../../workloads/ssh/certificates/certified-key";
import type { KeySource } from "./secret";
import { SIGN_IN_REMEDIES } from "./sign-in-remedies";

const SIGNER_ARN_PATTERN = /^arn:aws[a-z-]*:lambda:([a-z0-9-]+):\d{12}:function:[\w-]+$/;

/** Lambda's response when the function has failed. */
const functionErrorSchema = z.object({ errorMessage: z.string() });

const DEFAULT_REMEDY = "Check that this machine can reach AWS Lambda, and try again.";
/** Remedies for specific AWS errors, by error name. */
const REMEDIES: Readonly<Record<string, string>> = {
    ResourceNotFoundException:
        "Use the stack's current `signer` output: the ARN changes when SshCertificates is replaced.",
    AccessDeniedException:
        "Add this machine's role to the `callers` of SshCertificates, or attach the output `callPolicy` to that role.",
    CredentialsProviderError:
        "Sign in to AWS first, or run this on a machine whose role is in the `callers` of SshCertificates.",
    ...SIGN_IN_REMEDIES,
};

/** Checks whether `id` is the ARN of a signer. Any other id refers to an SSH key in Secrets Manager. */
export function isSignerArn(id: string): boolean {
    return SIGNER_ARN_PATTERN.test(id);
}

/** Returns a source that creates a new key and certificates on every read. It has no rotation schedule. */
export async function openLambdaSigner(arn: string): Promise<KeySource> {
    const sdk = await import("@aws-sdk/client-lambda");
    const region = SIGNER_ARN_PATTERN.exec(arn)?.[1];
    const client = new sdk.LambdaClient(buildAwsClientOptions(region));
    const requestCertificates = async (publicKey: string): Promise<unknown> => {
        const payload = Buffer.from(JSON.stringify({ publicKey }));
        const command = new sdk.InvokeCommand({ FunctionName: arn, Payload: payload });
        const { Payload = new Uint8Array() } = await client.send(command).catch((error: unknown) => {
            const errorName = error instanceof Error ? error.name : "unknown error";
            const { why, remedy } = explainAwsFailure(error) ?? {
                why: describeAwsError(error),
                remedy: REMEDIES[errorName] ?? DEFAULT_REMEDY,
            };
            throw signingError(arn, why, remedy, error);
        });
        return tryParseJson(Buffer.from(Payload).toString());
    };
    return {
        region,
        readRotation: () => Promise.resolve(undefined),
        read: () =>
            createCertifiedKey(async (publicKey) => {
                const response = await requestCertificates(publicKey);
                const signed = signerResponseSchema.safeParse(response);
                if (!signed.success) {
                    const failure = functionErrorSchema.safeParse(response).data;
                    const why = toShortLine(failure?.errorMessage ?? "its response contains no certificate");
                    throw signingError(
                        arn,
                        why,
                        "Check the function's log. Right after `pulumi up`, try again.",
                    );
                }
                // `workers` is the name of the DynamoDB table of SSH hosts. Hosts are looked up there by the key that they
                // trust. With certificates, that key is the CA's, so `publicKey` is not the public half of `privateKey`.
                const { authority, certificates, workers } = signed.data;
                return { publicKey: authority, certificates, workers };
            }),
    };
}

function signingError(arn: string, why: string, remedy: string, cause?: unknown): PortcullisError {
    const problem = `${arn} did not issue a certificate (${why}).`;
    return new PortcullisError({ code: "ServiceError", problem, remedy, cause });
}
