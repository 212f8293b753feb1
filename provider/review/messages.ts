/** Sorts a plan's messages into this package's tables, warnings, refusals and other errors. */
import { parseUrn } from "../engine/engine-names";
import { parseTable } from "../shared/access/result";
import { toList, toText, type Properties } from "../shared/grants/stack";
import { findWarningKind, REFUSED, removeRefused } from "../shared/text/log-entries";
import { isComponentUrn } from "./own-resources";
import { removeColorCodes, type PlanMessage } from "./plan-text";

/** Matches a warning about the setup of the machine that runs Pulumi. It says nothing about the change. */
export const MACHINE_WARNING =
    /^(using pulumi-\S+ from \$PATH at |A new version of Pulumi |You are running a very old version )/;
/** The generic error that the engine prints after the real errors. */
const GENERIC_ERROR = "preview failed";

export function sortMessages(messages: readonly PlanMessage[]) {
    const list = (wanted: string) => messages.filter(({ severity }) => severity.startsWith(wanted));
    const notes = list("info").map((message) => ({ ...message, table: parseTable(message.text) }));
    const warnings = new Set(list("warning").map(({ text }) => text));
    return {
        tables: notes.flatMap(({ table, urn }) => (table ? { ...table, urn } : [])),
        warnings: [...warnings].flatMap((text) =>
            MACHINE_WARNING.test(text) ? [] : { text, kind: findWarningKind(text) },
        ),
        notes: notes.flatMap(({ table, text }) => (table ? [] : text)),
        hasFailed: list("error").length > 0,
        ...sortErrors(list("error")),
    };
}

/** A component only logs an error to refuse a change. */
export function isRefusalMessage({ severity, text, urn }: PlanMessage): boolean {
    return text.includes(REFUSED) || (severity === "error" && isComponentUrn(urn));
}

/** The engine may report an exception twice, once with a stack trace. So each reason is only kept once. */
function sortErrors(errors: readonly PlanMessage[]) {
    const found = errors.flatMap((error) => parseRefusal(error) ?? []);
    const squeeze = (text: string): string => text.replaceAll(/\s+/g, "");
    const reasons = new Set(found.map(({ reason }) => squeeze(reason)));
    const others = errors.flatMap((error) => (parseRefusal(error) ? [] : error.text));
    return {
        refusals: [
            ...new Map(found.map((each) => [`${each.resource} ${squeeze(each.reason)}`, each])).values(),
        ],
        /** The errors that are not refusals. */
        errors: [...new Set(others)].filter((text) => text !== GENERIC_ERROR && !reasons.has(squeeze(text))),
    };
}

function parseRefusal(message: PlanMessage): { resource?: string; reason: string } | undefined {
    const error = removeRefused(message.text);
    // A resource's name may contain quotes and line breaks.
    const [, type = "", name = "", reason] =
        /^(\S+) resource '([^]+?)' has a problem:\s+([^]+)$/.exec(error) ?? [];
    // A component refuses through a child called `<component>-check`. Source: components/shared/pulumi/guard.ts.
    if (reason !== undefined)
        return { resource: type.endsWith("shared:Refusal") ? name.replace(/-check$/, "") : name, reason };
    // Node prints what a constructor throws after the error's class, and above its stack trace.
    const thrown = /\bPortcullisError: (?:error serializing property "[^"]*": )*([^]+?)(?=\n +at |$)/.exec(
        error,
    )?.[1];
    return thrown === undefined && !isRefusalMessage(message) ? undefined : { reason: thrown ?? error };
}

/** Only a `level` of "mandatory" fails the preview. A violation that has a policy exception is "excepted". */
export function toViolation({ enforcementLevel, exceptions, policyName, resourceUrn, message }: Properties) {
    const urn = toText(resourceUrn);
    return {
        level: toList(exceptions).length > 0 ? "excepted" : toText(enforcementLevel),
        policy: toText(policyName),
        resource: urn === "" || urn.includes("::pulumi:pulumi:Stack::") ? "the stack" : parseUrn(urn).name,
        message: removeColorCodes(toText(message)).trim(),
    };
}
