/** Provides file locks between AWS sign-in processes. The kernel releases a lock if its holder dies. */
import { closeSync, constants } from "node:fs";
import { loadKernelLocks, type KernelLocks } from "../../shared/kernel-lock";
import { SignInFailed } from "../sign-in/failure";
import { openPrivateFile } from "./private-file";

export interface Lock {
    readonly release: () => void;
}

/** Locks a file, creating it if needed. Returns undefined if another process holds the lock. */
export function tryLock(path: string): Lock | undefined {
    const { tryLock: lockDescriptor } = requireKernelLocks();
    const descriptor = openPrivateFile(path, constants.O_RDWR | constants.O_CREAT);
    // `descriptor` is undefined for a missing file. With O_CREAT, that means that the folder has just been removed.
    if (descriptor === undefined) return undefined;
    const release = (): void => {
        closeSync(descriptor);
    };
    if (lockDescriptor(descriptor)) return { release };
    release();
    return undefined;
}

export interface LockPolling {
    readonly tryLock: () => Lock | undefined;
    readonly sleep: (milliseconds: number) => Promise<void>;
    readonly pausesMs: { readonly first: number; readonly longest: number };
}

/** Tries to take the lock, then calls `attempt` even without it. Repeats until `attempt` returns a result. */
export async function pollWithLock<Result>(
    { tryLock: acquire, sleep, pausesMs }: LockPolling,
    attempt: (hasLock: boolean) => Promise<Result | undefined>,
): Promise<Result> {
    for (let pauseMs = pausesMs.first; ; pauseMs = Math.min(pauseMs * 1.5, pausesMs.longest)) {
        const lock = acquire();
        const result = await attempt(lock !== undefined).finally(() => lock?.release());
        if (result !== undefined) return result;
        await sleep(pauseMs);
    }
}

function requireKernelLocks(): KernelLocks {
    try {
        return loadKernelLocks();
    } catch (cause) {
        throw new SignInFailed(
            "settings",
            `This Node.js (${process.platform}, ${process.arch}) cannot lock files: without locks, each caller would have to sign in.`,
            "Use Node.js on macOS, Windows, or Linux with glibc.",
            { cause },
        );
    }
}
