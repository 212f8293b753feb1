/**
 * Mocks the Auto Scaling actions that an instance calls: lifecycle hooks and states, health, scale-in protection and
 * termination. moto, the general AWS mock, lacks them. Requests must carry a valid Signature Version 4.
 */
import { createHash, createHmac, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { listen } from "../../../emulators/shared/listening";
import type { RoleCredentials } from "../aws/instance-metadata";

/** An accepted call about an instance's health or termination. `parameters` excludes Action and Version. */
interface ScalingCall {
    readonly action: string;
    readonly parameters: Readonly<Record<string, string>>;
}

export type LifecycleState =
    | "Pending:Wait"
    | "InService"
    | "Terminating"
    | "Terminating:Wait"
    | "Terminating:Proceed";

interface ScalingOptions {
    readonly region: string;
    /** The name of the launch lifecycle hook, which holds an instance until it has joined the Vault cluster. */
    readonly joinHook: string;
    /** The credentials of the roles that may call. */
    readonly credentials: readonly RoleCredentials[];
    /** How long an instance is `Terminating`, while its load balancer drains it. Only then does its hook hold it. */
    readonly drainingMs: number;
    readonly onChange: (instance: string, state: LifecycleState) => void;
}

export interface RunningScaling {
    readonly url: string;
    readonly calls: () => readonly ScalingCall[];
    /** Holds the instance in the launch hook until the instance completes it. Any other instance is in service. */
    readonly hold: (instance: string) => void;
    readonly isHeld: (instance: string) => boolean;
    /** Begins to terminate the instance, unless that has begun. */
    readonly terminate: (instance: string) => void;
    readonly getState: (instance: string) => LifecycleState;
    /** Returns the instances that have set scale-in protection. An instance refresh skips these instances. */
    readonly protectedInstances: () => ReadonlySet<string>;
    /** Returns `<action> <error code>` for each rejected call, oldest first. */
    readonly rejections: () => readonly string[];
    /** Turns a simulated outage on or off. During the outage, every call gets HTTP 500. */
    readonly setOutage: (failing: boolean) => void;
    readonly close: () => Promise<void>;
}

const HOOK_PARAMETERS = ["AutoScalingGroupName", "LifecycleHookName", "InstanceId"];
/** The exact set of parameters that each action requires. */
const REQUIRED_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
    CompleteLifecycleAction: [...HOOK_PARAMETERS, "LifecycleActionResult"],
    RecordLifecycleActionHeartbeat: HOOK_PARAMETERS,
    SetInstanceHealth: ["InstanceId", "HealthStatus", "ShouldRespectGracePeriod"],
    SetInstanceProtection: ["AutoScalingGroupName", "InstanceIds.member.1", "ProtectedFromScaleIn"],
    TerminateInstanceInAutoScalingGroup: ["InstanceId", "ShouldDecrementDesiredCapacity"],
};

export async function startAutoScaling(options: ScalingOptions): Promise<RunningScaling> {
    const calls: ScalingCall[] = [];
    const rejections: string[] = [];
    const states = new Map<string, LifecycleState>();
    const timers: NodeJS.Timeout[] = [];
    const protectedInstances = new Set<string>();
    let isDown = false;
    const getState = (instance: string): LifecycleState => states.get(instance) ?? "InService";
    const enter = (instance: string, state: LifecycleState): void => {
        states.set(instance, state);
        options.onChange(instance, state);
    };
    const terminate = (instance: string): void => {
        if (getState(instance).startsWith("Terminating")) return;
        enter(instance, "Terminating");
        timers.push(setTimeout(enter, options.drainingMs, instance, "Terminating:Wait"));
    };
    /** Returns the response's content, or undefined if the instance is not in a state for the action. */
    const perform = (action: string, parameters: ScalingCall["parameters"]): string | undefined => {
        if (action === "DescribeAutoScalingInstances")
            return describeInstances(Object.values(parameters), getState);
        const instance = parameters.InstanceId ?? parameters["InstanceIds.member.1"] ?? "";
        const state = getState(instance);
        if (parameters.LifecycleHookName === options.joinHook) {
            if (state !== "Pending:Wait") return undefined;
            enter(instance, "InService");
        } else if (action === "SetInstanceProtection") {
            if (state !== "InService") return undefined;
            if (parameters.ProtectedFromScaleIn === "true") protectedInstances.add(instance);
            else protectedInstances.delete(instance);
        } else {
            if ("LifecycleHookName" in parameters && state !== "Terminating:Wait") return undefined;
            calls.push({ action, parameters });
            if (action === "CompleteLifecycleAction") enter(instance, "Terminating:Proceed");
            if (action === "TerminateInstanceInAutoScalingGroup") terminate(instance);
        }
        return "";
    };
    const server = createServer((request, response) => {
        let body = "";
        request.setEncoding("utf8").on("data", (text: string) => (body += text));
        request.on("end", () => {
            const form = Object.fromEntries(new URLSearchParams(body));
            const { Action: action = "", Version, ...parameters } = form;
            const errorCode = isDown
                ? "InternalFailure"
                : (checkSignature(request, body, options) ?? checkParameters(action, Version, parameters));
            const respond = (status: number, xml: string): void =>
                void response.writeHead(status, { "Content-Type": "text/xml" }).end(xml);
            if (errorCode !== undefined) {
                rejections.push(`${action} ${errorCode}`);
                respond(isDown ? 500 : 403, formatError(errorCode));
                return;
            }
            const content = perform(action, parameters);
            if (content === undefined) respond(400, formatError("ValidationError"));
            else respond(200, `<${action}Response>${content}</${action}Response>`);
        });
    });
    const { port, close } = await listen(server);
    return {
        url: `http://127.0.0.1:${port}`,
        calls: () => calls,
        hold: (instance) => void states.set(instance, "Pending:Wait"),
        isHeld: (instance) => getState(instance) === "Pending:Wait",
        terminate,
        getState,
        protectedInstances: () => protectedInstances,
        rejections: () => rejections,
        setOutage: (isOutage) => void (isDown = isOutage),
        close: () => {
            for (const timer of timers) clearTimeout(timer);
            return close();
        },
    };
}

