/** Changes of who reaches a VaultCluster's API, on the simulated engine, and the expiries that its record lists. */
import { beforeAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { describeClusterAccess } from "../../../../../components/vault/vault-cluster/access";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import { VaultCluster } from "../../../../../components/vault/vault-cluster/vault-cluster";
import { admitsCaller, type Caller } from "../../../../../provider/shared/access/admits";
import { currentAuthority } from "../../../../support/pki/certificates";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import {
    CLUSTER,
    clusterArgs,
    tlsFiles,
    type TlsFixture,
} from "../../../../support/vault/cluster/cluster-arguments";
import { readAccess } from "../../../../support/shared/access";

type Changes = Partial<VaultClusterArgs>;

class Group extends pulumi.CustomResource {}

const TODAY: Changes = { clients: { cidrs: ["10.0.0.0/16"], securityGroups: { apps: "sg-0a" } } };
const MOVED: Changes = { clients: { cidrs: ["10.1.0.0/16"] } };

let tls: TlsFixture;
let deployed: State;
beforeAll(async () => {
    tls = await tlsFiles();
    deployed = (await run(new Map(), {})).state;
}, 60_000);

/** Runs today's program with the changes, and collects what it prints. */
async function run(state: State, changes: Changes | (() => Changes), isPreview = false) {
    const lines: string[] = [];
    const spies = (["info", "warn"] as const).map((level) =>
        jest.spyOn(pulumi.log, level).mockImplementation((text) => Promise.resolve(void lines.push(text))),
    );
    const program = (): void => {
        const changed = typeof changes === "function" ? changes() : changes;
        new VaultCluster(CLUSTER, {
            ...clusterArgs(tls),
            audit: { retention: "400d" },
            ...TODAY,
            ...changed,
        });
    };
    const result = await simulate(state, program, { isPreview });
    for (const spy of spies) spy.mockRestore();
    return { ...result, printed: lines.join("\n") };
}

const omitChild = (state: State, ...suffixes: string[]): State =>
    new Map([...state].filter(([, { name }]) => !suffixes.includes(name.replace(`${CLUSTER}-`, ""))));

function readRecord(state: State) {
    const record = [...state.values()].find(({ name }) => name === `${CLUSTER}-access`);
    return readAccess(record?.outputs);
}

describe.each([
    ["with a record", () => deployed],
    ["of an older release, without a record", () => omitChild(deployed, "access", "attempt")],
])("a stack %s", (_title, getState) => {
    const { cidrs = [], securityGroups = {} } = TODAY.clients ?? {};
    const half = { cidrs: ["10.0.0.0/17"], securityGroups };

    test.each<[string, Changes, RegExp]>([
        ["another network", MOVED, /lock out everybody/],
        [
            "another group under the same label",
            { clients: { securityGroups: { apps: "sg-0b" } } },
            /everybody/,
        ],
        ["a protected address", { clients: half, protect: ["10.0.200.7"] }, /lock out 10\.0\.200\.7/],
        [
            "half of a protected range",
            { clients: half, protect: ["10.0.0.0/16"] },
            /lock out 10\.0\.0\.0\/16/,
        ],
        ["a protected label", { clients: { cidrs }, protect: ["apps"] }, /lock out apps/],
        ["a protected group id", { clients: { cidrs }, protect: ["sg-0a"] }, /lock out sg-0a/],
        [
            "a range for which only a group remains",
            { clients: { securityGroups }, protect: ["10.0.4.7"] },
            /10\.0\.4\.7/,
        ],
        ["a misspelt label", { protect: ["aps"] }, /write apps instead of aps/],
    ])("refuses %s", async (_name, changes, refusal) => {
        expect((await run(getState(), changes)).refusal).toMatch(refusal);
    });

    test.each<[string, Changes, RegExp]>([
        ["no change", { protect: ["apps", "sg-0a", "10.0.4.7", "10.0.4.0/24"] }, /^$/],
        ["a renamed label", { clients: { cidrs, securityGroups: { web: "sg-0a" } } }, /^$/],
        ["a split range", { clients: { ...half, cidrs: ["10.0.0.0/17", "10.0.128.0/17"] } }, /^$/],
        [
            "a narrower range",
            { clients: half, protect: ["10.0.4.7"] },
            /- 10\.0\.0\.0\/16.*\n\+ 10\.0\.0\.0\/17/,
        ],
        ["a removed group", { clients: { cidrs } }, /- apps: as members of sg-0a/],
        ["a wider range", { clients: { ...half, cidrs: ["10.0.0.0/8"] } }, /\+ 10\.0\.0\.0\/8/],
        ["tunnels", { enableSsm: true }, /\+ tunnels/],
    ])("passes %s, and leaves the nodes alone", async (_name, changes, printed) => {
        const result = await run(getState(), changes);
        expect([result.refusal, result.errors]).toEqual([undefined, []]);
        expect(result.printed).toMatch(printed);
        expect(
            result.steps.filter(({ resource }) => /-(template|group|release)$/.test(resource.name)),
        ).toEqual([]);
    });
});

test("the printed `allowLockout` confirms that change, and not the next", async () => {
    const [allowLockout = ""] = /from-\w+/.exec((await run(deployed, MOVED)).refusal ?? "") ?? [];
    const confirmed = await run(deployed, { ...MOVED, allowLockout });
    expect([confirmed.refusal, confirmed.errors]).toEqual([undefined, []]);
    const next = await run(confirmed.state, { clients: { cidrs: ["10.2.0.0/16"] }, allowLockout });
    expect(next.refusal).toMatch(/lock out everybody/);
});

test("a new network counts once its deployment has finished", async () => {
    const { state } = await run(deployed, { clients: { cidrs: ["10.0.0.0/16", "10.1.0.0/16"] } });
    expect((await run(state, MOVED)).refusal).toBeUndefined();
    // The new rule is in the state, but the deployment failed before it reached the record.
    const failed = new Map([...state, ...deployed]);
    expect((await run(failed, MOVED)).refusal).toMatch(/lock out everybody/);
});

test("a first deployment that failed before anybody could connect locks nobody out", async () => {
    const failed = omitChild(omitChild(deployed, "access", "attempt"), "listener");
    expect((await run(failed, MOVED)).refusal).toBeUndefined();
});

test("tunnels do not make up for the clients, and can be closed", async () => {
    const { state } = await run(deployed, { enableSsm: true });
    expect((await run(state, { ...MOVED, enableSsm: true })).refusal).toMatch(/lock out everybody/);
    expect((await run(state, {})).printed).toMatch(/- tunnels/);
    expect((await run(state, { protect: ["tunnels"] })).refusal).toMatch(/lock out tunnels/);
    expect((await run(omitChild(state, "access", "attempt"), { enableSsm: true })).printed).toBe("");
});

test("a group whose id is unknown is named by the preview, and refused by the deployment", async () => {
    const withNewGroup = (): Changes => {
        const { id } = new Group("test:index:Group", "new", {});
        return { clients: { securityGroups: { apps: id } } };
    };
    const preview = await run(deployed, withNewGroup, true);
    expect(preview.refusal).toBeUndefined();
    expect(preview.printed).toMatch(/might lock everybody out.*`clients\.securityGroups\.apps`/);
    expect((await run(deployed, withNewGroup)).refusal).toMatch(/lock out everybody/);
});

test("the record says who gets in, by address or by group", () => {
    const callers: readonly Caller[] = [
        { address: "10.0.4.7" },
        { address: "10.1.4.7" },
        { securityGroup: "sg-0a" },
        { securityGroup: "sg-0b" },
    ];
    const answers = readRecord(deployed).gates.flatMap((gate) =>
        callers.map((caller) => admitsCaller(gate, caller, new Date())),
    );
    expect(answers).toEqual([true, false, true, false]);
});

test("the record has the expiries in plain text, even if the TLS files are secrets", async () => {
    const { state } = await run(deployed, () => ({
        tls: {
            ...tls,
            certificate: pulumi.secret(tls.certificate),
            authorities: pulumi.secret(tls.authorities),
        },
    }));
    expect(readRecord(state).expiries.map(({ what }) => what)).toEqual([
        'the server certificate of Vault "example-vault"',
        'the root "Example root" above the server certificate of Vault "example-vault"',
    ]);
});

test("expiries follow the chain to the renewal of its root, and leave other roots out", async () => {
    const until = (year: number) => ({ notAfter: new Date(Date.UTC(year, 0)) });
    const root = await currentAuthority("Root", until(2060));
    const renewed = await currentAuthority("Root", until(2070), root.privateKeyPem);
    const other = await currentAuthority("Other", until(2080));
    const issuer = [{ CN: ["Root"] }];
    const middle = await currentAuthority(
        "Middle",
        { ...until(2055), issuer },
        undefined,
        root.privateKeyPem,
    );
    const leaf = await middle.issue("vault.example.org", until(2051));
    const listExpiries = (certificate: string) =>
        describeClusterAccess("main", {
            cidrs: [],
            securityGroups: {},
            enableSsm: false,
            certificate,
            authorities: root.certificatePem + other.certificatePem + renewed.certificatePem,
        }).expiries.map(({ what, at }) => `${at.slice(0, 4)} ${what.replace(/ above .*/, "")}`);
    expect(listExpiries(leaf.certificatePem + middle.certificatePem)).toEqual([
        '2051 the server certificate of Vault "main"',
        '2055 the intermediate "Middle"',
        '2070 the root "Root"',
    ]);
    expect(listExpiries("not a certificate")).toEqual([]);
});
