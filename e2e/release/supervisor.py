"""Runs a command so that none of its processes outlives it, even if the caller is killed. This needs Linux."""

import ctypes
import os
import select
import signal
import subprocess
import time
import traceback
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
#: Servers get this many seconds to stop and to delete their temporary files.
GRACE = 15
POLL = 0.05
STOPPED = 255


def run(command: str, folder: Path, environment: Mapping[str, str], log: Path, seconds: float) -> int | None:
    """Returns the exit code of the shell command, or None if its time ran out.

    A forked supervisor starts the command. It inherits the caller's locks, so they are held until every process has ended.
    """
    caller_gone, caller_alive = os.pipe()
    supervisor = os.fork()
    if supervisor == 0:
        code = 1
        try:
            os.close(caller_alive)
            code = _supervise(command, folder, environment, log, seconds, caller_gone)
        except Exception:
            traceback.print_exc()
        finally:
            os._exit(code)
    os.close(caller_gone)
    try:
        os.waitid(os.P_PID, supervisor, os.WEXITED | os.WNOWAIT)
    finally:
        os.close(caller_alive)
        code = os.waitstatus_to_exitcode(os.waitpid(supervisor, 0)[1])
    return None if code == STOPPED else code


def _supervise(command: str, folder: Path, environment: Mapping[str, str], log: Path, seconds: float, caller_gone: int) -> int:
    # Signals are meant for the caller. Unlike an ignored signal, an empty handler is not passed on to the command.
    os.setsid()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: None)
    # Gateways and PostgreSQL detach from their parents. A subreaper adopts them.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0):
        raise OSError("The supervisor cannot adopt detached processes.")
    deadline = time.monotonic() + seconds
    with log.open("wb") as output:
        child = subprocess.Popen(["sh", "-c", command], cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        while time.monotonic() < deadline and not select.select([caller_gone], [], [], POLL)[0]:
            if (code := _reap().get(child.pid)) is not None:
                return code if 0 <= code < STOPPED else 1
        return STOPPED
    finally:
        _end_descendants()


def _reap() -> dict[int, int]:
    """Returns the exit codes of the children that have ended. Until then, a test would take them for running."""
    codes = {}
    with suppress(ChildProcessError):
        while (ended := os.waitpid(-1, os.WNOHANG))[0]:
            codes[ended[0]] = os.waitstatus_to_exitcode(ended[1])
    return codes


def _descendants() -> list[int]:
    children: dict[int, list[int]] = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            parent = Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split()[1]
            children.setdefault(int(parent), []).append(int(name))
    found = [os.getpid()]
    for process in found:
        found += children.pop(process, [])
    return found[1:]


def _end_descendants() -> None:
    for number, seconds in ((signal.SIGTERM, GRACE), (signal.SIGKILL, 60)):
        deadline = time.monotonic() + seconds
        signalled: set[int] = set()
        while (left := set(_descendants())) and time.monotonic() < deadline:
            for process in left - signalled:
                with suppress(ProcessLookupError, PermissionError):
                    os.kill(process, number)
            signalled |= left
            time.sleep(POLL)
            _reap()
    if left:
        raise OSError(f"These processes could not be ended: {sorted(left)}.")
