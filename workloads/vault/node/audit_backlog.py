"""Reads the audit log's files as a queue, and remembers how much of it was sent (docs/adr/0047).

logrotate renames the log to `<log>-<seconds since 1970>`, and deletes nothing. Only this module deletes, always the
oldest file, so the position always refers to the oldest file.
"""
from __future__ import annotations

import hashlib
import json
import os
import re
import time
from typing import Any, BinaryIO, NamedTuple

from loops import PACE, log

STATE_FILE = os.environ.get("STATE_DIRECTORY", "/var/lib/portcullis-audit") + "/position.json"
# How much is read at a time, plus the rest of the last line. With the events' overhead, it usually fills one batch.
CHUNK_BYTES = 900_000
# A position is recognised by the bytes before it. File names change, and inode numbers are reused.
FINGERPRINT_BYTES = 1024
# Seconds after which a line without an end counts as torn, by a crash or a full disk.
TORN_AFTER = 5
# With less space than this, the server's next entry may not fit.
MIN_FREE_BYTES = 65_536


class Position(NamedTuple):
    offset: int = 0
    fingerprint: str = ""


class Chunk(NamedTuple):
    lines: bytes
    end: Position


def list_files(log_path: str) -> list[str]:
    """Returns the paths of the log's files, oldest first."""
    folder, name = os.path.split(log_path)
    names = os.listdir(folder)
    rotated = sorted(each for each in names if re.fullmatch(re.escape(name) + r"-\d{10}", each))
    return [os.path.join(folder, each) for each in rotated + [name] * (name in names)]


def is_closed(files: list[str]) -> bool:
    """Returns whether the server has left the oldest file. It writes to a renamed file until it has reopened the log."""
    return any(os.path.getsize(path) > 0 for path in files[1:])


def find_position(file: BinaryIO, offset: int) -> Position:
    if offset == 0:
        return Position()
    start = max(0, offset - FINGERPRINT_BYTES)
    return Position(offset, hashlib.sha256(os.pread(file.fileno(), offset - start, start)).hexdigest())


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


class Backlog:
    """What was not sent yet: entries, and the `losses` of entries."""

    def __init__(self, log_path: str) -> None:
        self.log_path = log_path
        self.position = Position()
        # True from just before the oldest file is deleted, so that a restart does not take its absence for a loss.
        self.is_deleting = False
        self.losses: list[dict[str, Any]] = []
        try:
            with open(STATE_FILE) as file:
                state = json.load(file)
            self.position = Position(int(state["offset"]), state["fingerprint"])
            self.is_deleting, self.losses = state["isDeleting"], state["losses"]
        except (FileNotFoundError, ValueError, KeyError, TypeError):
            # Starting from the beginning sends entries twice, but loses none.
            pass

    def save(self) -> None:
        """Stores the state. If the disk is full, sending must go on, since that is what frees space."""
        state = {**self.position._asdict(), "isDeleting": self.is_deleting, "losses": self.losses}
        try:
            with open(STATE_FILE + ".new", "w") as file:
                json.dump(state, file)
                file.flush()
                os.fsync(file.fileno())
            os.replace(file.name, STATE_FILE)
        except OSError as error:
            log("position", f"cannot be saved, so a restart would send entries again: {error}")

    def advance(self, position: Position) -> None:
        self.position, self.is_deleting = position, False
        self.save()

    def is_empty(self) -> bool:
        """Returns whether everything was sent. It changes nothing, so that the agent can ask too."""
        files = list_files(self.log_path)
        if self.losses or not files:
            return not self.losses
        with open(files[0], "rb") as file:
            return find_position(file, os.fstat(file.fileno()).st_size) == self.position and not is_closed(files)

    def read(self) -> Chunk:
        """Returns the next lines, if any. Call `advance` once they are sent. Deletes files that were sent in full."""
        while True:
            files = list_files(self.log_path)
            if not files:
                return Chunk(b"", self.position)
            # Ask before reading: otherwise the server could add a last line between the two.
            was_closed = is_closed(files)
            with open(files[0], "rb") as file:
                if list_files(self.log_path) != files:
                    continue
                chunk = self.read_file(file, was_closed)
            if chunk.lines or not was_closed:
                return chunk
            self.delete(files[0])

    def read_file(self, file: BinaryIO, was_closed: bool) -> Chunk:
        if find_position(file, self.position.offset) != self.position:
            if not self.is_deleting:
                self.record_loss(reason="another program changed or deleted the log")
            self.advance(Position())
        file.seek(self.position.offset)
        lines = file.read(CHUNK_BYTES) + file.readline()
        if not was_closed and abs(time.time() - os.fstat(file.fileno()).st_mtime) < TORN_AFTER / PACE:
            lines = lines[: lines.rfind(b"\n") + 1]
        if lines:
            # The server does not sync its log. After a power cut, the position must not lie beyond the file's end.
            os.fsync(file.fileno())
        return Chunk(lines, find_position(file, self.position.offset + len(lines)))

    def find_write_problem(self) -> str:
        """Returns why the server cannot write the log, or "". It goes on serving, since it also logs to the journal."""
        disk = os.statvfs(os.path.dirname(self.log_path))
        if disk.f_flag & os.ST_RDONLY:
            return "the disk was read-only"
        if disk.f_bavail * disk.f_frsize < MIN_FREE_BYTES or (disk.f_files and not disk.f_favail):
            return "the disk was full"
        if self.position.offset and not list_files(self.log_path):
            return "the log was missing"
        return ""

    def discard_oldest(self) -> bool:
        """Deletes the oldest file, and records what it had left to send. Returns False if the server still uses it."""
        files = list_files(self.log_path)
        if not is_closed(files):
            return False
        with open(files[0], "rb") as file:
            status = os.fstat(file.fileno())
            sent = self.position.offset if find_position(file, self.position.offset) == self.position else 0
        if status.st_size > sent:
            until = format_time(status.st_mtime)
            self.record_loss(reason="the disk was nearly full", bytes=status.st_size - sent, until=until)
        self.delete(files[0])
        return True

    def record_loss(self, **loss: Any) -> None:
        loss.setdefault("until", format_time(time.time()))
        # A loss that goes on during an outage of the log service is sent once.
        self.losses = [each for each in self.losses if "bytes" in each or each["reason"] != loss["reason"]] + [loss]
        log("loss", json.dumps(loss))

    def delete(self, path: str) -> None:
        self.is_deleting = True
        self.save()
        os.unlink(path)
        self.advance(Position())
