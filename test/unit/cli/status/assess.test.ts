/** The report of `portcullis status`, on states that the real engine wrote, as they are and with one thing changed. */
import { describe, expect, test } from "@jest/globals";
import { assessStack } from "../../../../cli/status/assess";
import { formatFleetReport } from "../../../../cli/status/fleet-text";
import { chooseExitCode, type StackReport } from "../../../../cli/status/report";
import { formatReport } from "../../../../cli/status/text";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { DAY } from "../../../support/pki/certificates";
import { assertSays, readBlock } from "../../../support/shared/pages";
import {
    AFTER_RELEASES,
    findEntry,
    readReleasedState,
    type StackExport,
} from "../../../support/status/released-states";

const SECRET = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270" };
const ENCRYPTED = { ...SECRET, ciphertext: "v1:AAAA" };
const revealed = (value: unknown) => ({ ...SECRET, plaintext: JSON.stringify(value) });

function assess(state: StackExport, at = AFTER_RELEASES, days = 30): StackReport {
    const now = new Date(at);
    const details = parseStateDetails(JSON.stringify(state), "state.json");
    return assessStack(details, { now, until: new Date(now.getTime() + days * DAY) });
}

const listWho = ({ gates }: StackReport): string[] =>
    gates.flatMap(({ id, entries }) => (id === "keys" ? [] : entries.map(({ who }) => who))).sort();
const listWhat = ({ expiries }: StackReport): string[] =>
    expiries.map(({ what }) => what.replace(/ \(\w+\)$/, "")).sort();

function without(state: StackExport, ...names: string[]): StackExport {
    const removed = names.map((name) => findEntry(state, name));
    const resources = state.deployment.resources.filter((entry) => !removed.includes(entry));
    return { ...state, deployment: { ...state.deployment, resources } };
}

function addComponent(
    state: StackExport,
    type: string,
    name: string,
    outputs: Record<string, unknown> = { name },
): void {
    const urn = `urn:pulumi:test::gatehouse::portcullis:index:${type}::${name}`;
    state.deployment.resources.push({ urn, type: `portcullis:index:${type}`, outputs });
}

test("a resource's stored warning is listed, and needs no attention", () => {
    const state = readReleasedState("readme");
    const before = chooseExitCode([assess(state)]);
    const type = "portcullis:vault:NodeRelease";
    const urn = `urn:pulumi:test::gatehouse::${type}::nodes`;
    const entry = { urn, type, custom: true, outputs: {}, inputs: { __warnings: '["Too few."]' } };
    state.deployment.resources.push(entry);
    expect(assess(state).warnings).toEqual([{ component: "nodes", text: "Too few." }]);
    expect(chooseExitCode([assess(state)])).toBe(before);
});

test("a change of roots needs attention until the record from before it is deleted", () => {
    const state = readReleasedState("readme");
    addComponent(state, "OfflineAuthority", "pki");
    const parent = findEntry(state, "pki").urn;
    const type = "portcullis:pki:TrustRecord";
    const addRecord = (name: string): number => {
        const record = {
            urn: `urn:pulumi:test::gatehouse::${type}::${name}`,
            type,
            parent,
            custom: true,
            outputs: {},
        };
        state.deployment.resources.push(record);
        return assess(state).findings.filter(({ text }) => text.includes("change of root CAs")).length;
    };
    expect([addRecord("before"), addRecord("after")]).toEqual([0, 1]);
});

describe("a first deployment that failed", () => {
    const keepOnly = (keeps: (entry: { type: string; urn: string }) => boolean): StackExport => {
        const state = readReleasedState("readme");
        return { ...state, deployment: { resources: state.deployment.resources.filter(keeps) } };
    };

    test.each([
        ["before any call to the account", /outscale:/],
        ["before the default rule was deleted", /RetiredApiAccessRule|-settled$/],
    ])("%s needs attention, even if unknowns are allowed", (_when, missing) => {
        const report = assess(keepOnly(({ urn }) => !missing.test(urn)));
        expect(report.findings.map(({ text }) => text)).toEqual([expect.stringContaining("may still work")]);
        expect(chooseExitCode([report], ["account"])).toBe(20);
    });

    test("is not assumed if only the rules are missing, which is unknown", () => {
        const report = assess(keepOnly(({ type }) => !/:ApiAccessRule(Record)?$/.test(type)));
        expect(chooseExitCode([report], [])).toBe(21);
    });

    test.each(["VaultBackup", "OfflineAuthority", "GatewayTls"])("of a %s needs attention", (type) => {
        const state = readReleasedState("readme");
        addComponent(state, type, "new", {});
        expect(chooseExitCode([assess(state)], ["new"])).toBe(20);
    });
});

