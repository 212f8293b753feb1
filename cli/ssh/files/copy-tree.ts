/** Copies files and folders recursively between this machine and a remote one. */
import { copyFile, invalidPathError, type CopyOptions, type FileToCopy } from "./copy-file";
import { tryCopyStep } from "./failures";
import { hasUndecodedBytes, type CopySide } from "./side";
import { runConcurrently } from "./transfer";

const CONCURRENT_FILES = 4;

/**
 * Copies the sources to `target`, or into it if it is a folder, as `scp -r` does. Failed paths go to `onFailure`.
 * @throws PortcullisError `InvalidInput` if the target must be a folder and is not
 * @throws the signal's reason if the copy is aborted
 */
export async function copyTrees(
    sources: readonly string[],
    target: string,
    targetMustBeFolder: boolean,
    options: CopyOptions,
): Promise<void> {
    const { from, to } = options;
    const isTargetFolder = (await to.stat(target))?.kind === "folder";
    if (!isTargetFolder && (targetMustBeFolder || sources.length > 1 || target.endsWith("/")))
        throw invalidPathError(
            `${target} is not a folder.`,
            "Create that folder first, or correct the path.",
        );
    for (const source of sources) {
        await tryCopyStep(source, options, async () => {
            const name = from.basename(source);
            if (isTargetFolder && name !== "." && !to.isValidName(name))
                throw invalidPathError(
                    `${JSON.stringify(name)} is not a valid file name in ${target}.`,
                    "Give the target a name of its own.",
                );
            await copyTree(source, isTargetFolder ? to.join(target, name) : target, options);
        });
    }
}

async function copyTree(source: string, target: string, options: CopyOptions): Promise<void> {
    const listing: TreeListing = { files: [], newFolders: [] };
    await prepareTree({ source, target, ancestors: [] }, listing, options);
    await runConcurrently(
        CONCURRENT_FILES,
        () => listing.files.shift(),
        (file) => tryCopyStep(file.source, options, () => copyFile(file, options)),
    );
    // Set the folders' final modes last, children first, because a mode may forbid writing.
    for (const folder of listing.newFolders.reverse())
        await tryCopyStep(folder.source, options, () => options.to.finishFolder(folder.target, folder.mode));
}

interface TreeListing {
    readonly files: FileToCopy[];
    readonly newFolders: FileToCopy[];
}

interface TreeEntry {
    readonly source: string;
    readonly target: string;
    /** The real paths of the source's parent folders, each ending in a separator. */
    readonly ancestors: readonly string[];
}

/** Creates the target folders recursively, and adds them and the files to copy to `listing`. */
async function prepareTree(
    { source, target, ancestors }: TreeEntry,
    listing: TreeListing,
    options: CopyOptions,
): Promise<void> {
    const { from, to, onProgress } = options;
    const sourceInfo = await from.stat(source);
    if (sourceInfo === undefined) throw await missingSourceError(source, from);
    if (sourceInfo.kind === "other")
        throw invalidPathError(`${source} is neither a file nor a folder.`, "Leave it out of the copy.");
    if (sourceInfo.kind === "file") {
        onProgress({ found: sourceInfo.size });
        listing.files.push({ source, target, mode: sourceInfo.mode });
        return;
    }
    const realPath = from.join(await from.resolve(source), "/");
    if (ancestors.some((folder) => folder.startsWith(realPath)))
        throw invalidPathError(
            `${source} is a link to a folder that contains it.`,
            "Remove the link, or leave it out of the copy.",
        );
    const targetInfo = await to.stat(target);
    if (targetInfo === undefined) {
        // Keep the folder writable during the copy. `copyTree` sets its final mode.
        await to.makeFolder(target, sourceInfo.mode | 0o700);
        listing.newFolders.push({ source, target, mode: sourceInfo.mode });
    } else if (targetInfo.kind !== "folder")
        throw invalidPathError(
            `${target} is not a folder, but ${source} is.`,
            "Move it away, or choose another target.",
        );
    const earlierNames = new Set<string>();
    for (const name of await from.list(source)) {
        const childPath = from.join(source, name);
        await tryCopyStep(childPath, options, async () => {
            // A remote listing is untrusted: reject names that would escape the target folder.
            if (/^\.{0,2}$/.test(name) || !to.isValidName(name))
                throw invalidPathError(
                    `${source} contains ${JSON.stringify(name)}, which is not a valid file name.`,
                    "Rename it.",
                );
            // Names that are not valid UTF-8 can decode to the same string, and cannot then be told apart.
            if (hasUndecodedBytes(name) && earlierNames.has(name)) throw nonUtf8NameError(childPath);
            earlierNames.add(name);
            const child = { source: childPath, target: to.join(target, name) };
            await prepareTree({ ...child, ancestors: [...ancestors, realPath] }, listing, options);
        });
    }
}

async function missingSourceError(path: string, side: CopySide): Promise<Error> {
    if ((await side.followLink(path)) !== undefined)
        return invalidPathError(`${path} is a broken link.`, "Repair or remove the link.");
    return hasUndecodedBytes(path) ? nonUtf8NameError(path) : invalidPathError(`${path} does not exist.`);
}

function nonUtf8NameError(path: string): Error {
    return invalidPathError(`${path} has a name that is not UTF-8.`, "Rename it, or use scp.");
}
