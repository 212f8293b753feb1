"""Tests what a node writes to its console. AWS, the servers, the clock and the journal are mocks."""
import io
import json
import unittest
from unittest.mock import Mock, patch

import loops
import server_report
from cluster import Cluster
from guards import Isolated
from server_errors import select_errors


def build_record(message, error):
    return {"MESSAGE": json.dumps({"@level": "error", "@message": message, "error": error})}


class Report(Isolated):
    def setUp(self):
        super().setUp()
        self.aws, self.group = Mock(), Mock()
        self.aws.call_json.return_value = {"KeyMetadata": {"KeyState": "Enabled"}}
        self.group.list_hosts.return_value = ["own", "peer"]
        self.run_program.return_value.stdout = ""

    def describe(self, nodes=3, **answers):
        cluster = Cluster(self.group, "own", "vault.example.org")
        cluster.call = lambda host, *_: (200, answers[host]) if host in answers else (0, {})
        settings = {"nodes": nodes, "product": "vault", "kmsKeyArn": "key"}
        return server_report.describe_server(cluster, self.aws, settings)

    def test_a_standby_serves_only_while_its_leader_is_active(self):
        standby = {"initialized": True, "leader_address": "https://peer:8200"}
        self.assertIn("ready to serve", self.describe(own=standby, peer={"is_self": True}))
        self.assertIn("no active node", self.describe(own=standby, peer=standby))
        self.assertIn("out of Raft", self.describe(own={**standby, "removed_from_cluster": True}))

    def test_a_single_node_needs_no_ec2(self):
        self.group.list_hosts.side_effect = OSError("timed out")
        self.assertIn("waits for VaultInitialization", self.describe(1, own={}))
        self.assertIn("through EC2: timed out", self.describe(own={}))

    def test_a_node_that_cannot_join_does_not_ask_to_be_initialised(self):
        self.run_program.return_value.stdout = json.dumps(build_record("failed to get raft challenge", "x509"))
        self.assertRegex(self.describe(own={}, peer={"initialized": True}), "has not joined .*: x509$")

    def test_a_sealed_server_has_its_cause(self):
        sealed = {"initialized": True, "sealed": True}
        self.run_program.return_value.stdout = json.dumps(build_record("failed to unseal core", "AccessDenied"))
        self.assertRegex(self.describe(own=sealed), "is sealed: .*AccessDenied$")
        self.aws.call_json.return_value = {"KeyMetadata": {"KeyState": "PendingDeletion"}}
        self.assertRegex(self.describe(own=sealed), "is sealed: .*PendingDeletion$")

    def test_quotes_neither_the_audit_log_nor_an_engine(self):
        entries = [
            {"MESSAGE": json.dumps({"type": "response", "error": "failed to unseal core"})},
            {"MESSAGE": None, "_LINE_BREAK": "line-max"},
            {"MESSAGE": 'Error in the rest of a long entry"}'},
            build_record("failed to revoke lease", "postgres://user:password@host"),
        ]
        for state in ("silent", "sealed", "uninitialised"):
            self.assertEqual(select_errors(entries, state), [])

    def test_attempts_have_the_same_error(self):
        entries = [{"MESSAGE": f"Error of a:{number}->b:443, RequestID: {number}"} for number in range(5)]
        self.assertEqual(select_errors(entries, "silent"), ["Error of a->b:443"])


class Lines(Isolated):
    def setUp(self):
        super().setUp()
        self.output, self.clock = patch("sys.stderr", io.StringIO()).start(), patch("loops.time").start()
        self.clock.monotonic.return_value = 0

    def read_console(self):
        return [line.split(": ", 2)[2] for line in self.output.getvalue().splitlines() if not line.startswith("<7>")]

    def test_a_flapping_state_is_limited_and_ends_true(self):
        for text in ["down", "up"] * 100:
            loops.log("flapping", text)
        self.assertEqual(len(self.read_console()), 13)
        self.assertIn("keeps changing", self.read_console()[-1])
        self.assertEqual(self.output.getvalue().count("down"), 100)
        self.clock.monotonic.return_value = 600
        loops.log("flapping", "up")
        self.assertEqual(self.read_console()[-1], "up")

    def test_an_error_and_its_end_appear_once(self):
        with self.assertRaises(SystemExit):
            loops.repeat("loop", 1, Mock(side_effect=[None, OSError("a\nb"), OSError("a\nb"), None, None, SystemExit]))
        self.assertEqual(self.read_console(), ["OSError: a b", loops.RECOVERED])

    def test_a_failing_start_appears_once(self):
        self.assertEqual(loops.retry_start("start", Mock(side_effect=[OSError("away")] * 9 + [1])), 1)
        self.assertEqual(self.read_console(), ["this service cannot start, and tries again: OSError: away"])


if __name__ == "__main__":
    unittest.main()
