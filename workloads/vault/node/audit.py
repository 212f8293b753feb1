"""Sends a node's audit log to its stream in CloudWatch Logs. portcullis-audit.service runs it (docs/adr/0047).

    audit.py <the node's settings file>

The server only writes a file, so nothing that happens here can make it wait. On SIGTERM, the shipper sends what is left.
"""
from __future__ import annotations

import json
import os
import shutil
import signal
import sys
import time
from typing import Any, Mapping, Sequence

from audit_backlog import CHUNK_BYTES, Backlog, Position
from audit_events import build_batches, build_messages, format_note, has_torn_entry
from aws import Aws, Failure
from loops import PACE, log, retry_start

# Seconds between looks at the log, and at most between attempts during an outage.
PAUSE, MAX_PAUSE = 1, 10
# Seconds between heartbeats. The alarm for undelivered entries counts them.
HEARTBEAT = 60
# Seconds for which a stopping shipper keeps trying. The unit's TimeoutStopSec must be longer.
STOP_TIMEOUT = 60
# The share of the disk that unsent entries must leave free for Raft's data.
DISK_RESERVE = 0.2
# The same while sending works, but the server writes faster. It is lower, so that catching up after an outage loses nothing.
LAGGING_RESERVE = 0.1


class Stream:
    """This instance's log stream, which is created when it is first missed."""

    def __init__(self, region: str, group: str) -> None:
        self.aws, self.group, self.name = Aws(region), group, ""

    def call(self, action: str, **parameters: Any) -> Any:
        self.name = self.name or self.aws.read_metadata("instance-id")
        names = {"logGroupName": self.group, "logStreamName": self.name}
        return self.aws.call_json("logs", "Logs_20140328." + action, {**names, **parameters})

    def append(self, messages: Sequence[str]) -> None:
        """Sends one batch. Events get the time of sending, so they are in order, and never too old for an alarm."""
        now = int(time.time() * 1000)
        events = [{"timestamp": now, "message": message} for message in messages]
        try:
            response = self.call("PutLogEvents", logEvents=events)
        except Failure as error:
            if error.code != "ResourceNotFoundException":
                raise
            self.call("CreateLogStream")
            response = self.call("PutLogEvents", logEvents=events)
        # The events share their time, so if one is rejected, all are.
        if response.get("rejectedLogEventsInfo"):
            raise Failure("CloudWatch Logs rejected the time of the events: check this node's clock")


class Shipper:
    def __init__(self, audit: Mapping[str, str], region: str) -> None:
        self.stream, self.backlog = Stream(region, audit["logGroup"]), Backlog(audit["file"])
        # The batches that are left of the last chunk, and the position after that chunk.
        self.batches: list[list[str]] = []
        self.end = Position()
        self.last_heartbeat = 0
        # Why the server cannot write the log, and when that was last reported.
        self.write_problem, self.reported_at = "", 0.0
        self.stop_by: float | None = None

    def send_chunk(self) -> bool:
        """Sends the next lines, and returns whether more may be waiting."""
        is_behind = bool(self.batches)
        if not self.batches:
            lines, self.end = self.backlog.read()
            if has_torn_entry(lines):
                self.backlog.record_loss(reason="an entry was only written in part")
            self.batches, is_behind = build_batches(build_messages(lines)), len(lines) >= CHUNK_BYTES
        while self.batches:
            self.stream.append(self.batches[0])
            del self.batches[0]
        if self.end != self.backlog.position:
            self.backlog.advance(self.end)
        return is_behind

    def report_write_problem(self) -> None:
        """Records a loss when the server can no longer write the log, once a minute after that, and at the end."""
        problem, now = self.backlog.find_write_problem(), time.time()
        if problem != self.write_problem or (problem and abs(now - self.reported_at) > HEARTBEAT / PACE):
            self.backlog.record_loss(reason=problem or self.write_problem)
            self.backlog.save()
            self.write_problem, self.reported_at = problem, now

    def send_losses(self) -> None:
        while self.backlog.losses:
            self.stream.append([format_note("loss", **self.backlog.losses[0])])
            del self.backlog.losses[0]
            self.backlog.save()

    def send_backlog(self) -> None:
        """Sends the losses and the entries, and then, having caught up, a heartbeat if one is due."""
        self.report_write_problem()
        self.send_losses()
        while self.send_chunk():
            self.free_disk(LAGGING_RESERVE)
            self.send_losses()
        interval = int(time.time() * PACE // HEARTBEAT)
        if interval != self.last_heartbeat:
            self.stream.append([format_note("heartbeat")])
            self.last_heartbeat = interval

    def free_disk(self, reserve: float = DISK_RESERVE) -> None:
        """Gives up the oldest unsent entries while the disk is nearly full. A full disk would stop the server."""
        while True:
            disk = shutil.disk_usage(os.path.dirname(self.backlog.log_path))
            if disk.free >= disk.total * reserve or not self.backlog.discard_oldest():
                return
            self.batches = []

    def request_stop(self, *_: object) -> None:
        self.stop_by = self.stop_by or time.monotonic() + STOP_TIMEOUT / PACE

    def run(self) -> None:
        failures = 0
        while self.stop_by is None or time.monotonic() < self.stop_by:
            try:
                self.send_backlog()
                if self.stop_by is not None and self.backlog.is_empty():
                    return self.stream.append([format_note("stop")])
                failures = 0
                log("audit", "the log is being sent")
            except Exception as error:
                failures += 1
                log("audit", f"sending failed, and is tried again: {type(error).__name__}: {error}")
                try:
                    self.free_disk()
                except OSError as disk_error:
                    log("disk", f"no space could be freed: {disk_error}")
            time.sleep((PAUSE if self.stop_by else min(PAUSE + failures, MAX_PAUSE)) / PACE)
        sys.exit("portcullis-audit: stopped before the whole audit log was sent")


def main() -> None:
    with open(sys.argv[1]) as file:
        settings = json.load(file)
    shipper = retry_start("audit", lambda: Shipper(settings["audit"], settings["region"]))
    signal.signal(signal.SIGTERM, shipper.request_stop)
    shipper.run()


if __name__ == "__main__":
    main()
