/** Refuses a plan while the account has a trusted session that the stack does not declare. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import type { CheckFailure } from "../../engine/resource";
import { filterByToken } from "../../engine/state/stored-resources";
import { quoteArgument } from "../../shared/text/naming";
import { filterByCurrentProvider, readStack } from "../binding/stack-records";
import type { ApiContext } from "../lockout/account-access";
import { getRunState } from "../run-state";
import { apiAccessPolicy } from "./api-access-policy";
import { formatSessionEnding, SESSION_EFFECT, type Policy } from "./trusted-session";

export const UNREAD_POLICY = "whether a trusted session waives certificates: ReadApiAccessPolicy is denied";

const sessionSchema = z.object({
    requireTrustedEnv: z.literal(true),
    onlyRelax: z.literal(false).optional(),
    secureMode: z.boolean().optional(),
    // A refresh copies a session that was turned on by hand into the state.
    applied: z.object({ requireTrustedEnv: z.literal(true), secureMode: z.boolean().optional() }).optional(),
    found: z.object({ requireTrustedEnv: z.boolean() }).optional(),
});

/**
 * @param live the account's policy, if it was read
 * @param leavingName the name of an ApiAccessPolicy that the program no longer has. It ends only a session that it began.
 */
export async function findUndeclaredSession(
    live: Policy | undefined,
    context: ApiContext,
    leavingName?: string,
): Promise<readonly CheckFailure[]> {
    if (live?.requireTrustedEnv !== true) return [];
    const { token } = apiAccessPolicy;
    if (parseValidItems(sessionSchema, context.declared.listInputs(token)).length > 0) return [];
    // The program may declare its policy after the plan.
    const stored = filterByToken(await readStack(context), token);
    const { accountId } = getRunState(context);
    // The update may also change the provider.
    const deployed = [
        ...filterByCurrentProvider(stored, context),
        ...stored.filter(({ outputs }) => accountId !== undefined && outputs.accountId === accountId),
    ];
    const isOwn = deployed.some(({ name, outputs }) => {
        const session = sessionSchema.safeParse(outputs).data;
        if (session === undefined) return false;
        const hasOthersMode = live.secureMode === true && (session.applied ?? session).secureMode !== true;
        return !(name === leavingName && (session.found?.requireTrustedEnv === true || hasOthersMode));
    });
    if (isOwn) return [];
    const declaration =
        leavingName === undefined
            ? `first deploy an \`ApiAccessPolicy\` with ${quoteArgument("requireTrustedEnv", "true")}`
            : `set ${live.secureMode === true ? `${quoteArgument("expiringKeys")} and ${quoteArgument("secureMode", "true")}` : quoteArgument("trustedSession")}`;
    const reason = [
        `The account has ${live.secureMode === true ? "the secure mode, and with it " : ""}a trusted session that this program does not declare, so ${SESSION_EFFECT}, whatever certificate the rules require. Nothing was changed.`,
        `To turn it off, ${formatSessionEnding(live)}. Callers without a certificate are then refused.`,
        `To keep it, ${declaration}.`,
    ].join("\n  ");
    return [{ property: leavingName === undefined ? "rules" : "trustedSession", reason }];
}
