/** Calls AWS with the SDK's clients, each loaded at its first call, and turns their errors into ones with a remedy. */
import type * as Sts from "@aws-sdk/client-sts";
import type * as Iam from "@aws-sdk/client-iam";
import type * as Ec2 from "@aws-sdk/client-ec2";
import type * as AutoScaling from "@aws-sdk/client-auto-scaling";
import type * as LoadBalancing from "@aws-sdk/client-elastic-load-balancing-v2";
import type * as CloudHsm from "@aws-sdk/client-cloudhsm-v2";
import type * as Kms from "@aws-sdk/client-kms";
import type * as SecretsManager from "@aws-sdk/client-secrets-manager";
import type * as Lambda from "@aws-sdk/client-lambda";
import type * as S3 from "@aws-sdk/client-s3";
import pLimit from "p-limit";
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import {
    awsClientSettings,
    describeAwsError,
    explainAwsFailure,
    isThrottled,
} from "../../shared/https/aws-client";
import { readBody } from "../../shared/https/send-request";
import { collectXml } from "./xml-answer";

/** By the prefix of their IAM actions. */
interface Sdks {
    sts: typeof Sts;
    iam: typeof Iam;
    ec2: typeof Ec2;
    autoscaling: typeof AutoScaling;
    elasticloadbalancing: typeof LoadBalancing;
    kms: typeof Kms;
    secretsmanager: typeof SecretsManager;
    lambda: typeof Lambda;
    s3: typeof S3;
    cloudhsm: typeof CloudHsm;
}
type Service = keyof Sdks;
type Sdk<S extends Service> = Sdks[S];

/** The build ships only the commands whose names the sources have in quotes. */
const SERVICES: Record<Service, { client: string; isXml: boolean; load: () => Promise<object> }> = {
    sts: { client: "STSClient", isXml: true, load: () => import("@aws-sdk/client-sts") },
    iam: { client: "IAMClient", isXml: true, load: () => import("@aws-sdk/client-iam") },
    ec2: { client: "EC2Client", isXml: true, load: () => import("@aws-sdk/client-ec2") },
    autoscaling: {
        client: "AutoScalingClient",
        isXml: true,
        load: () => import("@aws-sdk/client-auto-scaling"),
    },
    elasticloadbalancing: {
        client: "ElasticLoadBalancingV2Client",
        isXml: true,
        load: () => import("@aws-sdk/client-elastic-load-balancing-v2"),
    },
    cloudhsm: { client: "CloudHSMV2Client", isXml: false, load: () => import("@aws-sdk/client-cloudhsm-v2") },
    kms: { client: "KMSClient", isXml: false, load: () => import("@aws-sdk/client-kms") },
    lambda: { client: "LambdaClient", isXml: false, load: () => import("@aws-sdk/client-lambda") },
    s3: { client: "S3Client", isXml: false, load: () => import("@aws-sdk/client-s3") },
    secretsmanager: {
        client: "SecretsManagerClient",
        isXml: false,
        load: () => import("@aws-sdk/client-secrets-manager"),
    },
};

type Action<S extends Service> = keyof Sdk<S> extends infer Name
    ? Name extends `${infer A}Command`
        ? A
        : never
    : never;
/** The input and output of an action, from its command's class. */
type Shapes<S extends Service, A extends string> = Sdk<S>[`${A}Command` & keyof Sdk<S>] extends new (
    input: never,
) => {
    input: infer Input;
    resolveMiddleware(...args: never[]): (args: never) => Promise<{ output: infer Output }>;
}
    ? { input: Input; output: Output }
    : never;

export interface AwsApi {
    readonly region: string;
    /** The host to which each service's last call went. */
    readonly hosts?: Readonly<Partial<Record<Service, string | undefined>>>;
    /** Returns undefined if the object does not exist. @throws PortcullisError on any other failure */
    call<S extends Service, A extends Action<S> & string>(
        service: S,
        action: A,
        input: Shapes<S, A>["input"],
    ): Promise<Shapes<S, A>["output"] | undefined>;
}

export interface AwsOptions extends Pick<Sts.STSClientConfig, "credentials" | "profile" | "maxAttempts"> {
    /** URLs by service. They take precedence over the environment. */
    readonly endpoints?: Readonly<Partial<Record<Service, string | undefined>>>;
    readonly signal?: AbortSignal;
    /** Called whenever AWS has served, refused or throttled an attempt of a call. */
    readonly onAnswer?: (isThrottled: boolean) => void;
}

export const AWS_TIMEOUTS = { connectionTimeout: 5_000, requestTimeout: 20_000, socketTimeout: 20_000 };
/** For each service. The SDK slows down only the calls that start after the first one was throttled. */
const MAX_CONCURRENT_CALLS = 8;
/** Not a bare "NotFound", which the SDK makes up for any server's 404. */
const NOT_FOUND_CODE = /^NoSuch(Entity|Bucket)|.NotFound$|NotFoundException$/;

