/** The table in a preview of who gets in after the update, and who no longer. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { UNKNOWN } from "../../../../../provider/engine/resource";
import { apiAccessPlan } from "../../../../../provider/outscale/plan/api-access-plan";
import { computeKeyIdentifier } from "../../../../../provider/pki/x509/certificates";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { fingerprintSha1 } from "../../../../../provider/pki/x509/pem";
import { authority, NOW } from "../../../../support/pki/certificates";
import { toText } from "../../../../support/shared/results";

const UNTIL = "2027-06-15T12:00:00.000Z";
const pems = { gate: "", other: "", twin: "" };
beforeAll(async () => {
    for (const [label, name] of [
        ["gate", "gate"],
        ["other", "other"],
        ["twin", "gate"],
    ] as const)
        pems[label] = (await authority({ subject: [{ CN: [name] }] })).pem;
});

const anyCertificate = (pem = pems.gate) => ({ name: "certificate", authorityPems: [pem] });
const only = (...cns: unknown[]) => ({ ...anyCertificate(), cns });
const client = (name: string, over: object = {}) => ({ name, commonName: name, until: UNTIL, ...over });

interface Deployment {
    readonly rules: readonly object[];
    readonly clients: readonly object[];
    readonly stays?: readonly string[];
    readonly now?: Date;
}

/** One deployment after another: what each preview says. */
function tell(
    deployments: readonly Deployment[],
    closes: readonly string[] = [],
    last: object = {},
): readonly (string | undefined)[] {
    return deployments.map(({ rules, clients: holders, stays = [], now = NOW }) => {
        const protect = UNKNOWN;
        const { inputs, failures, note } = apiAccessPlan.check(
            { rules, holders, stays, closes, protect, clientCertificates: [] },
            now,
            last,
        );
        expect(failures).toEqual([]);
        last = inputs;
        return toText(note) || undefined;
    });
}
const ANYONE = '  anyone: with a certificate of "gate", from anywhere';
const lines = (...text: string[]): string => text.join("\n");

test("the first deployment tells everybody who gets in, and who did before it", () => {
    const rules = [only("alice", "bob"), { name: "backup", ipRanges: ["192.0.2.10/32"] }];
    const closes = ["everybody (0.0.0.0/0)", "Cockpit's own address"];
    expect(tell([{ rules, clients: [client("alice"), client("bob")] }], closes)).toEqual([
        lines(
            "Who gets in at the account: 2 lose access, 3 gain",
            "- everybody (0.0.0.0/0), Cockpit's own address",
            "+ alice, bob: with their certificates, from anywhere",
            "+ 192.0.2.10/32: with an access key alone (backup)",
        ),
    ]);
});

test("the same again, or with renewed certificates, tells nothing", () => {
    const rules = [anyCertificate()];
    const renewed = client("alice", { until: "2028-01-01T00:00:00Z" });
    const [, same, later] = tell([
        { rules, clients: [client("alice")] },
        { rules, clients: [client("alice")] },
        { rules, clients: [renewed] },
    ]);
    expect([same, later]).toEqual([undefined, undefined]);
});

test("one more is told with those who stay, and what the first closed is not told again", () => {
    const rules = [anyCertificate()];
    const clients = [client("alice")];
    const deployments = [
        { rules, clients },
        { rules, clients: [...clients, client("bob")] },
    ];
    expect(tell(deployments, ["everybody"])[1]).toBe(
        lines(
            "Who gets in at the account: 1 gains access, 2 unchanged",
            "+ bob: with their certificates, from anywhere",
            "  alice: with their certificates, from anywhere",
            ANYONE,
        ),
    );
});

describe("one who left", () => {
    const both = [client("alice"), client("bob")];

    test("still gets in by a rule for any certificate, until theirs ends", () => {
        const rules = [anyCertificate()];
        const deployments = [
            { rules, clients: both },
            { rules, clients: both.slice(0, 1) },
            { rules, clients: [client("alice"), client("carol")] },
            { rules, clients: [client("alice")], now: new Date("2027-06-16T00:00:00Z") },
        ];
        const still = lines(
            "Removed from the program, but still admitted:",
            "  bob                   until 2027-06-15, when the certificate expires",
            "  To remove this access now, list only current common names in the rules'",
            "  `cns`.",
        );
        const [, left, remembered, ended] = tell(deployments);
        expect(left).toBe(
            lines(
                "Who gets in at the account: 2 unchanged",
                "  alice: with their certificates, from anywhere",
                ANYONE,
                still,
            ),
        );
        expect(remembered).toMatch(/1 gains access, 2 unchanged\n\+ carol: /);
        expect(remembered).toContain(still);
        expect(ended).toBeUndefined();
    });

    test("is out where the rules name the others alone", () => {
        const deployments = [
            { rules: [only("alice", "bob")], clients: both },
            { rules: [only("alice")], clients: both.slice(0, 1) },
        ];
        expect(tell(deployments)[1]).toBe(
            lines(
                "Who gets in at the account: 1 loses access, 1 unchanged",
                "- bob: with their certificates, from anywhere",
                "  alice: with their certificates, from anywhere",
            ),
        );
    });

    test("and came back is one of the others", () => {
        const rules = [anyCertificate()];
        const deployments = [both, both.slice(0, 1), both].map((clients) => ({ rules, clients }));
        expect(tell(deployments)[2]).toBeUndefined();
    });
});

