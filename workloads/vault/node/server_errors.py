"""Picks from the server's journal why it does not start, unseal or join.

That journal also has the audit log, and the errors of secrets engines. Neither may reach the console.
"""
from __future__ import annotations

import json
import re
import subprocess
from typing import Any, Iterator, Mapping, Sequence

JOURNAL_LINES, MAX_ERRORS, MAX_LENGTH = 200, 3, 400
# Lines in plain text: the server's own when it gives up, and those of systemd that say more than that it failed.
START_ERROR = re.compile(r"[Ee]rror |Failed to (?!start \w+\.service)|caused by: |\w+\.service: Failed (?!.*'exit-code')")
# The messages of the server's JSON log that explain each state.
LOGGED_ERRORS = {
    "sealed": re.compile("failed to unseal core|failed to (retry )?join raft"),
    "uninitialised": re.compile("failed to (get raft challenge|(retry )?join raft)|error in retry_join"),
}
# Request ids and source ports, which would make each attempt's error a new one.
VARYING = re.compile(r"(?i),? request ?id: [\w-]*|:\d+(?=->)")


def read_errors(unit: str, state: str) -> list[str]:
    """Returns the recent errors that explain a state of `Cluster.read_server_state`."""
    command = ["journalctl", "--boot", "--unit", unit, "--since=-3min", "--reverse", f"--lines={JOURNAL_LINES}"]
    try:
        output = subprocess.run([*command, "--output=json"], capture_output=True, check=True, timeout=20).stdout
        return select_errors([json.loads(line) for line in reversed(output.splitlines())], state)
    except (OSError, ValueError, subprocess.SubprocessError) as error:
        return [f"its journal cannot be read ({type(error).__name__})"]


def select_errors(entries: Sequence[Mapping[str, Any]], state: str) -> list[str]:
    """Returns the last distinct errors, sorted, so that the result is the same at any point of a retry loop."""
    errors = [VARYING.sub("", parse_error(line, state))[:MAX_LENGTH] for line in list_whole_lines(entries)]
    return sorted(list(dict.fromkeys(filter(None, reversed(errors))))[:MAX_ERRORS])


def list_whole_lines(entries: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Leaves out the pieces into which the journal cuts a long audit entry, which may begin with any text."""
    was_cut = len(entries) >= JOURNAL_LINES
    for entry in entries:
        is_cut = entry.get("_LINE_BREAK") == "line-max"
        if not was_cut and not is_cut and isinstance(entry.get("MESSAGE"), str):
            yield entry["MESSAGE"]
        was_cut = is_cut


def parse_error(line: str, state: str) -> str:
    if state not in LOGGED_ERRORS:
        return line if START_ERROR.match(line) else ""
    try:
        record = json.loads(line)
        if LOGGED_ERRORS[state].match(record["@message"]):
            return f"{record['@message']}: {record.get('error') or record['err']}"
    except (ValueError, KeyError, TypeError):
        pass
    return ""
