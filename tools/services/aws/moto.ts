/** Installs moto, an AWS mock, and runs it on loopback, optionally with IAM policies enforced. */
import { join } from "node:path";
import { installPythonPackage } from "../shared/python";
import { findFreePorts, startServer, type RunningServer } from "../shared/server";

const PATCHED_SERVER = join(__dirname, "moto_resources.py");

/** The Python interpreter that has moto installed. */
export interface Moto {
    readonly python: string;
}

export interface StartMotoOptions {
    /** How many initial calls moto allows, for setup, before it enforces IAM policies. Default: never enforce. */
    readonly enforceAfter?: number;
    /** Whether to run moto with the patches that make policies match on resource ARNs. Default: false. */
    readonly checksResourceArns?: boolean;
    /** An access key that is exempt from policies. Requires `checksResourceArns`. */
    readonly administratorKeyId?: string;
    /** Whether to load the AWS managed policies. Default: false. */
    readonly hasManagedPolicies?: boolean;
    /** A file to which moto's recorder writes every call. */
    readonly recordTo?: string;
    /** Default: a free port. */
    readonly port?: number;
}

export interface RunningMoto extends RunningServer {
    /** `http://127.0.0.1:<port>`, the endpoint of every service. */
    readonly url: string;
}

const MOTO_VERSION = "5.2.5";

/** Installs moto unless it is cached. Returns its interpreter, or the reason why it is missing. */
export async function findMoto(): Promise<Moto | { readonly missing: string }> {
    return installPythonPackage("moto", MOTO_VERSION, {
        extras: ["server", "autoscaling", "ec2", "elbv2", "iam", "kms", "secretsmanager", "ssm", "sts"],
    });
}

/** Starts moto with an empty account. */
export async function startMoto({ python }: Moto, options: StartMotoOptions = {}): Promise<RunningMoto> {
    const { administratorKeyId, enforceAfter, recordTo } = options;
    const port = options.port ?? (await findFreePorts(1))[0] ?? 0;
    const url = `http://127.0.0.1:${port}`;
    const entryPoint = options.checksResourceArns === true ? ["-B", PATCHED_SERVER] : ["-m", "moto.server"];
    const server = await startServer({
        command: python,
        args: [...entryPoint, "-H", "127.0.0.1", "-p", port.toString()],
        environment: {
            // No test uses the default AMIs, and loading them takes half a second.
            MOTO_EC2_LOAD_DEFAULT_AMIS: "false",
            MOTO_IAM_LOAD_MANAGED_POLICIES: String(options.hasManagedPolicies ?? false),
            ...(administratorKeyId !== undefined && { ADMINISTRATOR_KEY_ID: administratorKeyId }),
            ...(enforceAfter !== undefined && { INITIAL_NO_AUTH_ACTION_COUNT: String(enforceAfter) }),
            ...(recordTo !== undefined && {
                MOTO_ENABLE_RECORDING: "true",
                MOTO_RECORDER_FILEPATH: recordTo,
            }),
        },
        isReady: async () => (await fetch(`${url}/moto-api/data.json`)).ok,
    });
    return { ...server, url };
}

/** Enforces IAM policies on all further calls. */
export async function enforcePolicies({ url }: Pick<RunningMoto, "url">): Promise<void> {
    const response = await fetch(`${url}/moto-api/reset-auth`, { method: "POST", body: "0" });
    if (!response.ok) throw new Error(`moto's reset-auth: HTTP ${response.status}`);
}
