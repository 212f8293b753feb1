/** Requests a URL from a Gateway on loopback with the real `curl`, which trusts one root and nothing else. */
import { X509Certificate } from "node:crypto";
import { dirname } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import { pollUntil } from "../../../tools/services/shared/poll";

interface CurlOptions {
    /** The path of the root's PEM file. */
    readonly root: string;
    /** Whether to follow redirects. Default: true. */
    readonly follow?: boolean;
}

export interface CurlResult {
    /** Whether the certificate was verified, and the last status is below 400. */
    readonly ok: boolean;
    readonly body: string;
    /** The target of the first redirect. */
    readonly location: string | undefined;
    /** The server's certificate. Needs curl 7.88 or later. */
    readonly certificate: X509Certificate | undefined;
    /** What `--verbose` prints. */
    readonly log: string;
}

const END_OF_BODY = "--certificates--";

export function buildCurlArguments(url: string, { root, follow = true }: CurlOptions): readonly string[] {
    // Every host name leads to loopback, also after a redirect.
    return [follow ? "-fsvL" : "-fsv", "--cacert", root, "--connect-to", "::127.0.0.1:", url];
}

export async function curl(url: string, options: CurlOptions): Promise<CurlResult> {
    // Leave out the user's .curlrc and proxy, and the system's folder of CAs.
    const isolation = ["--disable", "--noproxy", "*", "--capath", dirname(options.root)];
    const args = [...isolation, "--write-out", `${END_OF_BODY}%{certs}`, ...buildCurlArguments(url, options)];
    const { code, stdout, stderr } = await runProgram("curl", args, { timeoutMs: 60_000 });
    const [body = "", chain = ""] = stdout.split(END_OF_BODY);
    const [pem] = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(chain) ?? [];
    return {
        ok: code === 0,
        body,
        location: /^< location: (\S+)/im.exec(stderr)?.[1],
        certificate: pem === undefined ? undefined : new X509Certificate(pem),
        log: stderr,
    };
}

/** Repeats the request until it succeeds, as a controller needs a moment for a change. Throws with the last log. */
export async function curlUntilServed(url: string, options: CurlOptions): Promise<CurlResult> {
    let result = await curl(url, options);
    const isServed = async (): Promise<boolean> => {
        if (!result.ok) result = await curl(url, options);
        return result.ok;
    };
    await pollUntil(`${url} is served`, 90_000, isServed).catch(() => {
        throw new Error(`${url} is not served:\n${result.log}`);
    });
    return result;
}
