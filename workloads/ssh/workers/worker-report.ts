/** Parses the report that a script prints after changing the SSH keys on a worker (a machine managed via AWS SSM). */
import { extractSshPublicKey } from "../../../provider/ssh/public-key";
import { CERTIFIED_KEY_TYPES, type WorkerLogin } from "./records";

/** A report's lines are `portcullis 1`, `user …`, `port …`, `hostkey …`, `key …` and `end`. `nouser` and `only …` are optional. */
export interface WorkerReport extends Pick<WorkerLogin, "onlyKeyType"> {
    readonly user: string;
    /** Set if the machine has no user of that name. */
    readonly isUserMissing?: true;
    /** The port of sshd. */
    readonly port: number;
    readonly hostKeys: readonly string[];
    /** The managed keys that are now installed, each as `<type> <base64>`. */
    readonly keys: readonly string[];
}

/** The user names that the SSM documents accept. */
const USER_NAME = /^[A-Za-z_][\w.-]{0,31}$/;

/** Returns undefined if the text is not a complete report, or if its user or port is invalid. */
export function parseWorkerReport(text: string): WorkerReport | undefined {
    const lines = text
        .trim()
        .split("\n")
        .map((line) => line.trim());
    const readValues = (field: string): readonly string[] =>
        lines.filter((line) => line.startsWith(`${field} `)).map((line) => line.slice(field.length + 1));
    const readKeys = (field: string): readonly string[] =>
        readValues(field).flatMap((value) => extractSshPublicKey(value) ?? []);
    const [[user = ""], [port = ""]] = [readValues("user"), readValues("port")];
    const isComplete = lines[0] === "portcullis 1" && lines.at(-1) === "end";
    const isValidPort = /^[1-9]\d{0,4}$/.test(port) && Number(port) < 65_536;
    if (!isComplete || !isValidPort || !USER_NAME.test(user)) return undefined;
    const onlyKeyType = CERTIFIED_KEY_TYPES.find((type) => lines.includes(`only ${type}`));
    return {
        user,
        ...(lines.includes("nouser") && { isUserMissing: true }),
        port: Number(port),
        ...(onlyKeyType && { onlyKeyType }),
        hostKeys: readKeys("hostkey"),
        keys: readKeys("key"),
    };
}
