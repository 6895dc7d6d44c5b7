"""A Linux network namespace that has only loopback, so that no client can reach a hosted service."""

import ctypes
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

CLONE_NEWNET = 0x40000000
OWN_NAMESPACE = "/proc/thread-self/ns/net"


def _call(function: str, *arguments: int) -> None:
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments, CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


class LoopbackNetwork:
    """Moves the calling thread into a new namespace. The threads and processes that it then starts are there too."""

    def __init__(self) -> None:
        self._outer = os.open(OWN_NAMESPACE, os.O_RDONLY)
        _call("unshare")
        try:
            self._inner = os.open(OWN_NAMESPACE, os.O_RDONLY)
            if subprocess.run(["ip", "link", "set", "lo", "up"], check=False, timeout=60).returncode:
                raise PermissionError("ip cannot bring up the loopback interface without CAP_NET_ADMIN.")
            assert not subprocess.run(["ip", "route"], check=True, capture_output=True, timeout=60).stdout
        except BaseException:
            self.leave()
            raise

    def leave(self) -> None:
        _call("setns", self._outer)

    @contextmanager
    def suspended(self) -> Iterator[None]:
        """Gives the calling thread its former network for a while, to install programs."""
        self.leave()
        try:
            yield
        finally:
            _call("setns", self._inner)
