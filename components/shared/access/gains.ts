/** Shows what a change allows beyond the entries of a gate, such as a longer session (docs/adr/0089). */
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { keepRunning } from "../../../provider/engine/classes/internals";
import { formatGains } from "../../../provider/shared/access/text";
import { listGains, type Gain, type SettingChange } from "../../../provider/shared/access/unchecked";
import { getUnwrappedSecrets } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import type { DeployedChild } from "../state/find-deployment";
import { inform } from "../warn";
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

type GainsContext = Pick<Context, "kind" | "name" | "parent" | "readChildren">;

/** Prints the gains of a component that is no gate. */
export function reportGains(context: GainsContext, list: ListAllowances): void {
    // The component's own checks report an invalid argument, and a state that cannot be read.
    keepRunning(() => printGains(context, list).catch(() => undefined));
}

/** @param stored the changes of the settings that a gate's record has */
export async function printGains(
    { kind, name, parent, readChildren }: GainsContext,
    list: ListAllowances | undefined,
    stored: readonly SettingChange[] = [],
): Promise<void> {
    if (!canRunProviders()) return;
    const children = await readChildren(true);
    const allowances = children.length === 0 ? [] : (list?.(children) ?? []);
    const unwrapped = getUnwrappedSecrets(parent);
    const found = allowances.map(async ({ argument, gain, read, deployed, planned, wasSecret = false }) => {
        const [last, next] = [read(deployed), await resolveSetting(read, planned, unwrapped)];
        return last && next ? [{ argument, gain, last: { ...last, isSecret: wasSecret }, ...next }] : [];
    });
    const changes = [...stored, ...(await Promise.all(found)).flat()];
    const unknown = changes.filter(({ setting }) => setting === undefined).map(({ argument }) => argument);
    const table = formatGains(`${kind} "${name}"`, changes.flatMap(listGains), [...new Set(unknown)]);
    if (table !== undefined) inform(table, parent);
}
