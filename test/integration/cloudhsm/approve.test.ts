/** `portcullis approve`: manifests and tokens, held against the openssl and ssh-keygen commands. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { after, before, describe, it } from "mocha";
import { tallyApprovals } from "../../../provider/cloudhsm/manifest/approvals";
import {
    EMPTY_LEDGER,
    formatNextLine,
    readLedger,
    type LedgerEvent,
} from "../../../provider/cloudhsm/ledger/ledger";
import { manifestDigest, manifestText } from "../../../provider/cloudhsm/manifest/manifest";
import { policyDigest, type ApprovalPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { findSoftHsm } from "../../../tools/services/pki/softhsm";
import { openApproversRoom, type ApproversRoom } from "../../support/cloudhsm/approvers-room";
import { MAIN } from "../../support/shared/portcullis";
import { approvalData, signersIn, tokenText } from "../../support/cloudhsm/quorum";
import { foundOrSkip } from "../../support/shared/skip";
import { makeToken } from "../../support/pki/token";

const PASSPHRASE = "correct-horse-battery-staple-91";

describe("portcullis approve", function () {
    let room: ApproversRoom;

    before(function () {
        if (spawnSync("openssl", ["version"]).status !== 0) {
            console.log("      skipped: there is no openssl command");
            this.skip();
        }
        room = openApproversRoom();
    });

    after(() => {
        room.close();
    });

    const BY = ["--policy", "policy.json", "--yes"] as const;
    const as = (username: string): readonly string[] => ["--key", `${username}.key`, ...BY];

    /** As the user guide of CloudHSM has approvers sign: decode, sign the digest, encode. */
    function signedByHand(username: string, token: string): string {
        const { token: digest } = JSON.parse(room.read(token)) as { readonly token: string };
        execFileSync("sh", ["-c", `printf %s "$1" | base64 -d > "$2"`, "sh", digest, room.path("hand.bin")]);
        const key = ["-inkey", `${username}.key`, "-keyform", "PEM"];
        const options = ["-pkeyopt", "digest:sha256", "-in", "hand.bin", "-out", "hand.sig"];
        room.openssl("pkeyutl", "-sign", ...key, ...options);
        return readFileSync(room.path("hand.sig")).toString("base64");
    }

    it("signs a token byte for byte as the documented commands do", async () => {
        const data = approvalData("admin1", new Date());
        room.write("hand.token", tokenText(data));
        const byHand = ["admin2", "admin3"].map((username) => ({
            username,
            signature: signedByHand(username, "hand.token"),
        }));
        room.write("ours.token", tokenText(data));
        for (const username of ["admin2", "admin3"]) {
            const key = ["--key", `${username}.key`, "--username", username, "--yes"];
            const told = await room.done("ours.token", ...key);
            assert.match(
                told.err,
                /with enough signatures, its requester can run any one operation that needs/,
            );
        }
        const ours = JSON.parse(room.read("ours.token")) as object;
        assert.deepEqual(ours, { ...(JSON.parse(tokenText(data)) as object), signatures: byHand });
        assert.deepEqual(signersIn(room.read("ours.token"), room.policy), ["admin2", "admin3"]);
    });

    it("signs the token that registers a key", async () => {
        const [one, two] = [1, 2].map((hsm) => approvalData("admin2", new Date(), [hsm]));
        const parts = [one, two].map((data = Buffer.alloc(0)) => {
            const { approval_data, token } = JSON.parse(tokenText(data)) as Record<string, string>;
            return { approval_data, unsigned: token, signed: "" };
        });
        room.write("registration.token", JSON.stringify({ version: "2.0", tokens: parts }));
        const own = ["--key", "admin2.key", "--yes", "--username", "admin2"];
        const told = await room.done("registration.token", ...own, "--out", "registered");
        assert.match(told.err, /operation +register your key/);
        const { tokens } = JSON.parse(room.read("registered")) as { readonly tokens: readonly object[] };
        const byHand = parts.map((part) => {
            room.write("part", JSON.stringify({ token: part.unsigned }));
            return { ...part, signed: signedByHand("admin2", "part") };
        });
        assert.deepEqual(tokens, byHand);
        const [first, ...others] = parts;
        const forged = [{ ...first, unsigned: "AAAA" }, ...others];
        room.write("forged.token", JSON.stringify({ version: "2.0", tokens: forged }));
        await room.refused(/The token is not the digest of its data/, "forged.token", ...own);
    });

    it("shows what a manifest is for, and approves it by an RSA key", async () => {
        const manifest = room.manifest("create.json");
        const first = await room.done("create.json", ...as("admin2"));
        const shown = first.err.split("\n").map((line) => line.replace(/ {2,}/g, " ").trim());
        assert.deepEqual(shown.slice(0, 13), [
            "By signing, you accept this policy for cluster-likphkxygsn:",
            "approvers admin1, admin2, admin3",
            "approvals 2 to create, change or delete users; 2 to change how many approvals are needed",
            `policy ${policyDigest(room.policy)}`,
            "About to approve:",
            'operation create "payments" as crypto user',
            "cluster cluster-likphkxygsn",
            "run by admin1",
            `until ${manifest.notAfter} (6 days left)`,
            "approved by nobody (0 of 2)",
            "still missing 2 of admin1, admin2, admin3",
            `manifest ${manifestDigest(manifest)}`,
            "you are admin2",
        ]);
        const second = await room.done("create.json", ...as("admin3"));
        assert.match(second.err, /approved by +admin2 \(1 of 2\)\n +still missing +1 of admin1, admin3\n/);
        const signatures = ["admin2", "admin3"].map((name) => room.read(`create.json.${name}.sig`));
        assert.equal(tallyApprovals(manifest, signatures, room.policy).isApproved, true);
        // The same signature by the openssl command.
        const byHand = room.openssl("dgst", "-sha256", "-sign", "admin2.key", "create.json");
        assert.equal(signatures[0], `${byHand.toString("base64")}\n`);
        await room.refused(/admin2 has already approved/, "create.json", ...as("admin2"));
    });

    it("approves by an SSH key, as ssh-keygen does by itself", async function () {
        if (spawnSync("ssh-keygen", ["-?"]).error !== undefined) {
            console.log("      skipped: there is no ssh-keygen command");
            this.skip();
        }
        for (const name of ["ssh", "stranger"]) {
            execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", room.path(name)]);
        }
        const [first, second, third] = room.policy.approvers;
        if (first === undefined || second === undefined || third === undefined)
            throw new Error("no approvers");
        const withSsh = { ...second, sshKeys: [room.read("ssh.pub")] };
        const policy: ApprovalPolicy = { ...room.policy, approvers: [first, withSsh, third] };
        room.write("ssh-policy.json", JSON.stringify(policy));
        const manifest = room.manifest("ssh.json", { policy: policyDigest(policy) });
        const by = ["--policy", "ssh-policy.json", "--record", "ssh-record.json", "--yes"];
        await room.refused(
            /The signature would not count: its key is not in the policy/,
            "ssh.json",
            ...by,
            "--ssh-key",
            "stranger",
        );
        await room.done("ssh.json", ...by, "--ssh-key", "ssh");
        const ours = room.read("ssh.json.admin2.sig");
        execFileSync("ssh-keygen", ["-q", "-Y", "sign", "-n", "portcullis-quorum", "-f", "ssh", "ssh.json"], {
            cwd: room.folder,
            stdio: "pipe",
        });
        assert.equal(room.read("ssh.json.sig"), ours);
        assert.deepEqual(tallyApprovals(manifest, [ours], policy).approved, ["admin2"]);
    });

    it("says how an SSH key approves, where it is given as the key of the HSMs", async () => {
        room.manifest("confused.json");
        room.write("confused.key", "-----BEGIN OPENSSH PRIVATE KEY-----\n");
        const words = /is an SSH key; nothing was signed\. Approve a manifest with --ssh-key/;
        await room.refused(words, "confused.json", "--key", "confused.key", ...BY);
    });

    it("asks for the private key where it is given the public half, and for none without a passphrase", async () => {
        room.manifest("half.json");
        room.write("half.pub", room.policy.approvers[0]?.quorumKey ?? "");
        const words = /half\.pub contains no PEM private key; nothing was signed\. .* encrypted or not/;
        await room.refused(words, "half.json", "--key", "half.pub", ...BY);
    });

    it("signs a token for an approved manifest alone", async () => {
        room.manifest("token.json");
        const forManifest = ["--manifest", "token.json"];
        room.write("bound.token", tokenText(approvalData("admin1", new Date())));
        await room.done("token.json", ...as("admin2"));
        await room.refused(
            /The manifest has 1 of the 2 approvals/,
            "bound.token",
            ...forManifest,
            ...as("admin2"),
        );
        await room.done("token.json", ...as("admin3"));
        const told = await room.done("bound.token", ...forManifest, ...as("admin2"));
        assert.match(told.err, /operation +create "payments"/);
        assert.match(told.err, /token of +admin1, for 3 HSMs\n +expires +\S+ \(9 minutes left\)/);
        room.write("other.token", tokenText(approvalData("admin3", new Date())));
        await room.refused(
            /The token belongs to admin3, not to admin1/,
            "other.token",
            ...forManifest,
            ...as("admin2"),
        );
        const old = new Date(Date.now() - 601_000);
        room.write("old.token", tokenText(approvalData("admin1", old)));
        await room.refused(/it is 6\d\d seconds old/, "old.token", ...forManifest, ...as("admin2"));
        const { signatures } = JSON.parse(room.read("old.token")) as {
            readonly signatures: readonly object[];
        };
        assert.deepEqual(signatures, []);
    });

    it("refuses manifests that do not add up, and signs none of them", async () => {
        const cases: readonly (readonly [RegExp, Parameters<ApproversRoom["manifest"]>[1]])[] = [
            [/The manifest expired on 2020-01-01T00:00:00Z/, { notAfter: "2020-01-01T00:00:00Z" }],
            [/The manifest was written for a different policy/, { policy: "0".repeat(64) }],
            [
                /would leave 3 who can approve \(admin1, admin2, admin3\), but 4 approvals are required/,
                { operation: { action: "setQuorumValue", service: "user", value: 4 } },
            ],
        ];
        for (const [words, change] of cases) {
            room.manifest("bad.json", change);
            await room.refused(words, "bad.json", ...as("admin2"));
        }
        room.write(
            "steering.json",
            manifestText({ ...room.manifest("bad.json"), requester: "\u001b[2Jadmin" }),
        );
        const past = room.manifest("past.json");
        const event = { manifest: manifestDigest(past), nonce: past.nonce, operation: past.operation };
        const entry: LedgerEvent = {
            event: "begun",
            at: new Date().toISOString(),
            cluster: past.cluster,
            requester: "admin1",
            ...event,
            approvers: [],
        };
        const begun = formatNextLine(EMPTY_LEDGER, entry);
        room.write("ledger", begun + formatNextLine(readLedger(begun), { ...entry, event: "done" }));
        await room.refused(
            /The manifest was already used/,
            "past.json",
            ...as("admin2"),
            "--ledger",
            "ledger",
        );
        await room.refused(
            /ledger, named by --ledger, does not exist/,
            "past.json",
            ...as("admin2"),
            "--ledger",
            "no-ledger",
        );
        const { err } = await room.refused(
            /not a valid manifest of an operation/,
            "steering.json",
            ...as("admin2"),
        );
        assert.doesNotMatch(err, /[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
        room.manifest("fine.json");
        const [key, , ...rest] = as("admin2");
        room.write("stranger.key", room.openssl("genrsa", "2048").toString());
        await room.refused(
            /No approver in the policy has this key/,
            "fine.json",
            key ?? "",
            "stranger.key",
            ...rest,
        );
        await room.refused(
            /There is no terminal to ask in/,
            "fine.json",
            ...as("admin2").filter((one) => one !== "--yes"),
        );
        assert.deepEqual(
            [existsSync(room.path("bad.json.admin2.sig")), existsSync(room.path("fine.json.admin2.sig"))],
            [...[false, false]],
        );
    });

    it("asks on the terminal for the passphrase and the word", async () => {
        room.manifest("asked.json");
        const encrypt = ["pkcs8", "-topk8", "-v2", "aes-256-cbc", "-passout", `pass:${PASSPHRASE}`];
        room.openssl(...encrypt, "-in", "admin2.key", "-out", "encrypted.key");
        const asked = (word: string) =>
            room.asked(
                ["asked.json", "--policy", "policy.json", "--key", "encrypted.key"],
                [
                    ["Passphrase of", PASSPHRASE],
                    ["to sign: ", word],
                ],
            );
        const no = await asked("no");
        assert.deepEqual([no.status, existsSync(room.path("asked.json.admin2.sig"))], [1, false]);
        assert.match(no.stdout, /Nothing was signed: the answer was not yes\./);
        const yes = await asked("yes");
        assert.equal(yes.status, 0, yes.stdout);
        assert.doesNotMatch(yes.stdout, /correct-horse/);
        assert.equal(existsSync(room.path("asked.json.admin2.sig")), true);
    });

    it("signs tokens and manifests by a key that never leaves a PKCS#11 token", async function () {
        this.timeout(360_000);
        const softHsm = foundOrSkip(this, await findSoftHsm());
        const token = makeToken(softHsm, room.folder);
        token.makeKey("approver", "rsa:2048");
        const uri = token.keyUri("approver");
        const environment = { ...process.env, HOME: room.folder, ...token.environment };
        const key = ["-engine", "pkcs11", "-inform", "engine", "-in", uri];
        const publicKey = execFileSync("openssl", ["pkey", ...key, "-pubout"], {
            env: environment,
            stdio: ["ignore", "pipe", "pipe"],
            encoding: "utf8",
        });
        const approvers = [...room.policy.approvers, { username: "admin4", quorumKey: publicKey }];
        const policy = { ...room.policy, approvers };
        room.write("hsm-policy.json", JSON.stringify(policy));
        const manifest = room.manifest("hsm.json", { policy: policyDigest(policy) });
        room.write("hsm.token", tokenText(approvalData("admin1", new Date())));
        const by = ["--pkcs11-uri", uri, "--yes"];
        for (const args of [
            ["hsm.json", "--policy", "hsm-policy.json", "--record", "hsm-record.json", ...by],
            ["hsm.token", "--username", "admin4", ...by],
        ]) {
            const { status, stderr } = spawnSync(process.execPath, [MAIN, "approve", ...args], {
                cwd: room.folder,
                env: environment,
                encoding: "utf8",
            });
            assert.equal(status, 0, stderr);
        }
        const approved = tallyApprovals(manifest, [room.read("hsm.json.admin4.sig")], policy).approved;
        assert.deepEqual(approved, ["admin4"]);
        assert.deepEqual(signersIn(room.read("hsm.token"), policy), ["admin4"]);
    });
});
