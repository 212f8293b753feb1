/** Shows what a change allows beyond the entries of a gate, such as a longer session (docs/adr/0089). */
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { keepRunning } from "../../../provider/engine/classes/internals";
import { describeGains } from "../../../provider/shared/access/text";
import { listGains, type Gain, type SettingChange } from "../../../provider/shared/access/unchecked";
import { getUnwrappedSecrets } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import type { DeployedChild } from "../state/find-deployment";
import { report } from "../warn";
import { resolveSetting, type ReadSetting } from "./unchecked-arguments";

/** An argument beside the value that a deployed child has for it. */
export interface Allowance {
    readonly argument: string;
    readonly gain: Gain;
    /** Converts both values. */
    readonly read: ReadSetting;
    readonly deployed: unknown;
    /** It may contain outputs. */
    readonly planned: unknown;
    /** Whether the deployed value is a secret. Default: false. */
    readonly wasSecret?: boolean;
}

/** Is only called if the component has children: a first deployment has nothing to compare with. */
export type ListAllowances = (children: readonly DeployedChild[]) => readonly Allowance[];

export type Rule = readonly [read: ReadSetting, gain: Gain];
export type Deployed = Pick<Allowance, "deployed" | "wasSecret">;

/** An allowance in short. Without `last`, nothing is compared. */
export type Row = readonly [argument: string, last: Deployed | undefined, planned: unknown, rule: Rule];

/** Returns a part of the outputs of the child with this suffix, or undefined if no such child is deployed. */
export type ReadChild = (
    suffix: string,
    path: string,
    convert?: (part: unknown) => unknown,
) => Deployed | undefined;
export type ListRows = (read: ReadChild, children: readonly DeployedChild[]) => (Row | false | undefined)[];

type GainsContext = Pick<Context, "kind" | "name" | "parent" | "readChildren">;

export function createChildReader(children: readonly DeployedChild[]): ReadChild {
    return (suffix, path, convert = (part) => part) => {
        const child = children.find((each) => each.suffix === suffix);
        const wasSecret = child?.secretNames?.includes(path.replace(/\..*/, "")) ?? false;
        return child && { deployed: convert(readField(child.outputs, path)), wasSecret };
    };
}

/** Prints the gains of a component that is no gate, and the arguments that `refuseSwaps` does not know yet. */
export function reportGains(
    context: GainsContext,
    listRows: ListRows,
    unknown: Promise<readonly SettingChange[]> = Promise.resolve([]),
): void {
    const list: ListAllowances = (children) =>
        listRows(createChildReader(children), children).flatMap((row) => {
            if (row === false || row?.[1] === undefined) return [];
            const [argument, last, planned, [read, gain]] = row;
            return { argument, read, gain, planned, ...last };
        });
    // A failed comparison refuses nothing, but must not pass for one that found no gain.
    const reportFailure = (error: unknown): void => {
        const doubt = `every gain, because the comparison failed (${String(error)})`;
        report(describeGains(`${context.kind} "${context.name}"`, [], [doubt]), context.parent);
    };
    // The children that wait for a refusal report it.
    keepRunning(async () => printGains(context, list, await unknown.catch(() => [])).catch(reportFailure));
}

/** Returns the value at a path such as "spec.sources.0". It does not look into outputs. */
export function readField(value: unknown, path: string): unknown {
    const enter = (owner: unknown, key: string): unknown => Reflect.get(new Object(owner), key);
    return path.split(".").reduce(enter, value) ?? undefined;
}

/** @param stored the changes of the settings that a gate's record has */
export async function printGains(
    { kind, name, parent, readChildren }: GainsContext,
    list: ListAllowances | undefined,
    stored: readonly SettingChange[] = [],
): Promise<void> {
    if (!canRunProviders()) return;
    const children = await readChildren();
    const allowances = children.length === 0 ? [] : (list?.(children) ?? []);
    const unwrapped = getUnwrappedSecrets(parent);
    const found = allowances.map(async ({ argument, gain, read, deployed, planned, wasSecret = false }) => {
        const [last, next] = [read(deployed), await resolveSetting(read, planned, unwrapped)];
        return last && next ? [{ argument, gain, last: { ...last, isSecret: wasSecret }, ...next }] : [];
    });
    const changes = [...stored, ...(await Promise.all(found)).flat()];
    // Where nothing limits, no value can lift a limit.
    const unknown = changes
        .filter(
            ({ setting, gain, last }) => !setting && !(gain && "lifted" in gain && String(last.value) === ""),
        )
        .map(({ argument }) => argument);
    report(describeGains(`${kind} "${name}"`, changes.flatMap(listGains), [...new Set(unknown)]), parent);
}
