/** Refuses to replace in one step all that clients rely on, such as the roots that they trust (docs/adr/0043). */
import type { Removal } from "../../../provider/shared/access/removals";
import { reviewAccess } from "../../../provider/shared/access/review";
import { includesValue, type Setting, type SettingChange } from "../../../provider/shared/access/unchecked";
import { nameArgument } from "../../../provider/shared/text/naming";
import { getUnwrappedSecrets } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import { report } from "../warn";
import { createChildReader, type Deployed, type ReadChild } from "./gains";
import type { StoredAccess } from "./stored-access";
import {
    readValidAuthorities,
    resolveSetting,
    selectValues,
    type ReadSetting,
    type UncheckedArguments,
} from "./unchecked-arguments";

/** An argument that must keep one of its deployed values. */
export interface Reliance {
    readonly argument: string;
    /** Undefined if nothing is deployed. */
    readonly last: Setting | undefined;
    /** It may contain outputs. */
    readonly planned: unknown;
    /** Converts `planned`. */
    readonly read: ReadSetting;
    /** Completes "To fix it:". */
    readonly fix: string;
    /** Whether the values stand for keys, which nobody can guess from a digest. Default: false. */
    readonly hasKeys?: boolean;
    /** Whether `planned` may depend on the component's grants, which then cannot wait for it. Default: false. */
    readonly isLate?: boolean;
}

export interface Swaps {
    readonly removals: readonly Removal[];
    /** The arguments that a preview does not know. */
    readonly unknown: readonly SettingChange[];
}

export function relyOnAuthorities(argument: string, child: Deployed | undefined, planned: unknown): Reliance {
    const last = child && { ...readValidAuthorities(child.deployed), isSecret: child.wasSecret };
    const fix = `keep today's CA in ${nameArgument(argument)}, add the new one, and deploy. Remove the old one in a later deployment, once no server needs it`;
    return { argument, last, planned, read: readValidAuthorities, fix, hasKeys: true };
}

export function relyOnSettings(
    table: UncheckedArguments,
    args: object,
    { settings }: StoredAccess,
): Reliance[] {
    return Object.entries(table).flatMap(([path, [read, , fix]]) =>
        selectValues(args, path.split("."), "").flatMap(([argument, planned]) =>
            fix === undefined ? [] : { argument, last: settings[argument], planned, read, fix },
        ),
    );
}

export async function findSwaps(reliances: readonly Reliance[], parent: Context["parent"]): Promise<Swaps> {
    const removals: Removal[] = [];
    const unknown: SettingChange[] = [];
    for (const { argument, last, planned, read, fix, hasKeys = false } of reliances) {
        const items = [last?.value ?? []].flat().map(String);
        if (last === undefined || items.length === 0) continue;
        const resolved = await resolveSetting(read, planned, getUnwrappedSecrets(parent));
        if (resolved === undefined) continue;
        const { setting } = resolved;
        if (setting === undefined) unknown.push({ argument, last, setting });
        else if (!items.some((item) => includesValue([setting.value].flat().map(String), [item]))) {
            const shown = last.isSecret === true ? ["[secret]"] : items;
            // A short digest of a secret name could be reversed by trying names.
            const identity = [last, setting].map(({ value, isSecret }) =>
                isSecret && !hasKeys ? "" : value,
            );
            removals.push({ kind: "swap", from: nameArgument(argument), items: shown, identity, fix });
        }
    }
    return { removals, unknown };
}

/**
 * Checks a component that is no gate. Resolves to the arguments that are not known yet, once the change has passed.
 * @param isPartial whether `allowLockout` may also confirm an adoption
 */
export function refuseSwaps(
    { parent, guard, readChildren }: Pick<Context, "parent" | "guard" | "readChildren">,
    allowLockout: string | undefined,
    list: (read: ReadChild) => readonly Reliance[],
    isPartial = false,
): Promise<Swaps["unknown"]> {
    return guard(async () => {
        const { removals, unknown } = await findSwaps(list(createChildReader(await readChildren())), parent);
        const change = { deployed: [], planned: [], protect: [], removals, allowLockout, now: new Date() };
        const { refusal, results } = reviewAccess({ ...change, isPartial: isPartial || unknown.length > 0 });
        if (refusal !== undefined) throw refusal;
        for (const result of results) report(result, parent);
        return unknown;
    });
}
