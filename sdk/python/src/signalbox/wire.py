"""The HTTP transport, which retries requests while the gateway is unavailable."""

import os
import time
import uuid
from typing import Any
from urllib.parse import quote

import httpx


class SignalboxError(Exception):
    """An error response from the gateway. `problem` is an RFC 9457 problem document or a JSON-RPC error."""

    def __init__(self, status: int, problem: dict[str, Any]) -> None:
        super().__init__(problem.get("detail") or problem.get("message") or str(problem))
        self.status = status
        self.problem = problem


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


class Wire:
    """Sends requests to a gateway.

    `url` and `key` default to SIGNALBOX_URL and SIGNALBOX_KEY. `patience` is the number of seconds
    for which a request is retried while the gateway is unavailable.
    """

    def __init__(self, url: str | None = None, key: str | None = None, patience: float = 60) -> None:
        self.url = (url or os.environ.get("SIGNALBOX_URL", "http://127.0.0.1:7420")).rstrip("/")
        self.key = key or os.environ["SIGNALBOX_KEY"]
        self.patience = patience
        self.http = httpx.Client(base_url=self.url, headers={"Authorization": f"Bearer {self.key}"}, timeout=httpx.Timeout(120, connect=5))

    def request(
        self, method: str, path: str, body: Any = None, query: dict[str, Any] | None = None, headers: dict[str, str] | None = None
    ) -> Any:
        """Sends a request. A retried POST takes effect only once.

        A text or bytes body is sent unchanged, as YAML unless `headers` sets another content type.
        """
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
