/** Which changes of the SSH components are refused as lock-outs, and what the others print, on the simulated engine. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { assessStack } from "../../../../cli/status/assess";
import { createAwsLoader } from "../../../../components/shared/pulumi/aws";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";
import { shellQuote } from "../../../../provider/shared/text/shell-quote";
import {
    SshCertificates,
    SshKeyRotation,
    type SshCertificatesArgs,
    type SshKeyRotationArgs,
} from "../../../../sdk/aws";
import { assessResources } from "../../../support/status/assess-resources";
import { simulate, type RunOptions, type State } from "../../../support/shared/ordinary/simulate";
import { describeSteps } from "../../../support/shared/ordinary/rules";
import { readAccess } from "../../../support/shared/access";
import { serializeAccess } from "../../../../provider/shared/access/stored/record";

type Program = () => void;
const ROLE_ARN = "arn:aws:iam::123456789012:role";
const ROLES = { oncall: "oncall-role", ci: "ci-role" };
const OTHER_TAG = { key: "Fleet", value: "batch" };
const EVERYBODY = "This change would lock out everybody.";

const certificates =
    (change: Partial<SshCertificatesArgs> = {}): Program =>
    () =>
        new SshCertificates("ssh", {
            authorities: ["2026"],
            principals: ["ec2-user", "deploy"],
            sourceAddresses: ["10.0.0.0/16"],
            callers: ROLES,
            address: "public",
            ...change,
        });

const keys =
    (change: Partial<SshKeyRotationArgs> = {}): Program =>
    () =>
        new SshKeyRotation("ssh", {
            user: "ec2-user",
            keyOptions: 'restrict,from="10.0.0.0/16"',
            readers: ROLES,
            address: "public",
            ...change,
        });

afterEach(() => {
    jest.restoreAllMocks();
});

/** Runs the program. `said` is its refusal, or else its tables and warnings, on one line. */
async function run(before: State, program: Program, options?: RunOptions) {
    const lines: unknown[] = [];
    for (const method of ["log", "warn"] as const)
        jest.spyOn(console, method).mockImplementation((line: unknown) => void lines.push(line));
    const result = await simulate(before, program, options);
    expect(result.errors).toEqual([]);
    return { ...result, said: (result.refusal ?? lines.join(" ")).replaceAll(/\s+/g, " ") };
}

/** Deploys the programs one after another. Each must pass. */
async function deploy(...programs: Program[]): Promise<State> {
    let state: State = new Map();
    for (const program of programs) {
        const result = await run(state, program);
        expect(result.refusal).toBeUndefined();
        state = result.state;
    }
    return state;
}

/** Returns the state as a release without the access record left it. */
const dropRecord = (state: State): State =>
    new Map([...state].filter(([, { name }]) => !/^ssh-(access|attempt)$/.test(name)));
const findToken = (refusal: string): string => /allowLockout: "(.+?)"/.exec(refusal)?.[1] ?? "";

type Row<Args> = readonly [name: string, change: Partial<Args>, verdict: "refused" | "passes", said: RegExp];

function testChanges<Args>(declare: (change: Partial<Args>) => Program, rows: readonly Row<Args>[]): void {
    let deployed: Promise<State> | undefined;
    test.each(rows)("%s", async (_name, change, verdict, said) => {
        const state = await (deployed ??= deploy(declare({})));
        const result = await run(state, declare(change), { isPreview: true });
        expect(result.said).toMatch(said);
        expect(result.refusal === undefined ? "passes" : "refused").toBe(verdict);
        const upgrade = await run(dropRecord(state), declare(change), { isPreview: true });
        // Only the record has `keyOptions` and the boundary.
        const recorded = /\w+: \S+ Who gets in at Ssh\w+ .*?,[ +]+so [a-z +]+?(more|rights)\b ?/g;
        expect(upgrade.said).toBe(result.said.replaceAll(recorded, "").trim());
        const allowLockout = findToken(result.said);
        if (allowLockout === "") return;
        // `run` also fails if the change would delete or replace a protected child.
        expect((await run(state, declare({ ...change, allowLockout }))).refusal).toBeUndefined();
    });
}

