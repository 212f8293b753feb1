/** The access review of `portcullis status`, on states that releases wrote, as they are and with one thing changed. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "@jest/globals";
import * as fc from "fast-check";
import { z } from "zod";
import { assessStack } from "../../../../cli/status/assess";
import { formatSeconds, mergeEntries } from "../../../../cli/status/gates";
import { planQuorum } from "../../../../provider/cloudhsm/quorum/quorum-plan";
import { listManualSteps } from "../../../../provider/cloudhsm/quorum/quorum-steps";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import type { Entry } from "../../../../provider/shared/access/gate";
import { parsePgpKey } from "../../../../provider/vault/initialization/pgp";
import { makePgpHolders } from "../../../support/pki/pgp-holders";
import { releasesWith } from "../../../support/shared/releases/releases";
import "../../../support/shared/seed";
import { findEntry, readReleasedState, type StackExport } from "../../../support/status/released-states";
import { ENCRYPTED, reveal, review } from "../../../support/status/review";
import { readAccess, toRole } from "../../../support/shared/access";
import { serializeAccess } from "../../../../provider/shared/access/stored/record";
import { toStoredGate } from "../../../../provider/shared/access/stored/gates";
import type { Right } from "../../../../provider/shared/access/rights";

const ADMINISTRATOR = "arn:aws:iam::aws:policy/AdministratorAccess";
const NOT_KNOWN = expect.stringContaining("secret or missing in the state");
const STACKS = releasesWith("stacks").flatMap(({ name, folder }) =>
    readdirSync(join(folder, "stacks"))
        .filter((stack) => existsSync(join(folder, "stacks", stack, "stack.json")))
        .map((stack) => [name, stack] as const),
);

/** Returns a stack of 0.5.0 with other outputs, by the resource's name. */
function change(stack: string, outputs: Record<string, object> = {}, release = "0.5.0"): StackExport {
    const state = readReleasedState(stack, release);
    for (const [name, values] of Object.entries(outputs))
        Object.assign(findEntry(state, name).outputs, values);
    return state;
}

/** Returns the record of the AWS sign-in, with other entries. */
function changeEntries(replace: (entries: Entry[]) => Entry[], unknown: string[] = []) {
    const access = readAccess(findEntry(change("aws"), "pipelines-access").outputs);
    return serializeAccess({
        ...access,
        gates: access.gates.map((gate) => ({ ...gate, unknown, entries: replace(gate.entries) })),
    });
}

describe.each(["0.4.0", "0.5.0"])("the state of %s", (release) => {
    test("has the rights and lifetimes on AWS, and who can use the seal key", () => {
        const { find } = review(readReleasedState("aws", release));
        expect(find("sign-in")?.entries[0]).toMatchObject({
            rights: [ADMINISTRATOR],
            expires: "never",
            lifetime: "a session lasts up to 1h",
        });
        expect(["keys", "certificates"].map((name) => find("logins", name)?.entries[0]?.lifetime)).toEqual([
            "a key lasts until its rotation (rate(30 days)), and then for 1d",
            "a certificate lasts 5m",
        ]);
        expect(find("seal")?.entries.map(({ who, how, rights }) => [who, how, rights].join(" "))).toEqual([
            expect.stringMatching(/role\/vault-role-\w+ by the policy of vault-key kms:Decrypt$/),
            expect.stringMatching(/:root by the policy of vault-key kms:PutKeyPolicy$/),
            expect.stringMatching(/:root .* if StringEquals kms:viaservice secretsmanager.* kms:Decrypt$/),
        ]);
        expect(find("trust")).toBeUndefined();
    });

    test("has those in Vault, and the holders of shares", () => {
        const { find, listRows, report } = review(readReleasedState("vault", release));
        const facts = report.gates.map(({ id, entries: [first] }) => [id, first?.rights, first?.lifetime]);
        expect(facts).toEqual([
            ["administrators", ["portcullis-administrator"], "a token lasts 1h, and with renewals 8h"],
            [
                "approles",
                ["pki_private_issuer-cert-manager"],
                "a secret id lasts for ever; a token lasts 10m",
            ],
            ["people", ["default"], "a token lasts 1h"],
            ["workloads", ["pki_private_issuer-jwt-sign"], "a token lasts 10m"],
        ]);
        expect(find("administrators")?.entries[0]?.expires).toBe(report.expiries[0]?.at);
        expect(listRows("shares")?.join("\n")).toMatch(
            /^(Holder [ABC] <\w@example.org>: with the PGP key [\da-f]{40}\n?){3}$/,
        );
        expect(find("shares")?.entries[0]?.rights).toEqual(["a root token, with 2 of the 3 shares"]);
    });
});

