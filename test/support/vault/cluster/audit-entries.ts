/** Reads the messages of an audit log group as a SIEM would, and applies the alarms' filters to them. */
import { z } from "zod";

const messageSchema = z.looseObject({ type: z.string() });
const partSchema = z.object({ sha256: z.string(), part: z.int(), parts: z.int(), text: z.string() });
const responseSchema = z.object({
    type: z.literal("response"),
    request: z.object({ path: z.string(), operation: z.string() }),
});

function parseJson(text: string): unknown {
    try {
        return JSON.parse(text);
    } catch {
        return undefined;
    }
}

/** Returns the shipper's notes of one kind, such as "heartbeat". */
export function listNotes(messages: readonly string[], kind: string): readonly Record<string, unknown>[] {
    return messages
        .flatMap((message) => messageSchema.safeParse(parseJson(message)).data ?? [])
        .filter(({ type }) => type === `portcullis-${kind}`);
}

/** Returns the lines that the servers wrote: without the shipper's notes, and with split entries put together. */
export function listEntries(messages: readonly string[]): readonly string[] {
    const texts = new Map<string, string[]>();
    return messages.flatMap((message) => {
        if (!message.startsWith('{"type":"portcullis-')) return [message];
        const part = partSchema.safeParse(JSON.parse(message)).data;
        if (part === undefined) return [];
        const known = texts.get(part.sha256) ?? [];
        texts.set(part.sha256, known);
        known[part.part - 1] = part.text;
        return part.part === part.parts ? [known.join("")] : [];
    });
}

/** Returns those of the paths, such as "secret/data/a", for which the log has no response to a write. */
export function findUnloggedWrites(messages: readonly string[], paths: readonly string[]): readonly string[] {
    const logged = new Set(
        listEntries(messages)
            .flatMap((entry) => responseSchema.safeParse(parseJson(entry)).data?.request ?? [])
            .filter(({ operation }) => ["create", "update"].includes(operation))
            .map(({ path }) => path),
    );
    return paths.filter((path) => !logged.has(path));
}

/** Evaluates a CloudWatch Logs filter of the form `{ $.a.b = "text" }` or `{ $.a.b[*] = "text" }`, and no other. */
export function matchesFilter(filter: string, message: string): boolean {
    const [, path, wildcard, text] = /^\{ \$\.([\w.]+)(\[\*\])? = "([\w-]+)" \}$/.exec(filter) ?? [];
    if (path === undefined) throw new Error(`The filter ${filter} is not supported.`);
    const value = path
        .split(".")
        .reduce((object, key) => z.looseObject({}).safeParse(object).data?.[key], parseJson(message));
    return wildcard === undefined ? value === text : Array.isArray(value) && value.includes(text);
}
