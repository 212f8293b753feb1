/** Defines the fields for a Gateway's host names, ports and namespace selectors. */
import { z } from "zod";
import { isIP } from "node:net";
import { domainToASCII } from "node:url";
import { checkedText } from "../../../shared/arguments/fields";
import { knownEntries, rule } from "../../../shared/arguments/rules";
import { isObject } from "../../../shared/arguments/type-guards";
import { formatUnquoteHint } from "../../../shared/arguments/validate-args";
import { isDnsLabel, isHostName, normalizeHostName } from "../../api/names";
import { spellArgument } from "../../../../provider/shared/text/naming";

export const portField = z.custom<number>().superRefine((port, context) => {
    const message = findPortProblem(port);
    if (message !== undefined) context.addIssue(message);
});

export const hostNamesField = z.array(checkedText(findHostNameProblem)).check(
    rule((names, refuse) => {
        for (const name of findDuplicates(knownEntries(names).map(([, known]) => known)))
            refuse("", `"${name}" is listed twice. Remove one.`);
    }),
);

const SELECTOR_KEYS = ["matchLabels", "matchExpressions"];

/** Refuses only what the API server would take for a wider selector than was meant, or would never get. */
export const allowedNamespacesField = z.custom<string | object>().check(
    rule((allowed, refuse) => {
        if (allowed === "Same" || allowed === "All") return;
        if (!isObject(allowed)) {
            refuse(
                "",
                `Use "Same", "All" or an object such as { ${spellArgument("matchLabels")}: { team: "shop" } }.`,
            );
            return;
        }
        const { namespaces, kinds: _, ...short } = allowed;
        if (isObject(namespaces) && Object.values(short).some(Boolean))
            refuse(
                "",
                `Move the selector to ${spellArgument("namespaces.selector")}, or remove ${spellArgument("namespaces")}.`,
            );
        const [path, selector] = isObject(namespaces)
            ? ["namespaces.selector.", namespaces.selector]
            : ["", short];
        if (!isObject(selector)) return;
        const isEmpty = Object.values(selector).every((part) => Object.keys(part ?? {}).length === 0);
        for (const key of Object.keys(selector))
            if (!SELECTOR_KEYS.includes(key))
                refuse(
                    path + key,
                    `Unknown argument. A selector has ${SELECTOR_KEYS.map(spellArgument).join(" and ")}.`,
                );
            else if (isEmpty)
                refuse(
                    path + key,
                    'The selector is empty, which allows every namespace. Use "All" if that is what you want.',
                );
        for (const [key, value] of Object.entries(selector.matchLabels ?? {}))
            if ((value ?? undefined) === undefined)
                refuse(
                    `${path}matchLabels["${key}"]`,
                    "This label has no value, and omitting it would allow more namespaces. Give it a value, or remove it.",
                );
    }),
);

export function findPortProblem(port: unknown): string | undefined {
    if (typeof port === "number" && Number.isInteger(port) && port >= 1 && port <= 65_535) return undefined;
    return `Invalid port ${JSON.stringify(port)}. Use a whole number from 1 to 65535${formatUnquoteHint(port)}.`;
}

export function findHostNameProblem(text: string): string | undefined {
    // Gateway API and private CAs also take a name without a domain.
    if (isHostName(text) || (isDnsLabel(text) && !/^\d+$/.test(text))) return undefined;
    const quoted = JSON.stringify(text.slice(0, 255));
    if (text.includes("://")) return `${quoted} is a URL. Use only its host name.`;
    if (isIP(text) !== 0)
        return `${quoted} is an IP address, and Gateway API only accepts names. Use a host name.`;
    if (/:\d+$/.test(text)) return `${quoted} contains a port. Use only the host name.`;
    const normalized = normalizeHostName(text);
    const encoded = domainToASCII(text);
    if (/[^\0-\x7f]/.test(text) && isHostName(encoded))
        return `Invalid host name ${quoted}: DNS only has ASCII letters. Use "${encoded}".`;
    if (normalized !== text && isHostName(normalized))
        return `Invalid host name ${quoted}. Use "${normalized}".`;
    if (text.includes("*"))
        return `Invalid wildcard ${quoted}. Use "*" only as the whole first label, before at least two others, such as "*.example.org".`;
    return `Invalid host name ${quoted}. Use at least two labels of letters, digits and hyphens, such as "shop.example.org".`;
}

export function findDuplicates(texts: readonly string[]): readonly string[] {
    return [...new Set(texts.filter((text, index) => texts.indexOf(text) !== index))];
}
