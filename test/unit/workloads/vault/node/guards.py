"""Tests the steps of a node that cannot be undone. AWS, the servers, the clock and systemd are mocks."""
import base64
import contextlib
import gzip
import hashlib
import json
import os
import ssl
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, call, patch

import agent
import audit
import boot
import bootstrap
import keep_alive
import metrics
import tls_files
from audit_events import build_batches, build_messages
from aws import Failure, send_request
from cluster import Cluster
from decisions import View
from group import Group

with patch.object(Path, "read_text", return_value='{"data": "", "configuration": "", "unit": "", "user": "vault"}'):
    import recover
    from recover import read_last_entry

NOW = 6000


def build_view(leader="b", voters="abc", alive="abc", since=""):
    """Each letter is a node, and "a" is the one under test."""
    return View("active", since, leader, frozenset(voters), frozenset(voters), frozenset(alive))


def build_disk(**changes):
    healthy = {"f_flag": 0, "f_frsize": 4096, "f_blocks": 1000, "f_bavail": 900, "f_files": 100, "f_favail": 99}
    return Mock(**{**healthy, **changes})


class Isolated(unittest.TestCase):
    def setUp(self):
        self.addCleanup(patch.stopall)
        patch("socket.socket", side_effect=AssertionError("no test may open a socket")).start()
        self.run_program = patch("subprocess.run").start()
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def list_commands(self):
        return [" ".join(each.args[0][:2]) for each in self.run_program.call_args_list]


class AgentTest(Isolated):
    def setUp(self):
        super().setUp()
        self.clock = patch("agent.time").start()
        self.clock.time.return_value = self.clock.monotonic.return_value = NOW
        self.node = node = agent.Node.__new__(agent.Node)
        node.settings = {"nodes": 3, "product": "vault", "rolling": True, "lifecycleHook": "leave", "joinHook": "join"}
        node.id, node.address = "a", "own"
        node.aws, node.group, node.cluster = Mock(), Mock(), Mock()
        node.cluster.read_server_state.return_value = "open"
        node.group.list_instances.return_value = {}
        self.disable_keep_alive = patch("agent.disable_keep_alive").start()


class Leaving(AgentTest):
    def setUp(self):
        super().setUp()
        self.node.is_hook_waiting = self.node.tried_closing = True

    def notify(self, *views):
        self.node.aws.read_metadata.side_effect = {"autoscaling/target-lifecycle-state": "Terminated"}.get
        self.node.cluster.read_view.side_effect = views
        self.node.handle_notices()

    def assert_stays(self, *calls):
        self.assertEqual(self.node.cluster.call_signed_in.call_args_list, list(calls))
        self.node.group.complete_hook.assert_not_called()
        self.assertEqual(self.list_commands(), [])

    def test_leaves_in_its_turn_then_stops_and_completes_the_hook(self):
        self.clock.time.return_value = NOW - 3
        self.notify(build_view(), build_view())
        self.clock.sleep.assert_called_once_with(3)
        self.node.cluster.call_signed_in.assert_called_once_with(
            "active", "POST", "sys/storage/raft/remove-peer", {"server_id": "a"}, NOW + 1.5
        )
        self.assertEqual(self.list_commands(), ["systemctl stop"])
        self.node.group.complete_hook.assert_called_once_with("leave")

    def test_sends_nothing_once_its_turn_is_over(self):
        connection = patch("aws.connect").start().return_value
        with self.assertRaisesRegex(Failure, "turn to leave is over"):
            send_request("POST", "https://active:8200/v1/sys/storage/raft/remove-peer", {}, deadline=NOW)
        connection.request.assert_not_called()

    def test_stays_without_a_notice(self):
        self.node.aws.read_metadata.return_value = ""
        self.node.handle_notices()
        self.assert_stays()

    def test_stays_while_the_quorum_needs_it(self):
        for view in (None, build_view(alive="ab"), build_view(voters="ab")):
            self.notify(view, build_view())
            self.assert_stays()

    def test_stays_if_the_cluster_changes_before_its_turn(self):
        for view in (None, build_view(alive="ab"), build_view(leader="a"), build_view(voters="abcd", alive="abcd")):
            self.notify(build_view(), view)
            self.assert_stays()

    def test_delays_the_termination_even_if_it_cannot_sign_in(self):
        with self.assertRaisesRegex(Failure, "denied"):
            self.notify(Failure("denied"))
        self.node.group.extend_hook.assert_called_once_with("leave")
        self.assert_stays()

    def test_a_leader_steps_down_first(self):
        self.notify(build_view(leader="a"))
        self.assert_stays(call("own", "PUT", "sys/step-down"))

    def test_a_new_or_lone_leader_keeps_the_lead(self):
        self.notify(build_view(leader="a", since="1970-01-01T01:39:59Z"))
        self.notify(build_view(leader="a", alive="a"))
        self.assert_stays()

    def test_a_standby_does_not_make_the_leader_step_down(self):
        self.node.aws.read_metadata.side_effect = {"events/recommendations/rebalance": "soon"}.get
        self.node.cluster.read_view.return_value = build_view()
        self.node.handle_notices()
        self.assert_stays()

    def test_holds_the_instance_until_the_audit_log_is_sent(self):
        self.node.settings["audit"] = {"file": "audit.log"}
        patch("agent.Backlog").start().return_value.is_empty.side_effect = [False, True]
        self.notify(build_view(voters="bc"))
        self.node.group.complete_hook.assert_not_called()
        self.notify()
        self.node.group.complete_hook.assert_called_once_with("leave")

    def test_repeats_a_completion_that_aws_does_not_find_for_an_hour(self):
        self.node.group.complete_hook.return_value = False
        for seconds, count in ((0, 1), (2, 2), (3590, 3), (10, 3)):
            self.clock.monotonic.return_value += seconds
            self.notify(build_view(voters="bc"))
            self.assertEqual(self.node.group.complete_hook.call_count, count)

    def test_completes_the_hook_once(self):
        self.node.group.complete_hook.side_effect = [False, True]
        for _ in range(3):
            self.notify(build_view(voters="bc"))
        self.assertEqual(self.node.group.complete_hook.call_count, 2)


