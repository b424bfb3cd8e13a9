"""Waits for conditions, with one limit for all."""

import time
from collections.abc import Callable

PATIENCE_SECONDS = 120


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"still not true after {PATIENCE_SECONDS} s: {what}")
        time.sleep(0.2)