test("a narrower rule is a loss alone, and a wider one names the condition that it drops", () => {
    const clients = [client("alice")];
    const office = { ...only("alice"), ipRanges: ["192.0.2.0/24", "198.51.100.0/24"] };
    const [, narrower, same, wider, widest] = tell(
        [
            only("alice"),
            office,
            { ...office, ipRanges: office.ipRanges.toReversed() },
            only("alice"),
            anyCertificate(),
        ].map((rule) => ({ rules: [rule], clients })),
    );
    expect(narrower).toBe(
        lines(
            "Who gets in at the account: 1 loses access",
            "- alice: with their certificates, from anywhere",
            "  alice: with their certificates, from 192.0.2.0/24",
            "  alice: with their certificates, from 198.51.100.0/24",
        ),
    );
    expect(same).toBeUndefined();
    expect(wider).toMatch(/: 1 gains access\n\+ alice: .* from anywhere, no longer limited by\n.*address$/);
    expect(widest).toMatch(
        /: 1 gains access, 1 unchanged\n\+ anyone: .*"gate", from anywhere, no longer limited\n\+ +by common name\n/,
    );
});

test("a CA that joins a rule is a gain, even under the name of another, or from another rule", () => {
    const office = { ...anyCertificate(pems.other), ipRanges: ["192.0.2.0/24"] };
    for (const pem of [pems.other, pems.twin]) {
        const rules = [anyCertificate(), office];
        const [, text] = tell(
            [rules, [...rules, anyCertificate(pem)]].map((each) => ({ rules: each, clients: [] })),
        );
        expect(text).toMatch(/: 1 gains access\n\+ anyone: /);
    }
});

test("a holder gains through a new CA, and through a name that a rule has listed all along", () => {
    const [first, rules] = [[client("alice")], [only("alice", "root")]];
    const [, renamed, reissued] = tell([
        { rules, clients: [client("alice", { commonName: "guest" })] },
        { rules, clients: [client("alice", { commonName: "root" })] },
        { rules: [{ ...only("alice", "root"), authorityPems: [pems.gate, pems.other] }], clients: first },
    ]);
    expect(renamed).toMatch(/1 gains access.*\n\+ alice: with their/);
    expect(reissued).toMatch(/\+ alice: .* by the new CA "other"/);
});

test("the rows of 0.5.0 show no change of an unchanged program, and a wider rule", () => {
    const clients = [client("alice")];
    const stored = {
        opens: [
            { who: "alice", how: "with their certificates, from 198.51.100.0/24, 192.0.2.0/24" },
            { who: "203.0.113.7/32", how: "with an access key alone (backup)" },
            { who: "Cockpit", how: "with an access key alone" },
        ],
        holders: clients,
        left: [],
        authorities: { [fingerprintSha1(pems.gate)]: "gate" },
    };
    const preview = (rule: object) =>
        tell(
            [
                {
                    rules: [rule, { name: "backup", ipRanges: ["203.0.113.7/32"] }],
                    clients,
                    stays: ["Cockpit"],
                },
            ],
            [],
            stored,
        )[0];
    const ipRanges = ["198.51.100.0/24", "192.0.2.0/24"];
    for (const rule of [only("alice"), anyCertificate()])
        expect(preview({ ...rule, ipRanges })).toBeUndefined();
    expect(preview(anyCertificate())).toMatch(/2 gain access[^]*\+ anyone/);
});

test.each([
    [12, ""],
    [13, ", and 1 more"],
    [200, ", and 188 more"],
])("of %d who stay, twelve are listed and the others counted", (count, more) => {
    const clients = Array.from({ length: count }, (_, index) => client(`c${index}`));
    const rules = [only(...clients.map(({ name }) => name))];
    const [, text = ""] = tell([
        { rules, clients },
        { rules, clients, stays: ["Cockpit"] },
    ]);
    const listed = Array.from({ length: 12 }, (_, index) => `c${index}`).join(", ");
    expect(text.replaceAll(/\s+/g, " ")).toContain(` ${listed}${more}: with their`);
    for (const line of text.split("\n")) expect(line.length).toBeLessThanOrEqual(76);
});

