"""Runs on each Vault node, and keeps Raft's membership in step with the Auto Scaling group (docs/adr/0008 and 0020).

The agent completes the launch lifecycle hook once the node is a voter, and renews the TLS files. Before termination, it
waits until the load balancer has drained the node, and then leaves Raft. It asks the group to replace a node that is
lost (removed from Raft, and unable to rejoin). In an upgrade, it asks the group to replace the active node (the leader)
last. It reports on the console, and to CloudWatch, whether the node serves.

    agent.py [--settings /etc/portcullis/node.json] fetch-tls | run

The files of this folder need only Python 3.8's standard library. Any change to one, even to a comment, replaces users'
nodes (docs/adr/0044). In tests, PORTCULLIS_SYSTEMCTL replaces systemctl.
"""
from __future__ import annotations

import argparse
import hashlib
import json
import math
import os
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
from typing import Any, Mapping

from audit_backlog import Backlog
from aws import CALL_ERRORS, SOCKET_TIMEOUT, Aws, Failure
from cluster import API_PORT, Cluster
from decisions import (
    View, find_newer, find_reason_to_stay, get_age, get_next_turn, is_lost, is_replacement_due, is_safe_to_drain
)
from group import Group
from keep_alive import disable_keep_alive
from loops import PACE, log, repeat, retry_start
from metrics import Metrics
from server_report import OUT_OF_RAFT, describe_server
from tls_files import TLS_FOLDER, fetch_files, install_files

# All times are in seconds.
NOTICE_INTERVAL = 2
MEMBERSHIP_INTERVAL = 20
RENEWAL_INTERVAL = 600
# No decision waits for the report, so it keeps its interval at any pace.
REPORT_INTERVAL = 10 * PACE
# With the time that a failing request takes, each minute still gets a value.
METRICS_INTERVAL = 50
HEARTBEAT_INTERVAL = 15
# How long a node waits for draining if its hook never answers: more than AWS's default deregistration delay.
MAX_DRAIN = 330
# How long before a spot interruption the node stops waiting for draining, to leave Raft and send its audit log.
INTERRUPTION_MARGIN = 45
# For how long an interrupted node keeps waiting without evidence that this is safe.
MAX_DOUBT = 10
# How long the launch hook can hold an instance. AWS may not find the hook at first, and never does after a reboot.
MAX_LAUNCH_HOLD = 1800
# How long a termination may be delayed while it is unsafe to leave Raft.
MAX_HOLD = 3600
# How long it may then be delayed until the audit log is sent. An upgrade allows a node 45 minutes by default.
MAX_AUDIT_HOLD = 1800
# Each voter may leave only in its own time slot, because two that left together could break the quorum.
TURN_LENGTH = 2
# A voter sends nothing at the end of its slot, to allow for the removal's duration and for clock skew.
TURN_MARGIN = 0.5
# How long a new leader refuses to step down, so that two terminating nodes do not pass leadership back and forth.
# Its autopilot needs up to ten seconds to find the others healthy. One slot for each voter is added to this, so the
# former leader can leave first.
MIN_LEADER_AGE = 14
# How many consecutive membership checks must find the node lost before it is replaced.
LOST_AFTER_CHECKS = 3