class Draining(AgentTest):
    HELD = {"autoscaling/target-lifecycle-state": "Terminated"}
    # Two minutes after NOW.
    SPOT = {"spot/instance-action": '{"action": "terminate", "time": "1970-01-01T01:42:00Z"}'}

    def setUp(self):
        super().setUp()
        self.node.cluster.read_view.return_value = build_view()
        self.node.cluster.reaches_active.return_value = False
        self.node.group.extend_hook.return_value = False
        self.node.group.list_staying.return_value = frozenset("abc")

    def run_until(self, metadata, *seconds):
        """Handles the notices at each of these times after NOW. Returns whether the node has left Raft."""
        self.node.aws.read_metadata.side_effect = metadata.get
        for each in seconds:
            self.clock.time.return_value = self.clock.monotonic.return_value = NOW + each
            with contextlib.suppress(Failure):
                self.node.handle_notices()
        return self.node.has_left

    def test_serves_until_its_hook_holds_it(self):
        self.node.cluster.read_view.return_value = build_view(leader="a")
        self.assertFalse(self.run_until(self.HELD, 0, 100, 300))
        self.node.cluster.call_signed_in.assert_not_called()
        self.node.cluster.read_view.return_value = build_view()
        self.node.group.extend_hook.return_value = True
        self.assertTrue(self.run_until(self.HELD, 320, 322))
        self.assertEqual(self.list_commands(), ["systemctl reload", "systemctl stop"])
        self.node.group.request_termination.assert_not_called()

    def test_leaves_in_the_end_if_auto_scaling_does_not_answer(self):
        self.node.group.extend_hook.side_effect = Failure("outage")
        self.assertFalse(self.run_until(self.HELD, 0, 329))
        self.assertTrue(self.run_until(self.HELD, 331))

    def test_turns_keep_alive_off_once_and_leaves_even_if_that_fails(self):
        self.disable_keep_alive.side_effect = Failure("disk full")
        self.node.group.extend_hook.return_value = True
        self.assertTrue(self.run_until(self.HELD, 0, 2))
        self.disable_keep_alive.assert_called_once_with("vault")

    def test_an_interrupted_node_deregisters_at_once_and_leaves_before_its_end(self):
        self.assertFalse(self.run_until(self.SPOT, 0, 30, 74))
        self.node.group.request_termination.assert_called_once_with()
        self.assertTrue(self.run_until(self.SPOT, 76))

    def test_a_restarted_agent_keeps_the_time_of_the_interruption(self):
        self.assertTrue(self.run_until({**self.SPOT, **self.HELD}, 76))

    def test_an_interrupted_node_leaves_early_if_it_cannot_deregister(self):
        self.node.group.request_termination.side_effect = Failure("denied")
        self.assertFalse(self.run_until(self.SPOT, 0, 9))
        self.assertTrue(self.run_until(self.SPOT, 11))

    def test_one_failed_call_does_not_end_the_draining(self):
        self.node.group.list_staying.side_effect = [Failure("throttled"), frozenset("bc"), frozenset("bc")]
        self.assertFalse(self.run_until(self.HELD, -60, -2))
        self.assertFalse(self.run_until({**self.SPOT, **self.HELD}, 0, 2, 60))

    def test_a_node_that_left_early_keeps_its_server_while_that_forwards(self):
        self.node.group.list_staying.return_value = frozenset("b")
        self.node.cluster.reaches_active.return_value = True
        self.assertTrue(self.run_until(self.SPOT, 0, 11, 74))
        self.assertEqual(self.list_commands(), ["systemctl reload"])
        self.run_until(self.SPOT, 76)
        self.assertEqual(self.list_commands(), ["systemctl reload", "systemctl stop"])

    def test_a_single_node_stays_registered_until_it_must_stop(self):
        self.node.settings["nodes"] = 1
        self.assertFalse(self.run_until(self.SPOT, 0, 74))
        self.assertTrue(self.run_until(self.SPOT, 76))
        self.node.group.request_termination.assert_not_called()

    def test_only_the_api_listener_closes_connections(self):
        path = self.folder / "server.hcl"
        path.write_text('listener "tcp" {\n  api\n}\nlistener "tcp" {\n  metrics\n}\n')
        with patch.dict(os.environ, PORTCULLIS_CONFIGURATION=str(path)):
            keep_alive.disable_keep_alive("vault")
            keep_alive.disable_keep_alive("vault")
        self.assertRegex(path.read_text(), r'^listener "tcp" {\n.*"close".*\n  api\n}\nlistener "tcp" {\n  metrics')


