"""Runs the agents of a whole cluster through every set of notices, against models of Raft and of their group."""
import contextlib
import itertools
import json
import math
import random
import threading
import time
import unittest
from types import SimpleNamespace
from unittest.mock import patch

import agent
from aws import Failure
from decisions import View

START, NOTICE_SECONDS = 6000, 120
# After a hand-over: until the new leader is active, and until its autopilot calls the others healthy.
ELECTION_SECONDS, AUTOPILOT_SECONDS = 2, 10
DRAINING_SECONDS = 180
# The slowest load balancer that an interrupted node must outlast.
LAG_SECONDS = 60
# Each kind of notice: whether EC2 interrupts the instance, and whether the group terminates it unasked.
SPOT, HELD, BOTH = (True, False), (False, True), (True, True)


class Clock:
    """Runs one agent's thread at a time: the one whose sleep ends first."""

    def __init__(self):
        self.now, self.sleepers, self.paused = START, [], threading.Semaphore(0)
        self.time = self.monotonic = lambda: self.now

    def sleep(self, seconds):
        woken = threading.Event()
        self.sleepers.append((self.now + seconds, woken))
        self.paused.release()
        woken.wait()

    def run(self, programs):
        errors = []

        def run_program(program):
            try:
                program()
            except Exception as error:
                errors.append(error)
            self.paused.release()

        for program in programs:
            threading.Thread(target=run_program, args=[program], daemon=True).start()
            self.paused.acquire()
        while self.sleepers:
            self.sleepers.sort(key=lambda sleeper: sleeper[0])
            self.now, woken = self.sleepers.pop(0)
            woken.set()
            self.paused.acquire()
        assert not errors, errors


class Raft:
    """Each letter is a node. Leadership goes to a node with a notice whenever there is one, which is the slowest case."""

    def __init__(self, clock, voters, leader, noticed, dead):
        self.clock, self.voters, self.leader, self.noticed, self.dead = clock, set(voters), leader, noticed, set(dead)
        self.elected_at, self.hand_overs = 0, 0
        # By node: when EC2 takes it, and when it left.
        self.ends, self.left_at = {}, {}

    def read_view(self, _first=""):
        age, voters = self.clock.now - self.elected_at, frozenset(self.voters)
        self.dead |= {name for name, end in self.ends.items() if end <= self.clock.now}
        if age < 0 or self.leader in self.dead or len(voters - self.dead) <= len(voters) // 2:
            return None
        alive = voters - self.dead if age > AUTOPILOT_SECONDS else frozenset(self.leader)
        return View(self.leader, format_time(self.elected_at), self.leader, voters, voters, alive)

    def call_signed_in(self, _host, _method, path, body=None, _deadline=None):
        if path == "sys/step-down":
            self.leader = max(sorted(self.voters - self.dead - {self.leader}), key=lambda each: each in self.noticed)
            self.elected_at = self.clock.now + ELECTION_SECONDS
            self.hand_overs += 1
            return
        assert body["server_id"] != self.leader, "only the leader is sure to have every acknowledged write"
        self.voters.remove(body["server_id"])
        self.left_at[body["server_id"]] = self.clock.now - START
        assert len(self.voters - self.dead) > len(self.voters) // 2, "the quorum is lost"

    def read_server_state(self):
        return "open"

    def reaches_active(self):
        return False


class Group:
    """One instance's view of its group. `terminated_at` has the start of each instance's draining."""

    def __init__(self, clock, name, terminated_at, fault):
        self.clock, self.name, self.terminated_at, self.fault = clock, name, terminated_at, fault

    def request_termination(self):
        self.fault(self.clock)
        self.terminated_at.setdefault(self.name, self.clock.now)

    def list_staying(self, instances):
        self.fault(self.clock)
        # AWS shows a change only after some seconds.
        return instances - {name for name, since in self.terminated_at.items() if self.clock.now > since + 3}

    def extend_hook(self, _hook):
        self.fault(self.clock)
        return self.clock.now >= self.terminated_at.get(self.name, math.inf) + DRAINING_SECONDS

    complete_hook = extend_hook


def deny(_clock):
    raise Failure("denied", "AccessDenied")


def time_out(clock):
    clock.sleep(agent.SOCKET_TIMEOUT)
    raise ConnectionError("timed out")