const CERTIFICATE_CHANGES: readonly Row<SshCertificatesArgs>[] = [
    ["nothing changes", {}, "passes", /^$/],
    [
        "labels are renamed, and lists reordered",
        { callers: { a: "ci-role", b: "oncall-role" }, principals: ["deploy", "ec2-user"] },
        "passes",
        /^$/,
    ],
    [
        "all callers are replaced",
        { callers: { oncall: "on-call" } },
        "refused",
        /everybody.*- ci: as the IAM role ci-role - oncall: as .*\+ oncall: as the IAM role on-call /,
    ],
    ["all callers are removed", { callers: {} }, "refused", /everybody.*- ci: [^+]*To fix/],
    [
        "all principals are replaced",
        { principals: ["admin"] },
        "refused",
        /everybody.*- ec2-user, deploy: by .*\+ admin: by/,
    ],
    [
        "the authority is replaced in one step",
        { authorities: ["2027"] },
        "refused",
        /everybody.*- .*authority 2026 \+ .*authority 2027/,
    ],
    [
        "the network is replaced",
        { sourceAddresses: ["10.1.0.0/16"] },
        "refused",
        /everybody.*\+ .*10\.1\.0\.0\/16/,
    ],
    ["the tag is replaced", { workerTag: OTHER_TAG }, "refused", /everybody.*\+ .*Fleet=batch/],
    [
        "a caller is removed",
        { callers: { ci: "ci-role" } },
        "passes",
        /- oncall: as the IAM role oncall-role$/,
    ],
    ["a principal is removed", { principals: ["ec2-user"] }, "passes", /- deploy: by/],
    [
        "the network shrinks",
        { sourceAddresses: ["10.0.4.0/24"] },
        "passes",
        /- ec2-user, deploy: .*reduces access for ec2-user and deploy/,
    ],
    ["a command is forced", { command: "/bin/backup" }, "passes", /2 lose access - .*\+ .*for one command/],
    ["a caller is added", { callers: { ...ROLES, web: "web" } }, "passes", /\+ web: as the IAM role web$/],
    [
        "the network is dropped",
        { sourceAddresses: [] },
        "passes",
        /2 gain access \+ ec2-user, deploy: by the authority 2026, from anywhere/,
    ],
    [
        "everything protected stays",
        {
            callers: { oncall: "oncall-role" },
            protect: ["oncall", "oncall-role", `${ROLE_ARN}/oncall-role`, "deploy", "10.0.4.7"],
        },
        "passes",
        /- ci: /,
    ],
    [
        "a protected label gets another role",
        { callers: { ...ROLES, oncall: "on-call" }, protect: ["oncall"] },
        "refused",
        /lock out oncall\./,
    ],
    [
        "a protected ARN is removed",
        { callers: { ci: "ci-role" }, protect: [`${ROLE_ARN}/team/oncall-role`] },
        "refused",
        /lock out arn:\S+\/team\/oncall-role\./,
    ],
    [
        "a protected principal is removed",
        { principals: ["ec2-user"], protect: ["deploy"] },
        "refused",
        /lock out deploy\./,
    ],
    [
        "a protected address is left out",
        { sourceAddresses: ["10.0.4.0/24"], protect: ["10.0.9.9"] },
        "refused",
        /lock out 10\.0\.9\.9\./,
    ],
    [
        "a protected ARN is of another account",
        { protect: ["arn:aws:iam::999999999999:role/ci-role"] },
        "refused",
        /would have no access/,
    ],
    [
        "an output is no role name",
        { callers: { oncall: pulumi.output(`${ROLE_ARN}/x`) } },
        "refused",
        /Not a role name/,
    ],
];

describe("SshCertificates with KMS", () => {
    testChanges(certificates, CERTIFICATE_CHANGES);
});

