"""Runs the agents of a whole cluster through every set of notices, against a model of Raft and a virtual clock."""
import itertools
import random
import threading
import time
import unittest
from types import SimpleNamespace
from unittest.mock import Mock, patch

import agent
from decisions import View

START, NOTICE_SECONDS = 6000, 120
# After a hand-over: until the new leader is active, and until its autopilot calls the others healthy.
ELECTION_SECONDS, AUTOPILOT_SECONDS = 2, 10
SPOT = {"spot/instance-action": "terminate"}
HELD = {"autoscaling/target-lifecycle-state": "Terminated"}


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
        self.elected_at = 0

    def read_view(self, _first=""):
        age, voters = self.clock.now - self.elected_at, frozenset(self.voters)
        if age < 0 or self.clock.now > START + NOTICE_SECONDS:
            return None
        alive = voters - self.dead if age > AUTOPILOT_SECONDS else frozenset(self.leader)
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.elected_at))
        return View(self.leader, since, self.leader, voters, voters, alive)

    def call_signed_in(self, _host, _method, path, body=None, _deadline=None):
        if path == "sys/step-down":
            self.leader = max(sorted(self.voters - self.dead - {self.leader}), key=lambda each: each in self.noticed)
            self.elected_at = self.clock.now + ELECTION_SECONDS
            return
        assert body["server_id"] != self.leader, "only the leader is sure to have every acknowledged write"
        self.voters.remove(body["server_id"])
        assert len(self.voters - self.dead) > len(self.voters) // 2, "the quorum is lost"

    def read_server_state(self):
        return "open"


def find_remaining(voters, leader, notices, dead=""):
    """Returns the voters at the end of the two minutes. `notices` has the metadata of each node that gets one."""
    clock, delays = Clock(), random.Random(repr([leader, notices]))
    raft = Raft(clock, voters, leader, notices, dead)

    def run_agent(name):
        node = agent.Node.__new__(agent.Node)
        node.settings = {"nodes": len(voters), "lifecycleHook": "leave"}
        node.id = node.address = name
        node.aws, node.cluster = SimpleNamespace(read_metadata=notices[name].get), raft
        node.group = node.systemctl = Mock()
        clock.sleep(delays.uniform(0, agent.NOTICE_INTERVAL))
        while not node.has_left and clock.now < START + NOTICE_SECONDS:
            node.handle_notices()
            clock.sleep(agent.NOTICE_INTERVAL)

    with patch.multiple(agent, time=clock, log=lambda *_: None):
        clock.run([lambda name=name: run_agent(name) for name in notices])
    return raft.voters


def list_cases():
    for voters, leaders in (("abc", "abc"), ("abcde", "abcde"), ("abcdefg", "d")):
        for leader, count in itertools.product(leaders, range(1, len(voters) + 1)):
            for noticed in itertools.combinations(voters, count):
                yield voters, leader, noticed


class Notices(unittest.TestCase):
    def test_every_interrupted_node_leaves_in_time_except_the_last_voter(self):
        for (voters, leader, noticed), metadata in itertools.product(list_cases(), (SPOT, {**SPOT, **HELD})):
            with self.subTest(voters=voters, leader=leader, noticed=noticed):
                remaining = find_remaining(voters, leader, dict.fromkeys(noticed, metadata))
                if len(noticed) == len(voters):
                    self.assertEqual(len(remaining), 1)
                else:
                    self.assertEqual(remaining, set(voters) - set(noticed))

    def test_terminations_that_can_wait_keep_a_majority_of_the_declared_size(self):
        for voters, leader, noticed in list_cases():
            with self.subTest(voters=voters, leader=leader, noticed=noticed):
                remaining = find_remaining(voters, leader, dict.fromkeys(noticed, HELD))
                self.assertEqual(len(remaining), max(len(voters) - len(noticed), len(voters) // 2 + 1))

    def test_an_interrupted_node_stays_if_the_others_have_no_live_quorum(self):
        self.assertEqual(find_remaining("abc", "a", {"b": SPOT}, dead="c"), set("abc"))
        self.assertEqual(find_remaining("abcde", "a", {"b": SPOT, "c": SPOT}, dead="e"), set("ade"))


if __name__ == "__main__":
    unittest.main(buffer=True)