class GroupCalls(unittest.TestCase):
    def setUp(self):
        self.group = Group(Mock(), "vault")
        self.query = self.group.aws.call_query

    def test_tells_a_hook_that_is_not_found_from_other_errors(self):
        for action in (self.group.complete_hook, self.group.extend_hook):
            self.query.side_effect = ["", Failure("", "ValidationError"), Failure("slow down", "Throttling")]
            self.assertEqual([action("hook"), action("hook")], [True, False])
            with self.assertRaisesRegex(Failure, "slow down"):
                action("hook")

    def test_counts_no_instance_as_staying_that_is_terminating_or_unknown(self):
        states = {"a": "InService", "b": "Pending:Wait", "c": "Terminating", "d": "Terminating:Wait"}
        member = "<member><InstanceId>{}</InstanceId><LifecycleState>{}</LifecycleState></member>"
        members = "".join(member.format(*each) for each in states.items())
        self.query.return_value = f'<R xmlns="aws"><AutoScalingInstances>{members}</AutoScalingInstances></R>'
        self.assertEqual(self.group.list_staying(frozenset("abcde")), set("ab"))


class Membership(AgentTest):
    def check(self, *views):
        for view in views:
            self.node.cluster.read_view.return_value = view
            self.node.check_membership()

    def test_completes_the_launch_only_as_a_live_voter(self):
        self.node.cluster.read_server_state.return_value = "uninitialised"
        self.node.cluster.is_new.return_value = False
        self.check(None, build_view(alive="bc"), build_view()._replace(voters=frozenset("bc")))
        self.node.group.complete_hook.assert_not_called()
        self.check(build_view())
        self.node.group.complete_hook.assert_called_once_with("join")

    def test_repeats_a_launch_hook_that_aws_does_not_find_at_first(self):
        self.node.group.complete_hook.side_effect = [False, False, True]
        self.check(*[build_view()] * 4)
        self.assertEqual(self.node.group.complete_hook.call_count, 3)

    def test_a_rebooted_leader_is_protected_meanwhile_and_gives_the_hook_up(self):
        self.node.group.complete_hook.return_value = False
        self.check(build_view(leader="a"), build_view(leader="a"))
        self.node.group.set_protection.assert_called_once_with(True)
        for seconds in (1790, 20, 20):
            self.clock.monotonic.return_value += seconds
            self.check(build_view(leader="a"))
        self.assertEqual(self.node.group.complete_hook.call_count, 3)

    def test_a_draining_node_leaves_its_protection_alone(self):
        self.node.noticed_at = NOW
        self.check(build_view(leader="a"), build_view(leader="a"))
        self.node.group.set_protection.assert_not_called()

    def test_is_replaced_only_after_three_absences_in_a_row(self):
        absent = build_view(voters="bc")
        self.check(absent, absent, None, absent, absent)
        self.node.group.request_replacement.assert_not_called()
        self.check(absent)
        self.node.group.request_replacement.assert_called_once_with()
        self.assertEqual(self.list_commands(), ["systemctl stop"])

    def test_the_leader_is_protected_and_upgraded_last(self):
        old, new = ("", "template", 1, "old"), ("", "template", 2, "new")
        self.check(build_view())
        self.node.group.list_instances.side_effect = [{"a": old, "b": new, "c": last} for last in (old, new, new)]
        self.check(build_view(leader="a"), build_view(leader="a", alive="ab"))
        self.node.group.set_protection.assert_called_once_with(True)
        self.node.group.request_replacement.assert_not_called()
        self.check(build_view(leader="a"))
        self.node.group.request_replacement.assert_called_once_with()


