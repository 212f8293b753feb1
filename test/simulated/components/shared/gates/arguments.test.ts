/** Every argument of every gate is part of an entry, is checked in another way, or is tagged as not checked. */
import assert from "node:assert/strict";
import { describe, expect, test } from "@jest/globals";
import { findLockoutFaults, LISTS } from "../../../../support/shared/components/argument-lists";
import {
    declare,
    KINDS,
    tryPullRequest,
    useGates,
    type Changes,
    type Kind,
} from "../../../../unit/components/shared/gates/programs";

useGates();

test.each(KINDS)("each argument of %s says whether it can lock somebody out", (kind) => {
    const lists = LISTS[kind] ?? assert.fail(`${kind} is not described: run \`npm run reference\``);
    expect(findLockoutFaults(lists)).toEqual([]);
});

describe("an argument", () => {
    test.each<[Kind, Changes]>([
        ["VaultCluster", { egressCidrs: ["0.0.0.0/0"], ui: false }],
        ["VaultPki", { mount: "pki_private_issuer", role: "server", leafKeyType: "any" }],
        ["SshKeyRotation", { keyOptions: "restrict,pty", keyType: "ed25519", overlap: "24h" }],
        ["SshCertificates", { validity: "300s", extensions: ["permit-pty"] }],
    ])(
        "of %s may be set to its default without a word",
        async (kind, defaults) => {
            expect(await tryPullRequest(declare(kind), declare(kind, defaults))).toEqual({
                verdict: "passed",
                text: "",
            });
        },
        60_000,
    );
});
