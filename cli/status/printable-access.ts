/** Reads the access of a stack's components so that nothing in it is derived from a secret, except dates and counts. */
import type { StateDetails } from "../../provider/engine/state/exported-state";
import { readAccess, type ComponentAccess } from "../../provider/read-access";
import type { Access, Entry, Expiry, Gate } from "../../provider/shared/access/gate";
import { locatePage } from "../../provider/shared/manual";
import { chooseWording, withNaming } from "../../provider/shared/text/naming";

const SECRET = "[secret]";

function formatSecretStep(kind: Expiry["kind"] | "current" = "current"): string {
    return {
        current: "Renew the secret argument that has this date, and run `pulumi up`.",
        handover: `Give the new credential to its holder. Then add its serial number or id to ${chooseWording("`inUse`", "`authority.inUse`")}, and run \`pulumi up\`.`,
        replaced: `To revoke it sooner, follow ${locatePage("docs/emergency/leaked.md")}.`,
    }[kind];
}

/** If the state has readable secrets, it is read with and without them, and what only the former shows is masked. */
export function readPrintableAccess(
    { state, revealed }: StateDetails,
    now: Date,
): readonly ComponentAccess[] {
    const components = readAccess(state.resources, now);
    if (revealed === undefined) return components;
    const byId = new Map(components.map((component) => [component.id, component]));
    return readAccess(revealed.resources, now).map((component) => {
        const { name = SECRET, access = { gates: [], expiries: [] } } = byId.get(component.id) ?? {};
        return {
            ...component,
            name,
            access: withNaming(component.naming, () => maskAccess(component.access, access)),
        };
    });
}

function maskAccess(complete: Access, nonSecret: Access): Access {
    // An expiry's text can be more detailed with the secrets, so expiries are matched by their dates.
    const unmatched = new Map<string, number>();
    for (const { at } of nonSecret.expiries) unmatched.set(at, (unmatched.get(at) ?? 0) + 1);
    const secretExpiries = complete.expiries.flatMap(({ at, kind }): Expiry[] => {
        const count = unmatched.get(at) ?? 0;
        unmatched.set(at, count - 1);
        if (count > 0) return [];
        return [{ what: "a credential in a secret argument", at, kind, renewal: formatSecretStep(kind) }];
    });
    return {
        gates: complete.gates.map((gate) =>
            maskGate(
                gate,
                nonSecret.gates.find(({ id }) => id === gate.id),
            ),
        ),
        expiries: [...nonSecret.expiries, ...secretExpiries],
    };
}

function maskGate(complete: Gate, nonSecret: Gate | undefined): Gate {
    const toKey = (entry: Entry): string => JSON.stringify([entry.who, entry.how]);
    const printable = new Map(nonSecret?.entries.map((entry) => [toKey(entry), entry]));
    // A caller who is no secret can still have secret rights, so only the dates come from the complete entry.
    const mask = (entry: Entry): Entry => {
        const plain = printable.get(toKey(entry));
        return plain
            ? { ...plain, notBefore: entry.notBefore, notAfter: entry.notAfter }
            : { ...entry, isSecret: true };
    };
    return {
        ...(nonSecret ?? {
            id: complete.id,
            title: `the gate "${complete.id}"`,
            fix: SECRET,
            recovery: SECRET,
        }),
        entries: complete.entries.map(mask),
        unknown: complete.unknown,
    };
}
