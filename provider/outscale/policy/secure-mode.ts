/** Reviews a change of an account's secure mode: which access keys stop working or work again (docs/adr/0114). */
import type { CheckFailure } from "../../engine/resource";
import { filterByToken } from "../../engine/state/stored-resources";
import { computeLockoutToken, confirmsLosses } from "../../shared/access/removals";
import type { AccessResult } from "../../shared/access/result";
import { CONFIRMED_LOCKOUT, formatField } from "../../shared/access/table";
import { ignoreIf, PortcullisError } from "../../shared/errors";
import { joinNames } from "../../shared/text/join-names";
import { nameArgument } from "../../shared/text/naming";
import { isKeyValid, listAllKeys, type OwnedKey } from "../access-key/account-keys";
import { readStackRecords, readStack } from "../binding/stack-records";
import type { ApiContext } from "../lockout/account-access";
import { formatLockoutOverride } from "../lockout/refusal-text";
import { describeOwner, SECURE_MODE_EFFECT } from "./trusted-session";

const TITLE = "the account, by the secure mode";
export const UNREAD_KEYS: AccessResult = {
    title: TITLE,
    unknown: ["which access keys are trusted, which only a key of the root user can read"],
};

export interface ModeReview {
    readonly note?: AccessResult;
    readonly failures: readonly CheckFailure[];
}

export interface ModeChange {
    /** Whether the mode is turned on, or off. */
    readonly isOn: boolean;
    /** The ids of the keys that the program declares, and expects to work. */
    readonly declaredIds: readonly string[];
    readonly allowLockout: string | undefined;
}

/** Only an update that turns the mode on fails if it cannot read the keys. */
export async function reviewSecureMode(change: ModeChange, context: ApiContext): Promise<ModeReview> {
    const isOptional = (error: unknown): boolean =>
        error instanceof PortcullisError && !(change.isOn && context.declared.isDeployment);
    const keys = await listAllKeys(context.client).catch(ignoreIf(isOptional));
    return keys
        ? decideSecureMode(change, keys, context.client.accessKeyId, context.now())
        : { note: UNREAD_KEYS, failures: [] };
}

export function decideSecureMode(
    { isOn, declaredIds, allowLockout }: ModeChange,
    keys: readonly OwnedKey[],
    ownId: string,
    now: Date,
): ModeReview {
    const untrusted = keys.filter((key) => isKeyValid(key, now) && key.isTrusted !== true);
    const rows = untrusted.map(({ accessKeyId, userName }) => ({
        sign: isOn ? ("-" as const) : ("+" as const),
        who: `key ${accessKeyId}`,
        how: `of ${describeOwner(userName)}, without multi-factor sign-in`,
    }));
    const note = {
        title: TITLE,
        rows,
        unchanged: keys.filter((key) => isKeyValid(key, now)).length - rows.length,
    };
    const ids = untrusted
        .map(({ accessKeyId }) => accessKeyId)
        .filter((id) => isOn && [ownId, ...declaredIds].includes(id));
    if (ids.length === 0) return { note, failures: [] };
    const who = joinNames(ids.map((id) => (id === ownId ? `Pulumi's own key ${id}` : `the key ${id}`)));
    const removals = ids.map((id) => ({ from: "the secure mode", items: [id], fix: [] }));
    const unconfirmed = removals.filter((removal) => !confirmsLosses(allowLockout, removal, 0));
    if (unconfirmed.length === 0) {
        const text = `${CONFIRMED_LOCKOUT}: the secure mode ends ${who}. Remove ${nameArgument("allowLockout")} after this deployment.`;
        return { note: { ...note, warnings: [{ text, kind: "confirmedLockout" }] }, failures: [] };
    }
    const reason = [
        `The secure mode would lock out ${who}. The policy was not changed.`,
        ...formatField("The reason:", [`in it, ${SECURE_MODE_EFFECT}`]),
        ...formatField("To fix it:", [
            ...(ids.includes(ownId)
                ? ["make a key of the root user there, with an expiration date, and deploy with it"]
                : []),
            ...(ids.some((id) => id !== ownId)
                ? [
                      `give each holder a key from there, and list the old one in ${nameArgument("remove")}, and no longer in ${nameArgument("accessKeys")} or ${nameArgument("expire")}`,
                  ]
                : []),
        ]),
        ...formatField("If you mean it:", [
            formatLockoutOverride(computeLockoutToken(unconfirmed, 0, allowLockout)),
        ]),
    ].join("\n");
    return { note, failures: [{ property: "secureMode", reason }] };
}

/** Lists the ids of the active keys in the stack's state. @param isLeftOut takes the name of a resource */
export async function listStackKeys(
    context: ApiContext,
    isLeftOut: (name: string) => boolean = () => false,
): Promise<readonly string[]> {
    if ((await readStackRecords(context)).length === 0) return [];
    return filterByToken(await readStack(context), "outscale:AccessKey")
        .filter(({ name }) => !isLeftOut(name))
        .map(({ outputs }) => String(outputs.accessKeyId));
}
