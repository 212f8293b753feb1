/** What holds of the losses that a report names, for any rules and anybody. */
import { beforeAll, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import {
    decideAccess,
    type AccessRule,
    type Identity,
} from "../../../../../provider/outscale/lockout/access-decision";
import { findLosses, findLossesByRule, evaluateAccess } from "../../../../../cli/outscale/explain/losses";
import type { Loss } from "../../../../../cli/outscale/explain/report";
import { withoutAuthority, withoutRule } from "../../../../../provider/outscale/lockout/account-access";
import { findLockouts } from "../../../../../provider/outscale/lockout/protection";
import { coversRange } from "../../../../../provider/shared/ranges";
import { makeHolders, NOW, type Holders } from "../../../../support/shared/holders";

let holders: Holders;
beforeAll(async () => {
    holders = await makeHolders();
});

const CAS = ["ca-a", "ca-b", "ca-unknown", "ca-gone"] as const;
const plainRule = fc.record({
    cas: fc.subarray([...CAS], { maxLength: 2 }),
    cns: fc.constantFrom<readonly string[]>([], [], ["alice"], ["bob"]),
    ipRanges: fc.constantFrom<readonly string[]>(
        ...[[], ["192.0.2.0/25"], ["192.0.2.128/25"], ["0.0.0.0/0"]],
        ["192.0.2.64/26", "192.0.2.0/25", "192.0.2.128/26"],
    ),
});
const plainIdentity = fc.record({
    sourceIp: fc.constantFrom(undefined, "192.0.2.7", "192.0.2.0/24", "198.51.100.7"),
    holder: fc.constantFrom(undefined, "alice" as const, "bob" as const, "aliceOfB" as const),
});
const world = fc.record({
    rules: fc.array(plainRule, { minLength: 1, maxLength: 6 }),
    people: fc.array(plainIdentity, { minLength: 1, maxLength: 3 }),
});
type World = typeof world extends fc.Arbitrary<infer T> ? T : never;

function build({ rules, people }: World): { rules: AccessRule[]; identities: Identity[] } {
    const pems: Partial<Record<string, string>> = {
        "ca-a": holders.authorities.a.certificatePem,
        "ca-b": holders.authorities.b.certificatePem,
    };
    return {
        rules: rules.map(({ cas, cns, ipRanges }, index) => ({
            id: `r${index}`,
            cns,
            ipRanges,
            authorities: cas.map((id) => {
                const certificatePem = pems[id];
                if (id === "ca-gone") return { id, gone: true };
                return certificatePem === undefined ? { id } : { id, certificatePem };
            }),
        })),
        identities: people.map(({ sourceIp, holder }, index) => ({
            name: `person ${index}`,
            sourceIp,
            certificatePem: holder && holders[holder].certificatePem,
        })),
    };
}

interface Change {
    readonly after: readonly AccessRule[];
    readonly lost: readonly Loss[];
}

/** Every change that a report speaks of, and the losses that it names. */
function changes(rules: readonly AccessRule[], identities: readonly Identity[]): readonly Change[] {
    const standings = evaluateAccess(rules, identities, NOW).accesses;
    const byRule = findLossesByRule(standings);
    const certified = rules.filter(({ authorities }) => authorities.length > 0);
    return [
        ...rules.map(({ id }) => ({ after: withoutRule(rules, id), lost: byRule.get(id) ?? [] })),
        ...CAS.map((id) => ({
            after: withoutAuthority(rules, id),
            lost: findLosses(standings, (rule) => withoutAuthority([rule], id)[0], NOW),
        })),
        {
            after: certified,
            lost: findLosses(standings, (rule) => (certified.includes(rule) ? rule : undefined), NOW),
        },
    ];
}

test("those who lose something are those whom the guard would spare", async () => {
    await fc.assert(
        fc.property(world, (given) => {
            const { rules, identities } = build(given);
            for (const { after, lost } of changes(rules, identities)) {
                const guarded = findLockouts(rules, after, identities, NOW);
                expect(lost.map(({ identity }) => identity)).toEqual(
                    guarded.map(({ identity }) => identity.name),
                );
            }
        }),
        { numRuns: 400 },
    );
});

test("what may go without a loss for somebody leaves them admitted as before", async () => {
    await fc.assert(
        fc.property(world, (given) => {
            const { rules, identities } = build(given);
            for (const { after, lost } of changes(rules, identities)) {
                const losing = lost.map(({ identity }) => identity);
                for (const identity of identities.filter(({ name }) => !losing.includes(name))) {
                    const before = decideAccess(rules, identity, NOW);
                    const then = decideAccess(after, identity, NOW);
                    expect(before.admitted.every((part) => coversRange(then.admitted, part))).toBe(true);
                    if (before.verdict === "admitted") expect(then.verdict).toBe("admitted");
                }
            }
        }),
        { numRuns: 200 },
    );
});

test("each effect is what it says", async () => {
    const seen = new Set<string>();
    await fc.assert(
        fc.property(world, (given) => {
            const { rules, identities } = build(given);
            for (const { after, lost } of changes(rules, identities)) {
                for (const { identity: name, effect } of lost) {
                    seen.add(effect);
                    const identity = identities.find((each) => each.name === name);
                    if (identity === undefined) throw new Error("a loss of nobody");
                    const before = decideAccess(rules, identity, NOW);
                    const then = decideAccess(after, identity, NOW);
                    const isSure = before.admitted.some((part) => !coversRange(then.possible, part));
                    expect(isSure).toBe(effect !== "uncertain");
                    if (effect === "lockedOut") expect(then.possible).toEqual([]);
                    if (effect === "narrowed") expect(then.possible).not.toEqual([]);
                }
            }
        }),
        { numRuns: 300 },
    );
    expect([...seen].sort()).toEqual(["lockedOut", "narrowed", "uncertain"]);
});

test("nothing else of the rules is changed", async () => {
    await fc.assert(
        fc.property(world, fc.constantFrom(...CAS), (given, caId) => {
            const { rules } = build(given);
            expect(withoutRule(rules, "r0")).toEqual(rules.slice(1));
            expect(withoutRule(rules, "none")).toEqual(rules);
            const after = withoutAuthority(rules, caId);
            expect(after.map(({ authorities: _authorities, ...rest }) => rest)).toEqual(
                rules.map(({ authorities: _authorities, ...rest }) => rest),
            );
            const others = (all: readonly AccessRule[]): unknown =>
                all.map(({ authorities }) => authorities.filter(({ id }) => id !== caId));
            expect(others(after)).toEqual(others(rules));
            expect(after.flatMap(({ authorities }) => authorities).filter(({ id }) => id === caId)).toEqual(
                rules
                    .flatMap(({ authorities }) => authorities)
                    .filter(({ id }) => id === caId)
                    .map(({ id }) => ({ id, gone: true })),
            );
        }),
    );
});
