"""Runs a program for a test."""

import subprocess
from collections.abc import Mapping
from pathlib import Path

from packages import HOME


def check(*command: str | Path, folder: Path = HOME, environment: Mapping[str, str] | None = None) -> None:
    """Fails with the end of the program's output unless it succeeds."""
    done = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
