/** Tests CertIssuers and TrustBundle with what a team has already: its Vault, cert-manager, accounts and roots. */
import { rootCertificates } from "node:tls";
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { CertIssuers, TrustBundle } from "../../../../../sdk/kubernetes";
import { deploy, preview } from "../../../../../sdk/testing";
import type { Deployment } from "../../../../../sdk/testing/deployment";
import {
    accountOf,
    acme,
    appRole,
    aws,
    buildVaultManifest,
    IRSA,
    kubernetes,
    refusals,
    vault,
} from "../../../../support/kubernetes/issuer-arguments";
import { ANY_CA } from "../../../../support/pki/any-authority";
import { currentAuthority } from "../../../../support/pki/certificates";
import { recordOptions, useQuietConsole } from "../../../../unit/components/vault/scripted-providers";

const EXISTING = { createServiceAccount: false };
const declare = (args: object, opts?: pulumi.ComponentResourceOptions) => () => {
    new CertIssuers(
        "certs",
        { certManager: { existingVersion: "v1.21.3" }, waitForReady: false, ...args },
        opts,
    );
};
const trusting = (caBundle: unknown) => vault({ caBundle, caBundleSecretRef: undefined });
const listInputs = ({ resources }: Pick<Deployment, "resources">, kind: string) =>
    resources.filter(({ type }) => type.endsWith(`:${kind}`)).map(({ inputs }) => inputs);

useQuietConsole();

test.each<[string, object]>([
    ["a public certificate", trusting(undefined)],
    ["plain HTTP on loopback", vault({ address: "http://127.0.0.1:8200" })],
    ["plain HTTP by consent", vault({ address: "http://vault.vault:8200", allowPlainHttp: true })],
    ...[
        "pki/issuer/2026.a/sign/web",
        "/pki/sign/web/",
        "issue/sign/issue",
        "eu:1/pki@a/sign/_web",
        "pki/sign/sign-verbatim",
    ].map((path): [string, object] => [path, vault({ path })]),
    ["a mount named after a cluster", kubernetes({ mount: "k8s/prod.example.org", role: "_issuer" })],
    ["a chosen role ID", appRole({ roleId: "team:certs/a+b=" })],
    ["the controller's account", vault({ ...accountOf("cert-manager"), ...EXISTING })],
    ...["v1.18.2-eksbuild.1", "1.19", "v1.11.5"].map((existingVersion): [string, object] => [
        existingVersion,
        { ...vault({}), certManager: { existingVersion } },
    ]),
])("accepts %s without a warning", async (_, args) => {
    expect((await preview(declare(args))).warnings).toEqual([]);
});

test.each<[string, object]>([
    ["for any name", vault({ path: "pki/sign-verbatim" })],
    ["for any name", vault({ path: pulumi.output("pki/issuer/a/sign-verbatim/web") })],
    ["gets a CA certificate", vault({ path: "pki/root/sign-intermediate" })],
    ["--issuer-ambient-credentials", aws({}, { namespace: "shop" })],
    [
        "--issuer-ambient-credentials",
        {
            ...acme({ namespace: "shop" }),
            certManager: { values: { extraArgs: ["--issuer-ambient-credentials"] } },
        },
    ],
    ["has its own settings", { enableListenerSets: true }],
])("warns: %s", async (text, args) => {
    expect((await preview(declare(args))).warnings).toContainEqual(expect.stringContaining(text));
});

test.each<[string, object]>([
    ["Invalid server address", vault({ address: "https://vault.example.org/ui/vault" })],
    ["Invalid server address", vault({ address: "https://ada:word@vault.example.org" })],
    ["Not a version", { certManager: { existingVersion: "latest" } }],
    ["cannot request tokens", { ...kubernetes({}), certManager: { existingVersion: "v1.11.5" } }],
    ["name of the existing service account", acme({ identity: IRSA, ...EXISTING })],
    ["larger than 1 MiB", trusting(`${"# padding\n".repeat(110_000)}${ANY_CA}`)],
])("refuses: %s", (text, args) => {
    expect(refusals(args)).toEqual([expect.stringContaining(text)]);
});

test("keeps the path prefix of an address", () => {
    const { spec } = buildVaultManifest({ address: "https://tools.example.org/vault/" });
    expect(spec).toMatchObject({ vault: { server: "https://tools.example.org/vault" } });
});

test("refuses plain HTTP that comes from an output", async () => {
    const address = pulumi.output("http://vault.vault:8200");
    await expect(deploy(declare(vault({ address })))).rejects.toThrow("allowPlainHttp");
});

