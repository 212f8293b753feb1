"""Runs the agent's endless loops, and logs what they report. In tests, PORTCULLIS_PACE divides all delays."""
from __future__ import annotations

import os
import sys
import time
from typing import Callable

PACE = float(os.environ.get("PORTCULLIS_PACE", "1"))
last_messages: dict[str, str] = {}


def log(topic: str, text: str) -> None:
    """Logs the text, unless it repeats the topic's last message. The text must not contain a secret."""
    if last_messages.get(topic) != text:
        last_messages[topic] = text
        print(f"portcullis-agent: {topic}: {text}", file=sys.stderr, flush=True)


def repeat(topic: str, pause: float, work: Callable[[], None]) -> None:
    """Runs `work` forever, with a pause between runs. A failure is logged, and the next run retries."""
    while True:
        try:
            work()
        except Exception as error:
            log(topic, f"{type(error).__name__}: {error}")
        time.sleep(pause / PACE)
