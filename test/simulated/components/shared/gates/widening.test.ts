/** Every argument of every component either cannot widen access, or the comment on a pull request shows that it does. */
import assert from "node:assert/strict";
import { beforeAll, describe, expect, test } from "@jest/globals";
import { Role } from "@pulumi/aws/iam/role";
import { secret } from "@pulumi/pulumi";
import { ARGUMENTS } from "../../../../../generated/component-arguments";
import { deploy } from "../../../../../sdk/testing";
import { HOLDER_A, HOLDER_B, HOLDER_C, RSA } from "../../../../support/pki/pgp-keys";
import { readPgpName } from "../../../../../provider/vault/initialization/pgp";
import { findGainFaults, LISTS } from "../../../../support/shared/components/argument-lists";
import { AWS_SWEEPS } from "../widening/aws";
import { RENAMED, rewriteArguments } from "../widening/equivalents";
import { KUBERNETES_SWEEPS } from "../widening/kubernetes";
import { loadOutscaleFiles, OUTSCALE_SWEEPS } from "../widening/outscale";
import { loadOfflineFiles } from "../widening/offline-files";
import { commentOn, type Sweep } from "../widening/sweep";
import { VAULT_SWEEPS } from "../widening/vault";
import { classOf } from "../../../../unit/components/shared/declare";
import {
    declare,
    files,
    findToken,
    KINDS,
    OIDC,
    ROLES,
    tryChange,
    withWorkloads,
    tryPullRequest,
    useGates,
    withDeployRole,
    type Changes,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useGates();
beforeAll(loadOutscaleFiles);
beforeAll(loadOfflineFiles);

const SWEEPS: Readonly<Record<string, Sweep>> = {
    ...AWS_SWEEPS,
    ...VAULT_SWEEPS,
    ...OUTSCALE_SWEEPS,
    ...KUBERNETES_SWEEPS,
};

const toArgs = (changes: Changes): object =>
    typeof changes === "function" ? (changes as () => object)() : changes;

test("every component and every gate is swept", () => {
    expect(Object.keys(SWEEPS).sort()).toEqual([...new Set([...Object.keys(ARGUMENTS), ...KINDS])].sort());
});

describe.each(Object.entries(SWEEPS))("%s", (kind, { base, options, widens, passes }) => {
    const toProgram =
        (changes: Changes, isRewritten = false, more = {}) =>
        () => {
            const args = { ...base(), ...toArgs(changes) };
            const [name, opts] = isRewritten ? RENAMED : ["gate", {}];
            new (classOf(kind))(
                name,
                { ...(isRewritten ? rewriteArguments(kind, args) : args), ...more },
                opts,
            );
        };

    test("has each argument accounted for, once", () => {
        const lists = LISTS[kind] ?? assert.fail(`${kind} is not described: run \`npm run reference\``);
        expect(findGainFaults(lists, Object.keys(widens), Object.keys(passes ?? {}))).toEqual([]);
    });

    for (const [paths, [before, after, shown]] of Object.entries(widens))
        test(`shows and counts a gain through ${paths}, and none without the change, also beside renames`, async () => {
            const stack = await deploy(toProgram(before), options?.());
            for (const isRewritten of [false, true]) {
                // A change that replaces every way in is a lock-out too, which its author has confirmed.
                const preview = await stack.preview(toProgram(after, isRewritten)).catch((error: unknown) =>
                    stack.preview(
                        toProgram(after, isRewritten, {
                            allowLockout: findToken({ text: String(error) }),
                        }),
                    ),
                );
                const { heading, gains } = commentOn(preview);
                expect(gains).toContain(shown);
                expect(heading).toMatch(/\d gains?\b/);
                const unchanged = await stack.preview(toProgram(before, isRewritten));
                expect(commentOn(unchanged).visible).not.toContain("Who gets in");
            }
        }, 60_000);
});

const ARN = "arn:aws:iam::123456789012:role/intern";
const guard = (targets: object) => ({ guard: { breakGlass: [ARN], targets } });

test.each<[string, Kind, Changes, Changes]>([
    ["a shorter lifetime", "VaultAccess", {}, { oidc: { ...OIDC, tokenTtl: "30m" } }],
    [
        "the same lifetime in other units",
        "FederatedCredentials",
        {},
        withDeployRole({ maxSessionDuration: "60m" }),
    ],
    ["a tag that no policy tests", "FederatedCredentials", {}, withDeployRole({ tags: { team: "shop" } })],
    ["a first guard", "FederatedCredentials", {}, guard({ all: "123456789012" })],
    ["a renamed target", "FederatedCredentials", guard({ a: "123456789012" }), guard({ b: "123456789012" })],
    ["a first boundary", "SshKeyRotation", {}, { permissionsBoundary: "arn:aws:iam::123456789012:policy/a" }],
    ["a faster rotation", "SshKeyRotation", {}, { schedule: "cron(0 3 ? * MON *)" }],
    ["a renewed server certificate", "VaultCluster", {}, () => ({ tls: files.renewedTls })],
    ["the web interface", "VaultCluster", {}, { ui: true }],
    ["a subdomain", "VaultPki", {}, { domains: ["apps.example.org", "shop.apps.example.org"] }],
])(
    "%s is no gain",
    async (_title, kind, before, after) => {
        const { verdict, text } = await tryPullRequest(declare(kind, before), declare(kind, after));
        expect(verdict).not.toBe("refused");
        expect(text).not.toContain("Who gets in");
    },
    60_000,
);

test.each([
    ["sessionNames", { sessionNames: undefined }, "sessionName (any)"],
    ["sourceIdentities", { sourceIdentities: ["a-*", "x"] }, "source identity x"],
])(
    "a role with long lists shows wider %s",
    async (_argument, change, row) => {
        const names = Array.from("abcdefghijklmnopq", (letter) => `${letter}-*`);
        const withRole = (more: object) =>
            declare(
                "FederatedCredentials",
                withDeployRole({ sessionNames: names, sourceIdentities: names, ...more }),
            );
        const { text } = await tryPullRequest(withRole({}), withRole(change));
        expect(text.replaceAll(/\n\+ +/g, " ")).toContain(`as role deploy, ${row}`);
    },
    60_000,
);

const BOUNDARY = { permissionsBoundary: "arn:aws:iam::123456789012:policy/limit" };
const TESTS_TAG = {
    inlinePolicies: {
        own: {
            Statement: [
                { Effect: "Allow", Action: "s3:*", Resource: "arn:aws:s3:::${aws:PrincipalTag/team}" },
            ],
        },
    },
};
const alone = (role: object, common = {}) => ({
    roles: { deploy: { ...ROLES.deploy, ...TESTS_TAG, ...role } },
    ...common,
});
const team = (name: string) => ({ tags: { team: name } });

test.each<[string, object, object, string]>([
    ["a tag", team("shop"), team("bank"), "from shop to bank"],
    [
        "a boundary",
        BOUNDARY,
        { permissionsBoundary: `${BOUNDARY.permissionsBoundary}-2` },
        "no longer limited by",
    ],
])(
    "%s that moves between the component and its role only counts if it changes",
    async (_title, same, other, row) => {
        for (const [from, to] of [
            [(args: object) => alone({}, args), alone],
            [alone, (args: object) => alone({}, args)],
        ] as const) {
            const stack = await deploy(declare("FederatedCredentials", from(same)));
            expect((await tryChange(stack, declare("FederatedCredentials", to(same)))).text).toBe("");
            expect(
                commentOn(await stack.preview(declare("FederatedCredentials", to(other)))).gains,
            ).toContain(row);
        }
    },
    60_000,
);

const moved = (more: () => object) => () => withWorkloads({}, { mount: "next", ...more() });

test.each<[string, Kind, Changes, string]>([
    [
        "a role's name",
        "FederatedCredentials",
        {
            roles: {
                plan: ROLES.plan,
                ship: { ...ROLES.deploy, formerNames: ["deploy"], maxSessionDuration: "12h" },
            },
        },
        "from 1h to 12h",
    ],
    [
        "a cluster's mount",
        "VaultAccess",
        moved(() => ({ caBundle: files.root })),
        "from a server with another CA",
    ],
    ["people's mount", "VaultAccess", { oidc: { ...OIDC, mount: "sso", tokenTtl: "12h" } }, "from 1h to 12h"],
])(
    "a gain is shown beside a change of %s",
    async (_title, kind, after, row) => {
        const stack = await deploy(declare(kind));
        const first = await tryChange(stack, declare(kind, after));
        const confirmed = () => ({
            ...toArgs(after),
            ...(first.verdict === "refused" && { allowLockout: findToken(first) }),
        });
        expect(commentOn(await stack.preview(declare(kind, confirmed))).gains).toContain(row);
    },
    60_000,
);

test("a gain that depends on a new resource is shown as not known yet", async () => {
    const withNewRole = () => ({ sealUsers: [new Role("new", { assumeRolePolicy: "{}" }).arn] });
    const { text } = await tryPullRequest(declare("VaultCluster"), declare("VaultCluster", withNewRole));
    expect(text).toContain('VaultCluster "gate": not known yet\n  Not known yet: sealUsers.');
}, 60_000);

describe("a secret is counted, and not printed:", () => {
    const holders = (keys: unknown) =>
        declare("VaultInitialization", () => ({ secretsManager: undefined, pgpKeys: keys }));
    const keys = [HOLDER_A, HOLDER_B, HOLDER_C, RSA].map(({ armored }) => armored);
    test.each([
        ["intern", declare("VaultCluster"), declare("VaultCluster", () => ({ sealUsers: [secret(ARN)] }))],
        [
            "210987654321",
            declare("FederatedCredentials", () => guard({ all: secret("210987654321") })),
            declare("FederatedCredentials", () => guard({ all: "r-ab12" })),
        ],
    ])(
        "%s",
        async (value, before, after) => {
            const { text } = await tryPullRequest(before, after);
            expect(text).toMatch(/\b1 gains\b/);
            expect(text).not.toContain(value);
        },
        60_000,
    );

    test("the name of a share holder", async () => {
        const name = readPgpName(RSA.armored) ?? "";
        expect((await tryPullRequest(holders(keys.slice(0, 3)), holders(keys))).text).toContain(name);
        const { text } = await tryPullRequest(holders(keys.slice(0, 3)), () => {
            holders(secret(keys))();
        });
        expect(text).toContain("1 gains access");
        expect(text).not.toContain(name);
    }, 60_000);
});
