"""Runs gateway nodes behind one address, configured with the mock model and tools."""

import json
import os
import random
import signal
import socket
import socketserver
import subprocess
import tempfile
import threading
import urllib.request
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from packages import HOME
from shop import PARAMETERS, TOOLS, MockShop


class Gateway(socketserver.ThreadingTCPServer):
    """A load balancer that forwards each connection to a ready node."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, data: Path, nodes: int, shop: MockShop) -> None:
        super().__init__(("127.0.0.1", 0), _Proxy)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.data = data
        self.port = random.randrange(13_000, 14_990)
        self.ready = set(range(1, nodes + 1))
        self.options = ["--port", str(self.port), "--nodes", str(nodes)]
        self.environment = {**os.environ, "OPENAI_BASE_URL": shop.url + "/v1", "OPENAI_API_KEY": ""}
        self.admin = self.key = ""
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def launcher(self, *arguments: str) -> None:
        done = subprocess.run(
            [HOME / "signalbox", *arguments, "--data", self.data],
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        if done.returncode:
            raise RuntimeError(done.stdout + done.stderr)

    def ask(self, method: str, path: str, body: object = None, key: str = "") -> Any:
        """Sends a request with the key, or else as the administrator. Raises OSError for any failure."""
        headers = {"Authorization": f"Bearer {key or self.admin}", "Content-Type": "application/json"}
        request = urllib.request.Request(self.url + path, None if body is None else json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.loads(response.read() or "null")

    def kill(self, node: int, meanwhile: Iterable[Callable[[], None]] = ()) -> None:
        """Kills a node with SIGKILL and returns when it has restarted. The steps in `meanwhile` run while it is down."""
        self.ready.remove(node)
        os.kill(int((self.data / f"node-{node}.pid").read_text()), signal.SIGKILL)
        threading.Event().wait(1)
        for step in meanwhile:
            step()
        self.launcher("start", *self.options)
        self.ready.add(node)


class _Proxy(socketserver.BaseRequestHandler):
    server: Gateway

    def handle(self) -> None:
        with (
            suppress(OSError, IndexError),  # No node may be ready.
            socket.create_connection(("127.0.0.1", self.server.port + random.choice(list(self.server.ready)) - 1)) as node,
        ):
            threading.Thread(target=_copy, args=(self.request, node), daemon=True).start()
            _copy(node, self.request)


def _copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        while piece := source.recv(65_536):
            target.sendall(piece)
    with suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


@contextmanager
def running(shop: MockShop, nodes: int = 1) -> Iterator[Gateway]:
    """Starts a gateway. Its `key` may call only the shop's tools and the models."""
    with tempfile.TemporaryDirectory(prefix="signalbox-frameworks") as folder:
        Path(folder).chmod(0o711)  # the database may run as another user
        it = Gateway(Path(folder), nodes, shop)
        try:
            it.launcher("start", *it.options)
            it.admin = (it.data / "admin.key").read_text().strip()
            for name, about in TOOLS.items():
                tool = {
                    "kind": "http",
                    "description": about,
                    "risk": "write",
                    "parameters": PARAMETERS,
                    "config": {"method": "post", "url": f"{shop.url}/shop/{name}"},
                }
                it.ask("PUT", f"/v1/tools/shop.{name}", {**tool, "approvers": ["role:admin"] if name == "refund" else []})
            it.ask("PUT", "/v1/roles/shop", {"permissions": ["tool:shop.*:call", "model:*:call"]})
            it.key = it.ask("POST", "/v1/keys", {"principal": "service:shop", "roles": ["shop"]})["secret"]
            yield it
        finally:
            it.launcher("stop")
            it.shutdown()
            it.server_close()