class Recovery(Isolated):
    def setUp(self):
        super().setUp()
        self.peers = self.folder / "data/raft/peers.json"
        self.peers.parent.mkdir(parents=True)
        settings = self.folder / "node.json"
        settings.write_text('{"region": "", "clusterName": ""}')
        patch.dict(recover.PLACES, settings=str(settings)).start()
        group = Mock(instance_id="a", list_hosts=lambda: ["b", "c"])
        group.aws.read_metadata.return_value = "own"
        patch.multiple(recover, DATA=str(self.folder / "data"), Aws=Mock(), Group=Mock(return_value=group)).start()
        patch("recover.read_last_entry", return_value=(3, 42)).start()
        patch("os.sync").start()
        self.request = patch("recover.request", return_value=(200, {})).start()
        self.ask_peer = patch("recover.send_request", return_value=(200, "{}")).start()

    def test_does_not_take_the_lead_from_an_active_node(self):
        self.ask_peer.side_effect = [OSError(), (200, '{"is_self": true}')]
        with self.assertRaisesRegex(SystemExit, "has a quorum"):
            recover.lead()
        self.assertEqual((self.list_commands(), self.peers.exists()), ([], False))
        # An expired certificate must not hide the active node.
        self.assertEqual(self.ask_peer.call_args.args[-1].verify_mode, ssl.CERT_NONE)

    def test_is_no_survivor_with_an_empty_log(self):
        # A bbolt file with pages of 4096 bytes, whose root is the empty third page.
        header = struct.pack("<24xI4xQ", 4096, 2)
        self.peers.with_name("raft.db").write_bytes(header.ljust(3 * 4096, b"\0"))
        with self.assertRaisesRegex(SystemExit, "has no data"):
            read_last_entry()

    def test_takes_the_lead_only_with_a_copy_of_its_data(self):
        self.run_program.side_effect = [None, OSError("disk full"), None]
        with self.assertRaisesRegex(OSError, "disk full"):
            recover.lead()
        self.assertEqual(self.list_commands(), ["systemctl stop", "cp -aT", "systemctl start"])
        self.assertFalse(self.peers.exists())
        self.run_program.side_effect = lambda command, **_: command[0] == "cp" and os.mkdir(command[-1])
        recover.lead()
        self.assertEqual(json.loads(self.peers.read_text()), [{"id": "a", "address": "own:8201"}])

    def test_asks_for_no_share_except_on_the_active_node(self):
        for leader, reason in (({}, "No node is active"), ({"leader_address": "b"}, "on the active node")):
            self.request.return_value = (200, leader)
            with self.assertRaisesRegex(SystemExit, reason):
                recover.generate_root_token()

    def test_closes_generate_root_again_after_an_interruption(self):
        configuration = patch("recover.CONFIGURATION", self.folder / "server.hcl").start()
        configuration.write_text("ui = false")
        self.request.side_effect = [(403, {}), (200, {}), (403, {})]
        with self.assertRaises(EOFError), recover.generate_root_allowed():
            raise EOFError
        self.assertEqual(configuration.read_text(), "ui = false")
        self.assertEqual(self.list_commands(), ["systemctl reload"] * 2)

    def test_closes_what_a_killed_run_left_open_and_forgets_the_one_time_password(self):
        configuration = patch("recover.CONFIGURATION", self.folder / "server.hcl").start()
        configuration.write_bytes(b"ui = false" + recover.ALLOW)
        self.request.side_effect = lambda *_: (200 if recover.ALLOW in configuration.read_bytes() else 403, {})
        answer = {"leader_address": "own", "is_self": True, "nonce": "1", "otp": "a"}
        patch("recover.call", return_value={**answer, "complete": True, "encoded_token": "AA"}).start()
        patch("recover.read_share", return_value="share").start()
        recover.generate_root_token()
        self.assertEqual(configuration.read_text(), "ui = false")
        self.assertFalse((self.folder / "root-token.json").exists())