function describeInstances(ids: readonly string[], getState: RunningScaling["getState"]): string {
    const members = ids.map(
        (id) =>
            `<member><InstanceId>${id}</InstanceId><LifecycleState>${getState(id)}</LifecycleState></member>`,
    );
    return `<DescribeAutoScalingInstancesResult><AutoScalingInstances>${members.join("")}</AutoScalingInstances></DescribeAutoScalingInstancesResult>`;
}

function formatError(code: string): string {
    return `<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`;
}

/** Returns an AWS error code, or undefined if the action is known and has exactly its required parameters. */
function checkParameters(action: string, version: unknown, parameters: object): string | undefined {
    const required =
        action === "DescribeAutoScalingInstances"
            ? Object.keys(parameters).map((_, index) => `InstanceIds.member.${index + 1}`)
            : REQUIRED_PARAMETERS[action];
    if (required === undefined || version !== "2011-01-01") return "InvalidAction";
    const isExact = required.toSorted().join() === Object.keys(parameters).toSorted().join();
    return isExact ? undefined : "ValidationError";
}

/** Verifies the request's Signature Version 4. Returns an AWS error code, or undefined if the signature is valid. */
function checkSignature(
    { method, url, headers }: IncomingMessage,
    body: string,
    { region, credentials }: ScalingOptions,
): string | undefined {
    const header = (name: string): string => {
        const value = headers[name];
        return typeof value === "string" ? value : "";
    };
    const pattern =
        /^AWS4-HMAC-SHA256 Credential=(\w+)\/(\d{8})\/([\w-]+)\/(\w+)\/aws4_request, SignedHeaders=([\w;-]+), Signature=([0-9a-f]{64})$/;
    const [, keyId, day = "", signedRegion, service, signedHeaders = "", signature = ""] =
        pattern.exec(header("authorization")) ?? [];
    const role = credentials.find(({ accessKeyId }) => accessKeyId === keyId);
    if (role === undefined) return "InvalidClientTokenId";
    if (header("x-amz-security-token") !== role.token) return "InvalidClientTokenId";
    const timestamp = header("x-amz-date");
    const signedAt = Date.parse(
        timestamp.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, "$1-$2-$3T$4:$5:$6Z"),
    );
    // The comparison is negated so that a malformed timestamp (NaN) is rejected too.
    if (!(Math.abs(Date.now() - signedAt) < 300_000) || !timestamp.startsWith(day)) return "RequestExpired";
    const headerNames = signedHeaders.split(";");
    const scope = [day, region, "autoscaling", "aws4_request"];
    const hasRequiredHeaders =
        ["host", "x-amz-date", "x-amz-security-token"].every((name) => headerNames.includes(name)) &&
        headerNames.toSorted().join(";") === signedHeaders;
    if (signedRegion !== region || service !== "autoscaling" || !hasRequiredHeaders)
        return "SignatureDoesNotMatch";
    const canonicalRequest = [
        ...[method, url, ""],
        ...headerNames.map((name) => `${name}:${header(name)}`),
        ...["", signedHeaders, sha256Hex(body)],
    ].join("\n");
    const signingKey = scope.reduce<Buffer | string>(
        (secret, part) => createHmac("sha256", secret).update(part).digest(),
        `AWS4${role.secretAccessKey}`,
    );
    const expected = createHmac("sha256", signingKey)
        .update(["AWS4-HMAC-SHA256", timestamp, scope.join("/"), sha256Hex(canonicalRequest)].join("\n"))
        .digest();
    return timingSafeEqual(expected, Buffer.from(signature, "hex")) ? undefined : "SignatureDoesNotMatch";
}

function sha256Hex(text: string): string {
    return createHash("sha256").update(text).digest("hex");
}
