"""Durable jobs. When a job is restarted, its completed calls are replayed from the journal."""

import os
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any
from urllib.parse import unquote

from .client import Client
from .models import HistoryEvent, JobOpening
from .wire import SignalboxError, active_replay, segment


@dataclass(frozen=True)
class Tool:
    """A tool that the job can call. `parameters` is the JSON Schema of its arguments."""

    name: str
    description: str
    parameters: dict[str, Any]


@dataclass(frozen=True)
class Result:
    """The result of a tool call. If `approval` is set, the call is still waiting for that approval.

    `text` is the tool's own text, and `notes` are the gateway's remarks on the call. `for_model` has both, as the gateway sent them.
    """

    text: str
    failed: bool
    approval: str | None = None
    notes: tuple[str, ...] = ()
    edited_arguments: dict[str, Any] | None = None
    for_model: str = ""


_REPEATED = "This call was not made again. The result is that of an equal, earlier call in this job."
#: The field of `_meta` that announces each note and the start of its text, in the order in which the gateway appends them.
_NOTES = (
    ("io.signalbox/editedArguments", "An approver changed the arguments of this call to: "),
    ("io.signalbox/mayRepeat", "This call was made, and an equal call was made earlier in this job."),
    ("io.signalbox/repeated", _REPEATED),
)


def _read_result(result: dict[str, Any], approval: str | None = None) -> Result:
    meta = result.get("_meta", {})
    blocks = [part["text"] for part in result["content"] if "text" in part]
    for_model = "\n".join(blocks)
    notes: list[str] = []
    for field, start in reversed(_NOTES):
        if field in meta and blocks and blocks[-1].startswith(start) and "\n" not in blocks[-1]:
            notes.insert(0, blocks.pop())
    text = "\n".join(blocks)
    if "io.signalbox/repeated" in meta and text.startswith(_REPEATED + "\n"):
        notes.insert(0, _REPEATED)
        text = text.removeprefix(_REPEATED + "\n")
    return Result(text, result.get("isError", False), approval, tuple(notes), meta.get("io.signalbox/editedArguments"), for_model)


class Job:
    """An open job. Pass `base_url`, `key` and `headers` to a model client, and `mcp_url` and `headers` to an MCP client."""

    def __init__(
        self, client: Client, name: str, idle: int | None = None, task: str | None = None, on_behalf_of: str | None = None
    ) -> None:
        opening: JobOpening = {}
        if task is not None:
            opening["task"] = task
        if on_behalf_of is not None:
            opening["onBehalfOf"] = on_behalf_of
        opened = client.open_job(name, opening or None, idle=None if idle is None else str(idle))
        self._attach(client, name, opened["id"])

    def _attach(self, client: Client, name: str, run: str, path: str | None = None) -> None:
        replay = active_replay() if client.follows_replay else None
        self.client = client
        self.name = unquote(replay.rpartition("/")[2]) if replay else name
        self.run = run
        self._address = path or f"/jobs/{segment(name)}"
        #: The base URL for the clients of Anthropic and Google.
        self.url = replay or client.url + self._address
        self.base_url = f"{self.url}/v1"
        self.mcp_url = f"{self.url}/mcp"
        self.key = os.environ["SIGNALBOX_KEY"] if replay else client.key
        # Opening a job again starts the work again, so each opening counts as a new process.
        self.headers = {"Authorization": f"Bearer {self.key}", "Signalbox-Process": uuid.uuid4().hex}
        #: The calls that were interrupted for approval and have not been repeated yet, by approval ID.
        self.interrupted: dict[str, tuple[str, dict[str, Any]]] = {}

    @property
    def model(self) -> dict[str, Any]:
        """Keyword arguments for the OpenAI client and for clients that are built on it."""
        return {"base_url": self.base_url, "api_key": self.key, "default_headers": {"Signalbox-Process": self.headers["Signalbox-Process"]}}

    def tools(self) -> list[Tool]:
        """Lists the tools that the API key may call."""
        return [
            Tool(it["name"], it.get("description", ""), {"properties": {}, **it["inputSchema"]})
            for it in self._rpc("tools/list", {})["tools"]
        ]

    def call(self, tool: str, arguments: Mapping[str, Any], *, interrupt: bool = False, key: str | None = None) -> Result:
        """Calls a tool and waits for its result.

        With `interrupt`, returns early if the call needs approval. `key` distinguishes calls that are otherwise identical.
        """
        params = {"name": tool, "arguments": dict(arguments), "_meta": {"io.signalbox/key": key}}
        while True:
            result = self._rpc("tools/call", params, "1" if interrupt else None)
            pending = result.get("_meta", {}).get("io.signalbox/pending")
            if pending is None:
                for approval, call in list(self.interrupted.items()):
                    if call == (tool, arguments):
                        self.interrupted.pop(approval, None)
                return _read_result(result)
            if interrupt and pending.get("kind") == "approval":
                self.interrupted[pending["id"]] = (tool, dict(arguments))
                return _read_result({**result, "isError": False}, pending["id"])

    def events(self) -> Iterator[HistoryEvent]:
        """Yields the events of the job's history until the job ends."""
        return self.client.events(self.run)

    def _rpc(self, method: str, params: dict[str, Any], hold: str | None = None) -> Any:
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        reply = self.client.request("POST", f"{self._address}/mcp", body, {"hold": hold}, self.headers)
        if "error" in reply:
            raise SignalboxError(200, reply["error"])
        return reply["result"]


@contextmanager
def job(
    name: str, *, client: Client | None = None, idle: int | None = None, task: str | None = None, on_behalf_of: str | None = None
) -> Iterator[Job]:
    """Opens or resumes a job. Raises SignalboxError (409) if the job has already ended.

    The job ends when the block exits. If the block raises or leaves a call pending, the job stays open
    until it has received no requests for `idle` seconds.

    `task` is the user's request. Taint tracking then trusts it and nothing else in the job's prompts.
    `on_behalf_of` names the end user whose sessions, memory and budget the job uses.

    Under `signalbox suites replay`, `signalbox suites eval` and the pytest fixture, this joins their replay job instead, whatever the name is.
    """
    own = client or Client()
    try:
        opened = Job(own, name, idle, task, on_behalf_of)
        yield opened
        run = own.get_job(name)
        if not opened.interrupted and run["status"] == "waiting" and not run["waitingFor"]:
            own.end_job(name)
    finally:
        if client is None:
            own.close()