def format_time(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def run_notices(voters, leader, notices, dead="", delays=None, fault=lambda _clock: None):
    """Returns Raft after the notices. `notices` has the kind of each, and `delays` the seconds until some of them."""
    clock, jitter = Clock(), random.Random(repr([leader, notices]))
    raft, terminated_at = Raft(clock, voters, leader, notices, dead), {}

    def run_agent(name):
        (is_spot, is_held), start = notices[name], START + (delays or {}).get(name, 0)
        end = start + (NOTICE_SECONDS if is_spot else 2 * DRAINING_SECONDS)
        clock.sleep(start - START)
        if is_spot:
            raft.ends[name] = end
        if is_held:
            terminated_at[name] = start

        def read_metadata(path):
            if path == "spot/instance-action":
                return json.dumps({"action": "terminate", "time": format_time(end)}) if is_spot else ""
            return "Terminated" if name in terminated_at else ""

        node = agent.Node.__new__(agent.Node)
        node.settings = {"nodes": len(voters), "lifecycleHook": "leave", "product": "vault"}
        node.id = node.address = name
        node.aws, node.cluster = SimpleNamespace(read_metadata=read_metadata), raft
        node.group, node.systemctl = Group(clock, name, terminated_at, fault), lambda _verb: None
        clock.sleep(jitter.uniform(0, agent.NOTICE_INTERVAL))
        while not node.has_left and clock.now < end:
            with contextlib.suppress(Failure, ConnectionError):
                node.handle_notices()
            clock.sleep(agent.NOTICE_INTERVAL)

    with patch.multiple(agent, time=clock, log=lambda *_: None, disable_keep_alive=lambda _product: None):
        clock.run([lambda name=name: run_agent(name) for name in notices])
    assert all(raft.left_at.get(name, 0) + START <= end for name, end in raft.ends.items()), "it left after its end"
    return raft


def list_cases():
    for voters, leaders in (("abc", "abc"), ("abcde", "abcde"), ("abcdefg", "d")):
        for leader, count in itertools.product(leaders, range(1, len(voters) + 1)):
            for noticed in itertools.combinations(voters, count):
                yield voters, leader, noticed


class Notices(unittest.TestCase):
    def test_every_interrupted_node_leaves_in_time_except_the_last_voter(self):
        for (voters, leader, noticed), kind in itertools.product(list_cases(), (SPOT, BOTH)):
            with self.subTest(voters=voters, leader=leader, noticed=noticed):
                remaining = run_notices(voters, leader, dict.fromkeys(noticed, kind)).voters
                if len(noticed) == len(voters):
                    self.assertEqual(len(remaining), 1)
                else:
                    self.assertEqual(remaining, set(voters) - set(noticed))

    def test_an_interrupted_minority_outlasts_a_slow_load_balancer(self):
        for voters, leader, noticed in list_cases():
            if len(noticed) == 1 or len(noticed) <= len(voters) // 2 and leader not in noticed:
                with self.subTest(voters=voters, leader=leader, noticed=noticed):
                    raft = run_notices(voters, leader, dict.fromkeys(noticed, SPOT))
                    self.assertGreater(min(raft.left_at.values()), LAG_SECONDS + 9)
                    self.assertEqual(raft.hand_overs, int(leader in noticed))

    def test_notices_at_different_times_keep_the_quorum(self):
        draw = random.Random(1)
        for voters, leader, noticed in list_cases():
            if len(noticed) < len(voters):
                delays = {name: draw.randrange(130) for name in noticed}
                with self.subTest(voters=voters, leader=leader, delays=delays):
                    raft = run_notices(voters, leader, dict.fromkeys(noticed, SPOT), delays=delays)
                    self.assertIsNotNone(raft.read_view())
                    self.assertFalse(raft.voters & set(noticed))

    def test_interrupted_nodes_leave_in_time_without_auto_scaling(self):
        for (voters, leader, noticed), fault in itertools.product(list_cases(), (deny, time_out)):
            if len(noticed) < len(voters):
                with self.subTest(voters=voters, leader=leader, noticed=noticed, fault=fault):
                    raft = run_notices(voters, leader, dict.fromkeys(noticed, SPOT), fault=fault)
                    self.assertEqual(raft.voters, set(voters) - set(noticed))

    def test_terminations_that_can_wait_are_drained_and_keep_a_majority_of_the_declared_size(self):
        for voters, leader, noticed in list_cases():
            with self.subTest(voters=voters, leader=leader, noticed=noticed):
                raft = run_notices(voters, leader, dict.fromkeys(noticed, HELD))
                self.assertEqual(len(raft.voters), max(len(voters) - len(noticed), len(voters) // 2 + 1))
                self.assertGreaterEqual(min(raft.left_at.values()), DRAINING_SECONDS)

    def test_an_interrupted_node_stays_if_the_others_have_no_live_quorum(self):
        self.assertEqual(run_notices("abc", "a", {"b": SPOT}, dead="c").voters, set("abc"))
        self.assertEqual(run_notices("abcde", "a", {"b": SPOT, "c": SPOT}, dead="e").voters, set("ade"))


if __name__ == "__main__":
    unittest.main(buffer=True)