describe("an OUTSCALE account", () => {
    test.each([
        ["session", "0.1.0"],
        ["session", "0.2.0"],
        ["plugin-session", "0.2.0"],
        ["session", "0.3.0"],
    ])("%s of %s has each credential once, and its trusted session admits every key", (stack, release) => {
        const report = assess(readReleasedState(stack, release));
        expect(listWhat(report)).toEqual([
            'the access key "pipeline"',
            "the access key OWNKEY00000000000000",
            'the certificate of the CA "authority"',
            'the certificate of the client "operator"',
            'the certificate of the client "own"',
            'the certificate of the client "pipeline"',
        ]);
        expect(listWho(report)).toEqual(["every access key", "operator", "own", "pipeline"]);
        expect(report.gates[1]?.entries.map(({ who }) => who)).toEqual([
            "OWNKEY00000000000000",
            expect.stringMatching(/^pipeline \(\w{20}\)$/),
        ]);
        expect(report.gates[0]?.recovery).toContain("There is no backup address");
        expect([report.state, report.findings]).toEqual(["ok", []]);
    });

    test.each(["0.1.0", "0.2.0", "0.3.0"])(
        "of %s lists the certificates that were issued elsewhere",
        (release) => {
            const state = readReleasedState("session", release);
            const { notAfter } = findEntry(state, "own").outputs;
            const { expiries } = assess(without(state, "own", "authority"));
            expect(
                expiries
                    .filter(({ renewal }) => renewal.startsWith("Have "))
                    .map(({ what }) => what)
                    .sort(),
            ).toEqual(['the certificate of the CA "Gate"', 'the certificate of the client "own"']);
            expect(expiries.find(({ what }) => what.includes('"own"'))?.at).toBe(notAfter);
        },
    );

    test("is open to everybody as long as the default rule has not been deleted", () => {
        const state = readReleasedState("readme");
        expect(listWho(assess(state))).toEqual(["192.0.2.10/32", "anyone", "operator", "pipeline"]);
        expect(listWho(assess(without(state, "account-default-rule")))).toContain("everybody (0.0.0.0/0)");
        expect(assess(state).gates[0]?.recovery).toMatch(/from 192\.0\.2\.10\/32\.$/);
    });

    test("needs attention from the very moment when a key expires within the period", () => {
        const state = readReleasedState("session");
        const end = Date.parse(String(findEntry(state, "account-key-pipeline").outputs.expirationDate));
        const exitCodeAt = (time: number): number =>
            chooseExitCode([assess(state, new Date(time).toISOString())]);
        expect([end - 30 * DAY - 1, end - 30 * DAY, end + DAY].map(exitCodeAt)).toEqual([0, 20, 20]);
    });

    test("no longer opens to a client whose certificate has expired, and at last to nobody", () => {
        const state = without(readReleasedState("session"), "account-policy");
        expect(listWho(assess(state, "2027-04-01"))).toEqual(["own", "pipeline"]);
        const text = formatReport(assess(state, "2028-01-01"));
        expect(text).toContain('Nobody has access to the OUTSCALE account "account"');
        expect(text.replaceAll(/\s+/g, " ")).toContain("with what has expired. Only if those fail: Deploy");
        expect(text).toContain("docs/emergency/locked-out.md");
        expect(text).toMatch(/^ {2}310 days ago +2027-02-24 account: the access key "pipeline"/m);
    });
});

describe("what cannot be read", () => {
    test.each([
        ["account-backup-rule", "ipRanges", ENCRYPTED, /secret/],
        ["account-ca-1", "caPem", ENCRYPTED, /secret/],
        ["account-ca-1", "caPem", "not a certificate", /malformed/],
        ["account-plan", "holders", ENCRYPTED, /secret/],
        ["account-client-pipeline", "notAfter", undefined, /malformed/],
        ["account-client-pipeline", "notAfter", "soon", /malformed/],
    ])("is unknown, never in order: %s.%s", (name, property, value, text) => {
        const state = readReleasedState("readme");
        findEntry(state, name).outputs[property] = value;
        const report = assess(state);
        expect(report.findings).toEqual([
            expect.objectContaining({ state: "unknown", text: expect.stringMatching(text) }),
        ]);
        expect(chooseExitCode([report])).toBe(21);
    });

    test("is known with --show-secrets, but only its dates are printed", () => {
        const state = without(readReleasedState("session"), "authority");
        const [ca, rule] = [
            findEntry(state, "account-ca-first"),
            findEntry(state, "account-rule-holders-first"),
        ];
        ca.outputs.caPem = revealed(ca.outputs.caPem);
        rule.outputs.cns = revealed(["undercover"]);
        const report = assess(state);
        expect([report.state, listWho(report)]).toEqual(["ok", ["[secret]"]]);
        expect(listWhat(report)).toContain("a credential in a secret argument");
        expect(JSON.stringify(report)).not.toMatch(/undercover|Gate/);
    });

    test("includes a component without a record and cert-manager's certificates, which can be allowed one by one", () => {
        const state = readReleasedState("readme");
        addComponent(state, "VaultCluster", "vault");
        addComponent(state, "GatewayTls", "gateway");
        const report = assess(state);
        expect(report.findings.map(({ component, remedy }) => [component, remedy])).toEqual([
            ["gateway", expect.stringContaining("--allow-unknown gateway")],
            ["vault", expect.stringContaining("Run `pulumi up`")],
            ["vault", expect.stringContaining("records the image's date")],
        ]);
        expect(chooseExitCode([report], ["gateway"])).toBe(21);
        expect(chooseExitCode([report], ["gateway", "vault"])).toBe(0);
        expect(chooseExitCode([assess(state, "2027-12-01")], ["gateway", "vault", "account"])).toBe(20);
    });

    test("includes a stack without Portcullis", () => {
        const state = readReleasedState("readme");
        state.deployment.resources.length = 1;
        expect(assess(state).state).toBe("unknown");
    });
});