describe("SshCertificates with Vault", () => {
    testChanges<SshCertificatesArgs>(
        (change) => certificates({ vault: {}, ...change }),
        [
            ...CERTIFICATE_CHANGES.filter(([name]) => /^(nothing|all|the)/.test(name)),
            [
                "an authority is added",
                { authorities: ["2026", "2027"] },
                "passes",
                /\+ ec2-user, deploy: by the authority 2027$/,
            ],
            [
                "the authority moves",
                { authorities: ["2027"], vault: { mounts: "other" } },
                "refused",
                /their keys cannot move/,
            ],
        ],
    );
});

describe("SshKeyRotation", () => {
    testChanges(keys, [
        ["nothing changes", {}, "passes", /^$/],
        [
            "the key's type and schedule change",
            { keyType: "rsa-4096", schedule: "rate(7 days)" },
            "passes",
            /^$/,
        ],
        [
            "all readers are replaced",
            { readers: { oncall: "on-call" } },
            "refused",
            /everybody.*the secret with the SSH key/,
        ],
        ["the user is replaced", { user: "admin" }, "refused", /everybody.*\+ admin: with the key/],
        ["the tag is replaced", { workerTag: OTHER_TAG }, "refused", /everybody.*\+ .*Fleet=batch/],
        [
            "the network is replaced",
            { keyOptions: 'FROM="10.1.0.0/16",pty' },
            "refused",
            /everybody.*\+ .*10\.1\.0\.0\/16/,
        ],
        [
            "the network gets host bits",
            { keyOptions: 'from="10.0.4.7/16"' },
            "refused",
            /keyOptions: Nobody can log in .*"10\.0\.4\.7\/16" .* Use 10\.0\.0\.0\/16\./,
        ],
        [
            "an option is misspelt",
            { keyOptions: "restrict,ptty" },
            "refused",
            /no option "ptty"\. Did you mean "pty"/,
        ],
        [
            "an unknown option is added",
            { keyOptions: 'from="10.0.0.0/16",no-shell' },
            "refused",
            /everybody.*if sshd knows no-shell.*remove the unknown option.*allowLockout/,
        ],
        ["the range becomes a wildcard", { keyOptions: 'restrict,from="10.0.*.*"' }, "passes", /^$/],
        [
            "an item has a space",
            { keyOptions: 'from="10.0.0.0/16, 10.1.0.0/16"' },
            "passes",
            /^warning: \S+ keyOptions: " 10\.1\.0\.0\/16" in from= matches no client/,
        ],
        [
            "a host name is excluded",
            { keyOptions: 'from="!*.example.org,10.0.0.0/16"' },
            "passes",
            /1 loses access.*except \*\.example\.org/,
        ],
        ["a reader is removed", { readers: { ci: "ci-role" } }, "passes", /- oncall: /],
        [
            "a protected reader is removed",
            { readers: { ci: "ci-role" }, protect: ["oncall"] },
            "refused",
            /lock out oncall\./,
        ],
        [
            "a protected address is excluded",
            {
                keyOptions: 'from="10.0.0.0/16,!10.0.4.0/24"',
                protect: ["10.0.3.255", "10.0.4.7", "10.0.5.0"],
            },
            "refused",
            /lock out 10\.0\.4\.7\. .*\+ ec2-user: with the key, from 10\.0\.0\.0\/16 except 10\.0\.4\.0\/24 The access/,
        ],
        [
            "a protected IPv6 address is beside an excluded one",
            { keyOptions: 'from="*,!2001:db8::7"', protect: ["2001:db8::6", "2001:db8::8"] },
            "passes",
            /from anywhere except 2001:db8::7/,
        ],
        [
            "addresses are excluded",
            { keyOptions: 'from="!10.0.4.*,10.0.0.0/16"' },
            "passes",
            /1 loses access - .*\+ .*except 10\.0\.4\.\*/,
        ],
        [
            "a protected address is left out",
            { keyOptions: 'from="10.0.4.0/24"', protect: ["10.0.9.9"] },
            "refused",
            /lock out 10\.0\.9\.9\./,
        ],
        [
            "the network is dropped",
            { keyOptions: "restrict" },
            "passes",
            /: 1 gains access \+ ec2-user: with the key, from anywhere/,
        ],
    ]);
});