const requestSchema = z.object({ headers: z.object({ host: z.string() }) });
/** An error for which a server has answered. The SDK gives a `$fault` to those that it could read. */
const answeredSchema = z.object({
    name: z.string(),
    Code: z.string().optional(),
    $fault: z.string().optional(),
    $metadata: z.object({ httpStatusCode: z.number() }),
});

/** AWS answered a call with an error. Leaves out AWS's message, which quotes the session token if the signature is wrong. */
export class AwsRefusal extends PortcullisError {
    /** AWS's error code, such as "AccessDenied". */
    public readonly awsCode: string;

    constructor(call: string, awsCode: string, status: number) {
        const otherRemedy =
            status >= 500
                ? "Run again in a minute."
                : "Check that this machine's AWS credentials are still valid, and run again.";
        super({
            code: "ServiceError",
            problem: `AWS refused ${call} (${awsCode.slice(0, 80)}).`,
            remedy: /AccessDenied|Unauthorized/.test(awsCode) ? `Grant this role ${call}.` : otherRemedy,
        });
        this.awsCode = awsCode;
    }
}

export function createAwsApi(
    region: string,
    { endpoints, signal, onAnswer, ...config }: AwsOptions = {},
): AwsApi {
    const hosts: Partial<Record<Service, string | undefined>> = {};
    const connect = async (service: Service) => {
        const { client: clientName, isXml, load } = SERVICES[service];
        const [sdk, endpoint] = [await load(), endpoints?.[service]];
        // The casts are safe: all clients take these options, and the type of `call` pairs each command with its input.
        const Client = Reflect.get(sdk, clientName) as typeof Sts.STSClient;
        const getCommand = (action: string) =>
            Reflect.get(sdk, `${action}Command`) as new (input: unknown) => Sts.GetCallerIdentityCommand;
        const client = new Client({
            ...awsClientSettings(AWS_TIMEOUTS),
            region,
            retryMode: "adaptive",
            maxAttempts: 8,
            streamCollector: isXml ? collectXml : readBody,
            ...(endpoint !== undefined && { endpoint }),
            ...config,
        });
        // At this step and priority, a middleware runs within the SDK's loop of retries.
        client.middlewareStack.add(
            (next) => async (args) => {
                hosts[service] = requestSchema.safeParse(args.request).data?.headers.host;
                const result = await next(args).catch((error: unknown) => {
                    if (answeredSchema.safeParse(error).data?.$fault === "client" || isThrottled(error))
                        onAnswer?.(isThrottled(error));
                    throw error;
                });
                onAnswer?.(false);
                return result;
            },
            { step: "finalizeRequest", priority: "low" },
        );
        const limit = pLimit(MAX_CONCURRENT_CALLS);
        return (action: string, input: unknown): Promise<object> =>
            limit(() => client.send(new (getCommand(action))(input), { abortSignal: signal }));
    };
    const senders: Partial<Record<Service, ReturnType<typeof connect>>> = {};
    return {
        region,
        hosts,
        async call(service: Service, action: string, input: unknown) {
            try {
                const send = await (senders[service] ??= connect(service));
                const output = await send(action, input);
                // The SDK reads any server's `{}` as "nothing there", and adds only `$metadata`.
                if (SERVICES[service].isXml || Object.keys(output).length > 1) return output;
            } catch (error) {
                const failure = explainCallError(`${service}:${action}`, error, hosts[service]);
                if (failure instanceof AwsRefusal && NOT_FOUND_CODE.test(failure.awsCode)) return undefined;
                throw failure;
            }
            throw foreignAnswerError(`${service}:${action}`, "none of the expected fields", hosts[service]);
        },
    };
}

function explainCallError(call: string, error: unknown, host: string | undefined): PortcullisError {
    if (error instanceof PortcullisError) return error;
    const explanation = explainAwsFailure(error);
    const answer = answeredSchema.safeParse(error).data;
    if (explanation === undefined && answer !== undefined) {
        const status = answer.$metadata.httpStatusCode;
        if (answer.$fault !== undefined) return new AwsRefusal(call, answer.Code ?? answer.name, status);
        if (status >= 500) return new AwsRefusal(call, `HTTP ${status}`, status);
        return foreignAnswerError(call, `a body in another format (HTTP ${status})`, host);
    }
    const { why, remedy } = explanation ?? {
        why: describeAwsError(error),
        remedy: "Check this machine's AWS credentials, and that it can reach AWS.",
    };
    return new PortcullisError({ code: "Unreachable", problem: `Cannot call ${call} (${why}).`, remedy });
}

export function foreignAnswerError(
    call: string,
    response = "incomplete data",
    host = "the server",
): PortcullisError {
    const remedy = "Check AWS_ENDPOINT_URL, and that no proxy answers in place of AWS.";
    return new PortcullisError({
        code: "ServiceError",
        problem: `The answer to ${call} is not AWS's: ${host} sent ${response}.`,
        remedy,
    });
}
