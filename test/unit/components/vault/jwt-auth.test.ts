/** Tests what CertIssuers and VaultBackup declare for `auth.jwt`, and which roles they refuse. */
import { afterEach, beforeAll, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import * as issuers from "../../../support/kubernetes/issuer-arguments";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { backup, DRILL, refusals } from "../../../support/vault/snapshot/backup-arguments";
import { declare, inputsOf } from "./vault-backup/declare";

describe("CertIssuers", () => {
    test.each([
        [{ role: "sign" }, "/v1/auth/jwt", "vault-issuer", "vault"],
        [
            { mount: "eks", role: "sign", audience: "bao", serviceAccount: "own" },
            "/v1/auth/eks",
            "own",
            "bao",
        ],
    ])("requests a token for the role's audience: %j", (jwt, mountPath, name, audience) => {
        const args = { address: "https://vault.example.org", path: "pki/sign/server", auth: { jwt } };
        expect(issuers.buildVaultManifest(args).spec).toMatchObject({
            vault: {
                auth: {
                    kubernetes: {
                        mountPath,
                        role: "sign",
                        serviceAccountRef: { name, audiences: [audience] },
                    },
                },
            },
        });
    });

    const withRole = (changes: object, issuer: object = {}) =>
        issuers.vault({ auth: { jwt: { role: "sign", namespace: "cert-manager", ...changes } }, ...issuer });

    test.each<[string, object, RegExp]>([
        [
            "an Issuer in another namespace",
            withRole({}, { namespace: "shop" }),
            /certManager\.namespace to "shop"/,
        ],
        [
            "a cert-manager in another namespace",
            { ...withRole({}), certManager: { namespace: "certs" } },
            /certManager\.namespace to "certs"/,
        ],
        [
            "an old cert-manager",
            { ...withRole({}), certManager: { existingVersion: "v1.14.7" } },
            /1\.15 or later/,
        ],
        ["cert-manager's own account", withRole({ serviceAccount: "cert-manager" }), /cert-manager itself/],
        ["an empty audience", withRole({ audience: "" }), /auth\.jwt\.audience: Must not be empty/],
        ["a mount below auth/", withRole({ mount: "auth/jwt" }), /auth\.jwt\.mount: Invalid path/],
    ])("refuses %s", (_name, args, reason) => {
        expect(issuers.refusals(withRole({}))).toEqual([]);
        expect(issuers.refusals(args)).toEqual([expect.stringMatching(reason)]);
    });
});

describe("VaultBackup", () => {
    const SAVE = { role: "snapshot", namespace: "vault", serviceAccount: "backup-save" };
    const CHECK = { role: "drill", namespace: "vault", serviceAccount: "backup-drill" };
    let caBundle: string;
    beforeAll(async () => {
        caBundle = (await tlsFiles()).authorities;
    });
    afterEach(() => void jest.restoreAllMocks());
    const withRoles = (save: object, drill: object, more: object = {}) =>
        backup(caBundle, { auth: { jwt: save }, drill: { ...DRILL, auth: { jwt: drill }, ...more } });

    test("mounts a token for each job, and needs no Secret", async () => {
        const { found } = await declare(
            withRoles({ ...SAVE, mount: pulumi.output("eks"), audience: "bao" }, CHECK),
        );
        const [save, drill] = ["save", "drill"].map((job) =>
            JSON.stringify(inputsOf(found, `backup-${job}-job`)),
        );
        for (const text of [
            '_JWT_ROLE","value":"snapshot"',
            '_AUTH_MOUNT","value":"eks"',
            '"audience":"bao"',
        ])
            expect(save).toContain(text);
        for (const text of ['_JWT_ROLE","value":"drill"', '_AUTH_MOUNT","value":"jwt"', '"audience":"vault"'])
            expect(drill).toContain(text);
        expect([...found.map(({ type }) => type), save, drill].join()).not.toMatch(
            /ExternalSecret|secretName/,
        );
    });

    test.each<[string, object, object, RegExp]>([
        [
            "the drill's role for saves",
            CHECK,
            CHECK,
            /^auth\.jwt: .*vault\/backup-drill, but the job runs as vault\/backup-save.*bound to the job's account/,
        ],
        ["the role that saves for drills", SAVE, SAVE, /^drill\.auth\.jwt: .*use the role `drill`/],
        [
            "a role of another namespace",
            { ...SAVE, namespace: "ops" },
            CHECK,
            /\{ name: "backup", namespace: "vault" \}/,
        ],
        [
            "an issuer without TLS",
            SAVE,
            { ...CHECK, discoveryUrl: "http://issuer" },
            /^drill\.auth\.jwt\.discoveryUrl/,
        ],
    ])("refuses %s", (_name, save, drill, reason) => {
        expect(refusals(withRoles(save, drill))).toEqual([expect.stringMatching(reason)]);
    });

    test.each<[string | undefined, string[] | undefined, number[]]>([
        ["https://oidc.example.org/id/A", undefined, [443]],
        ["https://api.example.org:6443", ["10.0.0.0/16"], [443, 6443]],
        [undefined, ["10.0.0.0/16"], [443]],
    ])("lets the drill reach the issuer %s within %j", async (discoveryUrl, egressCidrs, ports) => {
        const { found } = await declare(withRoles(SAVE, { ...CHECK, discoveryUrl }, { egressCidrs }));
        const to = egressCidrs?.map((cidr) => ({ ipBlock: { cidr } }));
        expect(inputsOf(found, "backup-drill-network").spec).toHaveProperty("egress", [
            expect.anything(),
            { ...(to && { to }), ports: ports.map((port) => ({ protocol: "TCP", port })) },
        ]);
    });
});