test.each([
    ["aws", "sign-in", undefined, /sessions that have already begun.*policies attached by hand/],
    ["aws", "readers", undefined, /who can assume.*sessions/],
    ["aws", "logins", "keys", /copies of the key.*former.*earlier key/],
    ["aws", "logins", "certificates", /certificates that were already issued.*earlier key or CA/],
    ["vault", "administrators", undefined, /orphan tokens/],
    ["vault", "people", undefined, /who is in the groups.*already issued/],
    ["vault", "approles", undefined, /secret ids that were issued by hand/],
    ["vault", "leaves", undefined, /leaves that Vault has issued.* 90d/],
    ["vault", "shares", undefined, /restored snapshot/],
    ["session", "state", undefined, /copy of the state, of a CA's key/],
])("says what the state cannot know: %s, %s %s", (stack, id, component, text) => {
    const { readUnchecked, details } = review(change(stack));
    expect(readUnchecked(id, component)).toMatch(text);
    expect(details.replaceAll(/\s+/g, " ")).toMatch(text);
});

test.each(STACKS)(
    "%s, %s: each gate has more to say in --details, and no order matters",
    async (release, stack) => {
        const state = readReleasedState(stack, release);
        const { resources } = state.deployment;
        const { report, printed, screen } = review(state);
        expect(report.gates.filter((gate) => gate.unchecked.length <= gate.briefUnchecked.length)).toEqual(
            [],
        );
        expect(screen).not.toMatch(/^ {2}(right|lifetime|expires) |the state and the keys/m);
        const shuffled = await fc.sample(fc.shuffledSubarray(resources, { minLength: resources.length }), {
            numRuns: 2,
        });
        for (const other of [resources.toReversed(), ...shuffled])
            expect(review({ deployment: { resources: other } }).printed).toBe(printed);
    },
);

test("the findings, and the names in them, do not follow the state's order", () => {
    const { resources } = change("aws").deployment;
    const failed = resources
        .filter(({ type }) => !type.includes("Record"))
        .map((entry) => ({ ...entry, initErrors: ["failed"] }));
    const print = (list: typeof resources) => {
        const operations = list.map((resource) => ({ type: "creating", resource }));
        return review({ deployment: { resources: list, pending_operations: operations } }).printed;
    };
    expect(print(failed.toReversed())).toBe(print(failed));
});

test("the end of Pulumi's own key is that of the last audit, wherever it is in the state", () => {
    const state = change("session", { "account-keys": { ownEnd: "2027-06-01T00:00:00.000Z" } });
    state.deployment.resources.reverse();
    const own = review(state).report.expiries.filter(({ what }) => what.includes("that Pulumi uses"));
    expect(own.map(({ at }) => at)).toEqual(["2027-06-01T00:00:00.000Z"]);
});

test("has every address from which an OUTSCALE certificate is accepted, and its end", () => {
    const ipRanges = [1, 2, 3, 4, 5].map((last) => `192.0.2.${last}/32`);
    const { find, report } = review(
        change("readme", { "account-rule-certificate-1": { ipRanges } }, "0.2.0"),
    );
    expect(find("api")?.entries.find(({ who }) => who === "pipeline")).toMatchObject({
        limits: ipRanges.map((range) => `from ${range}`),
        expires: report.expiries.find(({ what }) => what.includes('"pipeline"'))?.at,
    });
});

test("entries that read the same last as long as the last of them", () => {
    const toEntries = (...ends: string[]) => ends.map((expires) => ({ who: "ada", how: "", expires }));
    expect(mergeEntries(toEntries("2029-01-01", "2028-01-01"))).toEqual(toEntries("2029-01-01"));
    expect(mergeEntries(toEntries("never", "2028-01-01"))).toEqual(toEntries("never"));
});

test("the findings of --live have one order", () => {
    const details = parseStateDetails(JSON.stringify(change("quorum")), "state.json");
    const finding = { topic: "drift", state: "ok", text: "" } as const;
    const live = ["a", "B"].map((component) => ({ ...finding, component, additions: ["b", "a"] }));
    const { findings } = assessStack(details, { now: new Date(0), until: new Date(0) }, live);
    expect(findings.map(({ component, additions }) => [component, additions].join())).toEqual([
        "B,a,b",
        "a,a,b",
    ]);
});

test("the manual's example is that of a real state", () => {
    const page = readFileSync("docs/reference/commands/status.md", "utf8");
    const [, example = "none"] = /```text\n(Access to the people's[^`]*)```/.exec(page) ?? [];
    expect(review(change("vault")).details).toContain(example);
});

describe("an AWS role", () => {
    const role = (outputs: object, more = {}) =>
        review(change("aws", { "pipelines-deploy": outputs, ...more }));
    const deployed = findEntry(change("aws"), "pipelines-deploy").outputs;
    const withEve = String(deployed.assumeRolePolicy).replace('["repo:', '["eve","repo:');

    test("lists whom only its stored trust policy admits, and counts them in no metric", () => {
        const vendor = '{"Effect":"Allow","Principal":{"AWS":"999"},"Action":"sts:AssumeRole"}';
        const denied = '{"Effect":"Deny","Principal":{"AWS":"111"},"Action":"sts:AssumeRole"}';
        const { listRows, metrics } = role({
            assumeRolePolicy: withEve.replace(/]}$/, `,${vendor},${denied}]}`),
        });
        expect(listRows("trust")).toEqual([
            "999: as role deploy",
            expect.stringMatching(
                /^eve: as role deploy, from arn.*githubusercontent.com, if .*sts.amazonaws.com$/,
            ),
        ]);
        expect(metrics).toBe(role({}).metrics);
    });

    test.each([
        ["StringNotLike", [expect.stringMatching(/^eve: (?!.*event_name)/)]],
        ["ForAnyValue:StringLike", undefined],
    ])("reads %s on a claim that AWS cannot test as AWS does", (operator, rows) => {
        const condition = `"${operator}":{"token.actions.githubusercontent.com:event_name":"push"},`;
        const assumeRolePolicy = withEve.replace('"Condition":{', `$&${condition}`);
        expect(role({ assumeRolePolicy }).listRows("trust")).toEqual(rows);
    });

    test("does not take a subject of another provider for the one that is listed", () => {
        const assumeRolePolicy = withEve.replaceAll("token.actions", "other.actions");
        expect(role({ assumeRolePolicy }).listRows("trust")).toHaveLength(3);
    });

    test("that only its trust policy opens does not hide that the gate admits nobody", () => {
        const { screen, listRows } = role({}, { "pipelines-access": { access: changeEntries(() => []) } });
        expect(screen).toContain("Nobody has access to AWS sign-in");
        expect(listRows("trust")).toHaveLength(2);
    });

    test.each([
        ["without", {}],
        [
            "with",
            { secretAccess: reveal(changeEntries((all) => all.map((each) => ({ ...each, who: "eve" })))) },
        ],
    ])("does not repeat a secret subject from that policy, %s --show-secrets", (_title, record) => {
        const access = changeEntries(() => [], ["subjects"]);
        const result = role({ assumeRolePolicy: withEve }, { "pipelines-access": { access, ...record } });
        expect(result.printed).not.toMatch(/\beve\b/);
        expect(result.readUnchecked("trust")).toContain("secret");
    });

    test("has the policies that a refresh found, unless that would reveal a secret one", () => {
        const outputs = {
            managedPolicyArns: [ADMINISTRATOR, "arn:by-hand"],
            inlinePolicies: [{ name: "mine" }],
        };
        expect(role(outputs).find("sign-in")?.entries[0]?.otherRights).toEqual([
            "arn:by-hand (when the role was last read)",
            "the inline policy mine (when the role was last read)",
        ]);
        const secret = { "pipelines-deploy-all": { policyArn: reveal("arn:by-hand") } };
        expect(role(outputs, secret).printed).not.toContain("arn:by-hand");
    });

    test("takes its rights from its children if the record, as that of 0.3.0, has none", () => {
        const access = changeEntries((all) => all.map(({ role: _role, ...entry }) => entry));
        const { find } = role({ permissionsBoundary: "arn:limit" }, { "pipelines-access": { access } });
        expect(find("sign-in")?.entries[0]).toMatchObject({
            rights: [ADMINISTRATOR],
            limits: ["the boundary arn:limit"],
        });
    });

    test("whose caller is no secret does not show secret rights or limits", () => {
        const withRight = (right: Right) =>
            changeEntries((all) =>
                all.map((entry) => ({ ...entry, role: { rights: [right], limits: [right] } })),
            );
        const record = {
            access: withRight({ name: 'the policy "all"', unknown: "all" }),
            secretAccess: reveal(withRight({ name: "arn:undercover" })),
        };
        const { printed, find } = role({}, { "pipelines-access": record });
        expect(printed).not.toContain("undercover");
        expect(find("sign-in")?.entries[0]).toMatchObject({ rights: [NOT_KNOWN], limits: [NOT_KNOWN] });
    });

    test("whose caller is secret shows none of their facts", () => {
        const record = {
            access: changeEntries(() => [], ["subjects"]),
            secretAccess: reveal(changeEntries((all) => all)),
        };
        expect(role({}, { "pipelines-access": record }).find("sign-in")?.entries).toEqual([
            { who: "[secret]", how: "", rights: ["[secret]"], expires: "unknown" },
        ]);
    });

    test.each([
        [false, "arn:new (perhaps: unfinished update)"],
        [true, "[secret] (perhaps: unfinished update)"],
    ])("has the right that an unfinished update adds, in the same rows (secret: %s)", (isSecret, right) => {
        const access = changeEntries((all) =>
            all.map((entry) => ({ ...entry, ...toRole(["arn:new"]), isSecret })),
        );
        const gates = readAccess({ access }).gates.map(toStoredGate);
        const attempt = { number: 9, secretGates: reveal(JSON.stringify({ planned: gates, removed: [] })) };
        const entries = role({}, { "pipelines-attempt": attempt }).find("sign-in")?.entries;
        expect(entries?.map(({ rights }) => rights)).toEqual(Array(2).fill([ADMINISTRATOR, right].sort()));
    });

    test("with one more subject changes only that subject's lines", () => {
        const add = (all: Entry[]) => [
            ...all,
            ...all.slice(0, 1).map((entry): Entry => ({ ...entry, who: "ada", how: [["x"]] })),
        ];
        const after = role({}, { "pipelines-access": { access: changeEntries(add) } }).details;
        expect(after.replace("  allowed       ada: x\n", "")).toBe(role({}).details);
        expect(after).toContain("ada: x");
    });
});

describe("a fact that is secret or missing is said to be, and is never printed", () => {
    const CASES = [
        ["aws", "pipelines-deploy", "maxSessionDuration", "sign-in"],
        ["aws", "pipelines-deploy", "assumeRolePolicy", "trust"],
        ["aws", "vault-key", "policy", "seal"],
        ["aws", "keys-function", "environment", "logins", "keys"],
        ["aws", "keys-rotation", "rotationRules", "logins", "keys"],
        ["aws", "certificates-signer-function", "environment", "logins", "certificates"],
        ["vault", "issuer-cert-manager", "secretIdTtl", "approles"],
        ["vault", "issuer-cert-manager", "tokenPolicies", "approles"],
        ["vault", "issuer-role", "maxTtl", "leaves"],
        ["vault", "sign-in-role-oidc.people", "tokenTtl", "people"],
        ["vault", "initialization", "pgpFingerprints", "shares"],
        ["quorum", "quorum", "pending", "hsm-users"],
    ] as const;

    test.each(CASES.map((each) => [each.slice(1, 3).join("."), each] as const))("%s", (_title, values) => {
        const [stack, name, output, id, component] = values;
        const value = findEntry(change(stack), name).outputs[output];
        const read = (replacement: unknown) =>
            JSON.stringify(
                review(change(stack, { [name]: { [output]: replacement } })).find(id, component) ?? "",
            );
        expect(read(value)).not.toEqual(NOT_KNOWN);
        expect([undefined, ENCRYPTED].map(read)).toEqual([NOT_KNOWN, NOT_KNOWN]);
        expect(read(reveal(value))).toBe(read(ENCRYPTED));
    });

    test("a secret id does not count as endless if its end is not known", () => {
        const { find } = review(change("vault", { "issuer-cert-manager": { secretIdTtl: 5_400 } }));
        expect(find("approles")?.entries[0]).toMatchObject({
            expires: "unknown",
            lifetime: "a secret id lasts 90m; a token lasts 10m",
        });
    });

    test("the policy of a seal key that the program gives is not checked", () => {
        const state = change("aws");
        findEntry(state, "vault-key").external = true;
        const { find, readUnchecked } = review(state);
        expect([find("seal")?.entries, readUnchecked("seal")]).toEqual([
            [],
            expect.stringMatching(/^who can use the key/),
        ]);
    });
});

test("a token with a period has no maximum", () => {
    const { find } = review(change("vault", { "sign-in-role-oidc.people": { tokenPeriod: 60 } }));
    expect(find("people")?.entries[0]?.lifetime).toBe("a token lasts as long as it is renewed");
});

test.each([
    [86_400, "1d"],
    [90_000, "25h"],
    ["301", "301s"],
    [0, "Vault's default time"],
])("a lifetime of %s seconds is %s", (seconds, text) => {
    expect(formatSeconds(seconds)).toBe(text);
});

describe("recovery shares", () => {
    const { outputs } = findEntry(change("vault"), "initialization");
    const keys = z.array(z.string()).parse(outputs.pgpKeys);
    const holders = z.array(z.string()).parse(outputs.pgpFingerprints);
    const withOutputs = (initialization: object) => review(change("vault", { initialization }));

    test.each(["consent", "verification"])(
        "have the former and the new holders in the step %s",
        async (shareStep) => {
            const [added = ""] = (await makePgpHolders(1)).holders.map(({ publicKey }) => publicKey);
            const liveShares = { holders, count: 3, threshold: 2 };
            const { find } = withOutputs({
                shareStep,
                liveShares,
                pgpKeys: [...keys.slice(1), added],
                recoveryThreshold: 3,
            });
            const describeKey = (key = "") =>
                find("shares")?.entries.flatMap(({ who, how, rights }) =>
                    how.includes(parsePgpKey(key).fingerprint) ? [who, how, rights].join() : [],
                );
            expect([keys[0], keys[1], added].map(describeKey)).toEqual([
                [expect.stringMatching(/name is unknown.* until the new shares .* 2 of the 3/)],
                [
                    expect.stringMatching(/^Holder B.* once the new .* 3 of the 3/),
                    expect.stringMatching(/^Holder B.* until the new/),
                ],
                [expect.stringMatching(/^holder-1.* once the new shares/)],
            ]);
        },
    );

    test("that were replaced by hand have the holders that Vault has", () => {
        const { listRows } = withOutputs({ liveShares: { holders: ["abcd"], count: 1, threshold: 1 } });
        expect(listRows("shares")).toEqual(["a holder whose name is unknown: with the PGP key abcd"]);
    });

    test("in Secrets Manager are listed by their secrets", () => {
        const { listRows, readUnchecked } = withOutputs({
            pgpKeys: undefined,
            pgpFingerprints: undefined,
            shareSecrets: ["s/1"],
        });
        expect(listRows("shares")).toEqual(["s/1: a secret in Secrets Manager"]);
        expect(readUnchecked("shares")).toContain("who can read these secrets");
    });

    test("for secret keys show neither names nor fingerprints", () => {
        const { printed, readUnchecked } = withOutputs({ pgpKeys: reveal(keys) });
        expect(printed).not.toMatch(new RegExp(["Holder", ...holders].join("|")));
        expect(readUnchecked("shares")).toEqual(NOT_KNOWN);
    });

    test("pass no control character of a holder's name on to the terminal", () => {
        const name = "eve\u001b[2J\n  right".padEnd("Holder A <a@example.org>".length);
        const forged = Buffer.from(keys[0] ?? "", "base64")
            .toString("latin1")
            .replace("Holder A <a@example.org>", name);
        const { details } = withOutputs({ pgpKeys: [Buffer.from(forged, "latin1").toString("base64")] });
        expect(details).toMatch(/^ {2}allowed +eve \[2J right : with the PGP key/m);
    });
});

describe("the HSMs", () => {
    test("still accept the administrators that the policy's state lists, whatever its steps say", () => {
        const { listRows } = review(change("quorum", { quorum: { unlistedAdmins: ["eve"], pending: [] } }));
        expect(listRows("hsm-users")?.join()).toContain("eve: not in the policy");
    });

    test.each([["eve"], ["eve", "fay", "gil"]])(
        "still accept approvers who have left the policy, in a state of release 0.6.0: %s",
        (...names) => {
            const user = {
                role: "admin",
                isLocked: false,
                hasMfa: false,
                hasQuorumKey: true,
                clusterCoverage: "full",
            } as const;
            const values = { user: 2, quorum: 2 };
            const users = names.map((username) => ({ ...user, username }));
            const plan = planQuorum({ approvers: [], approvals: values }, { users, values });
            const pending = listManualSteps(plan, {
                cluster: "c",
                username: "admin",
                values,
                unverified: [],
            });
            const { find, metrics } = review(change("quorum", { quorum: { pending } }));
            const entries = find("hsm-users")?.entries.filter(({ how }) =>
                how.includes("could still approve"),
            );
            expect(entries?.map(({ who }) => who)).toEqual(names);
            expect(metrics).toBe(review(change("quorum")).metrics);
        },
    );

    test.each([
        ["2020-01-01", ["payments: as crypto-user, with a password"]],
        ["2030-01-01", []],
    ])("have a user whom the stack created, unless it deleted them later: %s", (doneAt, rows) => {
        const state = change("quorum");
        const { resources } = state.deployment;
        const operation = { action: "deleteUser", username: "Payments", role: "crypto-user" };
        for (const entry of resources.filter(({ outputs }) =>
            JSON.stringify(outputs.operation ?? "").includes("payments"),
        ))
            resources.push({
                ...entry,
                urn: `${entry.urn}-deleted`,
                outputs: { ...entry.outputs, operation, doneAt },
            });
        expect(review(state).listRows("hsm-users")).toEqual(rows);
    });
});