class AuditLog(Isolated):
    def setUp(self):
        super().setUp()
        self.log, self.rotated = self.folder / "audit.log", self.folder / "audit.log-1700000000"
        self.rotated.write_text('{"entry": 1}\n')
        self.log.write_text('{"entry": 2}\n')
        patch("audit_backlog.STATE_FILE", str(self.folder / "position.json")).start()
        self.send = patch("audit.Aws").start().return_value.call_json
        self.send.return_value = {}
        self.shipper = audit.Shipper({"logGroup": "audit", "file": str(self.log)}, "")

    def test_deletes_a_file_only_after_its_entries_were_accepted(self):
        self.send.side_effect = [Failure("outage"), {"rejectedLogEventsInfo": {"tooOld": 1}}, {}, {}]
        for reason in ("outage", "rejected"):
            with self.assertRaisesRegex(Failure, reason):
                self.shipper.send_chunk()
            self.assertEqual((self.rotated.exists(), self.shipper.backlog.position.offset), (True, 0))
        self.shipper.send_chunk()
        self.shipper.send_chunk()
        self.assertEqual((self.rotated.exists(), self.shipper.backlog.is_empty()), (False, True))

    def test_keeps_a_rotated_file_that_the_server_may_still_write(self):
        self.log.write_text("")
        self.shipper.send_chunk()
        self.shipper.send_chunk()
        self.assertTrue(self.rotated.exists())

    def test_gives_up_entries_only_for_a_full_disk_and_records_the_loss(self):
        disk = Mock(total=100, free=20)
        patch("shutil.disk_usage", return_value=disk).start()
        self.shipper.free_disk()
        self.assertTrue(self.rotated.exists())
        disk.free = 19
        self.shipper.free_disk()
        self.assertEqual((self.rotated.exists(), self.log.exists()), (False, True))
        self.assertEqual([loss["bytes"] for loss in self.shipper.backlog.losses], [13])

    def test_keeps_the_disk_from_filling_while_the_server_writes_faster_than_it_sends(self):
        patch("audit.CHUNK_BYTES", 1).start()
        patch("audit_backlog.CHUNK_BYTES", 1).start()
        for free, losses in ((10, []), (9, ["the disk was nearly full"])):
            patch("shutil.disk_usage", return_value=Mock(total=100, free=free)).start()
            self.rotated.write_text('{"entry": 0}\n{"entry": 1}\n')
            self.shipper.backlog.advance(audit.Position())
            self.assertEqual(self.send_losses(), losses)

    def test_reports_a_log_that_another_program_emptied(self):
        self.shipper.send_chunk()
        self.rotated.write_text("")
        self.shipper.send_chunk()
        self.assertRegex(str(self.shipper.backlog.losses), "another program")

    def send_losses(self):
        self.send.reset_mock()
        self.shipper.send_backlog()
        messages = [event["message"] for each in self.send.call_args_list for event in each.args[2]["logEvents"]]
        return [json.loads(message)["reason"] for message in messages if "portcullis-loss" in message]

    def test_reports_a_log_that_the_server_cannot_write_until_it_can_again(self):
        disk, clock = patch("os.statvfs").start(), patch("audit.time").start()
        clock.time.return_value = NOW
        for fault, reason in (({"f_bavail": 0}, "full"), ({"f_favail": 0}, "full"), ({"f_flag": 1}, "read-only")):
            counts = []
            for state, seconds in (({}, 100), (fault, 1), (fault, 1), (fault, 60), ({}, 1), ({"f_bavail": 20}, 100)):
                disk.return_value = build_disk(**state)
                clock.time.return_value += seconds
                counts.append(self.send_losses().count("the disk was " + reason))
            self.assertEqual(counts, [0, 1, 0, 1, 1, 0])

    def test_reports_a_disk_that_was_full_between_two_looks_by_its_torn_entry(self):
        self.assertEqual(self.send_losses() + self.send_losses() + self.send_losses(), [])
        self.log.write_text('{"entry": 2}\n{"ent{"entry": 4}\n')
        self.assertEqual(self.send_losses() + self.send_losses(), ["an entry was only written in part"])

    def test_reports_a_deleted_log_that_the_server_still_has_open(self):
        self.send_losses()
        self.send_losses()
        self.log.unlink()
        self.assertEqual(self.send_losses(), ["the log was missing"])

    def test_keeps_one_report_of_a_lasting_loss_and_each_of_a_deleted_file(self):
        for loss in ({"reason": "full"}, {"reason": "deleted", "bytes": 1}) * 2:
            self.shipper.backlog.record_loss(**loss)
        self.assertEqual(self.send_losses(), ["deleted", "full", "deleted"])

    def test_sends_neither_a_heartbeat_nor_its_last_note_while_entries_are_refused(self):
        messages = []

        def append(batch):
            if "entry" in batch[0]:
                raise Failure("outage")
            messages.extend(batch)

        self.shipper.stream.append = append
        clock = patch("audit.time").start()
        clock.time.return_value, clock.monotonic.side_effect = NOW, [0, 1, NOW]
        patch("shutil.disk_usage", return_value=Mock(total=100, free=100)).start()
        self.shipper.request_stop()
        with self.assertRaisesRegex(SystemExit, "before the whole audit log"):
            self.shipper.run()
        self.assertEqual(messages, [])

    def test_splits_a_large_entry_and_marks_each_part_of_a_root_token(self):
        entry = json.dumps({"auth": {"policies": ["root"]}, "data": "x" * 2_000_000})
        batches = build_batches(build_messages(entry.encode()))
        parts = [json.loads(message) for batch in batches for message in batch]
        self.assertEqual("".join(part["text"] for part in parts), entry)
        self.assertEqual([part.get("auth") for part in parts], [{"policies": ["root"]}] * len(parts))
        self.assertLess(max(len("".join(batch)) for batch in batches), 2**20)

    def test_puts_no_more_lines_into_a_batch_than_aws_takes(self):
        self.assertEqual([len(batch) for batch in build_batches(["1"] * 12_000)], [10_000, 2_000])


