/** Reads one value from an XML response of AWS, without loading a parser. */

export function readXmlElement(xml: string, name: string): string | undefined {
    const text = new RegExp(`<${name}>([^<]*)</${name}>`).exec(xml)?.[1];
    return text
        ?.replace(/&(lt|gt|quot|apos|#\d+|amp);/g, (entity, key: string) => ENTITIES[key] ?? entity)
        .trim();
}

const ENTITIES: Partial<Record<string, string>> = { lt: "<", gt: ">", quot: '"', apos: "'", amp: "&" };
