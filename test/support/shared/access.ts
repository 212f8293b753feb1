/** Builds roles from short texts, and reads what a component has recorded. */
import type { Access } from "../../../provider/shared/access/gate";
import { normalizeRights, type Right, type Role } from "../../../provider/shared/access/rights";
import { storedRecordSchema } from "../../../provider/shared/access/stored/record";

/** @param text a name, or "<action> on <resource>" */
function toRight(text: string): Right {
    const [action = "", resource] = text.split(" on ");
    return resource === undefined ? { name: text } : { actions: [action], resources: [resource] };
}

export function toRole(rights?: readonly string[], limits?: readonly string[]): { role: Role } {
    return {
        role: {
            ...(rights && { rights: normalizeRights(rights.map(toRight)) }),
            ...(limits && { limits: normalizeRights(limits.map(toRight)) }),
        },
    };
}

/** Returns the part of a record's inputs or outputs that is not secret. */
export function readAccess(properties: unknown): Access {
    return storedRecordSchema.pick({ access: true }).parse(properties).access;
}
