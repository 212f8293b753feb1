/** Reads who gets in with the key of SshKeyRotation from its deployed children. */
import { z } from "zod";
import { readExactValue, type Condition, type Entry, type Gate } from "../../../provider/shared/access/gate";
import type { Evidence } from "../../shared/access/declaration";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { parseJsonOutput, readDeployedRoles, readDeployedRollouts } from "../access";
import {
    buildEntries,
    describeLogins,
    describeReaders,
    LOGINS_GATE,
    toListCondition,
    type Installation,
} from "./access";

/**
 * The logins are those of the deployed SSM document, which is what the function installs: the release that wrote the
 * record may have read the same options differently. Without the document, the workers keep what the record has.
 */
export function readDeployedGates(
    name: string,
    { recorded, lastRecorded = [], children, planned }: Evidence<unknown>,
): readonly Gate[] {
    const plannedEntries = planned.find(({ id }) => id === LOGINS_GATE)?.entries ?? [];
    const installations = readInstallations(children);
    const entries = installations.flatMap(buildEntries).map((entry) => alignEntry(entry, plannedEntries));
    const last = lastRecorded.find(({ id }) => id === LOGINS_GATE);
    const logins =
        installations.length === 0 ? last : { ...(last ?? describeLogins(name, installations)), entries };
    if (logins === undefined) return recorded ?? [];
    const readers =
        recorded?.filter((gate) => gate !== last) ??
        describeReaders(name, readDeployedRoles(children, "reader-"));
    return [...readers, logins];
}

/** Returns whether the deployed SSM document has these options. */
export function hasDeployedOptions(children: readonly DeployedChild[], keyOptions: string): boolean {
    return readInstallations(children).some((installation) => installation.keyOptions === keyOptions);
}

/**
 * Rewrites the two conditions of a deployed entry that are lists. They are compared as text, so any other list would
 * count as a lock-out. But fewer exclusions only widen access, and more only narrow it. And a new unknown option may
 * lock everybody out, also if there was none before, while the removal of one cannot.
 */
function alignEntry(entry: Entry, plannedEntries: readonly Entry[]): Entry {
    const { excludedAddresses, unknownOptions, ...conditions } = entry.conditions;
    const isPattern = (each: Entry): boolean => "like" in (each.conditions.address ?? {});
    const planned = plannedEntries.find((each) => isPattern(each) === isPattern(entry)) ?? plannedEntries[0];
    const [excluded, plannedExcluded] = [
        readList(excludedAddresses),
        readList(planned?.conditions.excludedAddresses),
    ];
    const keptExcluded = plannedExcluded.filter((item) => excluded.includes(item));
    const droppedExcluded = excluded.filter((item) => !keptExcluded.includes(item));
    const plannedUnknown = readList(planned?.conditions.unknownOptions);
    const keptUnknown = plannedUnknown.filter((item) => readList(unknownOptions).includes(item));
    return {
        ...entry,
        conditions: {
            ...conditions,
            ...(keptExcluded.length === plannedExcluded.length &&
                toListCondition("excludedAddresses", keptExcluded)),
            ...toListCondition("droppedExclusions", droppedExcluded),
            ...(plannedUnknown.length > 0 && { unknownOptions: { equals: keptUnknown.join(" ") } }),
        },
    };
}

function readList(condition: Condition | undefined): readonly string[] {
    return readExactValue(condition)?.split(" ") ?? [];
}

function readInstallations(children: readonly DeployedChild[]): readonly Installation[] {
    return readDeployedRollouts(children).flatMap(({ user, tag, document }) => {
        const child = children.find(({ outputs }) => outputs.name === document);
        const keyOptions = readKeyOptions(child);
        const isSecret = child?.secretNames?.includes("content");
        return user === undefined || keyOptions === undefined ? [] : [{ user, tag, keyOptions, isSecret }];
    });
}

const documentSchema = z.object({
    mainSteps: z.array(z.object({ inputs: z.object({ runCommand: z.array(z.string()) }) })),
});

/** Reads `keyOptions` from the line `options='…'` in the script of the deployed SSM document. */
function readKeyOptions(document: DeployedChild | undefined): string | undefined {
    const script = parseJsonOutput(documentSchema, document?.outputs.content)?.mainSteps[0]?.inputs
        .runCommand;
    return script
        ?.find((line) => line.startsWith("options="))
        ?.replace(/^options='?|'$/g, "")
        .replaceAll("'\\''", "'");
}
