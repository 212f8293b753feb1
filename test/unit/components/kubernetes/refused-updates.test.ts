/** Tests that updates neither uninstall cert-manager nor rely on an issuer or certificate that is not ready. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { CertIssuersArgs } from "../../../../components/kubernetes/cert-issuers/args";
import { CertIssuers } from "../../../../components/kubernetes/cert-issuers/cert-issuers";
import { GatewayTls } from "../../../../components/kubernetes/gateway-tls/gateway-tls";
import { TrustBundle } from "../../../../components/kubernetes/trust-bundle/trust-bundle";
import { deploy } from "../../../../sdk/testing";
import { PLAIN } from "../../../support/kubernetes/gateway-arguments";
import { ACME, IRSA, VAULT } from "../../../support/kubernetes/issuer-arguments";
import { currentAuthority } from "../../../support/pki/certificates";
import { recordOptions, scriptProviders, useQuietConsole } from "../vault/scripted-providers";

/** Scripts a cluster in which nothing becomes ready. */
function scriptUnready() {
    const { mocks, changed } = scriptProviders();
    const newResource = async (args: pulumi.runtime.MockResourceArgs) => {
        await mocks.newResource?.(args);
        return { state: { status: { conditions: [{ type: "Ready", status: "False" }] } } };
    };
    return { mocks: { newResource }, changed };
}

useQuietConsole();

describe("CertIssuers", () => {
    const declare =
        (args: CertIssuersArgs = {}, opts: pulumi.ComponentResourceOptions = {}) =>
        () => {
            new CertIssuers("certs", args, opts);
        };

    test.each([
        ["Helm cannot move a release", { namespace: "other" }, {}],
        ["would uninstall it", { existingVersion: "v1.19.2" }, {}],
        ["renders to a directory", {}, { "kubernetes:renderYamlToDirectory": "manifests" }],
    ])("keeps the installed cert-manager: %s", async (reason, certManager, config) => {
        const stack = await deploy(declare());
        const { mocks, changed } = scriptProviders();
        await expect(stack.update(declare({ certManager }), { mocks, config })).rejects.toThrow(reason);
        expect(changed).toEqual([]);
    });

    test("leaves a retained release in the cluster", async () => {
        const { opts, listWith } = recordOptions();
        await deploy(declare({ certManager: { retainRelease: true } }, opts));
        expect(listWith("retainOnDelete")).toEqual(["certs-cert-manager-retained"]);
    });

    test("deletes a pod identity association before its replacement, since EKS allows only one", async () => {
        const { opts, listWith } = recordOptions();
        const identity = { type: "podIdentity", clusterName: "blue" } as const;
        await deploy(declare({ letsEncrypt: { ...ACME, zones: [...ACME.zones], identity } }, opts));
        expect(listWith("deleteBeforeReplace")).toContain("certs-dns-association");
    });

    test("keeps secret values secret in the rendered chart", async () => {
        const object = {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "settings" },
            data: { token: "hidden" },
        };
        const { mocks } = scriptProviders({ template: { result: [object] } });
        const received = new Map<string, { data?: unknown }>();
        mocks.newResource = ({ name, inputs }) => void received.set(name, inputs as object);
        const program = () => {
            new CertIssuers("certs", { certManager: { values: { podLabels: pulumi.secret(object.data) } } });
        };
        await deploy(program, { mocks, config: { "kubernetes:renderYamlToDirectory": "manifests" } });
        expect(pulumi.runtime.isRpcSecret(received.get("certs-chart-settings")?.data)).toBe(true);
    });

    test("fails while an unchanged issuer is not ready, unless told not to wait", async () => {
        const declareIssuer = (waitForReady: boolean) => declare({ vault: { vault: VAULT }, waitForReady });
        const stack = await deploy(declareIssuer(true), scriptUnready());
        await expect(stack.update(declareIssuer(true))).rejects.toThrow(
            'ClusterIssuer "vault" was not ready',
        );
        await stack.update(declareIssuer(false));
    });
});

describe("GatewayTls", () => {
    const declare =
        (secret: string, name = "edge") =>
        () => {
            new GatewayTls(
                name,
                {
                    namespace: "infra",
                    gatewayClassName: "cilium",
                    issuer: PLAIN,
                    listeners: [
                        {
                            name: "shop",
                            hostname: "shop.example.org",
                            tls: { certificateRefs: [{ name: secret }] },
                        },
                    ],
                    certificates: { [secret]: {} },
                },
                { aliases: name === "edge" ? [] : [{ name: "edge" }] },
            );
        };

    test("moves a host to another secret only once its certificate is ready", async () => {
        const stack = await deploy(declare("old"));
        const [unready, ready] = [scriptUnready(), scriptProviders()];
        await expect(stack.update(declare("new"), unready)).rejects.toThrow("the Gateway stays as it is");
        expect(unready.changed).toEqual(["edge-certificate-new"]);
        await stack.update(declare("new"), ready);
        expect(ready.changed).toEqual(["edge-certificate-new", "edge-gateway"]);
    });

    test("refuses a rename that would replace the Gateway", async () => {
        const stack = await deploy(declare("old"));
        const cluster = scriptProviders();
        await expect(stack.update(declare("old", "renamed"), cluster)).rejects.toThrow("would be replaced");
        expect(cluster.changed).toEqual([]);
    });
});

test.each<[string, (name: string, opts: pulumi.ComponentResourceOptions, roots: string) => pulumi.Resource]>([
    [
        "would no longer trust the issuers",
        (name, opts) =>
            new CertIssuers(name, { letsEncrypt: { ...ACME, zones: [...ACME.zones], identity: IRSA } }, opts),
    ],
    [
        "ConfigMaps that pods mount would be deleted",
        (name, opts, roots) => new TrustBundle(name, { roots }, opts),
    ],
])("a rename is refused: %s", async (reason, declare) => {
    const roots = (await currentAuthority()).certificatePem;
    const stack = await deploy(() => void declare("first", {}, roots));
    const cluster = scriptProviders();
    await expect(
        stack.update(() => void declare("second", { aliases: [{ name: "first" }] }, roots), cluster),
    ).rejects.toThrow(reason);
    expect(cluster.changed).toEqual([]);
});
