/** The sessions of nodes and jobs, and whether the declared policies of their role, key and bucket allow a call. */
import { randomBytes } from "node:crypto";
import { z } from "zod";
import { evaluateTrustPolicy, parseTrustPolicy } from "../../../../../emulators/aws/sts/trust-policy";
import type { RoleCredentials } from "../../../../../tools/services/aws/instance-metadata";
import {
    errorResponse,
    type AwsResponse,
    type AwsCall,
    type Handler,
    type Handlers,
} from "../../../../../tools/services/aws/mock/calls";
import { CREDENTIALS, REGION } from "../../../../../tools/services/aws/moto-calls";
import { simulate, type Attempt, type Simulator, type Verdict } from "../../../../oracles/aws/iam-simulate";
import { ACCOUNT, type Account } from "./account";
import { success } from "./xml";

type Request = Pick<Attempt, "action" | "resource" | "context">;

/** The region that a call is for. */
export interface Scope {
    readonly account: Account;
    readonly groupArn: string;
}

const claimsSchema = z.object({ iss: z.string(), sub: z.string(), aud: z.array(z.string()) });
const bodySchema = z
    .object({
        KeyId: z.string(),
        CiphertextBlob: z.string(),
        SecretId: z.string(),
        logGroupName: z.string(),
        logStreamName: z.string(),
    })
    .partial();
const SERVICES = [
    "autoscaling",
    "ec2",
    "elasticloadbalancing",
    "iam",
    "kms",
    "logs",
    "route53",
    "s3",
    "secretsmanager",
    "ssm",
    "sts",
];
/** moto begins a ciphertext with the id of its key. */
const KEY_ID_LENGTH = 36;

export class Rights {
    /** Each call that was denied, as role, action and resource. */
    readonly denied: string[] = [];
    readonly #roles = new Map<string, string>();
    readonly #verdicts = new Map<string, Promise<boolean>>();
    /** By the whole attempt, with its policies. Each simulation starts a process, and most changes alter no policy. */
    readonly #simulations = new Map<string, Promise<readonly Verdict[]>>();

    constructor(
        private readonly simulator: Simulator,
        private readonly findScope: (region: string) => Scope,
    ) {}

    startSession(role: string): RoleCredentials {
        const accessKeyId = `ASIA${randomBytes(8).toString("hex").toUpperCase()}`;
        this.#roles.set(accessKeyId, role);
        const [secretAccessKey, token] = [randomBytes(20).toString("hex"), randomBytes(20).toString("hex")];
        return { role, accessKeyId, secretAccessKey, token };
    }

    /** To be called when policies may have changed. */
    clearCache(): void {
        this.#verdicts.clear();
    }

    /** Passes on the calls of the administrator, and those that are allowed. Signatures are not verified. */
    handlers(): Handlers {
        const guard: Handler = async (call, next) =>
            call.accessKeyId === CREDENTIALS.AWS_ACCESS_KEY_ID
                ? next()
                : ((await this.#refusalOf(call)) ?? next());
        return {
            ...Object.fromEntries(SERVICES.map((service) => [`${service}:*`, guard])),
            ":AssumeRoleWithWebIdentity": (call) => this.#assumeRole(call),
        };
    }

    async #refusalOf(call: AwsCall): Promise<AwsResponse | undefined> {
        const role = this.#roles.get(call.accessKeyId);
        if (role === undefined)
            return errorResponse(call, "InvalidClientTokenId", "The access key is unknown.", 403);
        const scope = this.findScope(call.region ?? REGION);
        const request = await resolveSecretName(scope.account, requestOf(call, scope));
        const key = JSON.stringify([role, request]);
        const verdict = this.#verdicts.get(key) ?? this.#isAllowed(scope.account, role, request);
        this.#verdicts.set(key, verdict);
        if (await verdict) return undefined;
        const denial = `${role} may not ${request.action} on ${request.resource}`;
        this.denied.push(denial);
        return errorResponse(call, "AccessDenied", denial, 403);
    }

    async #assumeRole(call: AwsCall): Promise<AwsResponse> {
        const role = call.form.RoleArn?.split("/").at(-1) ?? "";
        const [, payload = ""] = call.form.WebIdentityToken?.split(".") ?? [];
        const { iss, sub, aud } = claimsSchema.parse(
            JSON.parse(Buffer.from(payload, "base64url").toString()),
        );
        const issuer = iss.replace("https://", "");
        // The call is unsigned, so its region is unknown. IAM is in us-east-1, which no test switches off.
        const policy = await this.findScope("us-east-1").account.trustPolicy(role);
        const { allowed } = evaluateTrustPolicy(parseTrustPolicy(policy), {
            provider: `arn:aws:iam::${ACCOUNT}:oidc-provider/${issuer}`,
            action: "sts:AssumeRoleWithWebIdentity",
            context: new Map([
                [`${issuer}:aud`.toLowerCase(), aud],
                [`${issuer}:sub`.toLowerCase(), [sub]],
            ]),
        });
        if (!allowed) {
            this.denied.push(`${sub} may not assume ${role}`);
            return errorResponse(
                call,
                "AccessDenied",
                "Not authorized to perform sts:AssumeRoleWithWebIdentity",
                403,
            );
        }
        const { accessKeyId, secretAccessKey, token } = this.startSession(role);
        return success(call, {
            Credentials: {
                AccessKeyId: accessKeyId,
                SecretAccessKey: secretAccessKey,
                SessionToken: token,
                Expiration: new Date(Date.now() + 3_600_000),
            },
        });
    }