describe("an unfinished deployment needs attention", () => {
    test("if an operation is pending", () => {
        const state = readReleasedState("readme");
        state.deployment.pending_operations = [
            { type: "creating", resource: findEntry(state, "account-ca-1") },
        ];
        expect(assess(state).state).toBe("attention");
        expect(assess(state).findings[0]?.text).toContain("while creating account-ca-1");
    });

    test("if a resource of any package failed to initialize, whose error is not repeated", () => {
        const state = readReleasedState("readme");
        const [type, initErrors] = ["kubernetes:batch/v1:CronJob", ["the password hunter2 is wrong"]];
        state.deployment.resources.push({
            urn: `urn:pulumi:test::gatehouse::${type}::save`,
            type,
            custom: true,
            outputs: {},
            initErrors,
        });
        const text = formatReport(assess(state));
        expect(text).toMatch(/: needs attention\n[^]*left save unfinished/);
        expect(text).not.toContain("hunter2");
    });
});

describe("the screen", () => {
    /** Gives each of 1,000 clients its own date and its own rule. */
    function createLargeState(): StackExport {
        const state = readReleasedState("readme");
        const [client, rule] = [
            findEntry(state, "account-client-pipeline"),
            findEntry(state, "account-rule-certificate-1"),
        ];
        for (let index = 0; index < 1_000; index += 1) {
            const commonName = `client-${index}`;
            const notAfter = new Date(Date.parse(AFTER_RELEASES) + (index + 1) * 3_600_000).toISOString();
            const criteria = {
                ruleId: `aar-${index}`,
                cns: [commonName],
                ipRanges: [`10.0.${index >> 8}.${index & 255}`],
            };
            state.deployment.resources.push(
                {
                    ...client,
                    urn: client.urn.replace(/pipeline$/, commonName),
                    outputs: { ...client.outputs, commonName, notAfter },
                },
                { ...rule, urn: `${rule.urn}-${index}`, outputs: { ...rule.outputs, ...criteria } },
            );
        }
        return state;
    }

    test("has those of 1,000 clients that are due, counts the others, and lists them all with --details", () => {
        const report = assess(createLargeState());
        const text = formatReport(report);
        expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
        expect(text).toMatch(
            /^ {2}in 60 minutes +2027-01-01 account: the certificate of the client "client-0"$/m,
        );
        expect(new Set(text.match(/"client-\d+"/g)).size).toBe(30 * 24 + 1);
        expect(text).toMatch(/and 28\d more like it, 2027-01-31 to /);
        expect(new Set(formatReport(report, { details: true }).match(/"client-\d+"/g)).size).toBe(1_000);
    });

    test("of a small stack has all that expires, as in docs/operate/stacks.md", () => {
        const state = without(readReleasedState("session"), "account-policy");
        const text = formatReport(assess(state, "2027-02-12"));
        expect(text).not.toContain("(--details)");
        assertSays(text, readBlock("docs/operate/stacks.md", "Run status every day", "text"));
    });

    test("passes no control character of a name on to the terminal", () => {
        const state = readReleasedState("readme");
        findEntry(state, "account-client-pipeline").urn += "\u001b[2J\u202e";
        findEntry(state, "account-rule-certificate-1").outputs.cns = ["eve\u001b[2J\nops"];
        const report = assess(state, "2027-12-01");
        for (const text of [formatReport(report), formatFleetReport([{ ...report, stack: "a\u001b" }])])
            expect(text.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    });

    test("of a fleet has the most urgent accounts first, and counts the others", () => {
        const urgent = assess(readReleasedState("session"), "2027-02-01");
        const fine = assess(readReleasedState("quorum"), "2027-02-01");
        const accounts = Array.from({ length: 300 }, (_, index) => ({
            ...(index === 200 ? urgent : fine),
            stack: `shop-${index}`,
        }));
        const late = { ...assess(readReleasedState("readme"), "2027-02-01", 365), stack: "late" };
        const text = formatFleetReport([late, ...accounts]);
        expect(text).toMatch(
            /^Needs attention:\n {2}shop-200 +in 23 days: the access key "pipeline"[^]*\n {2}late /,
        );
        expect(text).toMatch(/\n\nstatus: 2 need attention, 0 unknown, 299 OK\.\n$/);
    });
});
