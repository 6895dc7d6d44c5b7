"""Runs a program for a test."""

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from packages import HOME

TIME_FACTOR = int(os.environ.get("SIGNALBOX_TEST_TIME_FACTOR", "1"))
TIMEOUT = 600 * TIME_FACTOR
#: CI keeps this folder between runs.
TYPE_CACHES = HOME / "target/type-caches"


def check(*command: str | Path, folder: Path = HOME, environment: Mapping[str, str] | None = None) -> None:
    """Fails with the end of the program's output unless it succeeds."""
    done = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
