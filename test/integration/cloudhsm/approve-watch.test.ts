/** `portcullis approve --watch`: signs tokens at the rendezvous, each for an approved manifest, once. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { manifestDigest, manifestText, type Manifest } from "../../../provider/cloudhsm/manifest/manifest";
import { policyDigest } from "../../../provider/cloudhsm/quorum/policy";
import { openExchange, type Exchange } from "../../../provider/cloudhsm/exchange/exchange";
import { buildTokenApproval } from "../../../provider/cloudhsm/token/token-approval";
import { readTokenFile, type ServiceToken } from "../../../provider/cloudhsm/token/token-file";
import { openApproversRoom, type ApproversRoom } from "../../support/cloudhsm/approvers-room";
import { startPortcullis, type RunOptions, type Started } from "../../support/shared/portcullis";
import { approvalData, signedBy, signersIn, tokenText } from "../../support/cloudhsm/quorum";

describe("portcullis approve --watch", function () {
    let room: ApproversRoom;
    let rendezvous: Exchange;
    const agents: Started[] = [];
    let made = 0;

    before(() => {
        room = openApproversRoom();
        rendezvous = openExchange(room.path("rendezvous"));
    });

    afterEach(async () => {
        await Promise.all(agents.splice(0).map(stopped));
    });

    after(() => {
        room.close();
    });

    async function stopped({ child, printed }: Started): Promise<string> {
        if (child.exitCode === null) {
            const ended = new Promise((done) => child.once("close", done));
            child.kill("SIGTERM");
            await ended;
        }
        return printed.err;
    }

    function agentOf(username: string, more: Partial<RunOptions> = {}): Started {
        const args = ["--watch", "rendezvous", "--policy", "policy.json", "--key", `${username}.key`];
        const record = ["--record", `${username}.signed.json`];
        const agent = startPortcullis(["approve", ...args, ...record, "--unattended", "--for", "100s"], {
            directory: room.folder,
            detached: true,
            ...more,
        });
        agents.push(agent);
        return agent;
    }

    async function says(agent: Started, words: RegExp): Promise<void> {
        for (let waited = 0; !words.test(agent.printed.err); waited += 100) {
            if (waited > 60_000 || agent.child.exitCode !== null) assert.match(agent.printed.err, words);
            await sleep(100);
        }
    }

    /** A manifest at the rendezvous, with signatures of these approvers. */
    async function approved(
        one: string,
        other?: string,
        policy = policyDigest(room.policy),
    ): Promise<Manifest> {
        const usernames = [one, other];
        const manifest = room.manifest("manifest.json", { policy });
        const signatures = room.approvers
            .filter(({ username }) => usernames.includes(username))
            .map(({ username }) =>
                room
                    .openssl("dgst", "-sha256", "-sign", `${username}.key`, "manifest.json")
                    .toString("base64"),
            );
        await rendezvous.postManifest(manifest, signatures);
        return manifest;
    }

    /** A new token there for the manifest: what a runner does. */
    async function posted(manifest: Manifest, requester = "admin1"): Promise<[ServiceToken, string]> {
        made += 1;
        const text = tokenText(approvalData(requester, new Date(Date.now() - made * 1000)));
        await rendezvous.postToken(manifest, text);
        const file = readTokenFile(text);
        assert.equal(file.kind, "service");
        return [file, text];
    }

    it("gives a runner the signatures that it needs, and signs nothing else for that manifest", async () => {
        const agents_ = ["admin2", "admin3"].map((username) => agentOf(username));
        const manifest = await approved("admin2", "admin3");
        const [token, text] = await posted(manifest);
        for (const agent of agents_) await says(agent, /Signed the token/);
        const setting = { requester: "admin1", policy: room.policy, needed: 2 };
        const approval = buildTokenApproval(text, token, await rendezvous.signatures(token), setting);
        assert.deepEqual([...approval.approvers].sort(), ["admin2", "admin3"]);
        assert.deepEqual(signersIn(approval.text ?? "", room.policy), approval.approvers);

        // A second token could be used for another operation: not even a new agent signs it.
        await rendezvous.clearToken(token);
        assert.deepEqual([await rendezvous.tokens(), await rendezvous.signatures(token)], [[], []]);
        const [again] = await posted(manifest);
        const [first] = agents_;
        assert.ok(first);
        await says(
            first,
            /Did not sign the token [0-9a-f]{16}…: Tokens already signed for this manifest: 1, valid until /,
        );
        await stopped(first);
        await says(
            agentOf("admin2"),
            /Did not sign the token .* whether that token was used\. If not, .* use --tokens 2\./,
        );
        assert.deepEqual(await rendezvous.signatures(again), []);
        await rendezvous.clearToken(again);
        await rendezvous.clearManifest(manifestDigest(manifest));
    });

    it("signs no token without an approved manifest that fits", async () => {
        const agent = agentOf("admin2");
        const half = await approved("admin2");
        const [unapproved] = await posted(half);
        await says(agent, /The manifest has 1 of the 2 approvals that it needs/);
        const whole = await approved("admin2", "admin3");
        const [foreign] = await posted(whole, "admin3");
        await says(agent, /The token belongs to admin3, not to admin1/);
        await rendezvous.clearManifest(manifestDigest(whole));
        const [orphan] = await posted(whole);
        await says(agent, /manifest was not found/);

        // The approvals are of another manifest than the one that stands under its name.
        const changed: Manifest = {
            ...whole,
            operation: { action: "deleteUser", username: "admin3", role: "admin" },
        };
        writeFileSync(
            join(room.folder, "rendezvous", `manifest-${manifestDigest(whole)}.json`),
            manifestText(changed),
        );
        mkdirSync(join(room.folder, "rendezvous", `token-${"0".repeat(64)}-${"0".repeat(64)}.json`));
        const dead = tokenText(approvalData("admin1", new Date(Date.now() - 700_000)));
        await rendezvous.postToken(half, dead);
        await sleep(3500);
        assert.equal(agent.printed.err.match(/is \d+ seconds old/g)?.length, 1);
        for (const token of [unapproved, foreign, orphan]) {
            assert.deepEqual(await rendezvous.signatures(token), []);
            await rendezvous.clearToken(token);
        }
        // It waits on, and signs what becomes sound: an approval that arrives late.
        const late = await approved("admin2");
        const [token] = await posted(late);
        await sleep(1500);
        const own = await approvedBy("admin3", late);
        await rendezvous.postManifest(late, [own]);
        await says(agent, /Signed the token/);
        const [signature] = await rendezvous.signatures(token);
        const [, second] = room.approvers;
        assert.deepEqual(signature, signedBy(second, token.approvalData));
        await rendezvous.clearToken(token);
    });

    async function approvedBy(username: string, manifest: Manifest): Promise<string> {
        room.write("late.json", manifestText(manifest));
        const ended = await room.approve(
            "late.json",
            "--policy",
            "policy.json",
            "--key",
            `${username}.key`,
            "--yes",
        );
        assert.equal(ended.code, 0, ended.err);
        return room.read(`late.json.${username}.sig`);
    }

    it("asks its person about each token, who may have lost the first of two", async () => {
        const manifest = await approved("admin2", "admin3");
        const [declined] = await posted(manifest);
        const attended = (seconds: number, answers: readonly (readonly [string, string])[]) =>
            room.asked(
                [
                    ...["--watch", "rendezvous", "--policy", "policy.json", "--key", "admin3.key"],
                    ...["--record", "asked.json", "--for", `${seconds}s`],
                ],
                answers,
            );
        const declining = attended(9, [
            ["to sign: ", "no"],
            ["to sign: ", "yes"],
        ]);
        await sleep(5000);
        // Who said no is not asked until they say yes.
        await rendezvous.clearToken(declined);
        const [first] = await posted(manifest);
        const no = await declining;
        assert.equal(no.stdout.match(/A token is waiting for your signature/g)?.length, 1);
        assert.match(no.stdout, /operation +create "payments" as crypto user/);
        assert.match(no.stdout, /Nothing was signed/);
        assert.deepEqual([no.status, await rendezvous.signatures(first)], [0, []]);
        const yes = await attended(4, [["to sign: ", "yes"]]);
        assert.match(yes.stdout, /Signed the token [0-9a-f]{16}… as admin3/);
        assert.equal((await rendezvous.signatures(first)).length, 1);
        await rendezvous.clearToken(first);
        const [second] = await posted(manifest);
        const again = await attended(6, [
            ["to sign: ", "yes"],
            ["to sign anyway: ", "again"],
        ]);
        assert.match(again.stdout, /Another token could be used for another operation/);
        assert.equal((await rendezvous.signatures(second)).length, 1);
        await rendezvous.clearToken(second);
    });

    /** Until the token has so many signatures. */
    async function signatures(token: ServiceToken, count: number): Promise<void> {
        for (let waited = 0; (await rendezvous.signatures(token)).length !== count; waited += 100) {
            assert.ok(waited < 60_000, `the token has no ${count} signatures`);
            await sleep(100);
        }
    }

    it("is stopped by no flood of files, and tells no flood of lines", async () => {
        const manifest = await approved("admin2", "admin3");
        const [token] = await posted(manifest);
        const folder = room.path("rendezvous");
        const [digest, id] = [manifestDigest(manifest), token.token.toString("hex")];
        const flood: string[] = [];
        for (let index = 0; index < 2000; index += 1) {
            const name = index.toString(16).padStart(64, "0");
            const junk = tokenText(approvalData("admin1", new Date(index * 1000)));
            const sound = readTokenFile(junk);
            assert.equal(sound.kind, "service");
            // The last is a token, of no manifest.
            const names = [`token-${digest}-${name}.json`, `approval-${digest}-${name}.sig`];
            names.push(`signature-${id}-${name}.json`, `token-${name}-${sound.token.toString("hex")}.json`);
            for (const one of names) writeFileSync(join(folder, one), junk);
            flood.push(...names);
        }
        const agent = agentOf("admin2", { descriptors: 64 });
        await says(agent, /Signed the token/);
        await signatures(token, 1);
        assert.ok(agent.printed.err.split("\n").length < 30, agent.printed.err);
        assert.match(agent.printed.err, /Too many tokens were refused/);
        await stopped(agent);
        for (const name of flood) rmSync(join(folder, name), { force: true });
        await rendezvous.clearToken(token);
    });

    it("posts its signature again where somebody removed it, for as long as the token is there", async () => {
        const manifest = await approved("admin2", "admin3");
        const [token] = await posted(manifest);
        const agent = agentOf("admin2");
        const files = (): readonly string[] =>
            readdirSync(room.path("rendezvous")).filter((name) => name.startsWith("signature-"));
        for (let removed = 0; removed < 2; removed += 1) {
            await signatures(token, 1);
            for (const name of files()) rmSync(join(room.path("rendezvous"), name));
        }
        await signatures(token, 1);
        await rendezvous.clearToken(token);
        await sleep(1500);
        // It may have looked just before the token went.
        await rendezvous.clearToken(token);
        await sleep(2000);
        assert.deepEqual(files(), []);
        assert.equal(agent.printed.err.match(/Signed the token/g)?.length, 1);
    });

    it("says that the folder is missing, which may be a mistake in its path", async () => {
        const agent = startPortcullis(
            [
                "approve",
                "--watch",
                "rendezvuos",
                "--policy",
                "policy.json",
                "--key",
                "admin2.key",
                "--unattended",
            ],
            { directory: room.folder },
        );
        agents.push(agent);
        await says(agent, /Waiting for tokens in rendezvuos, as admin2\. The folder does not exist yet/);
    });

    it("does not choose among tokens for one manifest", async () => {
        const manifest = await approved("admin2", "admin3");
        const [token] = await posted(manifest);
        const [forged] = await posted(manifest);
        const agent = agentOf("admin2");
        await says(agent, /2 tokens are waiting for the same manifest/);
        assert.deepEqual([await rendezvous.signatures(token), await rendezvous.signatures(forged)], [[], []]);
        await rendezvous.clearToken(forged);
        await signatures(token, 1);
        await rendezvous.clearToken(token);
    });

    it("goes by no policy that was changed under it, until its person agrees", async () => {
        const usual = await approved("admin2", "admin3");
        const [token] = await posted(usual);
        const agent = agentOf("admin2");
        await signatures(token, 1);
        await rendezvous.clearToken(token);
        const changed = { ...room.policy, requesterMayApprove: false };
        room.write("policy.json", JSON.stringify(changed));
        const manifest = await approved("admin2", "admin3", policyDigest(changed));
        const [next] = await posted(manifest);
        await says(agent, /requesters may no longer approve their own operations/);
        await sleep(2500);
        assert.deepEqual(await rendezvous.signatures(next), []);
        assert.equal(agent.printed.err.match(/may no longer approve their own/g)?.length, 1);
        room.write("agreed.json", manifestText({ ...manifest, nonce: "0".repeat(32) }));
        const by = ["--policy", "policy.json", "--key", "admin2.key", "--record", "admin2.signed.json"];
        const trust = ["--trust-policy", policyDigest(changed)];
        const ended = await room.approve("agreed.json", ...by, ...trust, "--yes");
        assert.equal(ended.code, 0, ended.err);
        await signatures(next, 1);
        await rendezvous.clearToken(next);
        room.write("policy.json", JSON.stringify(room.policy));
    });
});
