/** Renders a table of arguments, with a reference in place of what an earlier row or another page has already. */
import { formatCell, formatType, readFirstSentence, renderTable } from "./markdown";
import type { Argument, Shape } from "./shape";

type Arguments = Readonly<Record<string, Argument>>;
type Row = readonly [name: string, type: string, text: string];

/** Another page whose arguments this one may refer to. */
export interface OtherPage {
    readonly name: string;
    /** Its file, relative to the page that refers to it. */
    readonly file: string;
    readonly arguments: Arguments;
}

/** Shorter texts, counted in characters, are quicker to read again than to look up. */
const MIN_COMMENT_LENGTH = 160;
const MIN_PROPERTIES_LENGTH = 300;

/** Names the component or resource to which an object's properties are passed on. */
const PART_PATTERN = /^Further arguments of (\w+)/;

export function listParts(args: Arguments): readonly string[] {
    return Object.values(args).flatMap(({ comment }) => PART_PATTERN.exec(comment)?.[1] ?? []);
}

export function renderArgumentTable(args: Arguments, otherPages: readonly OtherPage[]): string {
    const places = new Map<string, string>();
    for (const page of otherPages.toReversed())
        for (const [path, argument] of flattenArguments(page.arguments, "").toReversed())
            places.set(serializeProperties(argument), `\`${path}\` of ${renderLink(page)}`);

    function buildRows(properties: Arguments, prefix: string): readonly Row[] {
        return Object.entries(properties).flatMap(([name, argument]): readonly Row[] => {
            const path = `${prefix}${name}`;
            const { comment } = argument;
            const nested = findProperties(argument.shape, path);
            const part = otherPages.find((page) => page.name === PART_PATTERN.exec(comment)?.[1]);
            if (part !== undefined) {
                const different = Object.entries(nested.properties).filter(
                    ([key, property]) => !isSame(property, part.arguments[key]),
                );
                return [
                    buildRow(path, argument, describePart(comment, nested.properties, part)),
                    ...buildRows(Object.fromEntries(different), nested.prefix),
                ];
            }
            const isLong = comment.length >= MIN_COMMENT_LENGTH;
            const source = otherPages.find((page) => prefix === "" && isSame(argument, page.arguments[name]));
            if (isLong && source !== undefined)
                return [buildRow(path, argument, `${readFirstSentence(comment)} See ${renderLink(source)}.`)];

            const sameComment = isLong ? places.get(comment) : undefined;
            const text = sameComment === undefined ? comment : `As ${sameComment}.`;
            if (sameComment === undefined) places.set(comment, `\`${path}\``);

            const key = serializeProperties(argument);
            const sameProperties = key.length >= MIN_PROPERTIES_LENGTH ? places.get(key) : undefined;
            if (sameProperties !== undefined)
                return [
                    buildRow(path, argument, `${text} It has the properties of ${sameProperties}.`.trim()),
                ];
            places.set(key, `\`${path}\``);
            return [buildRow(path, argument, text), ...buildRows(nested.properties, nested.prefix)];
        });
    }
    return renderTable(["argument (bold: required)", "type", "what it is"], buildRows(args, ""));
}

/** Returns a row for each property, at every depth. */
export function buildAllRows(args: Arguments): readonly Row[] {
    return flattenArguments(args, "").map(([path, argument]) => buildRow(path, argument, argument.comment));
}

function buildRow(path: string, { isRequired, shape }: Argument, text: string): Row {
    return [isRequired ? `**\`${path}\`**` : `\`${path}\``, `\`${formatType(shape)}\``, formatCell(text)];
}

function describePart(comment: string, properties: Arguments, part: OtherPage): string {
    const omitted = Object.keys(part.arguments).filter((name) => !(name in properties));
    const exceptions = omitted.map((name) => `\`${name}\``).join(", ");
    return `${comment.replace(part.name, renderLink(part))} It takes all but ${exceptions}.`;
}

function renderLink({ name, file }: OtherPage): string {
    return `[${name}](${file}#arguments)`;
}

function isSame(argument: Argument, other: Argument | undefined): boolean {
    const serialize = (each: Argument): string => JSON.stringify(buildAllRows({ each }));
    return other !== undefined && serialize(argument) === serialize(other);
}

function serializeProperties({ shape }: Argument): string {
    return JSON.stringify(buildAllRows(findProperties(shape, "").properties));
}

function flattenArguments(args: Arguments, prefix: string): readonly (readonly [string, Argument])[] {
    return Object.entries(args).flatMap(([name, argument]) => {
        const nested = findProperties(argument.shape, `${prefix}${name}`);
        return [
            [`${prefix}${name}`, argument] as const,
            ...flattenArguments(nested.properties, nested.prefix),
        ];
    });
}

/** Returns the properties of an object, or of the entries of a list or map, and the start of their paths. */
function findProperties(shape: Shape, path: string): { properties: Arguments; prefix: string } {
    if (shape.kind === "table") return findProperties(shape.of, `${path}.*`);
    if (shape.kind === "list") return findProperties(shape.of, `${path}[]`);
    return { properties: shape.kind === "object" ? shape.properties : {}, prefix: `${path}.` };
}
