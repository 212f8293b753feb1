/** The access review of `portcullis status`, for the arguments that no released state has. */
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { FederatedCredentials, SshCertificates } from "../../../../sdk/aws";
import { VaultAccess, VaultCluster } from "../../../../sdk/vault";
import { exportMockedStack } from "../../../support/status/mocked-export";
import { review } from "../../../support/status/review";
import { clusterArgs, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { loadReferenceProgram } from "../../sdk/testing/reference-programs";

const LIMIT = 120_000;
const ROLE = "arn:aws:iam::123456789012:role/";

beforeEach(() => {
    for (const method of ["log", "warn"] as const) jest.spyOn(console, method).mockReturnValue();
});
afterEach(() => void jest.restoreAllMocks());

async function reviewProgram(program: () => unknown, now?: Date) {
    const state = await exportMockedStack(program, { config: { "aws:region": "eu-west-3" } });
    return review(state, now ?? new Date());
}

test(
    "lists everybody whom the arguments name, whatever the order of their keys and lists",
    async () => {
        const tls = await tlsFiles();
        const declare = (isReversed: boolean) => () => {
            const list = <T>(...items: T[]): T[] => (isReversed ? items.toReversed() : items);
            const map = <T>(items: Record<string, T>) => Object.fromEntries(list(...Object.entries(items)));
            const managedPolicies = map({ a: "arn:aws:iam::aws:policy/A", b: "arn:aws:iam::aws:policy/B" });
            const roles = map({
                one: { subjects: list("Zoe", "ada"), managedPolicies, maxSessionDuration: "90m" },
                two: { subjects: list("ada", "émile"), managedPolicies, maxSessionDuration: "1h" },
            });
            const groups = map({
                ops: { name: "CN=Operations", policies: list("a", "b") },
                dev: { name: "CN=Developers", policies: list("a", "c") },
            });
            const oidc = { issuer: "https://sso.example.org", clientId: "vault", clientSecret: "secret" };
            return list<() => unknown>(
                () =>
                    new FederatedCredentials("sso", {
                        oidc: { issuer: oidc.issuer, clientIds: list("aws", "cli") },
                        roles,
                        guard: { breakGlass: list(`${ROLE}glass-1`, `${ROLE}glass-2`) },
                    }),
                () =>
                    new VaultCluster("vault", {
                        ...clusterArgs(tls),
                        sealUsers: list(`${ROLE}drill`, `${ROLE}restore`),
                        seal: {
                            replicaRegions: ["eu-west-1"],
                            recoveryAccounts: list("111111111111", "222222222222"),
                        },
                        telemetry: { cidrs: list("10.0.1.0/24", "10.0.2.0/24") },
                    }),
                () => new VaultAccess("sign-in", { address: "https://vault.example.org", oidc, groups }),
            ).map((create) => create());
        };
        const now = new Date();
        const { printed, find, listRows } = await reviewProgram(declare(false), now);
        const listWho = (id: string) => [...new Set(find(id)?.entries.map(({ who }) => who))];
        expect(listWho("sign-in")).toEqual(["Zoe", "ada", "émile"]);
        expect(find("sign-in")?.entries[0]?.lifetime).toBe("a session lasts up to 90m");
        expect(find("trust")).toBeUndefined();
        expect(listWho("break-glass")).toEqual([`${ROLE}glass-1`, `${ROLE}glass-2`]);
        expect(listWho("metrics")).toEqual(["10.0.1.0/24", "10.0.2.0/24"]);
        expect(listRows("seal")).toEqual(
            expect.arrayContaining([
                `${ROLE}drill: by the policy of vault-key`,
                `${ROLE}restore: by the policy of vault-key-eu-west-1`,
                expect.stringMatching(/^arn:aws:iam::222222222222:root: .*eu-west-1, if .*principaltag/),
            ]),
        );
        expect(find("people")?.entries[0]).toMatchObject({ who: "dev", group: "CN=Developers" });
        expect((await reviewProgram(declare(true), now)).printed).toBe(printed);
    },
    LIMIT,
);

test(
    "has the service accounts that can read the snapshots",
    async () => {
        const { find } = await reviewProgram(await loadReferenceProgram("vault-backup.ts"));
        const readers = find("snapshots")?.entries.filter(({ rights }) =>
            String(rights).includes("reads them"),
        );
        expect(readers?.map(({ who }) => who)).toEqual(["system:serviceaccount:vault:vault-backup-restore"]);
    },
    LIMIT,
);

test(
    "has the validity of the SSH certificates that Vault signs",
    async () => {
        const vpc = { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] };
        const args = { authorities: ["2026"], principals: ["ada"], validity: "10m", vault: {}, vpc };
        const { find } = await reviewProgram(() => new SshCertificates("ssh", args));
        expect(find("logins")?.entries.map(({ lifetime }) => lifetime)).toEqual(["a certificate lasts 10m"]);
    },
    LIMIT,
);

test("lists each further principal and issuer of a role once", async () => {
    const allow = (Principal: object, Condition: object, Action = "sts:AssumeRole") => ({
        Effect: "Allow",
        Principal,
        Action,
        Condition,
    });
    const statements = [
        allow({ AWS: "210987654321" }, { ArnLike: { "aws:PrincipalArn": `${ROLE}ops-*` } }),
        allow({ Service: "ec2.amazonaws.com" }, {}),
        allow(
            { Federated: "accounts.google.com" },
            { StringEquals: { "accounts.google.com:sub": "17" } },
            "sts:AssumeRoleWithWebIdentity",
        ),
    ];
    const oidc = { issuer: "https://sso.example.org", clientIds: ["aws"] };
    const { listRows } = await reviewProgram(
        () => new FederatedCredentials("sso", { oidc, roles: { ops: { trust: { statements } } } }),
    );
    expect(listRows("sign-in")).toEqual([
        expect.stringMatching(/^17: as role ops, from https:..accounts.google.com/),
        expect.stringMatching(/^210987654321: as role ops, aws:principalarn .*ops-\*/),
        expect.stringMatching(/^ec2.amazonaws.com: as role ops/),
    ]);
    expect(listRows("trust")).toBeUndefined();
});
