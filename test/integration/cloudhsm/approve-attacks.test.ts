/** What a pull request, a token or a shared folder tries on honest approvers, by files alone: nothing gets a signature. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { after, afterEach, before, describe, it } from "mocha";
import { policyDigest, type ApprovalPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { openApproversRoom, type ApproversRoom } from "../../support/cloudhsm/approvers-room";
import { MAIN } from "../../support/shared/portcullis";
import { approvalData, makeApprovers, policyOf, tokenText } from "../../support/cloudhsm/quorum";
import { onTerminal } from "../../support/shared/terminal";

describe("portcullis approve, before hostile files", function () {
    let room: ApproversRoom;

    before(function () {
        if (spawnSync("openssl", ["version"]).status !== 0) {
            console.log("      skipped: there is no openssl command");
            this.skip();
        }
        room = openApproversRoom();
    });
    afterEach(() => {
        room.forget();
    });
    after(() => {
        room.close();
    });

    const as = (username: string, policy = "policy.json"): readonly string[] => [
        ...["--key", `${username}.key`, "--policy", policy, "--yes"],
    ];
    const signaturesIn = (name: string): unknown =>
        (JSON.parse(room.read(name)) as { readonly signatures: unknown }).signatures;

    /** A policy that names one more approver than the room's. */
    function withMallory(): ApprovalPolicy {
        const [mallory] = makeApprovers(1);
        assert.ok(mallory);
        const { approvers } = room.policy;
        const policy = {
            ...room.policy,
            approvers: [...approvers, { username: "mallory", quorumKey: mallory.publicPem }],
        };
        room.write("mallory.json", JSON.stringify(policy));
        return policy;
    }

    for (const record of [[], ["--record", "~/own.json"]])
        it(`does not go by a policy whose author made themself an approver ${record.join(" ")}`, async () => {
            room.manifest("usual.json");
            const own = [...record, "--out", `usual-${record.length}.sig`];
            await room.done("usual.json", ...as("admin2"), ...own);
            const policy = withMallory();
            room.manifest("mallorys.json", { policy: policyDigest(policy) });
            const words = /mallory is a new approver/;
            await room.refused(words, "mallorys.json", ...as("admin2", "mallory.json"), ...record);
            assert.equal(existsSync(room.path("mallorys.json.admin2.sig")), false);
        });

    it("goes by a changed policy once its person agrees to it, by a word or by its digest", async () => {
        room.manifest("usual.json");
        const other = ["--trust-policy", "0".repeat(64)];
        await room.refused(
            /You have not accepted/,
            "usual.json",
            "--out",
            "first.sig",
            ...as("admin2"),
            ...other,
        );
        await room.done("usual.json", "--out", "first.sig", ...as("admin2"));
        const digest = policyDigest(withMallory());
        room.manifest("mallorys.json", { policy: digest });
        const by = ["--key", "admin2.key", "--policy", "mallory.json"];
        const no = await room.asked(["mallorys.json", ...by], [["accept this policy: ", "yes"]]);
        assert.match(
            no.stdout,
            /has changed since you last accepted it:\s+- mallory is a new approver, with the key/,
        );
        assert.match(no.stdout, /You have not accepted this policy; nothing was signed\./);
        await room.refused(/You have not accepted/, "mallorys.json", ...by, "--yes");
        await room.refused(/You have not accepted/, "mallorys.json", ...by, "--yes", ...other);
        const yes = await room.asked(
            ["mallorys.json", ...by],
            [
                ["accept this policy: ", "trust"],
                ["to sign: ", "yes"],
            ],
        );
        assert.equal(yes.status, 0, yes.stdout);
        // Now the old one is the changed one: whoever brings it back asks for trust as well.
        const words = /mallory is no longer an approver/;
        await room.refused(words, "usual.json", "--out", "second.sig", ...as("admin2"));
        room.manifest("again.json");
        await room.done("again.json", ...as("admin2"), "--trust-policy", policyDigest(room.policy));
        room.manifest("more.json");
        await room.done("more.json", ...as("admin2"));
    });

    it("does not take a policy for the first of a cluster where its keys approve elsewhere too", async () => {
        room.manifest("usual.json");
        await room.done("usual.json", "--out", "elsewhere.sig", ...as("admin2"));
        const change = { cluster: "cluster-aaaaaaaaaaa", policy: policyDigest(withMallory()) };
        room.manifest("elsewhere.json", change);
        const words =
            /A token does not say which cluster made it.*\n +- cluster-likphkxygsn, with the same keys for admin1, admin2, admin3\n/;
        await room.refused(words, "elsewhere.json", ...as("admin2", "mallory.json"));
        assert.equal(existsSync(room.path("elsewhere.json.admin2.sig")), false);
    });

    it("takes no policy for the first of another cluster where it has a new key of its person", async () => {
        room.manifest("usual.json");
        await room.done("usual.json", "--out", "before.sig", ...as("admin2"));
        const renewed = makeApprovers(3);
        room.write("renewed.key", renewed[1]?.privatePem ?? "");
        const policy = policyOf(renewed);
        room.write("renewed.json", JSON.stringify(policy));
        room.manifest("new.json", { cluster: "cluster-aaaaaaaaaaa", policy: policyDigest(policy) });
        const by = ["--key", "renewed.key", "--policy", "renewed.json", "--yes"];
        await room.refused(/not accepted a policy for cluster-aaaaaaaaaaa before/, "new.json", ...by);
        assert.equal(existsSync(room.path("new.json.admin2.sig")), false);
        await room.done("new.json", ...by, "--trust-policy", policyDigest(policy));
    });

    it("signs neither a manifest in place of a token, nor a token in place of a manifest", async () => {
        room.manifest("swapped.json");
        const named = ["--username", "admin2"];
        await room.refused(
            /is a manifest, and --username is for tokens/,
            "swapped.json",
            ...as("admin2"),
            ...named,
        );
        room.write("swapped.json", tokenText(approvalData("admin1", new Date())));
        await room.refused(
            /a token without a manifest needs your user name/,
            "swapped.json",
            ...as("admin2"),
        );
        assert.deepEqual(signaturesIn("swapped.json"), []);
    });

    it("adds no approval that two groups could use, unless told to", async () => {
        room.manifest("full.json");
        for (const username of ["admin1", "admin2"]) await room.done("full.json", ...as(username));
        const words = /already has the 2 approvals that it needs: admin1, admin2\. Let them sign the token\./;
        await room.refused(words, "full.json", ...as("admin3"));
        const added = await room.done("full.json", ...as("admin3"), "--additional");
        assert.match(added.err, /approved by +admin1, admin2 \(2 of 2\)/);
    });

    it("has nobody approve their own operation where the policy says so", async () => {
        const policy = { ...room.policy, requesterMayApprove: false };
        room.write("strict.json", JSON.stringify(policy));
        room.manifest("own.json", { policy: policyDigest(policy) });
        const words =
            /admin1 requested the operation, and the policy does not let requesters approve their own/;
        await room.refused(words, "own.json", ...as("admin1", "strict.json"));
        assert.equal(existsSync(room.path("own.json.admin1.sig")), false);
    });

    it("says where an operation makes somebody an approver of the HSMs", async () => {
        const cases = [
            [
                { action: "createUser", username: "eve", role: "admin" },
                /The HSMs then accept approvals by "eve"/,
            ],
            [
                { action: "changePassword", username: "admin3", role: "admin" },
                /can then register another key for them/,
            ],
        ] as const;
        for (const [index, [operation, words]] of cases.entries()) {
            room.manifest(`approver${index}.json`, { operation });
            assert.match((await room.done(`approver${index}.json`, ...as("admin2"))).err, words);
        }
    });

    it("shows no names on a token as signatures that are none", async () => {
        room.manifest("named.json");
        for (const username of ["admin2", "admin3"]) await room.done("named.json", ...as(username));
        const junk = { username: "admin3", signature: Buffer.alloc(256) };
        room.write("named.token", tokenText(approvalData("admin1", new Date()), [junk]));
        const told = await room.done("named.token", "--manifest", "named.json", ...as("admin2"));
        assert.match(told.err, /signed by +nobody\n/);
        room.write(
            "alone.token",
            tokenText(approvalData("admin1", new Date()), [junk], { service: "cluster" }),
        );
        const alone = ["--key", "admin2.key", "--username", "admin2", "--yes"];
        const boundless = await room.done("alone.token", ...alone);
        assert.match(boundless.err, /signers +admin3 \(not verified\)\n/);
        // What the file says of its service is not in what is signed.
        assert.doesNotMatch(boundless.err, /cluster/);
    });

    it("takes nothing for an answer that was typed before the question", async () => {
        room.manifest("unread.json");
        const typed = "import select; select.select([open('/dev/tty')], [], [])";
        const started = `echo Soon; python3 -c "${typed}"; exec "$@"`;
        const command = [process.execPath, MAIN, "approve", "unread.json", ...as("admin2").slice(0, -1)];
        const ended = await onTerminal(["/bin/sh", "-c", started, "sh", ...command], {
            cwd: room.folder,
            env: { PATH: process.env.PATH, HOME: room.folder },
            answers: [
                ["Soon", "yes"],
                ["to sign: ", "no"],
            ],
        });
        assert.match(ended.stdout, /Nothing was signed: the answer was not yes/);
        assert.equal(existsSync(room.path("unread.json.admin2.sig")), false);
    });

    it("says where whoever runs an operation could spend the token on another", async () => {
        room.manifest("own.json");
        const words =
            /admin1, who runs the operation, is also an approver, and could use the token that you sign for another operation/;
        assert.match((await room.done("own.json", ...as("admin2"))).err, words);
        room.manifest("runners.json", { requester: "runner" });
        assert.doesNotMatch((await room.done("runners.json", ...as("admin2"))).err, /is also an approver/);
    });

    it("lets no file's name steer the terminal", async () => {
        const name = "\u001b[2J\u202ename.json";
        room.manifest(name);
        const told = await room.done(name, ...as("admin2"));
        assert.match(
            told.err,
            /Wrote the approval of admin2: \\u\{1b\}\[2J\\u\{202e\}name\.json\.admin2\.sig/,
        );
        const again = await room.refused(
            /already exists/,
            name,
            ...as("admin3"),
            "--out",
            `${name}.admin2.sig`,
        );
        for (const { err } of [told, again]) assert.doesNotMatch(err, /[^\P{C}\n]/u);
    });

    it("signs no token for a manifest that others approved", async () => {
        room.manifest("disjoint.json");
        for (const username of ["admin1", "admin2"]) await room.done("disjoint.json", ...as(username));
        room.write("disjoint.token", tokenText(approvalData("admin1", new Date())));
        const words = /admin3 has not approved the manifest.*approve the manifest with --additional/;
        await room.refused(words, "disjoint.token", "--manifest", "disjoint.json", ...as("admin3"));
        assert.deepEqual(signaturesIn("disjoint.token"), []);
    });

    it("signs no second token for a manifest", async () => {
        room.manifest("spent.json");
        for (const username of ["admin2", "admin3"]) await room.done("spent.json", ...as(username));
        const sign = ["--manifest", "spent.json", ...as("admin2")];
        room.write("first.token", tokenText(approvalData("admin1", new Date(Date.now() - 1000))));
        await room.done("first.token", ...sign);
        room.write("second.token", tokenText(approvalData("admin1", new Date())));
        await room.refused(/already signed for this manifest: 1,/, "second.token", ...sign);
        assert.deepEqual(signaturesIn("second.token"), []);
    });

    it("signs no manifest that is wrapped as a token, of either form", async () => {
        room.manifest("inner.json");
        const text = tokenText(Buffer.from(room.read("inner.json")));
        const { approval_data, token } = JSON.parse(text) as Record<"approval_data" | "token", string>;
        const registration = { version: "2.0", tokens: [{ approval_data, unsigned: token, signed: "" }] };
        for (const file of [text, JSON.stringify(registration)]) {
            room.write("outer.token", file);
            const by = ["--key", "admin2.key", "--yes", "--username", "admin2"];
            await room.refused(/would approve a manifest/, "outer.token", ...by, "--accept", "format");
            assert.equal(room.read("outer.token"), file);
        }
    });

    it("signs a token of an unknown format only with the flag that the refusal names", async () => {
        room.manifest("unknown.json");
        for (const username of ["admin2", "admin3"]) await room.done("unknown.json", ...as(username));
        const text = tokenText(Buffer.alloc(96, 7));
        const { approval_data, token } = JSON.parse(text) as Record<"approval_data" | "token", string>;
        const registration = JSON.stringify({ tokens: [{ approval_data, unsigned: token, signed: "" }] });
        const alone = ["--key", "admin2.key", "--yes", "--username", "admin2"];
        for (const [file, by] of [
            [text, ["--manifest", "unknown.json", ...as("admin2")]],
            [text, alone],
            [registration, alone],
        ] as const) {
            room.write("unknown.token", file);
            await room.refused(/add --accept format\./, "unknown.token", ...by);
            assert.equal(room.read("unknown.token"), file);
            const { err } = await room.done("unknown.token", ...by, "--accept", "format");
            assert.match(err, /Accepted with --accept: The token's raw data has an unknown format/);
            assert.match(room.read("unknown.token"), /"sign(ed|ature)": "\S{344}"/);
        }
    });

    it("signs no service token that is wrapped as a registration", async () => {
        const { approval_data, token } = JSON.parse(tokenText(approvalData("admin1", new Date()))) as {
            readonly approval_data: string;
            readonly token: string;
        };
        const wrapped = { version: "2.0", tokens: [{ approval_data, unsigned: token, signed: "" }] };
        room.write("wrapped.token", JSON.stringify(wrapped));
        const by = ["--key", "admin2.key", "--yes"];
        await room.refused(/--username/, "wrapped.token", ...by);
        await room.refused(/admin1/, "wrapped.token", ...by, "--username", "admin2");
        assert.deepEqual(JSON.parse(room.read("wrapped.token")), wrapped);
    });
});
