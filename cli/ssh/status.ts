/** Implements `portcullis ssh status`, which reports the state of an SSH key's rotation as text or JSON. */
import { printJson } from "../shared/json";
import { openCluster } from "./access/cluster";
import type { SshFlags } from "./workers/on-each-worker";
import { buildStatusReport, formatStatusReport } from "./status-report";

const EXIT_NEEDS_ATTENTION = 2;

/**
 * Prints the report, and sets exit code 2 if the report lists problems.
 * @param keySourceId identifies where the login key comes from: a secret, or a signer of SSH certificates
 */
export async function runStatus(keySourceId: string, flags: SshFlags): Promise<void> {
    // `workers` are the machines that accept the key. `keys` are the records of the current and earlier keys.
    const { keySource, workers, untagged, keys, tag, currentKey } = await openCluster(keySourceId, flags);
    const { publicKey, certificates } = currentKey();
    // If logins use certificates, `keys` lists certificate authorities instead of login keys.
    const hasAuthorities = certificates !== undefined;
    const rotation = await keySource.readRotation();
    const report = buildStatusReport(
        { secret: keySourceId, publicKey, workers, untagged, keys, tag, rotation, hasAuthorities },
        new Date(),
    );
    if (flags.json === true) printJson(report);
    else process.stdout.write(formatStatusReport(report, process.stdout.columns));
    if (report.problems.length > 0) process.exitCode = EXIT_NEEDS_ATTENTION;
}
