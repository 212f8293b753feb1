/** The gains of the components that are no gates: what stays quiet, and values that are unknown or secret. */
import { beforeAll, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { compareWithChildren, reportGains } from "../../../../../components/shared/access/gains";
import { deploy, preview } from "../../../../../sdk/testing";
import { acme, IRSA, vault } from "../../../../support/kubernetes/issuer-arguments";
import { certificate, LEAST, one, route } from "../../../../support/kubernetes/gateway-arguments";
import { KUBERNETES_SWEEPS } from "../widening/kubernetes";
import { loadOfflineFiles, offline } from "../widening/offline-files";
import { commentOn } from "../widening/sweep";
import { DRILL, PROVIDER } from "../../../../support/vault/snapshot/backup-arguments";
import { classOf } from "../../../../unit/components/shared/declare";
import { files, useGates, type Changes } from "../../../../unit/components/shared/gates/programs";

useGates();
beforeAll(loadOfflineFiles);

const BOUNDARY = "arn:aws:iam::123456789012:policy/limit";
const unknown = () => pulumi.output(pulumi.unknown);
const egress = (...egressCidrs: unknown[]) => ({ drill: { ...DRILL, egressCidrs } });
const lock = (mode: string, days: number) => ({ objectLock: { mode, days } });
const listed = (root: string) => ({ revocation: { url: "http://pki.example.org/", lists: { root } } });
const DEVELOPMENT = { mode: "development", intermediate: {}, signed: undefined };

async function compare(kind: string, before: Changes, after: Changes, opts: pulumi.ResourceOptions = {}) {
    const declare = (changes: Changes) => () => {
        const changed = typeof changes === "function" ? (changes as () => object)() : changes;
        new (classOf(kind))("gate", { ...KUBERNETES_SWEEPS[kind]?.base(), ...changed }, opts);
    };
    const stack = await deploy(declare(before));
    const planned = await stack.preview(declare(after));
    return { ...commentOn(planned), tables: planned.messages.filter((text) => text.includes("Who gets in")) };
}

test.each<[string, string, Changes, Changes]>([
    ["VaultBackup", "a schedule and an image", {}, { schedule: "3 3 * * *", image: "node:24" }],
    ["VaultBackup", "no drill", { drill: DRILL }, {}],
    ["VaultBackup", "a stricter lock", lock("GOVERNANCE", 7), lock("COMPLIANCE", 30)],
    ["VaultBackup", "a first boundary, not known yet", {}, () => ({ permissionsBoundary: unknown() })],
    ["CertIssuers", "a shorter profile", acme({}), acme({ profile: "shortlived" })],
    [
        "CertIssuers",
        "an email address",
        acme({ identity: IRSA }),
        acme({ identity: IRSA, email: "a@corp.internal" }),
    ],
    [
        "GatewayTls",
        "a route to a new service",
        {},
        () => route({ rules: [{ service: unknown(), port: 80 }] }),
    ],
    ["GatewayTls", "a shorter validity", certificate({}), certificate({ validity: "7d" })],
    ["OfflineAuthority", "the first root", { signed: {} }, {}],
    [
        "OfflineAuthority",
        "the move to a trusted root",
        () => ({ trustedRoots: [offline.otherRoot] }),
        () => ({ signed: { root: offline.otherRoot }, trustedRoots: [offline.root] }),
    ],
    ["OfflineAuthority", "a revocation", () => listed(offline.empty), () => listed(offline.revoking)],
    ["OfflineAuthority", "development mode", DEVELOPMENT, DEVELOPMENT],
])("%s prints no table for %s", async (kind, _title, before, after) => {
    expect((await compare(kind, before, after)).tables).toEqual([]);
});

test.each<[string, Changes, Changes, string]>([
    ["VaultBackup", egress("10.0.0.0/8"), egress("10.1.0.0/16"), "drops 10.0.0.0/8, except 10.1.0.0/16"],
    ["CertIssuers", acme({}), acme({ zones: ["a.cloud.example.org"] }), "drops cloud.example.org and"],
    ["CertIssuers", vault({}), vault({ namespace: "shop" }), "except namespace shop"],
    [
        "GatewayTls",
        one({ allowedRoutes: "All" }),
        one({ allowedRoutes: { matchLabels: { a: "b" } } }),
        "routes from all namespaces, except routes from namespaces with a=b",
    ],
    ["TrustBundle", () => ({ roots: files.otherRoot + files.root }), {}, "Other root"],
    [
        "OfflineAuthority",
        () => ({ trustedRoots: [offline.otherRoot] }),
        {},
        "issue certificates that clients trust",
    ],
    ["TrustBundle", {}, { namespaces: ["shop"] }, "drops *, except shop"],
])("%s shows a loss, and no gain, where a list shrinks (%#)", async (kind, before, after, loss) => {
    const { tables, gains } = await compare(kind, before, after);
    expect([tables.join().replaceAll(/\n- +/g, " "), gains]).toEqual([expect.stringContaining(loss), ""]);
});

test.each([
    ["VaultBackup", { drill: DRILL }],
    ["CertIssuers", vault({})],
])("a first deployment of %s prints no table", async (kind, changes) => {
    const args = { ...KUBERNETES_SWEEPS[kind]?.base(), ...changes };
    const { messages } = await preview(() => {
        new (classOf(kind))("gate", args, {});
    });
    expect(messages.join()).not.toContain("Who gets in");
});

test("a boundary that a transformation sets is not taken for a dropped one", async () => {
    const addBoundary: pulumi.ResourceTransformation = ({ type, props, opts }) =>
        type.endsWith(":Role") ? { props: { ...props, permissionsBoundary: BOUNDARY }, opts } : undefined;
    expect((await compare("VaultBackup", {}, {}, { transformations: [addBoundary] })).tables).toEqual([]);
});

test("a certificate that gets another name is compared with the deployed ones", async () => {
    const { gains } = await compare("GatewayTls", certificate({ validity: "7d" }), {
        secretPerListener: true,
    });
    expect(gains).toContain("from 7d to 90d");
});

test("an unknown value is named, and hides no other gain", async () => {
    const after = () => ({ ...egress("10.0.0.0/8"), oidcProviderArn: unknown() });
    const { gains, visible } = await compare("VaultBackup", egress("10.1.0.0/16"), after);
    expect(gains).toContain("adds 10.0.0.0/8");
    expect(visible).toContain("Not known yet: oidcProviderArn.");
});

test.each<[string, Changes, Changes]>([
    ["VaultBackup", {}, () => ({ oidcProviderArn: pulumi.secret(PROVIDER.replace("ABC", "hidden")) })],
    ["CertIssuers", () => vault({ path: pulumi.secret("pki/sign/hidden") }), vault({})],
    ["TrustBundle", () => ({ namespaceLabels: { team: pulumi.secret("hidden") } }), {}],
])("%s counts a gain without quoting a secret", async (kind, before, after) => {
    const { heading, tables } = await compare(kind, before, after);
    expect(heading).toMatch(/\d gain/);
    expect(tables.join()).not.toContain("hidden");
});

test("a comparison that fails says so", async () => {
    const readChildren = () => Promise.reject(new Error("broken"));
    const { messages } = await preview(() => {
        const parent = new pulumi.ComponentResource("test:index:Thing", "thing");
        reportGains(
            { kind: "Thing", name: "thing", parent },
            compareWithChildren({ name: "thing", parent, readChildren }, () => []),
        );
    });
    expect(messages.join()).toMatch(/not known yet[^]*comparison failed \(Error: broken\)/);
});

test("a Gateway that is not known yet loses no host", async () => {
    const { tables } = await compare("GatewayTls", {}, () => ({
        infrastructure: { annotations: unknown() },
    }));
    expect(tables).toEqual([expect.stringMatching(/: not known yet\n {2}Not known yet: spec of/)]);
}, 60_000);

test("a new listener that is open to all namespaces is a gain", async () => {
    const open = { name: "b", hostname: "b.priv.example.org", allowedRoutes: "All" };
    const { gains } = await compare("GatewayTls", {}, { listeners: [...LEAST.listeners, open] });
    expect(gains).toBe("b.priv.example.org: routes from all namespaces");
}, 60_000);

test("a renamed listener is compared with the one for its host", async () => {
    const open = { ...LEAST.listeners[0], allowedRoutes: "All" };
    const withSecond = (name: string, allowedRoutes?: string) => ({
        listeners: [open, { name, hostname: "b.priv.example.org", allowedRoutes }],
    });
    const { gains } = await compare("GatewayTls", withSecond("b"), withSecond("c", "All"));
    expect(gains).toBe("b.priv.example.org: routes from all namespaces");
}, 60_000);
