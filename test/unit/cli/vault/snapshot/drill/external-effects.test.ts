/** Which snapshots may be drilled where the network is open. */
import { describe, expect, test } from "@jest/globals";
import {
    listExternalMounts,
    assertNoExternalEffects,
} from "../../../../../../cli/vault/snapshot/drill/external-effects";
import type { Inventory } from "../../../../../../provider/vault/snapshot/inventory";
import { SnapshotRefused } from "../../../../../../provider/vault/snapshot/errors";
import { MemoryStore } from "../../../../provider/vault/snapshot/fixture";

const having = (mounts: Record<string, string>, namespaces: string[] = []): Inventory => {
    return { mounts, auth: { "token/": "token" }, policies: [], issuers: {}, namespaces };
};
const manifestOf = (inventory?: Inventory, serverVersion = "2.0.1") =>
    new MemoryStore().addSnapshot(Buffer.of(), 1, { inventory, serverVersion }).manifest;

test.each([
    ...[
        "cubbyhole",
        "generic",
        "identity",
        "kmip",
        "kv",
        "pki",
        "ssh",
        "system",
        "totp",
        "transform",
        "transit",
    ],
    ...["ns_cubbyhole", "ns_identity", "ns_system"],
])("%s keeps to itself", (type) => {
    const inventory = having({ "x/": type });
    expect(listExternalMounts([inventory, inventory])).toEqual([]);
    expect(() => {
        assertNoExternalEffects(manifestOf(inventory), false);
    }).not.toThrow();
});

test.each([
    ...[
        "database",
        "aws",
        "azure",
        "gcp",
        "rabbitmq",
        "consul",
        "nomad",
        "kubernetes",
        "ldap",
        "ad",
        "openldap",
    ],
    ...["mongodbatlas", "terraform", "alicloud", "keymgmt", "plugin", "unheard-of", "KV", "", "constructor"],
])("%s may act at other systems, known or not", (type) => {
    const inventory = having({ "secret/": "kv", "x/": type });
    expect(listExternalMounts([inventory, inventory])).toEqual([`x/ (${type})`]);
    expect(() => {
        assertNoExternalEffects(manifestOf(inventory), false);
    }).toThrow(SnapshotRefused);
    expect(() => {
        assertNoExternalEffects(manifestOf(inventory), true);
    }).not.toThrow();
});

describe("what was there for a part of the time counts", () => {
    const plain = having({ "secret/": "kv" });
    const more = having({ "secret/": "kv", "shop/": "database" });
    test.each([[[plain, more]], [[more, plain]]] as const)("whichever part: %#", (span) => {
        expect(listExternalMounts(span)).toEqual(["shop/ (database)"]);
    });
});

test("namespaces count, for what is mounted in them is not known", () => {
    const inventory = having({ "secret/": "kv" }, ["team/"]);
    expect(listExternalMounts([inventory, inventory])).toEqual(["team/ (namespace)"]);
});

test("a manifest that says nothing is no reason to go on, but for who promises isolation", () => {
    expect(() => {
        assertNoExternalEffects(manifestOf(), false);
    }).toThrow(/does not record its mounts/);
    expect(() => {
        assertNoExternalEffects(manifestOf(), true);
    }).not.toThrow();
});

test("an auth method counts unless it is known to change nothing elsewhere", () => {
    const auth = { "a/": "approle", "b/": "aws", "c/": "azure", "d/": "unheard-of" };
    const inventory = { ...having({}), auth };
    expect(listExternalMounts([inventory, inventory])).toEqual(["auth/c/ (azure)", "auth/d/ (unheard-of)"]);
});

test("Vault Enterprise needs isolation, whatever it has mounted", () => {
    const manifest = manifestOf(having({}), "1.19.5+ent.hsm");
    expect(() => {
        assertNoExternalEffects(manifest, false);
    }).toThrow("replication");
    assertNoExternalEffects(manifest, true);
});