class Metrics(Isolated):
    def setUp(self):
        super().setUp()
        self.disks = {"/var/lib/vault": build_disk(), "/var/log/vault": build_disk(f_files=0, f_favail=0)}
        patch("os.statvfs", self.disks.get).start()
        patch("cluster.create_context").start()
        self.request = patch("cluster.send_request", return_value=(200, "{}")).start()
        self.aws = Mock()
        self.metrics = metrics.Metrics(self.aws, Cluster(Mock(), "own", ""), {"clusterName": "a", "product": "vault"})

    def publish(self):
        self.metrics.publish()
        namespace, *data = self.aws.call_query.call_args.args[3].values()
        self.assertEqual(namespace, "Portcullis/Vault/a")
        return dict(zip(data[::2], map(float, data[1::2])))

    def test_counts_only_a_successful_write_as_serving(self):
        self.publish()
        self.assertEqual(self.publish(), {"DiskUsed": 10, "Serving": 1})
        self.assertEqual(self.request.call_args.args[2], {"x-vault-wrap-ttl": "1s"})
        for answer in ((500, "{}"), (503, "{}"), (429, "{}"), (307, ""), TimeoutError(), ssl.SSLError()):
            self.request.side_effect = [answer]
            self.assertEqual(self.publish()["Serving"], 0)

    def test_takes_the_fuller_disk_by_blocks_or_inodes(self):
        self.disks["/var/log/vault"] = build_disk(f_bavail=200)
        self.assertEqual(self.publish()["DiskUsed"], 80)
        self.disks["/var/lib/vault"] = build_disk(f_favail=5)
        self.assertEqual(self.publish()["DiskUsed"], 95)

    def test_asks_the_server_only_while_it_may_publish(self):
        denial = Failure("denied", "AccessDenied")
        self.aws.call_query.side_effect = [denial, "", ConnectionError(), denial, denial]
        self.assertEqual(["Serving" in self.publish() for _ in range(5)], [False, False, True, True, False])