    async #isAllowed(account: Account, role: string, request: Request): Promise<boolean> {
        if (request.action === "sts:GetCallerIdentity") return true;
        const principal = `arn:aws:iam::${ACCOUNT}:role/${role}`;
        const tags = (await account.roleTags(role)).map(
            ({ Key, Value }) => [`aws:PrincipalTag/${Key}`, Value] as const,
        );
        const resourcePolicy = await readResourcePolicy(account, request.resource);
        const attempt: Attempt = {
            ...request,
            principal,
            context: { ...request.context, ...Object.fromEntries(tags), "aws:PrincipalArn": principal },
            identityPolicy: await account.rolePolicy(role),
            ...(resourcePolicy && { resourcePolicy }),
        };
        const key = JSON.stringify(attempt);
        const simulation = this.#simulations.get(key) ?? simulate(this.simulator, [attempt]);
        this.#simulations.set(key, simulation);
        const [verdict] = await simulation;
        if (verdict?.startsWith("no such attempt") === true) throw new Error(verdict);
        return verdict === "Allowed";
    }
}

async function readResourcePolicy(account: Account, arn: string): Promise<object | undefined> {
    const [, , service, , , path = ""] = arn.split(":");
    if (service === "kms") return account.keyPolicy(arn);
    return service === "s3" ? account.bucketPolicy(path.split("/")[0] ?? "") : undefined;
}

/** AWS authorises a call that gives a secret's name against that secret's ARN. */
async function resolveSecretName(account: Account, request: Request): Promise<Request> {
    const { action, resource } = request;
    if (!action.startsWith("secretsmanager:") || resource.startsWith("arn:")) return request;
    return { ...request, resource: await account.secretArn(resource).catch(() => resource) };
}

function requestOf(call: AwsCall, { account: { region }, groupArn }: Scope): Request {
    if (call.service === "s3") return s3RequestOf(call);
    const {
        KeyId,
        CiphertextBlob = "",
        SecretId = "",
        logGroupName = "",
        logStreamName = "",
    } = bodySchema.parse("Action" in call.form ? {} : JSON.parse(call.body.toString()));
    const key = KeyId ?? Buffer.from(CiphertextBlob, "base64").subarray(0, KEY_ID_LENGTH).toString();
    const resources: Record<string, string> = {
        kms: key.startsWith("arn:") ? key : `arn:aws:kms:${region}:${ACCOUNT}:key/${key}`,
        logs: `arn:aws:logs:${region}:${ACCOUNT}:log-group:${logGroupName}:log-stream:${logStreamName}`,
        secretsmanager: SecretId,
        autoscaling: groupArn,
    };
    return {
        action: `${call.service}:${call.action}`,
        resource: resources[call.service] ?? "*",
        context: {},
    };
}

function s3RequestOf({ action: method, path: target }: AwsCall): Request {
    const url = new URL(target, "https://s3");
    const path = decodeURIComponent(url.pathname).replace(/^\/|\/$/g, "");
    const context = { "aws:SecureTransport": "true", "s3:TlsVersion": "1.3" };
    const resource = `arn:aws:s3:::${path}`;
    if (!path.includes("/")) {
        const prefix = url.searchParams.get("prefix");
        return {
            action: "s3:ListBucket",
            resource,
            context: { ...context, ...(prefix !== null && { "s3:prefix": prefix }) },
        };
    }
    const deletion = url.searchParams.has("uploadId") ? "AbortMultipartUpload" : "DeleteObject";
    const action =
        method === "DELETE" ? deletion : ["GET", "HEAD"].includes(method) ? "GetObject" : "PutObject";
    return { action: `s3:${action}`, resource, context };
}
