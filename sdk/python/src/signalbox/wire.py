"""Requests to a gateway, sent again while it is away."""

import os
import time
import uuid
from typing import Any
from urllib.parse import quote

import httpx


class SignalboxError(Exception):
    """The gateway said no. `problem` is its document (RFC 9457), or an error of JSON-RPC."""

    def __init__(self, status: int, problem: dict[str, Any]) -> None:
        super().__init__(problem.get("detail") or problem.get("message") or str(problem))
        self.status = status
        self.problem = problem


def segment(name: str) -> str:
    """A name as one segment of a path."""
    if not name.strip("."):
        raise ValueError(f"{name!r} is no name")
    return quote(name, safe="")


def content(response: httpx.Response) -> Any:
    """JSON or text; raises SignalboxError for a status other than 2xx."""
    response.read()
    is_json = response.headers.get("content-type", "").split(";")[0].endswith(("/json", "+json"))
    if not response.is_success:
        raise SignalboxError(response.status_code, response.json() if is_json else {"detail": response.text})
    return response.json() if is_json else response.text or None


class Wire:
    """`url` and `key` default to SIGNALBOX_URL and SIGNALBOX_KEY. The gateway may be away for `patience` seconds."""

    def __init__(self, url: str | None = None, key: str | None = None, patience: float = 60) -> None:
        self.url = (url or os.environ.get("SIGNALBOX_URL", "http://127.0.0.1:7420")).rstrip("/")
        self.key = key or os.environ["SIGNALBOX_KEY"]
        self.patience = patience
        self.http = httpx.Client(base_url=self.url, headers={"Authorization": f"Bearer {self.key}"}, timeout=httpx.Timeout(120, connect=5))

    def request(
        self, method: str, path: str, body: Any = None, query: dict[str, Any] | None = None, headers: dict[str, str] | None = None
    ) -> Any:
        """Text and bytes are sent as they are, as YAML unless `headers` say otherwise. A POST acts once however often it is sent."""
        raw = isinstance(body, str | bytes)
        own = httpx.Headers({"Content-Type": "application/yaml"} if raw else {})
        if method == "POST" and not path.startswith("/jobs/"):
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