describe("a change of `keyOptions`", () => {
    test.each([
        ['from="10.0.0.0/8,!10.9.9.9,!10.9.9.8"', 'from="10.0.0.0/8,!10.9.9.9"', /: 1 gains access \+/],
        ['from="10.0.0.0/8,!a.org,!b.org"', 'from="10.0.0.0/8,!a.org"', /: 1 gains access \+/],
        ['from="*.org,!10.9.9.9,!10.9.9.8"', 'from="*.org,!10.9.9.9"', /: 1 gains access \+/],
        ['from="10.0.0.0/8,!a.org"', 'from="10.0.0.0/8,!a.org,!b.org"', /: 1 loses access - /],
        ['from="10.0.0.0/8,!a.org"', 'from="10.0.0.0/8,!b.org"', /: 1 loses access, 1 gains /],
        ['from="10.0.0.0/8,*.org,!a.org,!10.9.9.9"', 'from="*.org,10.0.0.0/8,!10.9.9.9,!a.org"', /^$/],
        ["no-shell,no-sftp-server,no-pty", "no-shell,no-pty", /^$/],
    ])("passes from %s to %s", async (before, after, said) => {
        const result = await run(await deploy(keys({ keyOptions: before })), keys({ keyOptions: after }));
        expect(result.refusal).toBeUndefined();
        expect(result.said).toMatch(said);
    });

    /** Returns a stack with the options, whose record has one login from the address, as earlier commits wrote it. */
    async function deployEarlier(keyOptions: string, address: object): Promise<State> {
        const quoted = JSON.stringify(`options=${shellQuote(keyOptions)}`);
        const state = [...(await deploy(keys({ keyOptions: "pty" })))].map(([urn, resource]) => {
            const { content, access } = resource.outputs;
            const outputs = { ...resource.outputs };
            if (typeof content === "string") outputs.content = content.replace('"options=pty"', quoted);
            if (resource.name === "ssh-access") {
                const record = readAccess({ access });
                Object.assign(record.gates.at(-1)?.entries[0]?.conditions ?? {}, address);
                outputs.access = serializeAccess(record);
            }
            return [urn, { ...resource, outputs }] as const;
        });
        return new Map(state);
    }

    test.each([
        ['from="10.0.4.*"', { address: { like: "10.0.4.*" } }, /^$/],
        [
            'from="10.0.0.0/8,!10.9.9.9"',
            { address: { within: "10.0.0.0/8" }, excludedAddresses: { equals: "10.9.9.9" } },
            /^$/,
        ],
        ["no-shell", {}, /^warning: \S+ keyOptions: "no-shell" is not a known[^:]*$/],
        [`command="echo 'a'",ptty`, {}, /Nobody can log in .*"ptty"/],
        ['expiry-time="20200101"', {}, /Nobody can log in .*reached at 2020-01-01/],
    ])("is none if an earlier commit deployed %s", async (keyOptions, address, said) => {
        const state = await deployEarlier(keyOptions, address);
        for (const before of [state, dropRecord(state)]) {
            const result = await run(before, keys({ keyOptions }));
            expect(result.refusal).toBeUndefined();
            expect(result.said).toMatch(said);
        }
    });

    test("passes the repair of options with which nobody got in", async () => {
        const state = await deployEarlier('from="10.1.0.0/16",ptty', { address: { within: "10.1.0.0/16" } });
        expect((await run(state, keys())).refusal).toBeUndefined();
    });
});

