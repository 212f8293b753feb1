/** Defines the fields from which components build their schemas: texts, numbers and durations. */
import { z } from "zod";
import { DURATION_FORMAT, parseDuration, tryParseDuration } from "../../../provider/shared/duration";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { limitList } from "./schema";

/** A text for which `findProblem` returns no message. */
export function checkedText(findProblem: (text: string) => string | undefined): z.ZodString {
    const error = ({ input }: { readonly input?: unknown }): string =>
        `It is not text. ${typeof input === "number" ? "Put it in quotes." : "Give a string."}`;
    return z.string({ error }).superRefine((text, context) => {
        const message = findProblem(text);
        if (message !== undefined) context.addIssue({ code: "custom", message });
    });
}

/** A text that matches a pattern, or passes a test. */
export function textField(format: RegExp | ((text: string) => boolean), reason: string): z.ZodString {
    return checkedText((text) =>
        (typeof format === "function" ? format(text) : format.test(text)) ? undefined : reason,
    );
}

/** A text for which `parse` does not throw `InvalidInput`. The property that such an error names is ignored. */
export function parsedText(parse: (text: string) => unknown): z.ZodString {
    return checkedText((text) => collectFailures(() => parse(text))[0]?.reason);
}

/** Use this, not `z.int()`: after a fraction, that would skip the rules of every object around it. */
export function integerField(min: number, max = Infinity, reason?: string): z.ZodNumber {
    const limits = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
    const error = reason ?? `Give a whole number ${limits}.`;
    return z
        .number({
            error: ({ input }) => (typeof input === "string" ? `${error} Leave out the quotes.` : error),
        })
        .refine((value) => Number.isSafeInteger(value) && value >= min && value <= max, { error });
}

export function durationBetween(min: string, max: string, reason?: string): z.ZodString {
    return checkedText((text) => {
        const milliseconds = tryParseDuration(text);
        if (milliseconds === undefined) return reason ?? `Invalid duration. Use ${DURATION_FORMAT}.`;
        if (milliseconds >= parseDuration(min) && milliseconds <= parseDuration(max)) return undefined;
        return (
            reason ?? `${JSON.stringify(text)} is out of range. Give a duration from "${min}" to "${max}".`
        );
    });
}

/** A counter that the user raises to get a new key or secret. */
export const generationField = integerField(
    1,
    Infinity,
    "It is not a positive whole number. Start with 1 and raise it by one each time.",
);

/** Who must keep access at a gate. The lock-out check reads the items. */
export const protectField = limitList(z.unknown());