class Installation(Isolated):
    def test_installs_no_program_or_plugin_with_another_digest(self):
        patch("boot.LIBRARY", str(self.folder)).start()
        patch("boot.download", lambda _url, _region, path: Path(path).write_text("other")).start()
        for install in (boot.install_program, boot.install_plugin):
            with self.assertRaisesRegex(Failure, "has the digest"):
                install({"url": "https://example.org/bao", "sha256": "0" * 64}, "", str(self.folder / "bao"))
            self.assertEqual(os.listdir(self.folder), [])

    def test_refuses_a_program_that_is_not_as_declared(self):
        for output, reason in (
            (b"Vault v2.7.0", "is not the program of openbao"),
            (b"OpenBao v2.6.2", "2.7.0 was declared"),
            (b"OpenBao v2.7.0", "no built-in AWS KMS seal"),
        ):
            self.run_program.return_value.stdout = output
            with self.assertRaisesRegex(SystemExit, reason):
                boot.check_program("bao", {"product": "openbao", "binary": {"version": "2.7.0"}})

    def test_accepts_only_the_service_with_the_declared_digest(self):
        aws = Mock()
        aws.call_json.return_value = {"SecretString": base64.b64encode(gzip.compress(b"{}")), "Versions": []}
        self.assertEqual(bootstrap.fetch_service(aws, "secret", hashlib.sha256(b"{}").hexdigest()), b"{}")
        with self.assertRaisesRegex(Failure, "no version has the SHA-256"):
            bootstrap.fetch_service(aws, "secret", "0" * 64)

    def test_keeps_its_tls_files_if_the_new_ones_do_not_work(self):
        patch("tls_files.TLS_FOLDER", str(self.folder)).start()
        (self.folder / "certificate.pem").write_text("working")
        with self.assertRaises(ssl.SSLError):
            tls_files.install_files(dict.fromkeys(tls_files.FILE_NAMES.values(), "damaged"), "vault.example.org")
        self.assertEqual([file.read_text() for file in self.folder.iterdir()], ["working"])

    def test_installs_tls_files_only_for_its_name_and_hides_them_from_others(self):
        command = "openssl req -x509 -newkey ec -pkeyopt group:P-256 -nodes -subj /CN=vault -keyout key -out pem"
        extensions = "-addext subjectAltName=DNS:vault.example.org -addext keyUsage=digitalSignature,keyCertSign"
        subprocess.check_call(f"{command} {extensions}".split(), cwd=self.folder, stderr=subprocess.DEVNULL)
        pem, key = ((self.folder / name).read_text() for name in ("pem", "key"))
        texts = {"certificate.pem": pem, "private-key.pem": key, "authorities.pem": pem}
        patch("tls_files.TLS_FOLDER", str(self.folder)).start()
        with self.assertRaisesRegex(ssl.SSLError, "Hostname mismatch"):
            tls_files.install_files(texts, "other.example.org")
        tls_files.install_files(texts, "vault.example.org")
        self.assertEqual((self.folder / "private-key.pem").stat().st_mode & 0o777, 0o640)

    def test_does_not_quote_a_secret_that_it_cannot_read(self):
        aws = Mock()
        aws.call_json.return_value = {"SecretString": "a private key"}
        with self.assertRaisesRegex(Failure, "is no JSON") as caught:
            tls_files.fetch_files(aws, "secret")
        self.assertNotIn("a private key", str(caught.exception))


if __name__ == "__main__":
    unittest.main(buffer=True)
