"""A piece of work that may be begun again, and repeats nothing then."""

import os
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from .client import Client
from .models import HistoryEvent
from .wire import SignalboxError, segment

_LIFE = uuid.uuid4().hex


@dataclass(frozen=True)
class Tool:
    """`parameters` is a JSON Schema."""

    name: str
    description: str
    parameters: dict[str, Any]


@dataclass(frozen=True)
class Result:
    """What a model is to be told. With `approval`, its id, the call has not been made yet."""

    text: str
    failed: bool
    approval: str | None = None


class Job:
    """An open job. A model client takes `base_url`, `key` and `headers`; an MCP client `mcp_url` and `headers`."""

    def __init__(self, client: Client, name: str, idle: int | None = None) -> None:
        self.client = client
        self.name = name
        self.run = client.open_job(name, idle=None if idle is None else str(idle))["id"]
        self.base_url = f"{client.url}/jobs/{segment(name)}/v1"
        self.mcp_url = f"{client.url}/jobs/{segment(name)}/mcp"
        self.key = client.key
        self.headers = {"Authorization": f"Bearer {client.key}", "Signalbox-Process": f"{_LIFE}-{os.getpid()}"}
        #: approvals whose calls have not been come back for
        self.interrupted: dict[str, tuple[str, dict[str, Any]]] = {}

    @property
    def model(self) -> dict[str, Any]:
        """Keyword arguments for OpenAI's client, and for those built on it."""
        return {"base_url": self.base_url, "api_key": self.key, "default_headers": {"Signalbox-Process": self.headers["Signalbox-Process"]}}

    def tools(self) -> list[Tool]:
        """All that the key may call."""
        return [
            Tool(it["name"], it.get("description", ""), {"properties": {}, **it["inputSchema"]})
            for it in self._ask("tools/list", {})["tools"]
        ]

    def call(self, tool: str, arguments: Mapping[str, Any], *, interrupt: bool = False, key: str | None = None) -> Result:
        """Waits for the result, with `interrupt` not for a person. `key` tells apart calls that are otherwise the same."""
        params = {"name": tool, "arguments": dict(arguments), "_meta": {"io.signalbox/key": key}}
        while True:
            result = self._ask("tools/call", params, "1" if interrupt else None)
            text = "\n".join(part["text"] for part in result["content"] if "text" in part)
            pending = result.get("_meta", {}).get("io.signalbox/pending")
            if pending is None:
                for approval, call in list(self.interrupted.items()):
                    if call == (tool, arguments):
                        self.interrupted.pop(approval, None)
                return Result(text, result.get("isError", False))
            if interrupt and pending.get("kind") == "approval":
                self.interrupted[pending["id"]] = (tool, dict(arguments))
                return Result(text, False, pending["id"])

    def events(self) -> Iterator[HistoryEvent]:
        """The job's history, live until it ends."""
        return self.client.events(self.run)

    def _ask(self, method: str, params: dict[str, Any], hold: str | None = None) -> Any:
        reply = self.client.job_mcp(
            self.name, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}, hold=hold, headers=self.headers
        )
        if "error" in reply:
            raise SignalboxError(200, reply["error"])
        return reply["result"]


@contextmanager
def job(name: str, *, client: Client | None = None, idle: int | None = None) -> Iterator[Job]:
    """Opens the job or goes on in it; raises SignalboxError (409) where it has ended.

    It ends with the block, unless that raises or leaves a call open; then after `idle` seconds without requests.
    """
    own = client or Client()
    try:
        opened = Job(own, name, idle)
        yield opened
        run = own.get_job(name)
        if not opened.interrupted and run["status"] == "waiting" and not run["waitingFor"]:
            own.end_job(name)
    finally:
        if client is None:
            own.close()