class Node:
    """This node's progress in joining and leaving. `absences` counts consecutive checks that found it lost."""

    # Whether the node has been seen in Raft, and whether it has left it.
    has_joined = has_left = False
    # When EC2 takes the spot instance (RFC 3339), which no lifecycle hook delays. Empty without a notice.
    interruption = ""
    # Whether the group is terminating the instance, and whether its hook waits, which it does only after draining.
    is_terminating = is_hook_waiting = False
    tried_step_down = tried_closing = stopped_server = False
    completed_launch_hook = completed_termination_hook = False
    # Whether replacement was requested, by reason.
    reported_lost = reported_outdated = False
    # Whether the instance has scale-in protection; None until the agent has set it.
    is_protected: bool | None = None
    # Whether a node of a newer release has been the leader.
    has_newer_led = False
    absences = 0
    # The monotonic times of the first call for the launch hook, of the first termination notice, of the last evidence
    # that waiting is safe, and of the server's stop.
    launched_at = noticed_at = safe_at = stopped_at = 0.0
    # The monotonic time of the last hook heartbeat.
    extended_at = -math.inf

    def __init__(self, settings: Mapping[str, Any]) -> None:
        self.settings, self.aws = settings, Aws(settings["region"])
        self.group = Group(self.aws, settings["clusterName"])
        self.id, self.address = self.group.instance_id, self.aws.read_metadata("local-ipv4")
        self.cluster = Cluster(self.group, self.address, settings["serverName"])
        # Python can read only the leaf of what the server presents, so remember which chain the server has loaded.
        with open(TLS_FOLDER + "/certificate.pem") as chain:
            self.loaded_chain = chain.read()

    def handle_notices(self) -> None:
        """Checks for termination notices, and takes the next step to leave. The process may be killed at any step."""
        is_held = self.aws.read_metadata("autoscaling/target-lifecycle-state") == "Terminated"
        self.interruption = json.loads(self.aws.read_metadata("spot/instance-action") or "{}").get("time", "")
        if not is_held and not self.interruption:
            # On a rebalance recommendation, only step down. The termination hook follows once a replacement runs.
            if not self.tried_step_down and self.aws.read_metadata("events/recommendations/rebalance"):
                self.tried_step_down = self.step_down(self.cluster.read_view())
            return
        now = time.monotonic()
        self.noticed_at, self.safe_at = self.noticed_at or now, self.safe_at or now
        self.is_terminating = self.is_terminating or is_held
        log("notice", "this instance will be ended" + (": its lifecycle hook holds that up" if is_held else ""))
        is_draining = self.is_draining()
        try:
            self.close_connections()
            if not self.has_left:
                self.has_left = self.drain() if is_draining else self.leave(self.cluster.read_view())
        finally:
            # Until the node has left, delay the termination. Do so even if `leave` raised, as after a failed sign-in.
            if is_held and not self.has_left and now - self.noticed_at < MAX_HOLD / PACE:
                self.delay_termination()
        # Outside Raft, OpenBao still forwards requests until the leader changes. Vault seals itself at once.
        if not self.has_left or is_draining and self.cluster.reaches_active():
            return
        self.stop_server()
        self.stopped_at = self.stopped_at or time.monotonic()
        if not is_held or self.completed_termination_hook or now - self.stopped_at > MAX_HOLD / PACE:
            return
        if now - self.stopped_at < MAX_AUDIT_HOLD / PACE and not self.is_audit_log_sent():
            log("audit", "this node waits until its audit log is sent")
            return self.delay_termination()
        self.completed_termination_hook = self.group.complete_hook(self.settings["lifecycleHook"])
        log("hook", "it is done" if self.completed_termination_hook else "it does not hold this instance yet")

    def is_draining(self) -> bool:
        """Returns whether a load balancer may still send requests, and there is time to wait for the last one."""
        if self.interruption and get_age(self.interruption, time.time()) > -INTERRUPTION_MARGIN / PACE:
            return False
        return not self.is_hook_waiting and time.monotonic() - self.noticed_at < MAX_DRAIN / PACE

    def close_connections(self) -> None:
        """Makes clients reconnect after their next request. The end of draining would cut one that is under way."""
        if not self.tried_closing:
            self.tried_closing = True
            disable_keep_alive(self.settings["product"])
            self.systemctl("reload")

    def drain(self) -> bool:
        """Stays in Raft and serves, unless spot interruptions endanger the quorum. Returns whether the node has left."""
        log("draining", "this node waits until the load balancer has drained it")
        if not self.interruption or self.settings["nodes"] == 1:
            self.safe_at = time.monotonic()
            return False
        is_deregistered = self.deregister()
        view = self.cluster.read_view()
        staying = self.list_staying(view) if view and is_deregistered else None
        if view and staying is not None and is_safe_to_drain(view, staying, self.id):
            self.safe_at = time.monotonic()
            # Other leaving voters go first, because Raft might pass the leadership to one of them.
            if staying == view.voters - {self.id}:
                self.step_down(view)
        return self.is_in_doubt() and self.leave(view)

    def is_in_doubt(self) -> bool:
        return time.monotonic() - self.safe_at > MAX_DOUBT / PACE

    def deregister(self) -> bool:
        """Has the group start draining now. By itself, it would first wait for a replacement, for minutes."""
        try:
            # Calls that time out would slow down a node that has given up waiting.
            if not self.is_terminating and not self.is_in_doubt():
                self.group.request_termination()
                self.is_terminating = True
        except CALL_ERRORS as error:
            log("group", f"this node cannot leave the load balancer: {error}")
        return self.is_terminating

    def list_staying(self, view: View) -> frozenset[str] | None:
        """Returns the other voters that have no notice, or None if the group does not say."""
        try:
            return self.group.list_staying(view.voters) - {self.id}
        except CALL_ERRORS as error:
            log("group", f"this node cannot tell which others are leaving: {error}")
            return None

    def delay_termination(self) -> None:
        now = time.monotonic()
        if now - self.extended_at > HEARTBEAT_INTERVAL / PACE:
            self.is_hook_waiting = self.group.extend_hook(self.settings["lifecycleHook"]) or self.is_hook_waiting
            self.extended_at = now

    def is_audit_log_sent(self) -> bool:
        return "audit" not in self.settings or Backlog(self.settings["audit"]["file"]).is_empty()

    def leave(self, view: View | None) -> bool:
        """Takes the next step to leave Raft, and returns whether the node has left."""
        nodes = self.settings["nodes"]
        if view is None:
            log("leaving", "no active node answers")
            # A single node has no cluster to leave, and an uninitialised server is not a member.
            return nodes == 1 or self.cluster.read_server_state() == "uninitialised"
        if nodes == 1 or self.id not in view.members:
            log("leaving", "this node is out of Raft")
            return True
        reason_to_stay = find_reason_to_stay(view.voters, view.alive, self.id, nodes, bool(self.interruption))
        if reason_to_stay:
            log("leaving", "this node stays in Raft: " + reason_to_stay)
        if view.leader == self.id and not (reason_to_stay and self.tried_step_down):
            self.tried_step_down = self.step_down(view) or self.tried_step_down
        elif not reason_to_stay:
            return self.leave_in_turn(view)
        return False

    def leave_in_turn(self, before: View) -> bool:
        """Waits for this node's slot, and leaves if the voters are unchanged and it is safe. Returns True if so."""
        voters = sorted(before.voters | {self.id})
        start = get_next_turn(voters, self.id, time.time(), TURN_LENGTH / PACE)
        time.sleep(max(0, start - time.time()))
        view = self.cluster.read_view(before.active)
        if view is None or view.leader == self.id or sorted(view.voters | {self.id}) != voters:
            return False
        if find_reason_to_stay(view.voters, view.alive, self.id, self.settings["nodes"], bool(self.interruption)):
            return False
        deadline = start + (TURN_LENGTH - TURN_MARGIN) / PACE
        # The server responds only after the removal is complete.
        body = {"server_id": self.id}
        self.cluster.call_signed_in(view.active, "POST", "sys/storage/raft/remove-peer", body, deadline)
        log("leaving", "this node is out of Raft")
        return True

    def step_down(self, view: View | None) -> bool:
        """Gives up leadership if another live voter can take it. Returns False if this node became leader too recently.

        A standby must not send the call: Vault would forward it, and the leader would step down.
        """
        if view and view.leader == self.id:
            if get_age(view.since, time.time()) < (MIN_LEADER_AGE + TURN_LENGTH * len(view.voters)) / PACE:
                log("leaving", "this node keeps a lead that has just come to it")
                return False
            if view.voters & view.alive - {self.id}:
                log("leaving", "this node hands over the lead")
                self.cluster.call_signed_in(self.address, "PUT", "sys/step-down")
        return True

    def complete_launch_hook(self) -> None:
        """Completes the launch hook. Only then does the group terminate the instance that this one replaces."""
        self.launched_at = self.launched_at or time.monotonic()
        is_overdue = time.monotonic() - self.launched_at > MAX_LAUNCH_HOLD / PACE
        self.completed_launch_hook = is_overdue or self.group.complete_hook(self.settings["joinHook"])

    def advance_upgrade(self, view: View) -> None:
        """Protects the active node during a rolling upgrade, and requests its replacement once that is due."""
        leads = view.leader == self.id
        if leads is not self.is_protected:
            self.group.set_protection(leads)
            self.is_protected = leads
        instances = self.group.list_instances()
        newer = find_newer(instances, self.id)
        self.has_newer_led = self.has_newer_led or view.leader in newer
        others = frozenset(instances) - {self.id}
        due = is_replacement_due(others, newer, view.voters & view.alive, self.has_newer_led)
        if leads and due and not self.reported_outdated:
            log("release", "this active node is of an older release, and is to be replaced now")
            self.group.request_replacement()
            self.reported_outdated = True

    def check_membership(self) -> None:
        """Checks Raft membership: completes the launch hook, reports a lost node, and advances an upgrade."""
        if self.has_left:
            return
        server = self.cluster.read_server_state()
        try:
            view = self.cluster.read_view()
        except Failure:
            # If nodes cannot sign in, an unsealed server is the only available sign that this node has joined.
            if server == "open" and not self.completed_launch_hook:
                self.complete_launch_hook()
            raise
        self.has_joined = self.has_joined or (view is not None and self.id in view.members)
        self.absences = self.absences + 1 if is_lost(server, self.has_joined, view, self.id) else 0
        if self.absences >= LOST_AFTER_CHECKS and not self.reported_lost:
            log("members", "Raft has removed this node, which cannot come back: it is to be replaced")
            # Report first: if the agent restarted after stopping the server, it could not tell that the node is lost.
            self.group.request_replacement()
            self.reported_lost = True
            self.stop_server()
        votes = view is not None and self.id in view.voters & view.alive
        # The group changes the protection only of an instance that is in service.
        may_be_in_service = self.launched_at and not self.noticed_at
        if not self.completed_launch_hook:
            # Accept an uninitialised server only in a new cluster. Elsewhere, that state means that it has not joined.
            if votes or server == "uninitialised" and (self.settings["nodes"] == 1 or self.cluster.is_new()):
                self.complete_launch_hook()
        if may_be_in_service and view and votes and self.settings["rolling"]:
            self.advance_upgrade(view)

    def stop_server(self) -> None:
        """Stops the server, once. Outside Raft, it would keep serving reads from stale data."""
        if not self.stopped_server:
            self.stopped_server = True
            log("server", OUT_OF_RAFT)
            self.systemctl("stop")

    def systemctl(self, verb: str) -> None:
        program = os.environ.get("PORTCULLIS_SYSTEMCTL", "systemctl")
        subprocess.run([program, verb, self.settings["product"] + ".service"], check=True, timeout=60)

    def renew_tls(self) -> None:
        """Installs the TLS files from the secret, and reloads the server if it serves another certificate or chain."""
        texts = fetch_files(self.aws, self.settings["tlsSecretArn"])
        install_files(texts, self.settings["serverName"])
        pem = re.search("-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----", texts["certificate.pem"], re.S)
        leaf = ssl.PEM_cert_to_DER_cert(pem[0]) if pem else b""
        served = self.read_served_certificate()
        if not served or (served == leaf and self.loaded_chain == texts["certificate.pem"]):
            return
        self.systemctl("reload")
        self.loaded_chain = texts["certificate.pem"]
        for _ in range(50):
            if self.read_served_certificate() == leaf:
                log("tls", "the server serves certificate " + hashlib.sha256(leaf).hexdigest())
                return
            time.sleep(0.2)
        raise Failure("the server was told to reload, and still serves another certificate")

    def read_served_certificate(self) -> bytes:
        """Returns the certificate that the server presents, unverified, or b"" if the server does not respond."""
        unverified = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        unverified.check_hostname, unverified.verify_mode = False, ssl.CERT_NONE
        try:
            with unverified.wrap_socket(socket.create_connection((self.address, API_PORT), SOCKET_TIMEOUT)) as tls:
                return tls.getpeercert(True) or b""
        except OSError:
            return b""

    def report_server(self) -> None:
        text = describe_server(self.cluster, self.aws, self.settings)
        # A removed OpenBao still answers like a standby.
        log("server", OUT_OF_RAFT if self.stopped_server or self.absences else text)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--settings", default="/etc/portcullis/node.json")
    parser.add_argument("command", choices=["fetch-tls", "run"])
    arguments = parser.parse_args()
    with open(arguments.settings) as file:
        settings = json.load(file)
    if arguments.command == "fetch-tls":
        try:
            texts = fetch_files(Aws(settings["region"]), settings["tlsSecretArn"])
            return install_files(texts, settings["serverName"])
        except CALL_ERRORS as error:
            sys.exit(f"portcullis-agent: {type(error).__name__}: {error}")
    node = retry_start("start", lambda: Node(settings))
    loops = [
        ("members", MEMBERSHIP_INTERVAL, node.check_membership),
        ("tls", RENEWAL_INTERVAL, node.renew_tls),
        ("server", REPORT_INTERVAL, node.report_server),
        ("metrics", METRICS_INTERVAL, Metrics(node.aws, node.cluster, settings).publish),
    ]
    for loop in loops:
        threading.Thread(target=repeat, args=loop, daemon=True).start()
    repeat("notices", NOTICE_INTERVAL, node.handle_notices)


if __name__ == "__main__":
    main()