test("awkward names stay names: on one line, without control characters, and none is lost", () => {
    const clients = ["__proto__", "constructor", "a\nb", "\u001b[31mred", "x".repeat(90)].map((name) =>
        client(name),
    );
    const [text = ""] = tell([{ rules: [anyCertificate()], clients }]);
    expect(text).toContain("__proto__, constructor");
    expect(text).toContain("x".repeat(90));
    expect(text).not.toContain("\u001b");
    expect(text).not.toContain("a\nb");
});

test("what is not known yet counts as a gain, and a common name without a client speaks for itself", () => {
    const clients = [client("alice")];
    const preview = (...rules: object[]) =>
        tell([
            { rules: [only("alice")], clients },
            { rules, clients },
        ])[1];
    expect(preview(only("alice", "robot"))).toContain('+ robot: with a certificate of "gate"');
    for (const [rule, unknown] of [
        [only(UNKNOWN), "common names"],
        [{ ...only("alice"), authorityPems: UNKNOWN }, "CA"],
        [{ ...only("alice"), ipRanges: [UNKNOWN] }, "addresses"],
    ] as const) {
        const text = preview(rule)?.replaceAll(/\n[-+] {3}/g, " ");
        expect(text).toMatch(/1 loses access.*\n- alice: .*, perhaps\n[+ ] .*[Nn]ot known yet/);
        expect(text).toContain(`Not known yet: the ${unknown} of "certificate".`);
    }
});

test("a holder's name that is not known yet is not reported as unchanged", () => {
    const rules = [only("alice", "root")];
    const [, text] = tell([
        { rules, clients: [client("alice")] },
        { rules, clients: [client("alice", { commonName: UNKNOWN })] },
    ]);
    expect(text).toContain("Not known yet: the common name of alice.");
});

test("a rule for any certificate does not make up for the default rule", () => {
    const one = { rules: [anyCertificate()], clients: [] };
    expect(tell([{ ...one, stays: ["everybody (0.0.0.0/0)"] }, one])[1]).toContain("\n- everybody");
});

test("the rows of 0.6.0 show no change of an unchanged program, and a CA that replaces its namesake", () => {
    const clients = [client("alice", { issuer: fingerprintSha1(pems.gate) })];
    const key = computeKeyIdentifier(parseCertificate(pems.gate).publicKey);
    const stored = {
        opens: [
            { who: "alice", how: "with their certificates, from 192.0.2.0/24", authority: key },
            { who: "anyone", how: 'with a certificate of "gate", from 192.0.2.0/24', authority: key },
            { who: "203.0.113.7/32", how: "with an access key alone (backup)" },
            { who: "everybody (0.0.0.0/0)", how: "with an access key alone" },
        ],
        holders: clients,
        left: [],
        authorities: { [fingerprintSha1(pems.gate)]: "gate" },
    };
    const preview = (pem: string, stays: readonly string[]) => {
        const backup = { name: "backup", ipRanges: ["203.0.113.7/32"] };
        const rules = [{ ...anyCertificate(pem), ipRanges: ["192.0.2.0/24"] }, backup];
        return tell([{ rules, clients, stays }], [], stored)[0];
    };
    expect(preview(pems.gate, ["everybody (0.0.0.0/0)"])).toBeUndefined();
    expect(preview(pems.gate, [])).toMatch(/: 1 loses access, 3 unchanged\n- everybody/);
    expect(preview(pems.twin, [])).toMatch(/holders of certificates that "gate" issued\n\+ anyone/);
});

test("an authority that is dropped takes its holders along, and a default rule that stays is told in words", () => {
    const one = { rules: [only("alice")], clients: [client("alice")] };
    const [, dropped, open] = tell([
        { ...one, rules: [{ ...only("alice"), authorityPems: [pems.gate, pems.other] }] },
        one,
        { ...one, stays: ["everybody (0.0.0.0/0)"] },
    ]);
    expect(dropped).toBe(
        lines(
            "Who gets in at the account: 1 loses access, 1 unchanged",
            '- holders of certificates that "other" issued',
            "  alice: with their certificates, from anywhere",
        ),
    );
    expect(open).toContain(
        "+ everybody (0.0.0.0/0): with an access key alone, no longer limited by\n+   certificate",
    );
});
