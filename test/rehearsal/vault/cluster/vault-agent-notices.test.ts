/** The node service on five nodes of the real server: what it does when the instance is to be ended. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { pollUntil } from "../../../../tools/services/shared/poll";
import {
    sealActiveNode,
    AGENT,
    agentClusterOrSkip,
    showLogs,
    type AgentCluster,
    type ServedNode,
} from "../../../support/vault/cluster/vault-agents";
import { lost, startWriter } from "../../../support/vault/cluster/cluster-writer";

/** A heartbeat tells a node that its draining is over. It sends more until its turn to leave. */
const COMPLETED_ONCE = /^(RecordLifecycleActionHeartbeat,)+CompleteLifecycleAction$/;

describe("the node service, when its instance is to be ended", function () {
    this.timeout(300_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-agents-"));
    let agents: AgentCluster;

    before(async function () {
        // A look at the notices every second, and turns of a second.
        agents = await agentClusterOrSkip(this, { directory, pace: 2 });
    });

    after(async () => {
        await (agents as AgentCluster | undefined)?.close();
        rmSync(directory, { recursive: true, force: true });
    });

    afterEach(function () {
        if (this.currentTest?.state !== "failed") return;
        // The next ones are not to fail by it.
        agents.scaling.setOutage(false);
        showLogs(this, agents);
    });

    /** Actions on a node's hook that were accepted, in their order. */
    const actions = ({ node }: ServedNode): readonly string[] =>
        agents.scaling
            .calls()
            .filter(({ parameters }) => parameters.InstanceId === node.id)
            .map(({ action }) => action);
    const members = async (): Promise<readonly string[]> =>
        (await agents.cluster.servers()).map((server) => server.node_id);
    /** Waits until a node has left, its server is down and its hook completed. */
    const drained = async (served: ServedNode): Promise<void> => {
        await pollUntil(`${served.node.id} is drained`, 60_000, async () => {
            const done = actions(served).includes("CompleteLifecycleAction") && !served.node.isRunning();
            return done && !(await members()).includes(served.node.id);
        });
    };
    /** Replaces nodes that left or are dead, so that there are five voters again. */
    const refill = async (): Promise<void> => {
        const counted = await members();
        for (const node of agents.cluster.nodes().filter((each) => !each.isRunning()))
            if (counted.includes(node.id)) await agents.cluster.remove(node.id);
        const lacking = 5 - (await members()).length;
        await Promise.all(Array.from({ length: lacking }, () => agents.add()));
        await agents.cluster.waitUntilSettled();
    };

    it("drains the leader while a client writes, and loses no write", async () => {
        await refill();
        const leader = await agents.leader();
        const writer = startWriter(agents.cluster, "steady", 0);
        await pollUntil("writes are acknowledged", 30_000, () => writer.acknowledged().size > 10);
        agents.scaling.terminate(leader.node.id);
        await drained(leader);
        await writer.stop();
        assert.deepEqual(await lost(agents.cluster, writer), []);
        assert.match(actions(leader).join(), COMPLETED_ONCE);
        assert.deepEqual(agents.scaling.calls().at(-1)?.parameters, {
            AutoScalingGroupName: agents.cluster.name,
            LifecycleHookName: "leave",
            LifecycleActionResult: "CONTINUE",
            InstanceId: leader.node.id,
        });
        assert.equal((await members()).length, 4);
        assert.equal(leader.hasGivenUp(), true);
    });

    it("hands over the lead on a rebalance recommendation, and stays until its hook is there", async () => {
        await refill();
        const leader = await agents.leader();
        leader.metadata.announce({ rebalance: new Date() });
        await pollUntil("another node leads", 30_000, async () => (await agents.leader()) !== leader);
        // Some looks at the notices.
        await sleep(2_500);
        assert.deepEqual(
            (await members()).toSorted(),
            agents.cluster
                .nodes()
                .filter((node) => node.isRunning())
                .map(({ id }) => id)
                .toSorted(),
        );
        assert.deepEqual(actions(leader), []);
        assert.equal(leader.hasGivenUp(), false);
        agents.scaling.terminate(leader.node.id);
        await drained(leader);
        assert.match(actions(leader).join(), COMPLETED_ONCE);
    });

    it("asks for its own termination on an interruption notice, and completes the hook", async () => {
        await refill();
        const [follower] = await agents.followers();
        assert.ok(follower);
        follower.metadata.announce({ interruption: new Date(Date.now() + 120_000) });
        await drained(follower);
        assert.equal(actions(follower)[0], "TerminateInstanceInAutoScalingGroup");
    });

    it("finishes what a killed service began, by asking the others about a server that is stopped", async () => {
        await refill();
        const leader = await agents.leader();
        agents.scaling.setOutage(true);
        // It is too late to wait for the load balancer.
        leader.metadata.announce({ interruption: new Date() });
        agents.scaling.terminate(leader.node.id);
        await pollUntil("it leads no more", 30_000, async () => (await agents.leader()) !== leader);
        await leader.agent().end("SIGKILL");
        await leader.startAgent();
        await pollUntil("its server is down", 60_000, () => Promise.resolve(!leader.node.isRunning()));
        await pollUntil("it says that its hook was refused", 30_000, () =>
            Promise.resolve(leader.log().includes("autoscaling answered HTTP 500 InternalFailure")),
        );
        agents.scaling.setOutage(false);
        await drained(leader);
        assert.equal(actions(leader).filter((action) => action === "CompleteLifecycleAction").length, 1);
    });

    it("leaves through the others where its server is sealed, and where it is down", async () => {
        await refill();
        // Each has seen the others by now.
        await sleep(3_000);
        const sealed = await sealActiveNode(agents);
        assert.equal(sealed.hasGivenUp(), false);
        agents.scaling.terminate(sealed.node.id);
        await drained(sealed);
        await refill();
        const [down] = await agents.followers();
        assert.ok(down);
        await down.node.kill();
        agents.scaling.terminate(down.node.id);
        await drained(down);
    });

    it("lets a turn pass that it slept through, in which another may have left", async () => {
        await refill();
        // Of four, one may leave.
        const [first, paused, other] = await agents.followers();
        assert.ok(first && paused && other);
        await agents.cluster.remove(first.node.id);
        await agents.cluster.destroy(first.node);
        const stopped = join(directory, "stopped");
        const program = join(directory, "stopping.py");
        writeFileSync(program, stoppingAgent(stopped));
        await paused.agent().end("SIGKILL");
        await paused.startAgent(program);
        agents.scaling.terminate(paused.node.id);
        await pollUntil("it is stopped in its turn", 60_000, () => Promise.resolve(existsSync(stopped)));
        agents.scaling.terminate(other.node.id);
        await drained(other);
        paused.agent().signal("SIGCONT");
        await pollUntil("it stays", 60_000, () =>
            Promise.resolve(paused.log().includes("stays in Raft: 2 voters would remain of a cluster of 5")),
        );
        assert.match(paused.log(), /the turn to leave is over/);
        assert.ok((await members()).includes(paused.node.id));
        assert.equal((await members()).length, 3);
        await agents.add();
        await drained(paused);
    });

    it("lets two of three leave that are noticed at once, and holds the third until there are others", async () => {
        await refill();
        const three = [await agents.leader(), ...(await agents.followers()).slice(0, 2)];
        for (const { node } of three) agents.scaling.terminate(node.id);
        const held = (): readonly ServedNode[] => three.filter((each) => each.node.isRunning());
        await pollUntil("two are drained", 60_000, () => Promise.resolve(held().length === 1));
        const [last] = held();
        assert.ok(last);
        await pollUntil("the last one stays", 60_000, () =>
            Promise.resolve(last.log().includes("stays in Raft: 2 voters would remain of a cluster of 5")),
        );
        // Longer than a round of turns.
        await sleep(4_000);
        assert.equal((await members()).length, 3);
        assert.equal(await agents.cluster.write("three", "1"), true);
        await agents.add();
        await drained(last);
    });

    it("stays, and holds its hook, where quorum would break; and leaves once a node is back", async () => {
        await refill();
        const [back, gone, noticed] = await agents.followers();
        assert.ok(back && gone && noticed);
        await back.node.kill();
        await gone.node.kill();
        noticed.metadata.announce({ interruption: new Date() });
        agents.scaling.terminate(noticed.node.id);
        await pollUntil("it has spoken", 20_000, () =>
            Promise.resolve(noticed.log().includes("stays in Raft")),
        );
        await pollUntil("its hook is held", 30_000, () => Promise.resolve(actions(noticed).length > 0));
        assert.match(noticed.log(), /stays in Raft: 2 of the 4 other voters are alive, and 3 are needed/);
        assert.deepEqual([...new Set(actions(noticed))], ["RecordLifecycleActionHeartbeat"]);
        assert.equal((await members()).length, 5);
        assert.ok(noticed.node.isRunning());
        assert.equal(await agents.cluster.write("held", "1"), true);
        await back.startServer();
        await drained(noticed);
        // The number of heartbeats depends on how long the other node takes to come back.
        assert.match(actions(noticed).join(), COMPLETED_ONCE);
        assert.equal(await agents.cluster.write("held", "2"), true);
    });

    it("holds its hook where it may not even sign in, and leaves once it may", async () => {
        await refill();
        const role = "auth/cert/certs/node";
        const { text } = await agents.cluster.call("GET", role);
        // What the role is made of, as the server answers it.
        const { data } = JSON.parse(text) as { data: Readonly<Record<string, unknown>> };
        await agents.cluster.call("DELETE", role);
        // Its service is new, and has no token of before.
        const added = await agents.add();
        agents.scaling.terminate(added.node.id);
        await pollUntil("its hook is held", 60_000, () => Promise.resolve(actions(added).length > 0));
        await pollUntil("it says why", 60_000, () =>
            /notices: .*signing in to the cluster: HTTP 400/.test(added.log()),
        );
        assert.deepEqual([...new Set(actions(added))], ["RecordLifecycleActionHeartbeat"]);
        assert.ok((await members()).includes(added.node.id));
        await agents.cluster.call("PUT", role, { body: data });
        await drained(added);
    });

    it("logged neither the role's key nor a token of any kind", () => {
        const log = agents
            .served()
            .map((each) => each.log())
            .join("");
        assert.match(log, /hands over the lead/);
        for (const secret of ["ASIATEST", "BEGIN ", "hvb.", "b.AAAA", agents.cluster.token])
            assert.ok(!log.includes(secret), `${secret} in ${log}`);
    });
});

/** The service, stopped once by a signal to itself when it is about to leave: as a machine that stands still. */
function stoppingAgent(mark: string): string {
    return `
import os, signal, sys
sys.dont_write_bytecode = True
sys.path.insert(0, ${JSON.stringify(dirname(AGENT))})
import agent

ask = agent.Cluster.call_signed_in

def asking(self, host, method, path, *rest):
    if path.endswith("remove-peer") and not os.path.exists(${JSON.stringify(mark)}):
        open(${JSON.stringify(mark)}, "w").close()
        os.kill(os.getpid(), signal.SIGSTOP)
    return ask(self, host, method, path, *rest)

agent.Cluster.call_signed_in = asking
agent.main()
`;
}
