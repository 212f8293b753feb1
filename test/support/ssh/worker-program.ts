/** Runs the program that changes keys on a worker, as SSM's agent would, by any shell. */
import assert from "node:assert/strict";
import { renderScript, parseDocument } from "../../../tools/services/aws/systems-manager/document";
import { parseWorkerReport } from "../../../workloads/ssh/workers/worker-report";
import {
    buildAuthorizedKeysDocument,
    type AuthorizedKeysSettings,
} from "../../../workloads/ssh/scripts/document";
import { runProgram, type ProgramResult } from "../../../tools/pulumi/processes";
import type { SshWorker } from "../../../tools/services/ssh/sshd";

export const MARKER = "managed-by=arn:aws:secretsmanager:eu-west-3:123456789012:secret:ops/workers-AbCdEf";

export interface KeyChange {
    /** `<type> <base64>` each. */
    readonly add?: readonly string[];
    readonly remove?: readonly string[];
    readonly release?: boolean;
}

/** Lists of keys in the form of the document's parameters. */
export function parametersOf({ add = [], remove = [], release = false }: KeyChange) {
    const list = (keys: readonly string[]) => [keys.map((key) => key.replace(" ", ":")).join(",")];
    return { Add: list(add), Remove: list(remove), Release: [release.toString()] };
}

/** The whole text that a worker's shell runs. */
export function scriptFor(change: KeyChange, settings: Partial<AuthorizedKeysSettings> = {}): string {
    const document = buildAuthorizedKeysDocument({ user: "ec2-user", marker: MARKER, ...settings });
    return renderScript(parseDocument(document), parametersOf(change)).text;
}

/** The line of a managed key in a worker's file. */
export function managedLine(publicKey: string, options = "restrict,pty "): string {
    return `${options}${publicKey} ${MARKER}\n`;
}

export type ProgramSettings = Partial<AuthorizedKeysSettings> & { readonly path?: string };

/** @param path folders before those of the worker's PATH: the `sh` there runs every part of the program */
export function changeKeys(
    worker: SshWorker,
    change: KeyChange,
    { path = "", ...settings }: ProgramSettings = {},
): Promise<ProgramResult> {
    const environment = { ...worker.environment, PATH: `${path}:${worker.environment.PATH ?? ""}` };
    return runProgram("sh", ["-c", scriptFor(change, settings)], { environment, timeoutMs: 60_000 });
}

/** Runs the program, which must succeed and tell the truth of the worker; gives the managed keys that it reports. */
export async function keysAfter(
    worker: SshWorker,
    change: KeyChange,
    settings?: ProgramSettings,
): Promise<readonly string[]> {
    const { code, stdout, stderr } = await changeKeys(worker, change, settings);
    assert.equal(stderr, "");
    assert.equal(code, 0);
    const {
        keys,
        onlyKeyType: _onlyKeyType,
        ...rest
    } = parseWorkerReport(stdout) ?? assert.fail(`no report: ${stdout}`);
    assert.deepEqual(rest, { user: worker.user, port: worker.port, hostKeys: worker.hostKeys });
    return keys;
}
