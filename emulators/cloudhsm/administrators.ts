/** Activates a new emulated CloudHSM cluster and creates administrators with registered quorum keys. */
import { generateKeyPairSync, sign, type KeyObject } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { readFileText } from "../../provider/shared/input/file-text";
import { closeSession, type Client } from "./commands";
import { runCommand } from "./run";
import { parseJson } from "../../provider/shared/input/json";

export interface KeyPair {
    readonly publicKey: KeyObject;
    readonly privateKey: KeyObject;
}

export interface Administrator {
    readonly username: string;
    /** The PEM public key that verifies this administrator's approvals in quorum (M of N) authentication. */
    readonly publicKey: string;
    readonly privateKey: KeyObject;
    /** Path of the private key in PEM, for use with openssl: `<username>.key` in the cluster's folder. */
    readonly keyFile: string;
}

const outputSchema = z.object({ data: z.unknown() });

/** Runs CLI commands in one administrator session, and returns the "data" field of each output. Throws on failure. */
export function runCommandsAs(
    folder: string,
    password: string,
    username: string,
    ...commands: readonly (readonly string[])[]
): readonly unknown[] {
    const client: Client = { folder, promptPassword: () => password, session: undefined };
    const run = (words: readonly string[]): unknown => {
        const { text, hasFailed } = runCommand(client, words);
        if (hasFailed) throw new Error(`${words.join(" ")}: ${text}`);
        return outputSchema.parse(JSON.parse(text)).data;
    };
    run(["login", "--username", username, "--role", "admin"]);
    try {
        return commands.map(run);
    } finally {
        closeSession(client);
    }
}

/**
 * Activates a cluster and creates its administrators, who all get the same password.
 * @param usernames the built-in "admin" always exists, but gets a key only if it is listed
 */
export function createAdministrators(
    folder: string,
    password: string,
    usernames: readonly string[],
    generatePair: () => KeyPair = () => generateKeyPairSync("rsa", { modulusLength: 2_048 }),
): readonly Administrator[] {
    runCommand({ folder, promptPassword: () => password, session: undefined }, ["cluster", "activate"]);
    const newUsernames = usernames.filter((name) => name !== "admin");
    const commands = newUsernames.map((name) => ["user", "create", "--username", name, "--role", "admin"]);
    runCommandsAs(folder, password, "admin", ...commands);
    return usernames.map((name) => registerQuorumKey(folder, password, name, generatePair()));
}

const registrationSchema = z.looseObject({
    tokens: z.tuple([z.looseObject({ approval_data: z.base64() })]),
});

/** Registers the administrator's quorum key, using the same CLI commands as a person would. */
function registerQuorumKey(
    folder: string,
    password: string,
    username: string,
    { publicKey, privateKey }: KeyPair,
): Administrator {
    const keyFile = join(folder, `${username}.key`);
    const publicFile = join(folder, `${username}.pub`);
    const tokenFile = join(folder, `${username}.token`);
    writeFileSync(keyFile, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
    const pem = publicKey.export({ type: "spki", format: "pem" });
    writeFileSync(publicFile, pem);
    const run = (command: string, ...flags: string[]) =>
        runCommandsAs(folder, password, username, [...command.split(" "), ...flags]);
    run("quorum token-sign generate", "--service", "registration", "--token", tokenFile);
    const registration = registrationSchema.parse(parseJson(readFileText(tokenFile), "The token file"));
    const [token] = registration.tokens;
    const signed = sign("sha256", Buffer.from(token.approval_data, "base64"), privateKey).toString("base64");
    writeFileSync(tokenFile, JSON.stringify({ ...registration, tokens: [{ ...token, signed }] }));
    run("user change-quorum token-sign register", "--public-key", publicFile, "--signed-token", tokenFile);
    rmSync(tokenFile);
    return { username, publicKey: pem, privateKey, keyFile };
}
