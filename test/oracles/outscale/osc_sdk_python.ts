/** The official Python SDK of OUTSCALE (osc-sdk-python on PyPI), configured by a profile file alone. */
import { join } from "node:path";
import type { ClientProcess } from "./osc_cli";
import { lastLine, runPython } from "../../../tools/services/shared/python";
import { PythonLines } from "../shared/python-lines";

const CALL = `
import sys, requests
from osc_sdk_python import Gateway
_, profile, call = sys.argv
with Gateway(profile=profile, max_retries=0) as gateway:
    try:
        getattr(gateway, call)()
        print("200")
    except requests.HTTPError as error:
        print(f"{error.response.status_code}/{error.response.json()['Errors'][0]['Code']}")
`;

/** One call a process: `200`, or what it says of a refusal (`401/14`), or the last line that it printed where it ended otherwise. */
export async function runOscSdkPython(client: ClientProcess, profile: string, call: string): Promise<string> {
    const { python, home, caFile } = client;
    const environment = { HOME: home, REQUESTS_CA_BUNDLE: caFile };
    const { stdout, stderr } = await runPython(python, ["-c", CALL, profile, call], environment);
    return stdout === "" ? lastLine(stderr) : stdout.trim();
}

export interface SdkResult {
    readonly status: number;
    readonly body: Record<string, unknown>;
}

/** A process of the SDK that runs one call after the other; `folder` holds its profiles in `config.json`, one of them `bare`. */
export class SdkProcess {
    private readonly process: PythonLines;

    constructor(python: string, folder: string, caFile: string) {
        this.process = new PythonLines(python, join(__dirname, "osc_sdk.py"), {
            HOME: folder,
            OSC_CONFIG_FILE: join(folder, "config.json"),
            REQUESTS_CA_BUNDLE: caFile,
        });
    }

    public async run(request: { profile: string; call: string; parameters: object }): Promise<SdkResult> {
        return JSON.parse(await this.process.ask(JSON.stringify(request))) as SdkResult; // the script prints nothing else
    }

    public async end(): Promise<void> {
        await this.process.end();
    }
}
