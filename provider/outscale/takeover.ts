/** Looks at the existing object that a new OUTSCALE resource takes over, in previews too (docs/adr/0081). */
import { toWarnings, type Message } from "../shared/access/result";
import type { Declarations } from "../engine/declarations";
import { OTHER_OUTSCALE_TYPES } from "../engine/engine-names";
import { heldObjectError } from "../engine/held-objects";
import { hasUnknown, isKnown } from "../engine/inputs";
import type { Context, PlannedInputs, ResourceType } from "../engine/resource";
import type { OutscaleApi } from "./api/client";
import { isPermissionDenied } from "./api/errors";
import { runIfOnline } from "./binding/online";
import { readStack } from "./binding/stack-records";
import { getResourceApi } from "./lockout/fallback-certificates";
import type { CertificateInputs } from "./schemas";

/** Resolves to undefined in a preview that cannot ask the account. */
type ReadAccount = <T>(work: (api: OutscaleApi) => Promise<T>) => Promise<T | undefined>;

export interface Takeover<Inputs> {
    /** Returns the id of the object that `create` would reuse without `adoptId`. Default: it reuses none. */
    readonly findId?: (inputs: Inputs, api: OutscaleApi) => Promise<string | undefined>;
    /**
     * Returns a warning about what `create` would change in the object, or throws its refusal. Neither quotes a declared
     * value, which may be secret. Default: neither.
     */
    readonly review?: (
        inputs: PlannedInputs<Inputs>,
        read: ReadAccount,
        now: Date,
        declared: Declarations,
    ) => Promise<Message | undefined>;
}

export function withTakeoverCheck<Inputs extends CertificateInputs, State extends Inputs>(
    type: ResourceType<Inputs, State, OutscaleApi>,
    { findId, review }: Takeover<Inputs>,
): ResourceType<Inputs, State, OutscaleApi> {
    return {
        ...type,
        async checkInRun(given, lastInputs, context) {
            const result = await (type.checkInRun?.(given, lastInputs, context) ??
                type.check(given, context.now(), lastInputs));
            const { inputs, failures } = result;
            if (failures.length > 0 || Object.keys(lastInputs).length > 0) return result;
            const read = createReader(inputs, context);
            const { adoptId } = given;
            if (typeof adoptId === "string") await assertNotHeld(() => adoptId, context);
            else if (findId && !hasUnknown(inputs)) {
                // The cast is safe: nothing is unknown.
                await assertNotHeld(() => read((api) => findId(inputs as Inputs, api)), context);
            }
            const warning = await review?.(
                inputs,
                warnIfDenied(read, context),
                context.now(),
                context.declared,
            );
            const message = typeof warning === "string" ? toWarnings([warning]) : warning;
            return { ...result, note: [result.note ?? [], message ?? []].flat() };
        },
    };
}

function createReader(
    { clientCertificates, plan }: PlannedInputs<CertificateInputs>,
    context: Context<OutscaleApi>,
): ReadAccount {
    const inputs: PlannedInputs<CertificateInputs> = { clientCertificates, plan };
    return async (work) =>
        isKnown<CertificateInputs>(inputs)
            ? runIfOnline(context, (online) => work(getResourceApi(online, inputs)))
            : undefined;
}

/** A denied call refuses nothing, because previews often run with a key that has fewer rights. */
function warnIfDenied(read: ReadAccount, { log }: Context<OutscaleApi>): ReadAccount {
    return (work) =>
        read((api) =>
            work(api).catch((error: unknown) => {
                if (!isPermissionDenied(error)) throw error;
                log?.(
                    toWarnings(
                        [
                            `The access key in use may not call ${error.call}, so this run cannot say what the update changes in the existing object. Preview with a key that may.`,
                        ],
                        "unknown",
                    ),
                );
                return undefined;
            }),
        );
}

/**
 * Refuses an object that OUTSCALE's own provider would delete. This package's resources need no such check: they leave
 * an object that another of them declares.
 */
export async function assertNotHeld(
    findId: () => string | Promise<string | undefined>,
    context: Context<OutscaleApi>,
): Promise<void> {
    if (context.declared.accounts?.hasOtherHolders === false) return;
    const resources = await readStack(context).catch(async (error: unknown) => {
        // A new object has no holder, whatever the state says.
        if ((await findId()) === undefined) return [];
        throw error;
    });
    const others = resources.filter(
        ({ type, isExternal, isRetained }) => OTHER_OUTSCALE_TYPES.test(type) && !isExternal && !isRetained,
    );
    const id = others.length === 0 ? undefined : await findId();
    const urns = others.filter((each) => each.id === id).map(({ urn }) => urn);
    if (id !== undefined && urns.length > 0) throw heldObjectError(id, urns);
}
