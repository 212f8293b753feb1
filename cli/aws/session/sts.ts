/**
 * Exchanges a SAML response or an ID token for temporary AWS credentials, in one unsigned call to STS. It does without
 * the SDK, because `portcullis credentials` must start fast.
 */
import { createAgent, type NetworkOptions } from "../../../provider/shared/https/agent";
import { sendHttpRequest, type HttpResponse } from "../../../provider/shared/https/send-request";
import { isPermanentFailure, TransportFailure } from "../../../provider/shared/https/failure";
import { SignInFailed } from "../sign-in/failure";
import { pause } from "../sign-in/pause";
import { unreachableError } from "../sign-in/unreachable";
import type { Credentials } from "./credentials";
import { readXmlElement } from "../../../provider/aws/api/xml-element";
import { isRetryable, explainStsError } from "./sts-response";

/** The parameters of the STS action. The assertion and the token are secret. */
export type AssumeRoleParams =
    | {
          readonly Action: "AssumeRoleWithSAML";
          readonly RoleArn: string;
          readonly PrincipalArn: string;
          readonly SAMLAssertion: string;
      }
    | {
          readonly Action: "AssumeRoleWithWebIdentity";
          readonly RoleArn: string;
          readonly RoleSessionName: string;
          readonly WebIdentityToken: string;
      };

export interface StsCallOptions {
    readonly endpoint: URL;
    readonly network: NetworkOptions;
    readonly signal: AbortSignal;
    /** When the SAML response or ID token was issued, by the identity provider's clock. */
    readonly issued: Date | undefined;
}

/** The timeout of one attempt. All attempts together must end before the calling AWS tool times out. */
const TIMEOUT_MS = 10_000;
const RETRY_PAUSES_MS = [250, 1_000];

/** Returns the credentials, and the time of the response by STS's clock (`serviceTime`). */
export async function assumeRole(
    params: AssumeRoleParams,
    seconds: number,
    options: StsCallOptions,
): Promise<{ readonly credentials: Credentials; readonly serviceTime: Date }> {
    const form = new URLSearchParams({ Version: "2011-06-15", DurationSeconds: `${seconds}`, ...params });
    const response = await postWithRetries(form.toString(), options);
    const serviceTime = new Date(response.headers.date ?? Date.now());
    if (response.status !== 200) {
        const context = { serviceTime, now: new Date(), issued: options.issued, role: params.RoleArn };
        throw explainStsError(response, context);
    }
    const accessKeyId = readXmlElement(response.body, "AccessKeyId");
    const secretAccessKey = readXmlElement(response.body, "SecretAccessKey");
    const sessionToken = readXmlElement(response.body, "SessionToken");
    const expiration = new Date(readXmlElement(response.body, "Expiration") ?? "");
    if (!accessKeyId || !secretAccessKey || !sessionToken || Number.isNaN(expiration.getTime())) {
        throw new SignInFailed(
            "answer",
            `${options.endpoint.host} answered without credentials.`,
            "If AWS_ENDPOINT_URL_STS or AWS_ENDPOINT_URL is set, check that it points to STS.",
        );
    }
    const arn = readXmlElement(response.body, "Arn");
    return { credentials: { accessKeyId, secretAccessKey, sessionToken, expiration, arn }, serviceTime };
}

/** Posts the request, and retries after transient failures. */
async function postWithRetries(
    body: string,
    { endpoint, network, signal }: StsCallOptions,
): Promise<HttpResponse> {
    const agent = createAgent(endpoint, network);
    const headers = { "Content-Type": "application/x-www-form-urlencoded" };
    for (let attempt = 0; ; attempt++) {
        // Undefined on the last attempt.
        const pauseMs = RETRY_PAUSES_MS[attempt];
        try {
            const response = await sendHttpRequest({
                method: "POST",
                url: endpoint,
                headers,
                body,
                agent,
                signal,
                timeoutMs: TIMEOUT_MS,
            });
            if (pauseMs === undefined || !isRetryable(response)) return response;
        } catch (error) {
            signal.throwIfAborted();
            if (!(error instanceof TransportFailure)) throw error;
            if (pauseMs === undefined || isPermanentFailure(error.reason))
                throw unreachableError(error, endpoint);
        }
        await pause(pauseMs, signal);
    }
}