describe("`portcullis status`", () => {
    const NOW = new Date("2099-12-01");

    /** Returns the findings and the expiries of the stack's record, with its entries removed if it is `shutAs` a type. */
    async function assess(keyOptions: string, now: Date, shutAs?: string) {
        const state = await deploy(keys({ keyOptions, readers: {} }));
        const [urn, record] = [...state].find(([, { name }]) => name === "ssh-access") ?? [];
        const access = readAccess(record?.outputs);
        if (shutAs !== undefined) for (const gate of access.gates) gate.entries = [];
        const outputs = {
            ...record?.outputs,
            access: serializeAccess(access),
            ...(shutAs && { componentType: shutAs }),
        };
        const resources = [{ urn, type: record?.type, custom: true, id: "access", outputs }];
        const details = parseStateDetails(JSON.stringify({ version: 3, deployment: { resources } }), "state");
        const report = assessStack(details, { now, until: new Date("2099-12-31") });
        return [
            report.state,
            ...report.findings.map(({ text }) => text),
            ...report.expiries.map(({ at }) => at),
        ];
    }

    test.each(['expiry-time="21000101"', "pty"])(
        "has a step that works after the expiry: %s",
        async (keyOptions) => {
            const report = (state: State) => {
                const record = [...state.values()].find(({ name }) => name === "ssh-access");
                return assessResources([["shared:AccessRecord", "ssh", record?.outputs]], new Date());
            };
            // A past date is refused, so it is put into the state afterwards.
            const text = JSON.stringify([...(await deploy(keys({ keyOptions: 'expiry-time="20990101"' })))]);
            const expired: State = new Map(JSON.parse(text.replaceAll(/2099(?=-?01-?01)/g, "2021")) as State);
            expect(report(expired).expiries[0]?.renewal).toMatch(
                /later `expiry-time`.* or remove it.* needs no SSH/,
            );
            expect(report(expired).gates.at(-1)?.entries).toEqual([]);
            const { refusal, state } = await run(expired, keys({ keyOptions }));
            expect([refusal, report(state).state]).toEqual([undefined, "ok"]);
        },
    );

    test("reports the earliest `expiry-time`, and then that nobody gets in", async () => {
        const [keyOptions, at] = [
            'expiry-time="21000101",expiry-time="209912241830Z"',
            "2099-12-24T18:30:00.000Z",
        ];
        expect(await assess('expiry-time="21000101"', NOW)).toEqual(["ok", "2100-01-01T00:00:00.000Z"]);
        expect(await assess(keyOptions, NOW)).toEqual(["attention", at]);
        expect(await assess(keyOptions, new Date(at))).toEqual([
            "attention",
            expect.stringMatching(/^Nobody/),
            at,
        ]);
    });

    test("reports a gate without entries, except that of HsmCluster", async () => {
        expect(await assess("pty", NOW, "SshKeyRotation")).toEqual([
            "attention",
            'Nobody has access to SSH with the key of "ssh".',
        ]);
        expect(await assess("pty", NOW, "HsmCluster")).toEqual(["ok"]);
    });
});

test.each([{}, { vault: {} }])("passes each step of an authority's replacement, with %j", async (signing) => {
    const steps = [["2026"], ["2026", "2027"], ["2027"]];
    const protect = ["oncall", "ec2-user", "10.0.4.7"];
    await deploy(...steps.map((authorities) => certificates({ ...signing, authorities, protect })));
});

test("lists each way in once in the first preview", async () => {
    for (const program of [certificates({ principals: ["ec2-user"] }), keys()]) {
        const { said } = await run(new Map(), program, { isPreview: true });
        expect(said.match(/ec2-user/g)).toHaveLength(1);
    }
});

test("passes the first caller of a component whose policy users attach themselves", async () => {
    await deploy(certificates({ callers: {} }), certificates());
});

test("does not count an authority whose deployment failed", async () => {
    const first = await deploy(certificates());
    const { state: second } = await run(first, certificates({ authorities: ["2026", "2027"] }));
    // The workers' check failed, so only the children before it have changed.
    const reached = [...second].filter(([, { name }]) => /^ssh-(authority|trust|settled)-/.test(name));
    const failed = new Map([...first, ...reached]);
    for (const state of [failed, dropRecord(failed)])
        expect((await run(state, certificates({ authorities: ["2027"] }))).said).toContain(EVERYBODY);
});

