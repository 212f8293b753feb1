/** Adds to a component's stored record what the deployment, or the release that wrote it, did not know. */
import { mapEntries, type Access, type Entry, type Expiry } from "./shared/access/gate";

const EXPIRED_SAML_STEP =
    "Add a new certificate at the identity provider, unless it has one, and deploy its new metadata with the old in `saml.formerMetadata`. AWS goes on accepting the expired key. If nobody can sign in, deploy as a break-glass identity or root.";

/** Replaces stored steps that only work in time, by their start. Here, they also reach the records of older releases. */
const LATE_STEPS: readonly (readonly [start: string, afterExpiry: string])[] = [
    ["Add a new certificate at the identity provider", EXPIRED_SAML_STEP],
    [
        "Set a later `expiry-time`",
        "Set a later `expiry-time` in `keyOptions`, or remove it, and run `pulumi up`, which needs no SSH. Workers get it with the next rotation or hourly check.",
    ],
];

export function completeRecord({ gates, expiries }: Access): Access {
    return {
        gates: mapEntries(gates, (entry) => addSecretIdEnd(entry, expiries)),
        expiries: expiries.map(addLateStep),
    };
}

/** Vault reports the end of a secret id only after the gate has been described. */
function addSecretIdEnd(entry: Entry, expiries: readonly Expiry[]): Entry {
    if (entry.conditions.appRole === undefined) return entry;
    const secretId = expiries.find(({ what }) =>
        what.startsWith(`the newest secret id of the AppRole ${entry.who} of `),
    );
    return secretId === undefined ? entry : { ...entry, notAfter: secretId.at };
}

function addLateStep(expiry: Expiry): Expiry {
    const [, afterExpiry] = LATE_STEPS.find(([start]) => expiry.renewal.startsWith(start)) ?? [];
    return afterExpiry === undefined ? expiry : { afterExpiry, ...expiry };
}
