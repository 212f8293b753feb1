/** Whom calls spare and what they present: said by the resource itself, or by the plan that it names. */
import { beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import type { OutscaleAccount } from "../../../../../emulators/outscale";
import {
    listKnownAuthorities,
    getProtectedForDeletion,
    getProtectedIdentities,
} from "../../../../../provider/outscale/lockout/protected-identities";
import {
    listPlanCertificates,
    getResourceApi,
    getApiForRefresh,
} from "../../../../../provider/outscale/lockout/fallback-certificates";
import { PLAN_TOKEN, PROOF_TOKEN } from "../../../../../provider/outscale/plan/plan-inputs";
import type { ProtectionInputs } from "../../../../../provider/outscale/schemas";
import { makeHolders, type Holders } from "../../../../support/shared/holders";
import {
    newAccount,
    nobody,
    OUTSIDE,
    putCa,
    setRules,
    startProcess,
} from "../../../../support/outscale/outscale";

type ProtectedIdentity = ProtectionInputs["protect"][number];

let holders: Holders;
let account: OutscaleAccount;
beforeAll(async () => {
    holders = await makeHolders();
});
beforeEach(() => {
    account = newAccount();
    const caId = putCa(account, holders.authorities.a.certificatePem);
    setRules(account, [{ caIds: [caId], cns: ["bob"] }]);
});

const as = (name: string, who: "alice" | "bob" | "aliceOfB" = "alice"): ProtectedIdentity => ({
    name,
    certificatePem: holders[who].certificatePem,
    authorityPems: [holders.authorities.a.certificatePem],
});
const saying = (protect: readonly ProtectedIdentity[], clientCertificates: readonly object[] = []) => ({
    inputs: { protect, clientCertificates },
    last: {},
});
const leftToPlan = { ...nobody, plan: "plan" };

describe("what a call presents", () => {
    const reads = (api: ReturnType<typeof getResourceApi>) => api.call("ReadApiAccessRules", {});

    test("is the plan's where the resource names one, whichever of them the rules accept", async () => {
        const { context } = startProcess(account);
        context.declared.add(PLAN_TOKEN, saying([], [holders.alice, holders.bob]));
        expect((await reads(getResourceApi(context, leftToPlan))).ApiAccessRules).toHaveLength(1);
        await expect(reads(getResourceApi(startProcess(account).context, leftToPlan))).rejects.toThrow();
    });

    test("is the resource's own alone where it names none", async () => {
        const { context } = startProcess(account);
        context.declared.add(PLAN_TOKEN, saying([], [holders.bob]));
        await expect(reads(getResourceApi(context, nobody))).rejects.toThrow();
        const own = { ...nobody, clientCertificates: [holders.bob] };
        expect((await reads(getResourceApi(context, own))).ApiAccessRules).toHaveLength(1);
    });

    test("is what the program declares before what states held, and the plan's before the proof's", () => {
        const { context } = startProcess(account);
        const { declared } = context;
        declared.recordState(PROOF_TOKEN, saying([], [holders.expired]).inputs);
        declared.recordState(PLAN_TOKEN, saying([], [holders.aliceOfB]).inputs);
        declared.add(PROOF_TOKEN, saying([], [holders.bob]));
        declared.add(PLAN_TOKEN, saying([], [holders.alice]));
        const { alice, aliceOfB, bob, expired } = holders;
        expect(listPlanCertificates(context)).toEqual([alice, bob, aliceOfB, expired]);
    });

    test("in a refresh waits for the plan's state, and a second at most", async () => {
        const process = startProcess(account);
        const { declared } = process.context;
        // This sleep never ends, so only the plan's arrival can end the wait.
        const sleep = () => new Promise<void>(() => undefined);
        setImmediate(() => {
            declared.recordState(PLAN_TOKEN, saying([], [holders.bob]).inputs);
        });
        const api = await getApiForRefresh({ ...process.context, sleep }, leftToPlan);
        expect((await reads(api)).ApiAccessRules).toHaveLength(1);

        const alone = startProcess(account);
        await getApiForRefresh(alone.context, nobody);
        expect(alone.waits).toEqual([]);
        await getApiForRefresh(alone.context, leftToPlan);
        expect(alone.waits.reduce((sum, ms) => sum + ms, 0)).toBe(1_000);
    });
});

describe("whom a change spares", () => {
    test("those that the resource names, where it names no plan", () => {
        const { context } = startProcess(account);
        context.declared.add(PLAN_TOKEN, saying([as("bob", "bob")]));
        expect(getProtectedIdentities(context, { ...nobody, protect: [as("alice")] })).toEqual([as("alice")]);
    });

    test("the plan's as well, where it does", () => {
        const { context } = startProcess(account);
        context.declared.add(PLAN_TOKEN, saying([as("bob", "bob")]));
        const both = { ...leftToPlan, protect: [as("alice")] };
        expect(getProtectedIdentities(context, both)).toEqual([as("alice"), as("bob", "bob")]);
    });

    test("nobody knows where the run leaves the plan out, as with `--target`: refused", () => {
        const { context } = startProcess(account);
        // What stood in a state says nothing of what the program wants.
        context.declared.recordState(PLAN_TOKEN, saying([as("alice")]).inputs);
        expect(() => getProtectedIdentities(context, leftToPlan)).toThrow(
            expect.objectContaining({
                code: "InvalidInput",
                property: "plan",
                remedy: expect.stringContaining("without `--target`"),
            }),
        );
    });
});

describe("whom a deletion spares", () => {
    interface Run {
        readonly plan?: readonly ProtectedIdentity[];
        /** Whom the last proof protected in the last deployment. */
        readonly last?: readonly ProtectedIdentity[];
        readonly protectPrevious?: boolean;
        /** Whom a proof protected that was destroyed before. */
        readonly destroyed?: readonly ProtectedIdentity[];
    }
    const spared = ({ plan, last, protectPrevious = true, destroyed }: Run) => {
        const { context } = startProcess(account);
        const { declared } = context;
        if (plan !== undefined) declared.add(PLAN_TOKEN, saying(plan));
        if (last !== undefined)
            declared.add(PROOF_TOKEN, { inputs: {}, last: { protect: last, protectPrevious } });
        if (destroyed !== undefined) declared.recordState(PROOF_TOKEN, saying(destroyed).inputs, true);
        return getProtectedForDeletion("aar-1", leftToPlan, "outscale:ApiAccessRule", context);
    };

    test("everybody whom the program protects, with the certificate of the last deployment too", async () => {
        const renewed = as("alice", "aliceOfB");
        expect(await spared({ plan: [renewed], last: [as("alice")] })).toEqual([renewed, as("alice")]);
        expect(await spared({ plan: [as("alice")], last: [as("alice")] })).toEqual([as("alice")]);
    });

    test("not by a certificate that only a proof before the last knew: its deployment may have broken", async () => {
        const renewed = as("alice", "aliceOfB");
        expect(await spared({ plan: [renewed], last: [as("alice")], protectPrevious: false })).toEqual([
            renewed,
        ]);
    });

    test("nobody whom the program has given up", async () => {
        const before = [as("alice"), as("bob", "bob")];
        expect(await spared({ plan: [as("alice")], last: before })).toEqual([as("alice")]);
        expect(await spared({ plan: [], last: before })).toEqual([]);
    });

    test("without a program, those whom the destroyed proof protected", async () => {
        expect(await spared({ destroyed: [as("alice")] })).toEqual([as("alice")]);
    });

    test("nobody knows whom without either: refused, unless the account is open to everybody", async () => {
        setRules(account, [{ ipRanges: [OUTSIDE] }]);
        await expect(spared({})).rejects.toMatchObject({ code: "InvalidInput", property: "plan" });
        setRules(account, [{ ipRanges: ["0.0.0.0/0"] }]);
        expect(await spared({})).toEqual([]);
    });

    test("those of a component that has left the program, while another one stays", async () => {
        const stays = [as("bob", "bob")];
        expect(await spared({ plan: stays, last: stays, destroyed: [as("alice")] })).toEqual([
            ...stays,
            as("alice"),
        ]);
    });
});

test("the authorities that are known are the resource's, and the plan's where it names one", () => {
    const { context } = startProcess(account);
    const { a, b } = holders.authorities;
    const rules = [{ authorityPems: [a.certificatePem] }];
    context.declared.add(PLAN_TOKEN, {
        inputs: { rules: [...rules, { authorityPems: [b.certificatePem] }], protect: [] },
        last: {},
    });
    expect(listKnownAuthorities(context, { ...nobody, rules })).toEqual([a.certificatePem]);
    expect(listKnownAuthorities(context, { ...leftToPlan, rules })).toEqual([
        a.certificatePem,
        b.certificatePem,
    ]);
});
