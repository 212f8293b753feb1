/** Parses the JSON of a stack's state. To save memory, it skips the parts that Portcullis never reads. */
import { toDynamicType, PACKAGE } from "./engine-names";
import { decodeBytes } from "../shared/input/encoding";
import { checkJson, parseJson } from "../shared/input/json";
import { LIMITS, tooLargeError, tooManyError } from "../shared/input/limits";
import { RESOURCE_TYPES } from "../catalogue";

export const EXPORT_STATE_REMEDY = "Write it with `pulumi stack export --file state.json`.";

const USED_KEYS = new Set([
    "urn",
    "type",
    "id",
    "parent",
    "provider",
    "custom",
    "outputs",
    "delete",
    "external",
    "pendingReplacement",
    "initErrors",
]);
const PORTCULLIS_TYPES = new Set(Object.keys(RESOURCE_TYPES).map(toDynamicType));
/** The children of other packages whose outputs say who gets in, or for how long. */
const ACCESS_TYPE =
    /^"(aws|vault):.*:(Role|RolePolicyAttachment|Key|ReplicaKey|Function|SecretRotation|SecurityGroupIngressRule|AuthBackendRole(SecretId)?|SecretBackendRole)"$/;
/** What a stack may declare beside a component. `status --live` would otherwise take it for a change by hand. */
const NEIGHBOUR_TYPE =
    /^"(aws(-native)?:.*:(RolePolic\w+|(Managed|Secret)Policy|PolicyAttachment|Permission|SecurityGroup\w+Rule)|vault:.*(Role|Group|GroupAlias|AuthBackend)|pulumi:providers:vault)"$/;

/**
 * Returns the state with only this package's resources and their children, the first resource, whose URN names the
 * stack, and the resources that failed to initialize.
 * @param subject what error messages call the text
 * @param withChildren also keeps what only `status --live` reads: all children's outputs, other grants, and some inputs
 * @throws InputRefused if the text is not JSON, or exceeds a limit
 */
export function parseStateJson(text: string, subject: string, withChildren = false): unknown {
    // `LIMITS.state` limits the whole text. The smaller `LIMITS.ownState` limits the part that is kept.
    const { ownState: keptLimit } = LIMITS;
    // Collect the filtered JSON in a buffer, outside the heap. One UTF-16 code unit takes at most 3 bytes in UTF-8.
    const output = Buffer.allocUnsafe(Math.min(keptLimit.bytes, text.length * 3));
    let [outputLength, valueCount] = [0, 0];
    const append = (piece: string): void => {
        if (outputLength + Buffer.byteLength(piece) > output.length) throw tooLargeError(subject, keptLimit);
        // Estimate the number of values from the separators. Separators inside strings count too, because an
        // unencrypted Pulumi secret is a string of JSON that is parsed later.
        for (const separators = /[,[{]/g; separators.test(piece);) {
            if (++valueCount > keptLimit.values)
                throw tooManyError(subject, keptLimit.values, "values", keptLimit);
        }
        outputLength += output.write(piece, outputLength);
    };
    // The text around the resource list is copied unchanged. Each resource is rebuilt from its `USED_KEYS`.
    const resourceFields = new Map<string, string>();
    let copiedUntil = 0;
    // `checkJson` calls this with each value's path and position: first for a resource's fields, then for the resource.
    const visit = (path: readonly (string | number)[], start: number, end: number): void => {
        const listDepth = findResourceListDepth(path);
        // A resource's field has the path [..., "resources", index, key]. Skip the values nested inside a field.
        if (listDepth === -1 || path.length > listDepth + 3) return;
        const [index, key] = [path[listDepth + 1], path[listDepth + 2]];
        if (typeof index !== "number") return;
        if (key !== undefined) {
            if (typeof key === "string" && (USED_KEYS.has(key) || (key === "inputs" && withChildren)))
                resourceFields.set(key, text.slice(start, end));
            return;
        }
        // A URN lists the types of all the resource's ancestors.
        const isChild = resourceFields.get("urn")?.includes(`${PACKAGE}:index:`) === true;
        const type = resourceFields.get("type");
        const isUsed = withChildren
            ? isChild || NEIGHBOUR_TYPE.test(type ?? "")
            : isChild && ACCESS_TYPE.test(type ?? "");
        const isPortcullis = isUsed || isPortcullisType(type);
        if (index === 0) append(text.slice(copiedUntil, start));
        if (isPortcullis === false) resourceFields.delete("outputs");
        if (!/outscale:|:AccessRecord"$/.test(type ?? "")) resourceFields.delete("inputs");
        if (index === 0 || isChild || isPortcullis !== false || resourceFields.has("initErrors")) {
            append(index === 0 ? "{" : ",{");
            for (const [position, [name, value]] of [...resourceFields].entries()) {
                append(`${position === 0 ? "" : ","}"${name}":`);
                append(value);
            }
            append("}");
        }
        copiedUntil = end;
        resourceFields.clear();
    };
    // `hideKeys` keeps JSON property names out of error messages, because even a name could be a secret.
    checkJson(text, subject, { limit: LIMITS.state, hideKeys: true, remedy: EXPORT_STATE_REMEDY, visit });
    append(text.slice(copiedUntil));
    return parseJson(decodeBytes(output.subarray(0, outputLength)), subject, { limit: keptLimit });
}

/** Returns the index of `resources` in a path through a bare deployment, an export or a checkpoint, or else -1. */
function findResourceListDepth(path: readonly (string | number)[]): number {
    const listDepth = path[0] === "deployment" ? 1 : path[0] === "checkpoint" ? 2 : 0;
    return path[listDepth] === "resources" ? listDepth : -1;
}

// Returns undefined if the JSON-encoded type is missing or not a string. The caller keeps such a resource, so that
// later validation rejects it.
function isPortcullisType(json: string | undefined): boolean | undefined {
    if (json?.startsWith('"') !== true) return undefined;
    const type = String(JSON.parse(json));
    return PORTCULLIS_TYPES.has(type) || type.startsWith(`${PACKAGE}:`);
}
