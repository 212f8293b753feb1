/** The official AWS SDK for Python, which comes with moto, with one role's or user's credentials. */
import { join } from "node:path";
import { REGION } from "../../../tools/services/aws/moto-calls";
import { PythonLines } from "../shared/python-lines";

export interface AwsCredentials {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly token?: string;
}

export interface AwsCall {
    /** As the SDK calls it: "secretsmanager". */
    readonly service: string;
    /** In the SDK's form: "get_secret_value". */
    readonly operation: string;
    readonly parameters?: Readonly<Record<string, unknown>>;
    /** Default: `REGION`. */
    readonly region?: string;
}

/** What became of a call: "ok", or the code of its error. */
export interface AwsResult {
    readonly code: string;
    readonly answer?: Readonly<Record<string, unknown>>;
}

/** The results of the calls, in their order. */
export async function callAws(
    python: string,
    endpoint: string,
    { accessKeyId, secretAccessKey, token }: AwsCredentials,
    calls: readonly AwsCall[],
): Promise<readonly AwsResult[]> {
    const credentials = {
        aws_access_key_id: accessKeyId,
        aws_secret_access_key: secretAccessKey,
        ...(token !== undefined && { aws_session_token: token }),
    };
    const line = await sdkProcess(python).ask(JSON.stringify({ endpoint, credentials, calls }));
    const answer = JSON.parse(line) as AwsResult[] | { readonly error: string }; // boto.py prints nothing else
    if ("error" in answer) throw new Error(answer.error);
    return answer;
}

/** One process for all calls by the same Python: loading the SDK takes longer than any call. */
const processes = new Map<string, PythonLines>();

function sdkProcess(python: string): PythonLines {
    const known = processes.get(python);
    if (known?.over === false) return known;
    const started = new PythonLines(python, join(__dirname, "boto.py"), {
        AWS_DEFAULT_REGION: REGION,
        AWS_EC2_METADATA_DISABLED: "true",
        PYTHONWARNINGS: "ignore",
    });
    processes.set(python, started);
    return started;
}
