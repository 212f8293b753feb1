"""Runs the agent's endless loops, and logs what they report. In tests, PORTCULLIS_PACE divides the delays."""
from __future__ import annotations

import os
import sys
import threading
import time
from typing import Callable, TypeVar

PACE = float(os.environ.get("PORTCULLIS_PACE", "1"))
# EC2 keeps only the console's last 64 KB, so a topic gets this many lines there in this many seconds.
CONSOLE_LINES, CONSOLE_PERIOD = 12, 600
# systemd's prefix for the level "debug", which the journal does not forward to the console.
JOURNAL_ONLY = "<7>"
RECOVERED = "the last error has ended"
START_PAUSE = 5
Result = TypeVar("Result")

lock = threading.Lock()
# By topic: the last message, the last one on the console, and when the console got its recent lines.
last_messages: dict[str, str] = {}
console_messages: dict[str, str] = {}
console_times: dict[str, list[float]] = {}


def log(topic: str, text: str) -> None:
    """Logs the text, unless it repeats the topic's last message. It goes to the console, so it must have no secret."""
    with lock:
        is_new, now = last_messages.get(topic) != text, time.monotonic()
        last_messages[topic] = text
        times = [each for each in console_times.get(topic, []) if now - each < CONSOLE_PERIOD / PACE]
        if console_messages.get(topic) == text:
            return
        if len(times) < CONSOLE_LINES:
            console_messages[topic], console_times[topic] = text, [*times, now]
            return write_line(topic, text)
        # The console's last line is no longer true, so withdraw it.
        if console_messages.pop(topic, ""):
            write_line(topic, "this keeps changing: for some minutes, only the journal has it")
        if is_new:
            write_line(topic, text, JOURNAL_ONLY)


def write_line(topic: str, text: str, level: str = "") -> None:
    print(f"{level}portcullis-agent: {topic}: {' '.join(text.split())}", file=sys.stderr, flush=True)


def repeat(topic: str, pause: float, work: Callable[[], None]) -> None:
    """Runs `work` forever, with a pause between runs. A failure is logged, and so is its end."""
    failure = ""
    while True:
        try:
            work()
            if last_messages.get(topic) in (failure, RECOVERED):
                log(topic, RECOVERED)
        except Exception as error:
            failure = f"{type(error).__name__}: {error}"
            log(topic, failure)
        time.sleep(pause / PACE)


def retry_start(topic: str, start: Callable[[], Result]) -> Result:
    """Calls `start` until it succeeds. A program that exited instead would log the same error at every restart."""
    while True:
        try:
            return start()
        except Exception as error:
            log(topic, f"this service cannot start, and tries again: {type(error).__name__}: {error}")
        time.sleep(START_PAUSE / PACE)
