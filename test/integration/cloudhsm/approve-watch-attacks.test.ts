/** What happens to a waiting agent whose policy file is exchanged under it, as by checking out a pull request. */
import assert from "node:assert/strict";
import { sign } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { manifestText, type Manifest } from "../../../provider/cloudhsm/manifest/manifest";
import { policyDigest, type ApprovalPolicy } from "../../../provider/cloudhsm/quorum/policy";
import { openExchange, type Exchange } from "../../../provider/cloudhsm/exchange/exchange";
import { readTokenFile, type ServiceToken } from "../../../provider/cloudhsm/token/token-file";
import { openApproversRoom, type ApproversRoom } from "../../support/cloudhsm/approvers-room";
import { startPortcullis, type Started } from "../../support/shared/portcullis";
import { approvalData, makeApprovers, tokenText } from "../../support/cloudhsm/quorum";

describe("portcullis approve --watch, while a pull request is checked out", function () {
    let room: ApproversRoom;
    let rendezvous: Exchange;
    let agent: Started | undefined;

    before(() => {
        room = openApproversRoom();
        rendezvous = openExchange(room.path("rendezvous"));
    });
    afterEach(async () => {
        room.write("policy.json", JSON.stringify(room.policy));
        if (agent?.child.exitCode === null) {
            const ended = new Promise((done) => agent?.child.once("close", done));
            agent.child.kill("SIGTERM");
            await ended;
        }
    });
    after(() => {
        room.close();
    });

    async function says(words: RegExp): Promise<void> {
        for (let waited = 0; !words.test(agent?.printed.err ?? ""); waited += 100) {
            if (waited > 20_000 || agent?.child.exitCode !== null)
                assert.match(agent?.printed.err ?? "", words);
            await sleep(100);
        }
    }

    /**
     * Exchanges the policy for one with the same names and keys of the attacker's, who approves an operation by them on a
     * cluster that nobody knows, and posts a token for it: one that any cluster could have made.
     *
     * @param keep whose keys stay
     */
    async function exchanged(keep: readonly string[]): Promise<ServiceToken> {
        const mallorys = makeApprovers(3);
        const policy: ApprovalPolicy = {
            ...room.policy,
            approvers: room.policy.approvers.map((one, index) =>
                keep.includes(one.username) ? one : { ...one, quorumKey: mallorys[index]?.publicPem ?? "" },
            ),
        };
        const manifest: Manifest = room.manifest("mallorys.json", {
            cluster: "cluster-aaaaaaaaaaa",
            policy: policyDigest(policy),
        });
        const keys = room.approvers.map(({ username, key }, index) =>
            keep.includes(username) ? key : (mallorys[index]?.key ?? key),
        );
        const text = Buffer.from(manifestText(manifest));
        const approvals = keys.map((key) => sign("sha256", text, key).toString("base64"));
        await rendezvous.postManifest(manifest, approvals);
        room.write("policy.json", JSON.stringify(policy));
        const made = tokenText(approvalData("admin1", new Date()));
        await rendezvous.postToken(manifest, made);
        const token = readTokenFile(made);
        assert.equal(token.kind, "service");
        return token;
    }

    async function waiting(...more: readonly string[]): Promise<Started> {
        const args = ["--watch", "rendezvous", "--policy", "policy.json", "--key", "admin2.key", ...more];
        agent = startPortcullis(["approve", ...args, "--unattended", "--for", "60s"], {
            directory: room.folder,
            detached: true,
        });
        await says(/Waiting for tokens/);
        return agent;
    }

    it("signs nothing by a policy that has other keys for everybody", async () => {
        room.manifest("usual.json");
        const as = ["--policy", "policy.json", "--key", "admin2.key", "--record", "known.json"];
        const first = await room.approve("usual.json", ...as, "--yes");
        assert.equal(first.code, 0, first.err);
        await waiting("--record", "known.json");
        const token = await exchanged([]);
        await says(/no longer lists your key as the one registered for you/);
        assert.deepEqual(await rendezvous.signatures(token), []);
    });

    it("signs the unfamiliar version that was accepted, and no other", async () => {
        const manifest = room.manifest("versions.json");
        const text = Buffer.from(manifestText(manifest));
        const approvals = room.approvers.map(({ key }) => sign("sha256", text, key).toString("base64"));
        await rendezvous.postManifest(manifest, approvals);
        const post = (version: number) =>
            rendezvous.postToken(manifest, tokenText(approvalData("admin1", new Date(), [1], [3], version)));
        await waiting("--record", "versions-record.json", "--accept", "version-3");
        await post(4);
        await says(/Did not sign the token .* add --accept version-4\./);
        await post(3);
        await says(/Accepted with --accept: .* version 3.*\nSigned the token/);
        for (const { token } of await rendezvous.tokens()) await rendezvous.clearToken(token);
    });

    it("takes no policy for the first of a cluster that was not there when it was started", async () => {
        await waiting("--record", "new.json");
        const token = await exchanged(["admin2"]);
        await says(/the policy file has changed since this command was started/);
        assert.deepEqual(await rendezvous.signatures(token), []);
    });
});
