/** The table's rows against the emulated service's own enforcement, for random accounts and changes. */
import { beforeAll, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import type { AccountState } from "../../../../../emulators/outscale";
import { markRefused } from "../../../../../provider/outscale/certificates/admission";
import { toCertificateRules } from "../../../../../provider/outscale/certificates/update-list";
import { describeAccessChange } from "../../../../../provider/outscale/mfa/access-change";
import { checkDeclaredPlan } from "../../../../../provider/outscale/plan/api-access-plan";
import { toApiRule } from "../../../../../provider/outscale/rule/recorded-rule";
import { describeHistory, mergeHistories } from "../../../../../provider/pki/clients/history";
import { decodeCertificatePem, fingerprintSha1 } from "../../../../../provider/pki/x509/pem";
import type { AccessResult, Row } from "../../../../../provider/shared/access/result";
import { COCKPIT } from "../../../../oracles/outscale/access-tables";
import { isInRange } from "../../../../oracles/outscale/callers";
import { newAccount, NOW, putCa } from "../../../../support/outscale/outscale";
import { authority, client } from "../../../../support/pki/certificates";

/** The program may use A and B. Other people use those too, and F, whose certificate the program never has. */
const CAS = ["A", "B", "F"] as const;
type Ca = (typeof CAS)[number];
const NAMES = ["ada", "bob", "eve"];
const RANGES = ["192.0.2.0/24", "192.0.2.0/25", "192.0.2.128/25", "198.51.100.7/32"];
/** One from each set of addresses that the rules can tell apart. */
const ADDRESSES = ["192.0.2.1", "192.0.2.129", "198.51.100.7", COCKPIT, "203.0.113.9"];
const DEFAULTS = [
    { name: "default-rule", who: "everybody (0.0.0.0/0)", range: "0.0.0.0/0" },
    { name: "cockpit-rule", who: "Cockpit's own address", range: `${COCKPIT}/32` },
];

interface Rule {
    readonly cas: readonly Ca[];
    readonly cns: string[];
    readonly ipRanges: string[];
}
interface Certificate {
    readonly ca: Ca;
    readonly cn: string;
}
interface Program {
    readonly rules: readonly Rule[];
    readonly clients: Readonly<Partial<Record<string, Certificate>>>;
    readonly defaults: typeof DEFAULTS;
}
type Scene = Record<"before" | "after", Program> & { readonly others: readonly Rule[] };

const buildRule = (cas: readonly Ca[]): fc.Arbitrary<Rule> =>
    fc.oneof(
        fc.record({
            cas: fc.constant<Ca[]>([]),
            cns: fc.constant<string[]>([]),
            ipRanges: fc.subarray(RANGES, { minLength: 1, maxLength: 2 }),
        }),
        {
            weight: 3,
            arbitrary: fc.record({
                cas: fc.subarray([...cas], { minLength: 1, maxLength: 2 }),
                cns: fc.subarray(NAMES, { maxLength: 2 }),
                ipRanges: fc.oneof(fc.constant<string[]>([]), fc.subarray(RANGES, { maxLength: 2 })),
            }),
        },
    );
const held = fc.record({ ca: fc.constantFrom<Ca>("A", "B"), cn: fc.constantFrom(...NAMES) });
const parts = {
    rules: fc.array(buildRule(["A", "B"]), { minLength: 1, maxLength: 3 }),
    clients: fc.record({ first: held, second: held }, { requiredKeys: [] }),
    defaults: fc.oneof(fc.constant<typeof DEFAULTS>([]), fc.subarray(DEFAULTS)),
};
const scenes: fc.Arbitrary<Scene> = fc
    .tuple(
        fc.record(parts),
        fc.record(parts, { requiredKeys: [] }),
        fc.array(buildRule(CAS), { maxLength: 2 }),
    )
    .map(([before, change, others]) => ({ before, after: { ...before, ...change }, others }));

const pems = new Map<string, string>();
const caIds = new Map<Ca, string>();
const account = newAccount();
let born: AccountState;
beforeAll(async () => {
    for (const ca of CAS) {
        const { pem, key } = await authority({ subject: [{ CN: [ca] }] });
        pems.set(ca, pem);
        caIds.set(ca, putCa(account, pem));
        for (const cn of [...NAMES, "stranger"])
            pems.set(ca + cn, (await client(key, { subject: [{ CN: [cn] }], issuer: [{ CN: [ca] }] })).pem);
    }
    born = account.snapshot();
});
const getPem = (ca: Ca, cn = ""): string => pems.get(ca + cn) ?? "";

interface Caller {
    readonly address: string;
    readonly certificate: Certificate | undefined;
}
const CALLERS: readonly Caller[] = ADDRESSES.flatMap((address) =>
    [undefined, ...CAS.flatMap((ca) => [...NAMES, "stranger"].map((cn) => ({ ca, cn })))].map(
        (certificate) => ({ address, certificate }),
    ),
);
const identify = ({ address, certificate }: Caller): string =>
    `${address} ${certificate?.ca} ${certificate?.cn}`;

const toRecord =
    (prefix: string) =>
    ({ cas, cns, ipRanges }: Rule, index: number) => ({
        ruleId: `${prefix}-${index}`,
        description: "",
        caIds: cas.map((ca) => caIds.get(ca) ?? ""),
        cns,
        ipRanges,
    });
const toDefault = ({ range }: (typeof DEFAULTS)[number]): Rule => ({ cas: [], cns: [], ipRanges: [range] });

/** Asks the service about the callers, while the account has these rules. */
function ask(rules: readonly Rule[], callers = CALLERS): (caller: Caller) => boolean {
    account.restore({ ...born, rules: rules.map(toRecord("aar")).map(toApiRule) });
    const admitted = callers.filter(({ address, certificate }) =>
        account.admits({
            sourceAddress: address,
            certificate: certificate && decodeCertificatePem(getPem(certificate.ca, certificate.cn)),
        }),
    );
    const ids = new Set(admitted.map(identify));
    return (caller) => ids.has(identify(caller));
}

const declare = (rules: readonly Rule[], prefix = "own") =>
    rules.map(({ cas, ...rule }, index) => ({
        ...rule,
        name: `${prefix}-${index}`,
        authorityPems: cas.map((ca) => getPem(ca)),
    }));
const listClients = ({ clients }: Program) =>
    Object.entries(clients).flatMap(([name, certificate]) => (certificate ? { name, ...certificate } : []));

function previewComponent({ before, after, others }: Scene): AccessResult | undefined {
    const listHistories = (program: Program) =>
        new Map(
            listClients(program).map(({ name, ca, cn }) => [
                name,
                describeHistory(name, [getPem(ca, cn)], [getPem(ca)]),
            ]),
        );
    const certificateList = mergeHistories([], listHistories(before));
    const rules = toCertificateRules(declare(after.rules));
    const list = markRefused(mergeHistories(certificateList, listHistories(after)), rules);
    const own = before.rules.map(toRecord("own"));
    const rest = [
        ...before.defaults.map(toDefault).map(toRecord("default")),
        ...others.map(toRecord("other")),
    ];
    const defaultRules = DEFAULTS.map((rule) => ({
        ...rule,
        isKept: after.defaults.includes(rule),
        criteria: { ipRanges: [rule.range] },
    }));
    const deleted = DEFAULTS.filter((rule) => !before.defaults.includes(rule));
    return describeAccessChange(
        {
            hints: { isMade: false, setsProtect: true, rules: [], defaultRules, knownRules: [] },
            inputs: {},
            renewed: { rules: declare(after.rules), protect: [] },
            stored: {
                holders: [],
                left: [],
                authorities: {},
                certificateList,
                refusedSince: {},
                onlyClients: false,
            },
            savedOutputs: {
                authorityPems: [getPem("A"), getPem("B")],
                caIds: [],
                ruleIds: {},
                otherRules: [],
                validCertificates: null,
                lastDeployment: { rules: [], protect: [], restores: [], clientCertificates: [] },
            },
            deletedDefaultRules: deleted.map(toDefault).map(toRecord("deleted")),
            live: {
                rules: [...own, ...rest].map(toApiRule),
                cas: account.cas(),
                policy: { maxAccessKeyExpirationSeconds: 0, requireTrustedEnv: false },
            },
            isOffline: false,
            account: undefined,
            certificates: { list, rules, recipients: new Set(), given: new Set() },
            unconfirmed: [],
            footnote: undefined,
            now: NOW,
        },
        new Set(own.map(({ ruleId }) => ruleId)),
    );
}

function previewPlan({ before, after, others }: Scene): AccessResult | undefined {
    const check = (program: Program, oldInputs: object) => {
        const kept = declare(others, "other").map((rule) => ({ ...rule, isKept: true }));
        const inputs = {
            rules: [...declare(program.rules), ...kept],
            holders: listClients(program).map(({ name, ca, cn }) => ({
                name,
                commonName: cn,
                issuer: fingerprintSha1(getPem(ca)),
                until: "2099-01-01",
            })),
            stays: program.defaults.map(({ who }) => who),
            clientCertificates: [],
        };
        return checkDeclaredPlan(inputs, NOW, oldInputs);
    };
    const { failures, note = [] } = check(after, check(before, {}).inputs);
    expect(failures).toEqual([]);
    return note.find((message) => typeof message !== "string");
}

/** Whether a reader takes the row to be about the caller. */
function isNamed({ who, how }: Row, { address, certificate }: Caller, { clients }: Program): boolean {
    const alone = DEFAULTS.find((rule) => rule.who === who)?.range ?? RANGES.find((range) => range === who);
    if (alone !== undefined) return isInRange(address, alone);
    if (certificate === undefined || !isInRange(address, /from ([\d./]+)/.exec(how)?.[1] ?? "0.0.0.0/0"))
        return false;
    const holder = clients[who];
    if (holder !== undefined) return holder.ca === certificate.ca && holder.cn === certificate.cn;
    return (who + how).includes(`"${certificate.ca}"`) && (who === certificate.cn || !NAMES.includes(who));
}

/** @param assumed the other rules that hide no gain, like the default rules */
function assertExact(scene: Scene, result: AccessResult | undefined, assumed: readonly Rule[] = []): void {
    const { before, after, others } = scene;
    const listAll = ({ rules, defaults }: Program) => [...rules, ...defaults.map(toDefault), ...others];
    const [was, is] = [ask(listAll(before)), ask(listAll(after))];
    const wasForGood = ask([...before.rules, ...others.filter((rule) => !assumed.includes(rule))]);
    const rows = result?.rows ?? [];
    const [losses, gains] = [
        rows.filter(({ sign }) => sign === "-"),
        rows.filter(({ sign }) => sign === "+"),
    ];

    const lost = CALLERS.filter((caller) => was(caller) && !is(caller));
    const gained = CALLERS.filter((caller) => !was(caller) && is(caller));
    const joined = listClients(after).flatMap(({ name, ...certificate }) =>
        ADDRESSES.map((address) => ({ address, certificate })).filter(
            (caller) => is(caller) && !was({ ...caller, certificate: before.clients[name] }),
        ),
    );
    expect(lost.filter((caller) => !losses.some((row) => isNamed(row, caller, before)))).toEqual([]);
    expect(
        [...gained, ...joined].filter((caller) => !gains.some((row) => isNamed(row, caller, after))),
    ).toEqual([]);

    // Cockpit's address is not known to a plan, nor to the component once its rule is gone.
    const isCockpit = ({ who }: Row): boolean => who === DEFAULTS[1]?.who;
    const isTrueLoss = (row: Row): boolean =>
        lost.some((caller) => isNamed(row, caller, before)) ||
        (isCockpit(row) && !is({ address: COCKPIT, certificate: undefined }));
    const isTrueGain = (row: Row): boolean =>
        CALLERS.filter((caller) => isNamed(row, caller, after) && is(caller)).some(
            (caller) =>
                !wasForGood(caller) ||
                (row.who in after.clients &&
                    !wasForGood({ ...caller, certificate: before.clients[row.who] })),
        );
    expect([...losses.filter((row) => !isTrueLoss(row)), ...gains.filter((row) => !isTrueGain(row))]).toEqual(
        [],
    );
    expect(result?.unknown ?? []).toEqual([]);
    if (
        before.rules === after.rules &&
        before.clients === after.clients &&
        before.defaults === after.defaults
    )
        expect(rows).toEqual([]);
}

/** Asserts that the table names exactly the leavers whose certificates get in, and the other rules that admit them. */
function assertLeavers({ before, after, others }: Scene, result: AccessResult | undefined): void {
    const text = (result?.notes ?? []).join("\n");
    const section = /but still admitted:((?:\n .*)*)/.exec(text)?.[1] ?? "";
    const kept = new Set(listClients(after).map(({ ca, cn }) => ca + cn));
    // A certificate that another client has taken over was renamed.
    const leavers = listClients(before).filter(
        ({ name, ca, cn }) => !(name in after.clients) && !kept.has(ca + cn),
    );
    if (leavers.length !== listClients(before).filter(({ name }) => !(name in after.clients)).length) return;
    const listAdmitted = (rules: readonly Rule[]) => {
        const admits = ask(
            rules.filter(({ cas }) => cas.length > 0),
            leavers.flatMap((certificate) => ADDRESSES.map((address) => ({ address, certificate }))),
        );
        return leavers.filter((certificate) => ADDRESSES.some((address) => admits({ address, certificate })));
    };
    expect((section.match(/first|second/g) ?? []).sort()).toEqual(
        listAdmitted([...after.rules, ...others])
            .map(({ name }) => name)
            .sort(),
    );
    if (leavers.length > 0)
        expect([...new Set(section.match(/other-\d/g))].sort()).toEqual(
            others.flatMap((rule, index) => (listAdmitted([rule]).length > 0 ? `other-${index}` : [])),
        );
}

test.each([
    ["AccountMfa", previewComponent],
    ["a plan", previewPlan],
])("the rows of %s are exactly the callers whose answer changes", async (_title, preview) => {
    const seen = { losses: 0, gains: 0, neither: 0, leavers: 0 };
    await fc.assert(
        fc.property(scenes, (scene) => {
            const result = preview(scene);
            assertExact(
                scene,
                result,
                scene.others.filter(({ cas }) => preview === previewPlan && cas.length === 0),
            );
            assertLeavers(scene, result);
            const signs = (result?.rows ?? []).map(({ sign }) => sign);
            seen.losses += Number(signs.includes("-"));
            seen.gains += Number(signs.includes("+"));
            seen.neither += Number(signs.length === 0);
            seen.leavers += Number(
                result?.notes?.includes("Removed from the program, but still admitted:") === true,
            );
        }),
        { numRuns: 200 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(3);
});
