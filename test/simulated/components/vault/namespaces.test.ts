/** The Vault provider's namespace reaches the issuers and the jobs that use its roles. */
import { expect, test, jest } from "@jest/globals";
import { CertIssuers, VaultBackup } from "../../../../sdk/kubernetes";
import { deploy } from "../../../../sdk/testing";
import { VaultAccess, VaultPki } from "../../../../sdk/vault";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { backup, DRILL } from "../../../support/vault/snapshot/backup-arguments";
import { useSilentConsole } from "../aws/watched-stack";
import { LEAST } from "../../../unit/components/vault/vault-pki/fixture";

useSilentConsole();

test.each([
    ["admin/team/", "admin/team"],
    ["/", undefined],
])(
    "with a provider in %s",
    async (id, namespace) => {
        const { authorities } = await tlsFiles();
        const program = () => {
            const address = "https://vault.example.org";
            const pki = new VaultPki("pki", {
                ...LEAST,
                workloads: { backup: { name: "backup", namespace: "vault" } },
            });
            const apps = { issuer: "https://oidc.example.org", roles: pki.workloadRoles };
            const { sign, snapshot, drill } = new VaultAccess("access", { address, workloads: { apps } })
                .workloads.apps.roles;
            const server = { address, path: "pki/sign/server" };
            const appRole = {
                roleId: pki.approles.certManager.roleId,
                secretRef: { name: "role", key: "id" },
            };
            new CertIssuers("certs", {
                certManager: { existingVersion: "v1.21.3" },
                vault: {
                    jwt: { ...server, auth: { jwt: sign } },
                    approle: { ...server, auth: { appRole } },
                    path: {
                        address,
                        path: pki.signPath,
                        auth: { kubernetes: { role: "own", serviceAccount: "own" } },
                    },
                    given: { ...server, auth: { appRole }, vaultNamespace: "other" },
                },
            });
            new VaultBackup(
                "backup",
                backup(authorities, { auth: { jwt: snapshot }, drill: { ...DRILL, auth: { jwt: drill } } }),
            );
        };
        const warn = jest.spyOn(console, "warn");
        warn.mockClear();
        const { resources } = await deploy(program, {
            mocks: { call: ({ token }) => (token.endsWith(":getNamespace") ? { id } : undefined) },
        });
        const findSpec = (name: string) => resources.find((each) => each.name === name)?.inputs.spec;
        const issuers = ["jwt", "approle", "path", "given"].map(
            (name) => findSpec(`certs-${name}`) as { vault: { namespace?: string } },
        );
        expect(issuers.map(({ vault }) => vault.namespace)).toEqual([
            namespace,
            namespace,
            namespace,
            "other",
        ]);
        for (const job of ["save", "drill"])
            expect(
                /"VAULT_NAMESPACE","value":"(.*?)"/.exec(JSON.stringify(findSpec(`backup-${job}-job`)))?.[1],
            ).toBe(namespace);
        expect(warn.mock.calls.join().includes("Every save will fail")).toBe(namespace !== undefined);
    },
    60_000,
);
