/** Issuers by ACME as cert-manager uses them: Pebble issues, by proofs in Route 53 that the components' role writes. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ComponentResourceOptions } from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { CertIssuersArgs } from "../../../components/kubernetes/cert-issuers/args";
import { CertIssuers } from "../../../components/kubernetes/cert-issuers/cert-issuers";
import { DEFAULT_VERSION } from "../../../components/kubernetes/cert-issuers/cert-manager-settings";
import type { GatewayTlsArgs } from "../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../components/kubernetes/gateway-tls/gateway-tls";
import type { Properties } from "../../../tools/pulumi/plugins/values";
import type { RunningCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { findKubectl } from "../../../tools/services/kubernetes/kubernetes";
import { runProgram } from "../../../tools/pulumi/processes";
import { pollUntil } from "../../../tools/services/shared/poll";
import { acmeGround, type AcmeGround } from "../../support/kubernetes/acme-ground";
import { declare, issued, openCertManager } from "../../support/kubernetes/cert-manager";
import { certificateDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { foundOrSkip } from "../../support/shared/skip";
import { assertShown, commandsIn, readBlock, runSource } from "../../support/shared/pages";

const DOMAIN = "cloud.example.org";
const ACCOUNT = { namespace: "cert-manager", name: "certs-route53" };
const NAMESPACE = "infra";
const conditioned = z.object({
    status: z.object({
        acme: z.object({ uri: z.string() }).optional(),
        notAfter: z.string().optional(),
        renewalTime: z.string().optional(),
        conditions: z.array(z.object({ type: z.string(), status: z.string(), message: z.string() })),
    }),
});

const issuerForm = z.looseObject({
    kind: z.literal("ClusterIssuer"),
    spec: z.looseObject({ acme: z.looseObject({ solvers: z.tuple([z.looseObject({})]) }) }),
});

/** Once it has found a proof in DNS, cert-manager waits for a minute. This has it wait without looking. */
function impatient(object: Properties): Properties {
    const { success, data: issuer } = issuerForm.safeParse(object);
    if (!success) return object;
    issuer.spec.acme.solvers[0].waitInsteadOfSelfCheck = "5s";
    return issuer;
}

