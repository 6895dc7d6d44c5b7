"""The HTTP transport, which retries requests while the gateway is unavailable."""

import os
import re
import time
import uuid
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

import httpx


class SignalboxError(Exception):
    """An error response from the gateway. `problem` is an RFC 9457 problem document or a JSON-RPC error."""

    def __init__(self, status: int, problem: dict[str, Any]) -> None:
        super().__init__(problem.get("detail") or problem.get("message") or str(problem))
        self.status = status
        self.problem = problem


_JOB_PATH = re.compile(r"/(?:jobs|replays)/[^/]+(/.*)?")


def active_replay() -> str | None:
    """Returns the address of the replay job that `signalbox suites replay`, `signalbox suites eval` or the pytest fixture has opened for this process."""
    return os.environ.get("SIGNALBOX_REPLAY") or None


def confirmed(response: Any) -> Any:
    """Returns the response if it confirms replay mode. An older gateway ignores the request for a replay and opens a real job."""
    confirmation = response.get("replay") if isinstance(response, dict) else None
    if not (isinstance(confirmation, dict) and isinstance(confirmation.get("of"), str)):
        detail = "The gateway did not confirm replay mode, so it would execute tools for real. Upgrade every node of the gateway."
        raise SignalboxError(409, {"code": "replay_not_confirmed", "detail": detail})
    return response


def segment(name: str) -> str:
    """Encodes a name as one URL path segment."""
    if not name.strip("."):
        raise ValueError(f"The name {name!r} is invalid. It must contain a character other than a dot.")
    return quote(name, safe="")


def content(response: httpx.Response) -> Any:
    """Returns the body as JSON or text. Raises SignalboxError for a status other than 2xx."""
    response.read()
    is_json = response.headers.get("content-type", "").split(";")[0].endswith(("/json", "+json"))
    if not response.is_success:
        raise SignalboxError(response.status_code, response.json() if is_json else {"detail": response.text})
    return response.json() if is_json else response.text or None


def lines(response: httpx.Response) -> Iterator[str]:
    """Yields the lines of a stream. httpx's iter_lines also splits at U+2028, which JSON strings may contain."""
    rest = ""
    for text in response.iter_text():
        *whole, rest = (rest + text).split("\n")
        yield from whole


class Wire:
    """Sends requests to a gateway.

    `url` and `key` default to SIGNALBOX_URL and SIGNALBOX_KEY. `patience` is the number of seconds
    for which a request is retried while the gateway is unavailable.

    While SIGNALBOX_REPLAY is set, every request that could change something goes to that replay job, whatever `url` and `key` are.
    """

    #: The client that opens and judges a replay stays outside of it.
    follows_replay = True

    def __init__(self, url: str | None = None, key: str | None = None, patience: float = 60) -> None:
        self.url = (url or os.environ.get("SIGNALBOX_URL", "http://127.0.0.1:7420")).rstrip("/")
        if self.url == active_replay():
            self.url = self.url.rsplit("/", 2)[0]
        self.key = key or os.environ["SIGNALBOX_KEY"]
        self.patience = patience
        self.http = httpx.Client(base_url=self.url, headers={"Authorization": f"Bearer {self.key}"}, timeout=httpx.Timeout(120, connect=5))

    def request(
        self, method: str, path: str, body: Any = None, query: dict[str, Any] | None = None, headers: dict[str, str] | None = None
    ) -> Any:
        """Sends a request. A retried POST takes effect only once.

        A text or bytes body is sent unchanged, as YAML unless `headers` sets another content type.
        """
        in_job = _JOB_PATH.fullmatch(path)
        is_job_itself = in_job is not None and not in_job[1]
        replay = active_replay() if self.follows_replay else None
        if replay is None or (method == "GET" and not in_job):
            response = self._send(method, path, body, query, headers)
            asks_for_replay = is_job_itself and method == "PUT" and isinstance(body, dict) and "replay" in body
            return confirmed(response) if asks_for_replay else response
        headers = {**(headers or {}), "Authorization": f"Bearer {os.environ['SIGNALBOX_KEY']}"}
        if is_job_itself:
            # The replay is already open, and its opener ends it.
            return None if method == "DELETE" else confirmed(self._send("GET", replay, None, None, headers))
        try:
            return self._send(method, replay + (in_job[1] if in_job else path), body, query, headers)
        except SignalboxError as error:
            if in_job or error.status not in (403, 404, 405):
                raise
            detail = f"{method} {path} failed in a replay, where only the job's models and tools are available: {error}"
            raise SignalboxError(error.status, {**error.problem, "detail": detail}) from error

    def _send(self, method: str, path: str, body: Any, query: dict[str, Any] | None, headers: dict[str, str] | None) -> Any:
        raw = isinstance(body, str | bytes)
        own = httpx.Headers({"Content-Type": "application/yaml"} if raw else {})
        if method == "POST" and path.startswith("/") and not _JOB_PATH.fullmatch(path):
            own["Idempotency-Key"] = str(uuid.uuid4())
        own.update(headers)
        given = {name: value for name, value in (query or {}).items() if value is not None}
        end = time.monotonic() + self.patience
        while True:
            try:
                response = self.http.request(
                    method, path, params=given, headers=own, content=body if raw else None, json=None if raw else body
                )
                if response.status_code != 503 or time.monotonic() > end:
                    return content(response)
            except httpx.TransportError:
                if time.monotonic() > end:
                    raise
            time.sleep(1)

    def close(self) -> None:
        self.http.close()
