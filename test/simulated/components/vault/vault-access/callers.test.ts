/** Tests whom a role of VaultAccess can admit, and that a caller is known by its cluster too. */
import { describe, expect, test } from "@jest/globals";
import { deploy, preview } from "../../../../../sdk/testing";
import { VaultAccess, type VaultAccessArgs, type VaultWorkloadRoleArgs } from "../../../../../sdk/vault";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";
import { ACCESS } from "../../../../unit/components/vault/vault-access/fixture";

type Role = Partial<VaultWorkloadRoleArgs>;
const [GITHUB, GITLAB] = ["https://token.actions.githubusercontent.com", "https://gitlab.com"];
const [PROD, TEST] = ["https://prod.example.org", "https://test.example.org"];
const SHOP = { namespace: "shop", serviceAccount: "api" };
const MAIN = "repo:example/shop:ref:refs/heads/main";

const program = (args: Partial<VaultAccessArgs>) => () => {
    const { workloads } = new VaultAccess("access", { address: ACCESS.address, ...args });
    return { workloads };
};
const cluster = (issuer: string, role: Role) => ({
    issuer,
    roles: { shop: { policies: ["read"], ...role } },
});
const readRefusal = (run: Promise<unknown>): Promise<string> =>
    run.then(
        () => "",
        (error: unknown) => String(error).replace(/\s+/g, " "),
    );
const readToken = (refusal: string): string => /allowLockout: "(.+?)"/.exec(refusal)?.[1] ?? "";

useQuietConsole();

test("admits any account of several namespaces, and names none for its clients to check", async () => {
    const main = {
        ...cluster(PROD, { namespaces: ["shop", "team-*"], serviceAccount: "*" }),
        mount: "jwt/main",
    };
    const stack = await deploy(program({ workloads: { main } }));
    const accounts = ["shop/web", "team-a/api", "shopping/api"];
    expect(accounts.map((serviceAccount) => stack.admits("access", { serviceAccount }))).toEqual([
        true,
        true,
        false,
    ]);
    expect(stack.outputs).toHaveProperty("workloads.main.roles.shop.mount", "jwt/main");
    expect(stack.outputs).not.toHaveProperty("workloads.main.roles.shop.serviceAccount");
    expect(await stack.preview(program({ workloads: { main } }))).toMatchObject({
        changes: [],
        warnings: [],
    });
});

test.each(["https://example.org/groups", "urn:oid:1.3.6", "/realm_access/roles", "/own.name"])(
    "takes the claim %s",
    async (groupsClaim) => {
        await deploy(program({ ...ACCESS, oidc: { ...ACCESS.oidc, groupsClaim } }));
    },
);

const lone = (role: Role) => program({ workloads: { prod: cluster(PROD, role) } });

test.each([
    ["kubernetes.io.namespace", 'Write "/kubernetes.io/namespace".'],
    ["kubernetes.io/namespace", 'Write "/kubernetes.io/namespace".'],
    ["/kubernetes/io/namespace", 'Write "/kubernetes.io/namespace".'],
    ["kubernetes.io.pod.name", 'Write "/kubernetes.io/pod/name".'],
    ["org.team", 'Write "/org/team", with a slash only where the token nests'],
])("refuses the claim %s", async (claim, advice) => {
    expect(await readRefusal(preview(lone({ ...SHOP, claims: { [claim]: ["shop"] } })))).toContain(advice);
});

test.each(["/kubernetes.io/pod/name", "kubernetes.io/serviceaccount/secret.name"])(
    "takes Kubernetes's claim %s",
    async (claim) => {
        await preview(lone({ ...SHOP, claims: { [claim]: ["api"] } }));
    },
);

test("admits several named accounts", async () => {
    const stack = await deploy(lone({ namespaces: ["shop", "store"], serviceAccounts: ["api", "web"] }));
    const accounts = ["shop/api", "shop/web", "store/web", "shop/job"];
    expect(accounts.filter((serviceAccount) => !stack.admits("access", { serviceAccount }))).toEqual([
        "shop/job",
    ]);
});

test.each<[Role, string]>([
    [{ ...SHOP, serviceAccounts: ["web"] }, "give either"],
    [{ subjects: [MAIN], serviceAccounts: ["web"] }, "give neither"],
    [{ namespace: "shop", serviceAccounts: [] }, "at least one service account"],
    [{ claims: { repository_owner: ["example"] } }, 'subjects: ["*"]'],
])("refuses the role %j", async (role, advice) => {
    expect(await readRefusal(preview(lone(role)))).toContain(advice);
});

test("names the policy of a new caller, although everybody has it", async () => {
    const stack = await deploy(lone(SHOP));
    const { messages } = await stack.preview(lone({ namespace: "*", serviceAccount: "*" }));
    expect(messages.join()).toContain("+ */*: of prod, with the policy read");
});