describe("issuers by ACME", function () {
    this.timeout(180_000);
    let directory: string;
    let at: AcmeGround;
    let kubernetes: KubernetesGround;
    let manager: RunningCertManager | undefined;

    before(async function () {
        this.timeout(BUILDING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-acme-issuers-"));
        const namespaces = ["cert-manager", NAMESPACE, "infrastructure"];
        kubernetes = await openKubernetes(
            ...([this, join(directory, "kubernetes"), [await certificateDefinitions()], namespaces] as const),
        );
        at = foundOrSkip(this, await acmeGround(DOMAIN, ACCOUNT));
        manager = await openCertManager(this, kubernetes, join(directory, "cert-manager"), {
            nameserver: at.pebble.nameserver,
            environment: { AWS_ENDPOINT_URL: at.moto.url },
        });
    });

    after(async () => {
        await manager?.end();
        await (at as AcmeGround | undefined)?.close();
        await (kubernetes as KubernetesGround | undefined)?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    const gateway = (
        name: string,
        hosts: readonly string[],
        args: Partial<GatewayTlsArgs> = {},
    ): Promise<void> =>
        declare(
            kubernetes.client,
            (opts) => {
                const { issuers } = new CertIssuers(
                    "certs",
                    {
                        certManager: { existingVersion: DEFAULT_VERSION },
                        letsEncrypt: {
                            email: "ops@example-corp.internal",
                            zones: [DOMAIN],
                            environments: ["production"],
                            hostedZoneId: at.hostedZoneId,
                            region: "eu-west-3",
                            identity: { type: "irsa", roleArn: at.roleArn },
                            servers: { production: at.pebble.directoryUrl },
                            caBundle: at.authority,
                            profile: "shortlived",
                            leafLifetime: "160h",
                        },
                    },
                    opts,
                );
                const issuer = issuers["letsencrypt-production"];
                assert(issuer);
                const listeners = hosts.map((host, index) => ({
                    name: `host-${index}`,
                    hostname: `${host}${DOMAIN}`,
                }));
                return new GatewayTls(
                    name,
                    { namespace: NAMESPACE, gatewayClassName: "cilium", issuer, listeners, ...args },
                    opts,
                );
            },
            impatient,
        );
    const conditions = async (kind: string, name: string) => {
        const object = { apiVersion: "cert-manager.io/v1", kind, name, namespace: NAMESPACE };
        return conditioned.safeParse(await kubernetes.client.read(object)).data?.status;
    };
    /** Does the work while DNS answers whatever Route 53 holds. */
    async function answering(work: () => Promise<void>): Promise<void> {
        let isDone = false;
        const publish = async (): Promise<void> => {
            const published = new Map<string, string>();
            while (!isDone) {
                for (const [name, values] of Object.entries(await at.records())) {
                    // A name has no record for a moment while it is set.
                    if (published.get(name) === values.join()) continue;
                    await at.pebble.setTxt(name, values);
                    published.set(name, values.join());
                }
                await sleep(250);
            }
        };
        const publishing = publish();
        await work().finally(() => (isDone = true));
        await publishing;
    }

    it("have an account at the server, which their bundle verifies", async () => {
        await gateway("edge", ["*.", "shop."], { secretPerListener: true });
        await gateway("declared", ["*.", "shop."], { certificates: { "declared-tls": {} } });
        await pollUntil("the issuer is ready", 30_000, async () => {
            const status = await conditions("ClusterIssuer", "letsencrypt-production");
            return status?.conditions.some((one) => one.type === "Ready" && one.status === "True") === true;
        });
        const status = await conditions("ClusterIssuer", "letsencrypt-production");
        assert.equal(new URL(status?.acme?.uri ?? "").origin, new URL(at.pebble.directoryUrl).origin);
        await assert.rejects(fetch(at.pebble.directoryUrl), (error: Error) => {
            assert.equal((error.cause as NodeJS.ErrnoException).code, "UNABLE_TO_VERIFY_LEAF_SIGNATURE");
            return true;
        });
    });

    it("issue for a wildcard and for a host that it covers, each by itself or by the wildcard alone", async () => {
        const names = async (name: string) =>
            (await issued(kubernetes.client, { name, namespace: NAMESPACE })).certificate.subjectAltName;
        await answering(async () => {
            assert.equal(await names("edge-host-0-tls"), `DNS:*.${DOMAIN}`);
            assert.equal(await names("edge-host-1-tls"), `DNS:shop.${DOMAIN}`);
            assert.equal(await names("declared-tls"), `DNS:*.${DOMAIN}`);
        });
        await pollUntil(
            "the proofs are gone",
            30_000,
            async () => Object.keys(await at.records()).length === 0,
        );
    });

    it("issue with their profile, and renew a short-lived certificate half way", async () => {
        const hours = (from = "", to = ""): number =>
            Math.round((Date.parse(to) - Date.parse(from)) / 3_600_000);
        for (const name of ["edge-host-0-tls", "edge-host-1-tls", "declared-tls"]) {
            const { certificate } = await issued(kubernetes.client, { name, namespace: NAMESPACE });
            assert.equal(hours(certificate.validFrom, certificate.validTo), 160);
            const status = await conditions("Certificate", name);
            assert.equal(hours(status?.renewalTime, status?.notAfter), 80);
        }
    });

    it("issue none for both in one `dnsNames`, of which preview warns", async () => {
        const dnsNames = [`*.${DOMAIN}`, `shop.${DOMAIN}`];
        await gateway("both", ["*.", "shop."], { certificates: { "both-tls": { dnsNames } } });
        let said = "";
        await pollUntil("the order is refused", 30_000, async () => {
            const status = await conditions("Certificate", "both-tls");
            said = status?.conditions.find(({ type }) => type === "Issuing")?.message ?? "";
            return said.includes("400");
        });
        assert.match(said, /"shop\.cloud\.example\.org" is redundant with a wildcard domain/);
    });

    const change = (HostedZoneId: string, Name: string, Type: string, Value: string) => ({
        service: "route53",
        operation: "change_resource_record_sets",
        parameters: {
            HostedZoneId,
            ChangeBatch: {
                Changes: [
                    {
                        Action: "UPSERT",
                        ResourceRecordSet: { Name, Type, TTL: 10, ResourceRecords: [{ Value }] },
                    },
                ],
            },
        },
    });

    describe("whose role, enforced,", () => {
        it("is taken by the token of their service account for AWS, and by no other", async () => {
            const { namespace, name } = ACCOUNT;
            assert.equal(await at.taken(namespace, name, "sts.amazonaws.com"), "ok");
            assert.equal(await at.taken("shop", name, "sts.amazonaws.com"), "AccessDenied");
            assert.equal(await at.taken(namespace, "default", "sts.amazonaws.com"), "AccessDenied");
            assert.equal(await at.taken(namespace, name, "vault"), "AccessDenied");
        });

        it("has no right too many: cert-manager uses each", () => {
            const actions = at.policy.Statement.flatMap(({ Action }) => Action);
            assert.deepEqual(actions, ["route53:GetChange", "route53:ChangeResourceRecordSets"]);
            assert.match(at.moto.log(), /GET \/2013-04-01\/change\//);
            assert.match(at.moto.log(), /POST \/2013-04-01\/hostedzone\/\w+\/rrset/);
        });

        it("can write to no other hosted zone, and neither list, make nor delete them", async () => {
            const calls = [
                change(at.otherZoneId, "_acme-challenge.example.net.", "TXT", `"${"v".repeat(43)}"`),
                ...["list_hosted_zones", "list_hosted_zones_by_name"].map((operation) => ({
                    service: "route53",
                    operation,
                })),
                ...["get_hosted_zone", "delete_hosted_zone"].map((operation) => ({
                    service: "route53",
                    operation,
                    parameters: { Id: at.hostedZoneId },
                })),
                {
                    service: "route53",
                    operation: "list_resource_record_sets",
                    parameters: { HostedZoneId: at.hostedZoneId },
                },
                {
                    service: "route53",
                    operation: "create_hosted_zone",
                    parameters: { Name: "evil.test", CallerReference: "x" },
                },
            ];
            assert.deepEqual(
                (await at.asRole(...calls)).map(({ code }) => code),
                calls.map(() => "AccessDenied"),
            );
            const own = change(at.hostedZoneId, `_acme-challenge.${DOMAIN}.`, "TXT", `"${"v".repeat(43)}"`);
            assert.deepEqual(
                (await at.asRole(own)).map(({ code }) => code),
                ["ok"],
            );
        });
    });

    it("issue the certificate of docs/start/gateway.md", async function () {
        const read = (language: string) =>
            readBlock("docs/start/gateway.md", "2. Deploy", language).replaceAll("example.org", DOMAIN);
        const { hostedZoneId, roleArn, pebble, authority: caBundle } = at;
        const ownServer = {
            hostedZoneId,
            caBundle,
            email: "ops@example-corp.internal",
            environments: ["staging" as const],
            servers: { staging: pebble.directoryUrl },
            identity: { type: "irsa" as const, roleArn },
        };
        const program = (opts: ComponentResourceOptions) => {
            let web: GatewayTls | undefined;
            runSource(read("ts"), {
                CertIssuers: function (name: string, args: CertIssuersArgs) {
                    const letsEncrypt = { ...(args.letsEncrypt ?? assert.fail()), ...ownServer };
                    return new CertIssuers(name, { ...args, letsEncrypt }, opts);
                },
                GatewayTls: function (name: string, args: GatewayTlsArgs) {
                    web = new GatewayTls(name, args, opts);
                    return web;
                },
            });
            return web ?? assert.fail();
        };
        await declare(kubernetes.client, program, impatient);
        const KUBECONFIG = join(directory, "kubeconfig");
        writeFileSync(KUBECONFIG, kubernetes.kubeconfig);
        const { path } = foundOrSkip(this, await findKubectl());
        const list = commandsIn(read("sh")).at(-1)?.split(" ").slice(1) ?? [];
        const wait = ["wait", "--for=condition=Ready", "--all", "--timeout=150s", ...list.slice(1)];
        const kubectl = (args: readonly string[]) =>
            runProgram(path, args, { environment: { KUBECONFIG, HOME: directory }, timeoutMs: 160_000 });
        await answering(async () => {
            const { code, stderr } = await kubectl(wait);
            assert.equal(code, 0, stderr);
        });
        assertShown((await kubectl(list)).stdout, "gateway", "2. Deploy");
    });
});
