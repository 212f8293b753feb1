/** Reads values from the XML responses of AWS. */
import { DOMParser, type Element } from "@xmldom/xmldom";

/** Returns the elements with this name, at any depth. */
export function listElements(xml: string, name: string): readonly Element[] {
    const parser = new DOMParser({ onError: () => undefined });
    return [...parser.parseFromString(xml, "text/xml").getElementsByTagName(name)];
}

/** Returns the texts of the elements with this name below `parent`. */
export function listTexts(parent: Element | undefined, name: string): readonly string[] {
    return [...(parent?.getElementsByTagName(name) ?? [])].map(({ textContent }) => textContent ?? "");
}

/** Returns the elements at a path of child names below `parent`, such as "Instances/member". */
export function listChildren(parent: Element | undefined, path: string): readonly Element[] {
    return path
        .split("/")
        .reduce<readonly Element[]>(
            (parents, name) =>
                parents.flatMap((each) =>
                    [...each.getElementsByTagName(name)].filter(({ parentNode }) => parentNode === each),
                ),
            parent === undefined ? [] : [parent],
        );
}

/** Returns the text at a path of child names below `parent`, or an empty string. */
export function readChildText(parent: Element | undefined, path: string): string {
    return listChildren(parent, path)[0]?.textContent ?? "";
}

/** Returns the text of the first element with this name, or an empty string. */
export function readText(xml: string, name: string): string {
    return listElements(xml, name)[0]?.textContent ?? "";
}

/** Reads a policy, which IAM returns URL-encoded. */
export function readPolicyText(xml: string, name: string): string {
    const text = readText(xml, name).trim();
    return text.startsWith("{") ? text : decodeURIComponent(text);
}
