/** The official command line tool of OUTSCALE, osc-cli (osc-sdk on PyPI): one call a process. */
import { lastLine, runPython } from "../../../tools/services/shared/python";

export interface ClientProcess {
    readonly python: string;
    /** Its profiles are looked for below this directory. */
    readonly home: string;
    /** The authority to trust, a file of PEM. */
    readonly caFile: string;
}

/** What it printed of an answer, or of a refusal. */
export interface CliResult {
    /** `200`, or what it says of a refusal (`401/14`), or the last line that it printed where it ended otherwise. */
    readonly outcome: string;
    /** The answer, or an empty text. */
    readonly body: Readonly<Record<string, unknown>>;
}

/** Runs a call with its parameters, each as OUTSCALE's guides write it: texts as they are, lists in JSON. */
export async function callOscCli(
    client: ClientProcess,
    profile: string,
    call: string,
    parameters: Readonly<Record<string, string>> = {},
): Promise<CliResult> {
    const { python, home, caFile } = client;
    const given = Object.entries(parameters).map(([name, value]) => `--${name}=${value}`);
    const args = ["-m", "osc_sdk.sdk", "api", call, "--profile", profile, ...given];
    const { stdout, stderr } = await runPython(python, args, { HOME: home, REQUESTS_CA_BUNDLE: caFile });
    if (stderr === "") {
        // A success prints the answer, which is an object with its context.
        const answer: unknown = JSON.parse(stdout);
        const isAnswer = typeof answer === "object" && answer !== null && "ResponseContext" in answer;
        return isAnswer ? { outcome: "200", body: { ...answer } } : { outcome: stdout, body: {} };
    }
    const [, http, code] = /status = (\d+), code = (\d+)/.exec(stderr) ?? [];
    return { outcome: http === undefined ? lastLine(stderr) : `${http}/${code ?? ""}`, body: {} };
}