test("confirms one lock-out with the value from the refusal, and not the next", async () => {
    const state = await deploy(keys());
    const allowLockout = findToken((await run(state, keys({ user: "admin" }))).said);
    const confirmed = await run(state, keys({ user: "admin", allowLockout }));
    expect(confirmed.said).toContain("- ec2-user: ");
    expect((await run(confirmed.state, keys({ user: "root", allowLockout }))).said).toContain(EVERYBODY);
});

test("warns if the only caller is a role that does not exist yet, and refuses it once it does", async () => {
    const withNewRole = (others: Record<string, string>) => () => {
        const { Role } = createAwsLoader("SshCertificates")("iam/role");
        certificates({ callers: { ...others, next: new Role("next", { assumeRolePolicy: "{}" }).id } })();
    };
    const first = await run(new Map(), withNewRole({}), { isPreview: true });
    expect(first.said).toContain('Not known yet: callers["next"]');
    expect(first.said).not.toContain("might lock");

    const state = await deploy(certificates());
    expect((await run(state, withNewRole(ROLES), { isPreview: true })).said).not.toContain("might lock");
    expect((await run(state, withNewRole({}), { isPreview: true })).said).toContain(
        'might lock everybody out of the SSH signer of "ssh": it depends on callers["next"]',
    );
    expect((await run(state, withNewRole({}))).refusal).toContain(EVERYBODY);
});

test("neither prints nor records a secret role in plain text", async () => {
    const { said, state } = await run(new Map(), () => {
        keys({ readers: { oncall: pulumi.secret("hidden-role") } })();
    });
    expect(said).toContain("[secret]");
    const record = [...state.values()].find(({ name }) => name === "ssh-access");
    expect(JSON.stringify([said, record?.inputs.access])).toMatch(/^(?!.*hidden-role).*readers/);
});

test("`allowLockout` confirms only one replacement of a secret reader", async () => {
    const replaceWith =
        (role: string, more = {}): Program =>
        () => {
            keys({ readers: { oncall: pulumi.secret(role) }, ...more })();
        };
    const first = await deploy(replaceWith("first"));
    const allowLockout = /allowLockout: "(.*?)"/.exec((await run(first, replaceWith("second"))).said)?.[1];
    const second = await run(first, replaceWith("second", { allowLockout }));
    expect(second.refusal).toBeUndefined();
    expect(describeSteps((await run(second.state, replaceWith("second"))).steps)).toEqual([]);
    expect((await run(second.state, replaceWith("third", { allowLockout }))).refusal).toContain(EVERYBODY);
});

const REPLACED = { oncall: "on-call" };
test.each<readonly [string, (change: { protect?: Promise<string>[] }) => Program, Program]>([
    ["keys", (more) => keys({ user: "admin", readers: REPLACED, ...more }), keys()],
    ...[{}, { vault: {} }].map((signing) => {
        const change = { ...signing, authorities: ["2027"], principals: ["admin"], callers: REPLACED };
        const declare = (more: object) => certificates({ ...change, ...more });
        return [`certificates with ${JSON.stringify(signing)}`, declare, certificates(signing)] as const;
    }),
])("changes no child of %s before a refusal", async (_name, declare, first) => {
    const changed: string[] = [];
    // A slow item of `protect` gives a child that does not wait for the check the time to run.
    const { refusal } = await run(await deploy(first), declare({ protect: [sleep(500, "oncall")] }), {
        outputs: ({ name }) => void changed.push(name),
    });
    expect(refusal).toContain(EVERYBODY);
    expect(changed).toEqual([]);
});

test("only adds the record to a stack of an older release, whatever its neighbours are called", async () => {
    const program = () => {
        certificates()();
        const args = { authorities: ["1"], principals: ["ops"], callers: { web: "web" } };
        new SshCertificates("ssh-caller", { ...args, address: "public" });
    };
    const { said, steps } = await run(dropRecord(await deploy(program)), program);
    expect([said, describeSteps(steps)]).toEqual([
        "",
        ["create ssh-attempt", expect.stringMatching(/^create ssh-access /)],
    ]);
});
