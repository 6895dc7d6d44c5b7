"""A gateway whose providers are the stand-in and llama.cpp."""

import json
import os
import tempfile
import time
import urllib.request
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from commands import TIME_FACTOR
from packages import HOME

from .processes import await_ready, started
from .stand_in.long_session import DEPLOYMENTS
from .stand_in.script import Json
from .stand_in.server import PROVIDER_KEY

# The network namespace is new, so every port is free.
PORT, LLAMA_PORT, EMBEDDER_PORT = 7600, 7603, 7604


@dataclass(frozen=True)
class Caller:
    principal: str
    key: str


@dataclass(frozen=True)
class ModelGateway:
    url: str
    admin_key: str

    def ask(self, method: str, path: str, body: Json | None = None) -> Any:
        headers = {"Authorization": f"Bearer {self.admin_key}", "Content-Type": "application/json"}
        request = urllib.request.Request(self.url + path, None if body is None else json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, timeout=120 * TIME_FACTOR) as response:
            return json.loads(response.read() or "null")

    def new_caller(self, *permissions: str) -> Caller:
        name = f"client-{uuid.uuid4().hex[:8]}"
        self.ask("PUT", f"/v1/roles/{name}", {"permissions": permissions})
        return Caller(f"service:{name}", self.ask("POST", "/v1/keys", {"principal": f"service:{name}", "roles": [name]})["secret"])

    def usage(self, caller: Caller, calls: int) -> Json:
        """Returns the caller's totals once they cover that many calls, or after a minute. The log is written in batches."""
        deadline = time.monotonic() + 60 * TIME_FACTOR
        while True:
            rows = self.ask("GET", "/v1/usage?by=key")["items"]
            totals: Json = next((it for it in rows if it["key"] == caller.principal), {"calls": 0})
            if totals["calls"] >= calls or time.monotonic() > deadline:
                return totals
            time.sleep(0.2)


def _per(unit: str, dollars: float) -> Json:
    return {"input": 0, "output": 0, "units": {unit: dollars}}


def _settings(stand_in: str) -> Json:
    provider = {"base-url": f"{stand_in}/v1", "api-key": PROVIDER_KEY}
    kinds = {"anthropic": ("anthropic", "v1"), "responses": ("openai", "v1"), "gemini": ("gemini", "v1beta/openai")}
    deployments = {
        f"{api}-{name}": {**provider, "kind": kind, "base-url": f"{stand_in}/{name}/{path}", "apis": [api]}
        for api, (kind, path) in kinds.items()
        for name in DEPLOYMENTS
    }
    price = {"input": 1, "output": 4}
    return {
        "openai": provider,
        "anthropic": provider,
        "gemini": {**provider, "base-url": f"{stand_in}/v1beta/openai", "apis": ["gemini"]},
        "bedrock": {**provider, "base-url": stand_in},
        "vertex": {**provider, "project": "stand-in"},
        "providers": {
            **deployments,
            "media": provider,
            "cohere": {**provider, "base-url": f"{stand_in}/v2"},
            "subscription": {"kind": "anthropic", "identity": "caller"},
            "chat": {**provider, "apis": ["chat"]},
            "responses": {**provider, "apis": ["responses"]},
            "llama": {"base-url": f"http://127.0.0.1:{LLAMA_PORT}/v1", "timeout": "8m"},
            "embedder": {"base-url": f"http://127.0.0.1:{EMBEDDER_PORT}/v1"},
        },
        "prices": {f"{it}/*": price for it in ("openai", "anthropic", "gemini", "chat", "responses")}
        | {f"{it}/*": {**price, "cached-input": 0.1, "cache-write": 1.25} for it in deployments}
        | {
            "media/instruct": {"input": 1, "output": 4},
            "media/moderation": {"input": 0, "output": 0},
            "media/dall-e-3": _per("image", 0.04),
            "media/tts-1": _per("character", 0.000015),
            "media/whisper-1": _per("second", 0.0001),
            "cohere/rerank": _per("search", 0.002),
        },
    }


@contextmanager
def running(stand_in: str) -> Iterator[ModelGateway]:
    """Starts the gateway without the provider keys of this machine. The variable SIGNALBOX may name another launcher."""
    inherited = ("PATH", "HOME", "JAVA_HOME", "SIGNALBOX_JAVA_OPTS")
    environment = {it: os.environ[it] for it in inherited if it in os.environ} | {"SIGNALBOX_BACKGROUND_CACHE": "off"}
    with tempfile.TemporaryDirectory(prefix="signalbox-model-clients") as name:
        folder = Path(name)
        folder.chmod(0o711)  # The database may run as another user.
        # The long tier runs clusters beside this gateway, so its first requests may take longer than the default allows.
        settings = {"http": {"ask-timeout": "20s"}, "agents": {"models": _settings(stand_in)}}
        (folder / "gateway.conf").write_text(json.dumps({"signalbox": settings}))
        options = ["--port", str(PORT), "--data", f"{folder}/data", "--config", f"{folder}/gateway.conf", "--foreground"]
        launcher, url, log = os.environ.get("SIGNALBOX", HOME / "signalbox"), f"http://127.0.0.1:{PORT}", folder / "gateway.log"
        with started([launcher, "start", *options], HOME, environment, log) as process:
            await_ready(process, f"{url}/health/ready", log)
            yield ModelGateway(url, (folder / "data/admin.key").read_text().strip())
