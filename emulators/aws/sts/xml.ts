/** Parses and navigates XML. Rejects malformed input, and any DOCTYPE, so that no entities can be defined. */
import { DOMParser, onWarningStopParsing, type Element, type Node } from "@xmldom/xmldom";

/** Returns the document's root element. Throws if the XML is malformed or has a document type. */
export function parseXml(text: string): Element {
    const document = new DOMParser({ onError: onWarningStopParsing }).parseFromString(text, "text/xml");
    if (document.doctype !== null || document.documentElement === null) {
        throw new Error("The XML must not contain a DOCTYPE.");
    }
    return document.documentElement;
}

function isElement(node: Node): node is Element {
    return node.nodeType === node.ELEMENT_NODE;
}

export function isNamed(element: Element, namespace: string, name: string): boolean {
    return element.namespaceURI === namespace && element.localName === name;
}

export function findChildren(parent: Element, namespace: string, name: string): Element[] {
    return Array.from(parent.childNodes)
        .filter(isElement)
        .filter((child) => isNamed(child, namespace, name));
}

/** Finds the elements with this name at any depth and in any namespace. */
export function findDescendants(parent: Element, name: string): Element[] {
    return Array.from(parent.getElementsByTagNameNS("*", name));
}

/** Returns the element's text, or undefined if the element is missing or has child elements. */
export function readElementText(element: Element | undefined): string | undefined {
    if (element === undefined || Array.from(element.childNodes).some(isElement)) return undefined;
    return element.textContent?.trim();
}
