"""Starts programs in process groups of their own, and ends them with their children."""

import os
import signal
import subprocess
import time
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from commands import TIME_FACTOR

TIMEOUT = 600


@contextmanager
def started(command: Sequence[str | Path], folder: Path, environment: Mapping[str, str], log: Path) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a program with only the given environment, and writes its output to the log."""
    with log.open("wb") as output:
        process = subprocess.Popen(
            command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
        )
    try:
        yield process
    finally:
        process.terminate()
        with suppress(subprocess.TimeoutExpired):
            process.wait(120 * TIME_FACTOR)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)


def await_ready(process: subprocess.Popen[bytes], url: str, log: Path) -> None:
    deadline = time.monotonic() + TIMEOUT
    while process.poll() is None and time.monotonic() < deadline:
        with suppress(OSError), urllib.request.urlopen(url, timeout=30 * TIME_FACTOR):
            return
        with suppress(subprocess.TimeoutExpired):
            process.wait(0.5)
    raise RuntimeError(f"{url} did not become ready:\n{log.read_text()[-4000:]}")
