"""Turns lines of the audit log into the messages and batches that CloudWatch Logs accepts. It does no I/O."""
from __future__ import annotations

import hashlib
import json
from typing import Any, Sequence

# The limits of PutLogEvents. An event counts as its message in UTF-8, plus EVENT_OVERHEAD.
MAX_BATCH_BYTES, MAX_BATCH_EVENTS, EVENT_OVERHEAD = 1_048_576, 10_000, 26
# AWS allows events of up to 1 MB. Smaller ones leave room for what a subscription and a SIEM wrap around them.
MAX_EVENT_BYTES = 262_144
# JSON needs up to six bytes for a character, so a part of this length always fits into an event.
PART_CHARACTERS = 40_000


def format_note(kind: str, **fields: Any) -> str:
    """Formats a message of the shipper's own. The server's entries have the types "request" and "response"."""
    return json.dumps({"type": "portcullis-" + kind, **fields}, ensure_ascii=False, separators=(",", ":"))


def measure_event(message: str) -> int:
    return len(message.encode()) + EVENT_OVERHEAD


def has_root_policy(entry: str) -> bool:
    try:
        return "root" in json.loads(entry)["auth"]["policies"]
    except (ValueError, KeyError, TypeError, RecursionError):
        return False


def has_torn_entry(lines: bytes) -> bool:
    """Returns whether a write of the server ended in the middle of an entry."""
    for line in lines.split(b"\n"):
        try:
            json.loads(line or b"{}")
        except ValueError:
            return True
        except RecursionError:
            pass
    return False


def split_entry(entry: str) -> list[str]:
    """Returns the entry itself if it fits into an event, and otherwise numbered parts whose texts add up to it."""
    if measure_event(entry) <= MAX_EVENT_BYTES:
        return [entry]
    texts = [entry[start : start + PART_CHARACTERS] for start in range(0, len(entry), PART_CHARACTERS)]
    common: dict[str, Any] = {"sha256": hashlib.sha256(entry.encode()).hexdigest(), "parts": len(texts)}
    # The alarm for root tokens looks at this field, and a large request must not escape it.
    if has_root_policy(entry):
        common["auth"] = {"policies": ["root"]}
    return [format_note("part", **common, part=number, text=text) for number, text in enumerate(texts, 1)]


def build_messages(lines: bytes) -> list[str]:
    """Returns the messages for the lines. A crash can leave a line that is neither JSON nor UTF-8: it is sent too."""
    entries = lines.decode(errors="replace").split("\n")
    return [message for entry in entries if entry for message in split_entry(entry)]


def build_batches(messages: Sequence[str]) -> list[list[str]]:
    batches: list[list[str]] = []
    room = 0
    for message in messages:
        size = measure_event(message)
        if size > room or len(batches[-1]) == MAX_BATCH_EVENTS:
            batches.append([])
            room = MAX_BATCH_BYTES
        batches[-1].append(message)
        room -= size
    return batches