test("notes that a new issuer or Bundle is not waited for, but only once", async () => {
    const program = () => {
        declare({ ...vault({}), waitForReady: undefined })();
        new TrustBundle("acme", { roots: ANY_CA });
    };
    const { messages } = await preview(program);
    for (const object of ["clusterissuer vault", "bundle acme"])
        expect(messages.join()).toContain(`kubectl describe ${object}`);
    expect((await (await deploy(program)).preview(program)).messages).toEqual([]);
});

describe("a bundle", () => {
    test.each([undefined, ""])("that resolves to %p does not mean the public CAs", async (value) => {
        await expect(deploy(declare(trusting(pulumi.output(value))))).rejects.toThrow("caBundle");
    });

    test("may be all of Node's roots", async () => {
        const roots = rootCertificates.join("\n");
        const planned = await preview(() => {
            declare(trusting(roots))();
            new TrustBundle("public", { roots });
        });
        expect(listInputs(planned, "Bundle")).toHaveLength(1);
    });

    test("may be the server's own certificate", async () => {
        const { certificatePem } = await (await currentAuthority()).issue("vault");
        const { warnings } = await preview(declare(trusting(certificatePem)));
        expect(warnings).toEqual([expect.stringContaining("can only verify its own server")]);
    });

    test("may be a self-signed certificate that is not a CA's", async () => {
        const roots = (await currentAuthority("vault", { basicConstraints: null, keyUsage: null }))
            .certificatePem;
        expect((await preview(declare(trusting(roots)))).warnings).toEqual([]);
        const { warnings } = await preview(() => {
            new TrustBundle("vault", { roots });
        });
        expect(warnings).toContainEqual(expect.stringContaining("self-signed"));
    });
});

describe("a service account", () => {
    const serviceAccount = "theirs";

    test.each<[string, object]>([
        ["jwt", vault({ auth: { jwt: { role: "sign", serviceAccount } }, ...EXISTING })],
        ["kubernetes", vault({ ...accountOf(serviceAccount), ...EXISTING })],
        ["aws", aws({ irsa: { serviceAccount, roleArn: IRSA.roleArn } }, EXISTING)],
        ["Route 53", acme({ identity: IRSA, serviceAccount, ...EXISTING })],
    ])("that exists is only used, for %s", async (_, args) => {
        const certManager = {
            existingVersion: "v1.21.3",
            namespace: "system",
            serviceAccount: "controller",
            clusterResourceNamespace: "issuers",
        };
        const stack = await deploy(declare({ ...args, certManager }));
        expect(listInputs(stack, "ServiceAccount")).toEqual([]);
        expect(listInputs(stack, "Role")).toMatchObject([
            { metadata: { namespace: "issuers" }, rules: [{ resourceNames: [serviceAccount] }] },
        ]);
        expect(listInputs(stack, "RoleBinding")).toMatchObject([
            { subjects: [{ name: "controller", namespace: "system" }] },
        ]);
    });

    test("that was deployed is retained unchanged once it is called existing, and can be taken back", async () => {
        const [own, existing] = [vault(accountOf("issuer")), vault({ ...accountOf("issuer"), ...EXISTING })];
        const stack = await deploy(declare(own));
        for (const args of [existing, own]) {
            const { changes } = await stack.preview(declare(args));
            expect(changes.filter(({ type }) => type.endsWith(":ServiceAccount"))).toEqual([]);
            const { opts, listWith } = recordOptions();
            await stack.update(declare(args, opts));
            expect(listWith("retainOnDelete")).toHaveLength(args === existing ? 1 : 0);
            expect((await stack.preview(declare(args))).changes).toEqual([]);
        }
    });

    test("stays as it is while issuers begin and cease to share it", async () => {
        const shared = accountOf("issuer");
        const stack = await deploy(declare({ vault: { a: shared } }));
        for (const issuers of [{ b: shared, a: shared }, { b: shared }]) {
            const { changes } = await stack.preview(declare({ vault: issuers }));
            expect(changes.map(({ type }) => type)).toEqual(["kubernetes:cert-manager.io/v1:ClusterIssuer"]);
            await stack.update(declare({ vault: issuers }));
        }
    });
});

test.each([
    ["path", () => pulumi.output("pki/sign/web")],
    ["vaultNamespace", () => "team"],
    ["auth", () => ({ jwt: { role: "other" } })],
    ["address", () => "https://other.example.org"],
])("warns of another %s until it is deployed", async (argument, getValue) => {
    const stack = await deploy(declare(vault({ path: "pki/sign/server" })));
    const moved = declare(vault({ path: "pki/sign/server", [argument]: getValue() }));
    expect((await stack.preview(moved)).warnings).toEqual([
        expect.stringMatching(`${argument} changes.*cmctl renew`),
    ]);
    await stack.update(moved);
    expect((await stack.preview(moved)).warnings).toEqual([]);
});
