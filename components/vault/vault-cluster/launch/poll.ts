/** Polls an Auto Scaling group, for the waits for a launch and for an upgrade. */

/** How long a group may take to launch an instance. */
export const START_TIMEOUT_MS = 600_000;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 15_000;
const MAX_CONSECUTIVE_FAILURES = 3;

export interface WaitOptions {
    readonly clusterName: string;
    readonly region: string;
    /** Says why launches fail, if they do. */
    readonly explainFailure: () => Promise<string | undefined>;
    readonly report: (progress: string) => void;
    readonly now: () => number;
    readonly sleep: (ms: number) => Promise<void>;
}

/** Yields the lookup's results until the caller stops. Throws if the lookup fails several times in a row. */
export async function* pollGroup<T>(
    lookUp: () => Promise<T>,
    sleep: WaitOptions["sleep"],
): AsyncGenerator<T> {
    let consecutiveFailures = 0;
    for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 2, MAX_PAUSE_MS)) {
        try {
            yield await lookUp();
            consecutiveFailures = 0;
        } catch (error) {
            if (++consecutiveFailures > MAX_CONSECUTIVE_FAILURES) throw error;
        }
        await sleep(pauseMs);
    }
}
