/**
 * Implements `portcullis credentials console`, which opens the AWS console with a profile's session.
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_enable-console-custom-url.html
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { z } from "zod";
import { PARTITIONS, REGIONAL_ONLY_PARTITIONS, SIGN_IN_HOSTS } from "../../../../provider/aws/api/partitions";
import type { NetworkOptions } from "../../../../provider/shared/https/agent";
import { tryParseJson } from "../../../../provider/shared/json";
import type { Credentials } from "../../session/credentials";
import { parseEndpoint } from "../../session/endpoint";
import { findEndpointVariable } from "../../session/endpoint-override";
import { createPrivateFolder } from "../../session/private-file";
import { SignInFailed } from "../../sign-in/failure";
import { openBrowser } from "../../sign-in/oidc/open-browser";
import { sendSignInRequest } from "../../sign-in/unreachable";
import { buildRequest, type ParsedArgs } from "../flags";
import { resolveNetwork } from "../network";
import { printSync } from "../output";
import { getProfileSession, selectProfile } from "./sessions";

const TIMEOUT_MS = 60_000;
const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export async function openConsole(args: ParsedArgs): Promise<string> {
    if (args.flags.region !== undefined) {
        const remedy = "Set AWS_REGION to open another region for one run.";
        throw new SignInFailed("settings", "--region does not apply to `console`.", remedy);
    }
    const profile = selectProfile(args);
    if (profile.isChained) {
        const problem = `The profile ${profile.name} assumes a further role, which only AWS's tools do.`;
        throw new SignInFailed(
            "settings",
            problem,
            "Open the console as its source_profile, and switch roles there.",
        );
    }
    const session = await getProfileSession(profile, false);
    const arn = session.arn ?? profile.args.flags.role ?? "arn:aws:";
    const network = resolveNetwork(profile.args, buildRequest(profile.args, undefined));
    const { endpoint, destination } = locateConsole(arn, [
        ...(network.sts?.regions ?? []),
        profile.args.flags.region,
    ]);
    const token = await fetchSignInToken(endpoint, session, network);
    const query = new URLSearchParams({ Action: "login", Destination: destination, SigninToken: token });
    await openSecretAddress(`${endpoint.href}?${query.toString()}`);
    return `Opened the AWS console as ${session.arn ?? profile.name}.\n`;
}

/** Returns the federation endpoint of an ARN's partition, and the console in the first region that is in it. */
export function locateConsole(arn: string, regions: readonly (string | undefined)[]) {
    const [, partition = ""] = arn.split(":");
    const [host, [defaultRegion, , pattern] = []] = [SIGN_IN_HOSTS[partition], PARTITIONS.get(partition)];
    if (host === undefined || pattern === undefined) {
        const problem = `The console of the partition ${JSON.stringify(partition)} is not known.`;
        throw new SignInFailed("settings", problem, "Open it through your identity provider.");
    }
    const region =
        regions.find((each = "") => pattern.test(each) && /^[a-z\d-]+$/.test(each)) ?? defaultRegion ?? "";
    const prefix = REGIONAL_ONLY_PARTITIONS.includes(partition) ? `${region}.` : "";
    const variable = findEndpointVariable(process.env, "SIGNIN");
    const origin =
        variable === undefined
            ? `https://${prefix}${host}`
            : parseEndpoint(process.env[variable] ?? "", variable);
    const destination = `https://${prefix}${host.replace("signin", "console")}/console/home?region=${region}`;
    return { endpoint: new URL("/federation", origin), destination };
}

/** Sends no `SessionDuration`, so that the console's session lasts no longer than the role allows. */
async function fetchSignInToken(
    endpoint: URL,
    session: Credentials,
    network: NetworkOptions,
): Promise<string> {
    const { accessKeyId: sessionId, secretAccessKey: sessionKey, sessionToken } = session;
    const query = {
        Action: "getSigninToken",
        Session: JSON.stringify({ sessionId, sessionKey, sessionToken }),
    };
    const url = new URL(`?${new URLSearchParams(query).toString()}`, endpoint);
    const response = await sendSignInRequest(url, network, {
        method: "GET",
        headers: {},
        body: "",
        timeoutMs: TIMEOUT_MS,
    });
    const answer = z.object({ SigninToken: z.string() }).safeParse(tryParseJson(response.body)).data;
    if (answer !== undefined) return answer.SigninToken;
    const problem = `${endpoint.host} gave no sign-in token (status ${response.status}).`;
    throw new SignInFailed(
        "answer",
        problem,
        "Get a fresh session with `portcullis credentials login`, and run this again.",
    );
}

/**
 * Other users can read a program's arguments and reach loopback, so the browser is given a private file. That leads to
 * a secret path on loopback, which redirects to the address once. The address itself is never on disk.
 */
async function openSecretAddress(address: string): Promise<void> {
    // Browsers in a snap can read neither /tmp nor hidden folders.
    const folder = join(homedir(), `portcullis-console-${randomUUID()}`);
    const [file, secretPath] = [join(folder, "console.html"), `/${randomUUID()}`];
    const server = createServer((request, response) => {
        if (request.url !== secretPath || !server.listening) return void response.writeHead(404).end();
        server.close();
        response
            .writeHead(302, { Location: address, "Cache-Control": "no-store" })
            .end(() => server.emit("end", true));
    });
    const giveUp = () => server.emit("end", false);
    const timer = setTimeout(giveUp, TIMEOUT_MS);
    const ended = once(server, "end");
    for (const signal of STOP_SIGNALS) process.once(signal, giveUp);
    try {
        await once(server.listen(0, "127.0.0.1"), "listening");
        // A server that listens on a port has such an address.
        const { port } = server.address() as AddressInfo;
        createPrivateFolder(folder);
        writeFileSync(
            file,
            `<meta http-equiv="refresh" content="0;url=http://127.0.0.1:${port}${secretPath}">\n`,
            { mode: 0o600 },
        );
        if (await openBrowser(pathToFileURL(file))) {
            printSync(2, `portcullis: Waiting for your browser to open ${file}\n`);
            if ((await ended)[0] === true) return;
        }
        const remedy = "Run this on a desktop, or set BROWSER to a browser that can read your home folder.";
        throw new SignInFailed("noTerminal", "No browser opened the console.", remedy);
    } finally {
        clearTimeout(timer);
        for (const signal of STOP_SIGNALS) process.off(signal, giveUp);
        server.close().closeAllConnections();
        rmSync(folder, { recursive: true, force: true });
    }
}
