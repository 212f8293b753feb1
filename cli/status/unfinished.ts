/** Finds the unfinished deployments and changes that no AccessRecord tells of. */
import { parseResourceName, type StateDetails } from "../../provider/engine/state/exported-state";
import { filterByToken, parseComponentUrn } from "../../provider/engine/state/stored-resources";
import type { ComponentAccess } from "../../provider/read-access";
import { joinNames } from "../../provider/shared/text/join-names";
import { nameArgument, withNaming } from "../../provider/shared/text/naming";
import type { Finding } from "./report";
import { COMPONENTS, GATE_TYPES } from "../../provider/catalogue";

export const RETRY = "Run `pulumi up`, which tries again, and shows the error if it remains.";

export function findUnfinishedComponents(
    { state, components, componentsWithoutOutputs }: StateDetails,
    accesses: readonly ComponentAccess[],
): readonly Finding[] {
    // Only the final proof has `protectPrevious`. It runs after the default rules have been deleted.
    const proven = filterByToken(state.resources, "outscale:ApiAccessProof")
        .filter(({ outputs }) => outputs.protectPrevious !== false)
        .map(({ parent }) => parent);
    const trustOwners = filterByToken(state.resources, "pki:TrustRecord").map(({ parent }) => parent);
    return components.flatMap((urn): Finding[] => {
        const { type = "", name = "" } = parseComponentUrn(urn) ?? {};
        const base = { component: name, topic: "deployment", state: "attention", remedy: RETRY } as const;
        // Every release has given outputs to the components without a gate.
        if (COMPONENTS.has(type) && !GATE_TYPES.has(type) && componentsWithoutOutputs.includes(urn))
            return [{ ...base, text: `No deployment of this ${type} has finished.` }];
        // The record before a change is deleted last (docs/adr/0056).
        if (trustOwners.indexOf(urn) !== trustOwners.lastIndexOf(urn)) {
            const text =
                "The last change of root CAs or CRLs has not finished: some clients and servers may still have the earlier ones.";
            return [
                {
                    ...base,
                    text,
                    remedy: "Run `pulumi up` without `--target` or `--exclude`, until it succeeds.",
                },
            ];
        }
        if (type !== "AccountMfa") return [];
        if (!proven.includes(urn)) {
            const text =
                "No deployment of this AccountMfa has finished: an access key alone may still work from anywhere.";
            return [{ ...base, text }];
        }
        if (accesses.some(({ id, access }) => id === urn && access.gates.some((gate) => gate.id === "api")))
            return [];
        const text = "The state has no access rule of this AccountMfa.";
        return [{ ...base, topic: "gate", state: "unknown", text }];
    });
}

/** Finds the Vault clusters whose recovery shares are being replaced, or are not the stack's. */
export function findUnsettledShares({ state }: StateDetails): readonly Finding[] {
    return filterByToken(state.resources, "vault:VaultInitialization").flatMap(
        ({ name, outputs, naming }): Finding[] => {
            const base = { component: name, topic: "deployment", state: "attention" } as const;
            if (outputs.shareStep !== undefined) {
                const text =
                    "A change of the recovery shares is unfinished: Vault may no longer accept the shares in the stack's outputs.";
                return [{ ...base, text, remedy: "Run `pulumi up`, which names the next step." }];
            }
            if (outputs.liveShares === undefined || outputs.adopt === true) return [];
            const text = "The recovery shares that Vault accepts are not those that the program declares.";
            const remedy = withNaming(
                naming,
                () =>
                    `List today's holders in ${nameArgument("pgpKeys")}, raise ${nameArgument("shareGeneration")}, and run \`pulumi up\`.`,
            );
            return [{ ...base, text, remedy }];
        },
    );
}

/** Pulumi deletes last, so an update that fails leaves the OUTSCALE access keys that it should have deleted. */
export function findUnfinishedKeys({ state, components, outputs }: StateDetails): readonly Finding[] {
    const activeKeys = new Map(
        components.flatMap((urn) => {
            const labels = outputs.get(urn)?.activeKeys;
            return Array.isArray(labels) ? [[urn, labels.map(String)] as const] : [];
        }),
    );
    const keys = filterByToken(state.resources, "outscale:AccessKey");
    const report = (component: string, names: readonly string[]): Finding[] => {
        const text = `The change of these access keys is unfinished, or a refresh found it undone: ${joinNames(names)}. A key that the program has removed may still work.`;
        const remedy = "Run `pulumi up` without `--target` or `--exclude`, until it succeeds.";
        return names.length === 0 ? [] : [{ component, topic: "keys", state: "attention", text, remedy }];
    };
    const replaced = keys.filter((key) => key.isPendingDelete && !activeKeys.has(key.parent ?? ""));
    return [
        ...replaced.flatMap(({ name }) => report(name, [name])),
        ...[...activeKeys].flatMap(([urn, labels]) => {
            const component = parseResourceName(urn);
            const prefix = `${component}-key-`;
            const own = keys.filter(({ parent, name }) => parent === urn && name.startsWith(prefix));
            const left = own
                .map((key) => ({ ...key, label: key.name.slice(prefix.length) }))
                .filter(
                    (key) =>
                        key.isPendingDelete ||
                        (!labels.includes(key.label) && key.outputs.state === "ACTIVE"),
                );
            const missing = labels.filter((label) => !own.some(({ name }) => name === prefix + label));
            return report(component, [...left.map(({ label }) => label), ...missing]);
        }),
    ];
}
