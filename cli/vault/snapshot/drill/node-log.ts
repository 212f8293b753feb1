/** Collects the log of a test restore's temporary Vault server, to detect a failed restore and to quote in errors. */
import { redactSecrets } from "../../../../provider/shared/text/redaction";
import { untestedVersionWarning } from "../../../../provider/vault/nodes/tested-versions";

const MAX_BUFFER_LENGTH = 64 * 1024;
const EXCERPT_LINES = 4;
const MAX_LINE_LENGTH = 300;
/** The message that Vault and OpenBao log when they cannot open restored data. */
const RESTORE_FAILED = /raft snapshot restore failed/;
const RESTORE_BEGUN = /applying snapshot/;
const OUT_OF_ROOM = /no space left|quota exceeded|out of memory|cannot allocate memory/;

export interface NodeLog {
    readonly add: (text: string) => void;
    /** Returns the last error lines, or else the last lines, joined and with secrets redacted. */
    readonly excerpt: () => string;
    readonly hasFailedRestore: () => boolean;
    readonly hasBegunRestore: () => boolean;
    /** Whether the server has run out of disk space or memory. */
    readonly lacksRoom: () => boolean;
    /** Returns a warning if the logged server version is newer than the tested ones. */
    readonly versionWarning: () => string | undefined;
}

export function createNodeLog(secrets: readonly string[]): NodeLog {
    let logTail = "";
    let [hasBegunRestore, hasFailedRestore, lacksRoom] = [false, false, false];
    let versionMatch: RegExpExecArray | null = null;
    return {
        add: (chunk) => {
            logTail = (logTail + chunk).slice(-MAX_BUFFER_LENGTH);
            hasBegunRestore ||= RESTORE_BEGUN.test(logTail);
            lacksRoom ||= OUT_OF_ROOM.test(logTail);
            hasFailedRestore ||= RESTORE_FAILED.test(logTail);
            versionMatch ??= /Version: (OpenBao|Vault) v(\d+\.\d+\.\d+)\D/.exec(logTail);
        },
        excerpt: () => {
            const lines = logTail.split("\n").filter((line) => line.trim() !== "");
            const errors = lines.filter((line) => /\[ERROR\]|error/i.test(line));
            const excerptLines = (errors.length === 0 ? lines : errors).slice(-EXCERPT_LINES);
            return redactSecrets(
                excerptLines.map((line) => line.trim().slice(0, MAX_LINE_LENGTH)).join(" | "),
                secrets,
                "[secret]",
            );
        },
        hasFailedRestore: () => hasFailedRestore,
        hasBegunRestore: () => hasBegunRestore,
        lacksRoom: () => lacksRoom,
        versionWarning: () =>
            untestedVersionWarning(
                versionMatch?.[1] === "Vault" ? "vault" : "openbao",
                versionMatch?.[2] ?? "",
            ),
    };
}
