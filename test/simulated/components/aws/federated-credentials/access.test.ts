/** Which changes of a deployed FederatedCredentials lock out, narrow, widen or leave alone, on the simulated engine. */
import { X509Certificate } from "node:crypto";
import { afterEach, beforeAll, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { listExpiries } from "../../../../../components/aws/federated-credentials/expiries";
import type { FederatedCredentialsArgs } from "../../../../../components/aws/federated-credentials/args";
import { FederatedCredentials } from "../../../../../components/aws/federated-credentials/federated-credentials";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import type { Gate } from "../../../../../provider/shared/access/gate";
import { metadataOf } from "../../../../support/aws/sign-in/saml-metadata";
import { authority, pairOf, rsaKey, type Pair } from "../../../../support/pki/certificates";
import { readAccess } from "../../../../support/shared/access";
import { assessResources } from "../../../../support/status/assess-resources";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";

type Args = FederatedCredentialsArgs;
type Roles = Args["roles"];
type KeyName = "old" | "renewed" | "new" | "expired";

const EXPIRED_AT = new Date("2021-01-01T00:00:00Z");
let certificates: Record<KeyName, Pair>;

beforeAll(async () => {
    const [oldKey, newKey] = [await rsaKey(2048), await rsaKey(2048)];
    const past = { notBefore: new Date("2020-01-01T00:00:00Z"), notAfter: EXPIRED_AT };
    certificates = {
        old: pairOf(await authority({}, oldKey)),
        renewed: pairOf(await authority({ notAfter: new Date("2099-01-01T00:00:00Z") }, oldKey)),
        new: pairOf(await authority({}, newKey)),
        expired: pairOf(await authority(past, oldKey)),
    };
});
beforeEach(() => {
    // Without an engine, Pulumi prints each table on the console.
    for (const level of ["log", "warn"] as const)
        jest.spyOn(console, level).mockImplementation(() => undefined);
});
afterEach(() => {
    jest.restoreAllMocks();
});

const metadata = (key: KeyName, realm = "main"): string =>
    metadataOf([certificates[key]], { entityId: `https://sso.example.org/realms/${realm}` });

/** The programs are functions, because the certificates do not exist yet when the tables are read. */
type Program = () => Args;
const saml =
    (roles: Roles = { admin: {}, reader: {} }, trust: () => object = () => ({})): Program =>
    () => ({ saml: { metadata: metadata("old"), ...trust() }, roles });
const signedBy = (key: KeyName, former?: KeyName): Program =>
    saml(undefined, () => ({ metadata: metadata(key), ...(former && { formerMetadata: metadata(former) }) }));
const otherRealm = saml(undefined, () => ({ metadata: metadata("old", "test") }));
const oidc =
    (roles: Roles = { admin: { subjects: ["ada", "bob"] } }, trust: object = {}): Program =>
    () => ({ oidc: { issuer: "https://sso.example.org", clientIds: ["aws"], ...trust }, roles });
const subjects = (...list: string[]): Program => oidc({ admin: { subjects: list } });
const extend =
    (program: Program, more: Partial<Args>): Program =>
    () => ({ ...program(), ...more });

/** Returns the run, and all that it printed on one line. */
async function deploy(state: State, program: Program) {
    const messages = recordComponentLogs();
    const run = await simulate(state, () => new FederatedCredentials("sso", program()));
    return { ...run, printed: [...messages, run.refusal ?? ""].join(" ").replaceAll(/\s+/g, " ").trim() };
}
const deployFirst = async (program: Program): Promise<State> => (await deploy(new Map(), program)).state;
/** The state as a release without the record left it. */
const withoutRecord = (state: State): State =>
    new Map([...state].filter(([, { type }]) => !/:Access(Record|Attempt)$/.test(type)));

describe.each([
    ["with a record", (state: State) => state],
    ["deployed by an older release", withoutRecord],
])("a stack %s", (_title, age) => {
    const change = async (before: Program, after: Program) => deploy(age(await deployFirst(before)), after);

    test.each<[string, Program, Program]>([
        ["another realm's metadata", saml(), otherRealm],
        ["a new signing key alone", saml(), signedBy("new")],
        ["a new key in place of an expired certificate", signedBy("expired"), signedBy("new")],
        ["another name of the provider", saml(), saml(undefined, () => ({ name: "login" }))],
        ["the only role renamed", saml({ admin: {} }), saml({ owner: {} })],
        ["the only role's path", saml({ admin: {} }), saml({ admin: { path: "/platform/" } })],
        [
            "other session names",
            saml({ admin: { sessionNames: ["*@example.org"] } }),
            saml({ admin: { sessionNames: ["*@example.com"] } }),
        ],
        [
            "a source identity that nobody has",
            saml({ admin: {} }),
            saml({ admin: { sourceIdentities: ["*"] } }),
        ],
        ["every subject replaced", oidc(), subjects("eve")],
        [
            "every subject replaced, beside an adopted role",
            oidc({ admin: { subjects: ["ada"] }, legacy: { adopt: true, subjects: ["ada"] } }),
            oidc({ admin: { subjects: ["eve"] }, legacy: { adopt: true, subjects: ["ada"] } }),
        ],
        ["a new issuer", oidc(), oidc(undefined, { issuer: "https://login.example.org" })],
        ["all client IDs replaced", oidc(), oidc(undefined, { clientIds: ["cli"] })],
    ])("is refused %s, until `allowLockout` confirms it", async (_change, before, after) => {
        const state = age(await deployFirst(before));
        const { printed } = await deploy(state, after);
        expect(printed).toMatch(/^This change would lock out everybody/);

        const [, allowLockout = ""] = /allowLockout: "(.+?)"/.exec(printed) ?? [];
        const confirmed = await deploy(state, extend(after, { allowLockout }));
        expect([confirmed.refusal, confirmed.errors]).toEqual([undefined, []]);
        expect(confirmed.printed).toContain("A lock-out is confirmed");
        const undone = await deploy(confirmed.state, before);
        expect(undone.printed).toMatch(/^This change would lock out everybody/);
    });

    test.each<[string, Program, Program]>([
        ["SAML to OpenID Connect", saml({ admin: {} }), oidc()],
        ["OpenID Connect to SAML", oidc(), saml({ admin: {} })],
    ])(
        "is refused a switch from %s, with a command that lifts the protection",
        async (_change, before, after) => {
            const { printed } = await change(before, after);
            const [, allowLockout = ""] = /lock out everybody.*allowLockout: "(.+?)"/.exec(printed) ?? [];
            const [, urn] = /pulumi state unprotect '(.+?)'/.exec(printed) ?? [];
            const unprotected = new Map(
                [...age(await deployFirst(before))].map(([key, each]) => [
                    key,
                    key === urn ? { ...each, isProtected: false } : each,
                ]),
            );
            const { refusal, errors } = await deploy(unprotected, extend(after, { allowLockout }));
            expect([refusal, errors]).toEqual([undefined, []]);
        },
    );

    test.each<[string, Program, Program, RegExp]>([
        ["a removed role", saml(), saml({ admin: {} }), /- role reader: from/],
        ["a removed subject", oidc(), subjects("ada"), /- bob: as role admin/],
        ["a narrower pattern", subjects("team:*"), subjects("team:ops:*"), /reduces access for team:\*/],
        [
            "fewer sign-in pages",
            saml(),
            saml(undefined, () => ({ signInRegions: ["eu-west-3"] })),
            /2 lose access - role admin, role reader/,
        ],
        [
            "the end of session tags",
            saml({ admin: { allowSessionTags: true } }),
            saml({ admin: {} }),
            /- role admin: .*session tags[ -]+allowed/,
        ],
        ["a new subject", oidc(), subjects("ada", "bob", "eve"), /\+ eve: as role admin/],
        ["a wider pattern", subjects("ada"), subjects("a*"), /gains access[^-]*\+ a\*: /],
        [
            "a new client",
            oidc(),
            oidc(undefined, { clientIds: ["aws", "cli"] }),
            /\+ ada, bob: as role admin, client cli/,
        ],
        [
            "a role's new name beside its former one",
            saml({ admin: {} }),
            saml({ owner: { formerNames: ["admin"] } }),
            /gains access[^-]*\+ role owner: /,
        ],
    ])("is shown %s", async (_change, before, after, expected) => {
        const { refusal, printed } = await change(before, after);
        expect(refusal).toBeUndefined();
        expect(printed).toMatch(expected);
    });

    const conditions = {
        path: "/a/",
        sessionNames: ["b*", "a"],
        sourceIdentities: ["*"],
        allowSessionTags: true,
    };
    const strictSaml = saml({ admin: { ...conditions, formerNames: ["ops"] } }, () => ({
        signInRegions: ["eu-west-3"],
        encryptedAssertions: true,
    }));
    const strictOidc = oidc({ admin: { ...conditions, subjects: ["team:*"] } });
    const adopted = oidc({ admin: { adopt: true, subjects: ["ada"] } });
    test.each<[string, Program, Program]>([
        ["SAML with every condition", strictSaml, strictSaml],
        ["OpenID Connect with every condition", strictOidc, strictOidc],
        ["an adopted role", adopted, adopted],
        ["a rotation that is under way", signedBy("new", "old"), signedBy("new", "old")],
        ["a renewed certificate for the same key", signedBy("expired"), signedBy("renewed")],
        ["another order of subjects", oidc(), subjects("bob", "ada")],
    ])("is told nothing for %s", async (_change, before, after) => {
        expect((await change(before, after)).printed).toBe("");
    });
});

test("an older stack is read after a refresh, which drops the URL's scheme and unwraps lists of one", async () => {
    const refreshed = [...withoutRecord(await deployFirst(subjects("ada")))].map(([urn, resource]) => {
        const { url, assumeRolePolicy: policy } = resource.outputs;
        const outputs = {
            ...resource.outputs,
            ...(typeof url === "string" && { url: url.replace("https://", "") }),
            ...(typeof policy === "string" && {
                assumeRolePolicy: policy.replaceAll(/\[("[^"]*")\]/g, "$1"),
            }),
        };
        return [urn, { ...resource, outputs }] as const;
    });
    expect((await deploy(new Map(refreshed), subjects("ada"))).printed).toBe("");
});

test("a key rotation passes at each step, with protected roles", async () => {
    let state: State = new Map();
    for (const step of [signedBy("expired"), signedBy("new", "expired"), signedBy("new")]) {
        const run = await deploy(state, extend(step, { protect: ["admin", "reader"] }));
        expect([run.refusal, run.errors]).toEqual([undefined, []]);
        state = run.state;
    }
});

test.each<[string, Program, Program, RegExp]>([
    ["reader", saml(), saml({ admin: {} }), /lock out reader\..*leave reader out of `protect`/],
    ["bob", oidc(), subjects("ada"), /lock out bob\./],
    ["team:ada", subjects("team:*"), subjects("team:b*"), /lock out team:ada\./],
    [
        "admin",
        oidc({ admin: { subjects: ["ada"] }, reader: { subjects: ["bob"] } }),
        oidc({ admin: { subjects: ["eve"] }, reader: { subjects: ["bob"] } }),
        /lock out admin\..*allowLockout/,
    ],
    ["admins", saml(), saml(), /write admin instead of admins/],
])("`protect` with %s refuses what passes without it", async (item, before, after, expected) => {
    const state = await deployFirst(before);
    expect((await deploy(state, after)).refusal).toBeUndefined();
    const { refusal, printed } = await deploy(state, extend(after, { protect: [pulumi.output(item)] }));
    expect(refusal).toBeDefined();
    expect(printed).toMatch(expected);
});

test("a role may come while another goes, unless that one is protected", async () => {
    const state = await deployFirst(saml());
    const merged = saml({ admin: {}, viewer: {} });
    expect((await deploy(state, merged)).printed).toMatch(
        /1 loses access, 1 gains, 1 unchanged by this component - role reader/,
    );
    expect((await deploy(state, extend(merged, { protect: ["reader"] }))).refusal).toMatch(
        /lock out reader[^]*`formerNames`/,
    );
});

test("invalid metadata in an output gets its own message", async () => {
    const invalid = saml(undefined, () => ({ metadata: pulumi.output("metadata.xml") }));
    const { printed } = await deploy(await deployFirst(saml()), invalid);
    expect(printed).toMatch(/saml\.metadata: Not valid XML/);
    expect(printed).not.toMatch(/lock|Who gets in/);
});

test("long lists of one role are not multiplied, and each of their values is compared", async () => {
    const names = Array.from({ length: 20 }, (_, index) => `user${index}`);
    const withSessions = (sessionNames: string[]) =>
        oidc({
            admin: { subjects: names, sessionNames, sourceIdentities: names },
            reader: { subjects: ["eve"] },
        });
    const state = await deployFirst(withSessions(names));
    const record = [...state.values()].find(({ name }) => name === "sso-access");
    expect(readAccess(record?.outputs).gates[0]?.entries).toHaveLength(names.length + 1);
    const { printed } = await deploy(state, withSessions(names.slice(1)));
    expect(printed.replaceAll(" - ", " ")).toMatch(/user9: as role admin, session name user0\b/);
});

test("the lists that release 0.6.0 left out of a record are read from the trust policy", async () => {
    const names = Array.from({ length: 20 }, (_, index) => `user${index}`);
    const withSessions = (sessionNames: string[]) => oidc({ admin: { subjects: names, sessionNames } });
    const abridge = ({ entries, ...gate }: Gate) => ({
        ...gate,
        unchecked: ["who has which of the many session names and source identities of the role admin"],
        entries: entries.map(({ who, groups, conditions: { sessionName: _names, ...conditions } }) => ({
            who,
            groups,
            conditions,
            how: "as role admin",
            rights: [],
        })),
    });
    const state = new Map(
        [...(await deployFirst(withSessions(names)))].map(([urn, resource]) => {
            if (resource.name !== "sso-access") return [urn, resource];
            const access = { gates: readAccess(resource.outputs).gates.map(abridge), expiries: [] };
            return [urn, { ...resource, outputs: { ...resource.outputs, access } }];
        }),
    );
    expect((await deploy(state, withSessions(names))).printed).toBe("");
    expect((await deploy(state, withSessions(names.slice(1)))).printed).toMatch(/session name user0\b/);
});

test("the steps that `status` prints after a signing certificate has expired lead to the new key", async () => {
    let state = await deployFirst(signedBy("expired"));
    const listSteps = () => {
        const record = [...state.values()].find(({ name }) => name === "sso-access");
        const { expiries } = assessResources([["shared:AccessRecord", "sso", record?.outputs]], EXPIRED_AT);
        return expiries.flatMap(({ isExpired, renewal }) => (isExpired ? renewal : []));
    };
    for (const [step, program] of [
        ["with the old in `saml.formerMetadata`. AWS goes on accepting", signedBy("new", "expired")],
        ["remove `saml.formerMetadata`", signedBy("new")],
    ] as const) {
        expect(listSteps()).toEqual([expect.stringContaining(step)]);
        const run = await deploy(state, program);
        expect(run.refusal).toBeUndefined();
        ({ state } = run);
    }
    expect(listSteps()).toEqual([]);
});

test("the expiries are those of each key's certificate, and the metadata's own", () => {
    const current = metadataOf([certificates.new], { attributes: ' validUntil="2030-05-01T02:00:00+02:00"' });
    const newEnd = new Date(new X509Certificate(certificates.new.certificatePem).validTo);
    expect(listExpiries("sso", current, metadata("expired")).map(({ at, renewal }) => [at, renewal])).toEqual(
        [
            [newEnd.toISOString(), expect.stringMatching(/^Add a new certificate/)],
            [EXPIRED_AT.toISOString(), expect.stringMatching(/remove `saml\.formerMetadata`/)],
            ["2030-05-01T00:00:00.000Z", expect.stringMatching(/^Download the metadata/)],
        ],
    );
    expect(listExpiries("sso", metadata("renewed"), metadata("expired"))).toHaveLength(1);
});
