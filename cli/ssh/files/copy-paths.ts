/** Parses the paths of `ssh copy`: `path` is local, `:path` is on all remote machines (workers), `<id>:path` on one. */
import { invalidInput } from "../../../provider/shared/errors";

interface CopyPath {
    readonly path: string;
    /** The worker's ID or address. Empty means all workers, and undefined means a local path. */
    readonly worker?: string;
}

export interface CopyPlan {
    readonly direction: "toWorkers" | "fromWorkers";
    readonly sources: readonly string[];
    readonly target: string;
    /** The one worker that the paths name. Undefined means all workers. */
    readonly worker?: string;
}

/** Parses one path. A colon before any slash ends a worker's name, so `./a:b` is local. On Windows, `C:` is a drive. */
export function parseCopyPath(text: string, platform = process.platform): CopyPath {
    if (platform === "win32" && /^[a-z]:/i.test(text)) return { path: text };
    const [, worker, path = ""] = /^([^/\\:]*):(.*)$/s.exec(text) ?? [];
    return worker === undefined ? { path: text } : { worker, path };
}

/** @throws PortcullisError `InvalidInput` unless either the sources or the target, but not both, are on workers */
export function parseCopyPlan(texts: readonly string[]): CopyPlan {
    const paths = texts.map((text) => parseCopyPath(text));
    const target = paths.at(-1);
    const sources = paths.slice(0, -1);
    if (target === undefined || sources.length === 0)
        throw invalidInput(
            undefined,
            "A copy needs a source and a target.",
            "Write `copy <secret> file :folder/`.",
        );
    const sourceWorkers = new Set(sources.map(({ worker }) => worker));
    const isDownload = target.worker === undefined;
    // Every source must be on the opposite side from the target: remote for a download, local for an upload.
    if (sources.some(({ worker }) => (worker === undefined) === isDownload)) {
        throw invalidInput(
            undefined,
            `A source and the target are both ${isDownload ? "local" : "on workers"}.`,
            "Use `:path` or `<worker>:path` for the workers, either as sources or as the target.",
        );
    }
    if (sourceWorkers.size > 1)
        throw invalidInput(
            undefined,
            "The sources are on several workers.",
            "Copy from one worker at a time, or from all workers with `:path`.",
        );
    const worker = isDownload ? sources[0]?.worker : target.worker;
    return {
        direction: isDownload ? "fromWorkers" : "toWorkers",
        sources: sources.map(({ path }) => path),
        target: target.path,
        ...(worker !== undefined && worker !== "" && { worker }),
    };
}