describe("the same account in two clusters", () => {
    const both = (protect: string, prod: Role, other: Role = SHOP, more = {}) =>
        program({
            workloads: { prod: cluster(PROD, prod), test: cluster(TEST, other) },
            protect: [protect],
            ...more,
        });
    const [ANY, MOVED] = [
        { ...SHOP, serviceAccount: "*" },
        { ...SHOP, namespace: "store" },
    ];

    test.each<[string, Role, Role]>([
        ["shop/api", SHOP, SHOP],
        ["shop/api", ANY, SHOP],
        ["shop/api", ANY, ANY],
        ["shop", SHOP, SHOP],
        ["prod:shop/api", SHOP, SHOP],
        ["prod:shop/api", ANY, ANY],
    ])("does not stand in for %s of production (%#)", async (item, prod, other) => {
        const stack = await deploy(both(item, prod, other));
        const refusal = await readRefusal(stack.preview(both(item, MOVED, other)));
        expect(refusal).toContain(`would lock out ${item}`);
        expect(refusal).toContain("of prod");
    });

    test("passes once it is confirmed, or only the other cluster's is protected", async () => {
        const stack = await deploy(both("shop/api", SHOP));
        const refusal = await readRefusal(stack.preview(both("shop/api", SHOP, MOVED)));
        expect(refusal).toContain('"label:namespace/name"');
        await stack.preview(both("shop/api", SHOP, MOVED, { allowLockout: readToken(refusal) }));
        const { messages } = await stack.preview(both("prod:shop/api", SHOP, MOVED));
        expect(messages.join()).toContain("~ role shop of test: shop/api → store/api");
    });

    test.each<[Role, Role]>([
        [SHOP, ANY],
        [ANY, SHOP],
    ])("stays protected as roles widen and narrow (%#)", async (before, after) => {
        const stack = await deploy(both("shop/api", before, before));
        await stack.update(both("shop/api", after, after));
    });

    test("stays protected in one cluster as its role widens, until it is narrowed away", async () => {
        const stack = await deploy(both("prod:shop/api", SHOP));
        await stack.update(both("prod:shop/api", ANY));
        await stack.preview(both("prod:shop/api", SHOP));
        const narrowed = both("prod:shop/api", { ...SHOP, serviceAccount: "web" });
        expect(await readRefusal(stack.preview(narrowed))).toContain("would lock out prod:shop/api");
        expect(await readRefusal(deploy(narrowed))).toContain("prod:shop/api");
    });

    test("may leave one of two auth methods of one cluster", async () => {
        const next = cluster(PROD, SHOP);
        const stack = await deploy(program({ workloads: { old: next, next }, protect: ["shop/api"] }));
        await stack.update(program({ workloads: { next }, protect: ["shop/api"] }));
    });
});

describe("a pipeline", () => {
    const pipeline = (issuer: string, role: Role, more = {}) =>
        program({ workloads: { prod: cluster(PROD, SHOP), ci: cluster(issuer, role) }, ...more });

    test.each<[string, Role]>([
        [GITHUB, { subjects: [MAIN, "repo:example/*"] }],
        [GITHUB, { subjects: ["*"], claims: { repository_owner: ["example"] } }],
        [GITLAB, { subjects: ["project_path:example/shop:*"], claims: { ref_protected: ["true"] } }],
        [GITLAB, { subjects: ["*"], claims: { namespace_path: ["example"] } }],
    ])("signs in at %s, without a warning: %j", async (issuer, role) => {
        expect((await preview(pipeline(issuer, role))).warnings).toEqual([]);
    });

    test.each<[string, Role, string]>([
        [GITHUB, { subjects: ["repo:example*"] }, "the owner's whole name"],
        [GITHUB, { subjects: ["*"], claims: { repository_owner: ["example*"] } }, "the owner's whole name"],
        [GITLAB, { subjects: ["project_path:*"], claims: { ref: ["main"] } }, "the owner's whole name"],
        [GITHUB, { subjects: [MAIN.replace("main", "mian")] }, "typo"],
    ])("is refused until it is confirmed: %s %j", async (issuer, role, reason) => {
        const refusal = await readRefusal(deploy(pipeline(issuer, role)));
        expect(refusal).toContain(reason);
        await deploy(pipeline(issuer, role, { allowLockout: readToken(refusal) }));
    });

    test("moves in one row, unless it is protected", async () => {
        const stack = await deploy(pipeline(GITHUB, { subjects: [MAIN] }));
        const moved = { subjects: ["repo:example/shop:environment:prod"] };
        expect((await stack.preview(pipeline(GITHUB, moved))).messages.join()).toMatch(
            /~ role shop of ci: .*main →[^]*environment:prod/,
        );
        expect(await readRefusal(stack.preview(pipeline(GITHUB, moved, { protect: [MAIN] })))).toContain(
            "would lock out",
        );
    });

    test("has a row for a claim that is named like a part of the sign-in", async () => {
        const withRole = (value: string) =>
            pipeline(GITHUB, { subjects: [MAIN], claims: { role: [value] } }, { protect: ["shop"] });
        const stack = await deploy(withRole("a"));
        expect((await stack.preview(withRole("*"))).messages.join()).toContain("claim role *");
    });
});
