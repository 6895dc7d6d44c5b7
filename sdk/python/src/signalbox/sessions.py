"""A conversation with a hosted agent or a crew."""

import json
import time
import uuid
from collections.abc import Iterator
from typing import Any, cast

import httpx

from .client import Client
from .models import BrowserToken, Pending, SessionFeedEvent, WaitAnswer
from .wire import content, lines, segment


class Session:
    """The caller's session `name` with an agent, or with a crew if `crew` is true. `on_behalf_of` names the end user."""

    def __init__(self, agent: str, name: str, *, crew: bool = False, on_behalf_of: str | None = None, client: Client | None = None) -> None:
        self.client = client or Client()
        self._target = f"/v1/{'crews' if crew else 'agents'}/{segment(agent)}"
        self._path = f"{self._target}/sessions/{segment(name)}"
        self._end_user = {} if on_behalf_of is None else {"onBehalfOf": on_behalf_of}

    def send(self, text: str, *, message_id: str | None = None, **fields: Any) -> Pending:
        """Returns the turn's `key` and `cursor` once the session has the message. `fields` are `data`, `attachments` and `clientTools`."""
        body = {"content": text, "messageId": message_id or str(uuid.uuid4()), **fields}
        return cast(Pending, self._post(f"{self._path}/messages", body, {"async": "true"}))

    def events(self, cursor: str = "0") -> Iterator[SessionFeedEvent]:
        """Yields each event after the cursor once, without end. The cursor may be `now`. Reconnects if the gateway restarts."""
        path, query = f"{self._path}/events", {"view": "chat", **self._end_user}
        if cursor == "now":
            page = self.client.request("GET", path, query={**query, "cursor": cursor})
            yield from page["items"]
            cursor = page["nextCursor"]
        last_seen = time.monotonic()
        while True:
            headers = {"Accept": "text/event-stream", "Last-Event-ID": cursor}
            try:
                with self.client.http.stream("GET", path, params=query, headers=headers) as response:
                    if response.status_code == 200:
                        for line in lines(response):
                            if line.startswith("data:"):
                                event: SessionFeedEvent = json.loads(line.removeprefix("data:"))
                                cursor = event["id"]
                                yield event
                            last_seen = time.monotonic()
                    elif response.status_code < 500 or time.monotonic() > last_seen + self.client.patience:
                        content(response)
            except httpx.TransportError:
                if time.monotonic() > last_seen + self.client.patience:
                    raise
            time.sleep(1)

    def withdraw(self, wait_id: str) -> None:
        """Withdraws a call that waits. Raises SignalboxError if it is too late."""
        self._post(f"{self._path}/waits/{segment(wait_id)}/withdraw", {})

    def answer(self, wait_id: str, answer: WaitAnswer) -> None:
        """Answers a wait with `confirmed`, or with the `result` or `error` of a client tool."""
        self._post(f"{self._path}/waits/{segment(wait_id)}/answer", dict(answer))

    def interrupt(self) -> None:
        """Stops the turn that is working."""
        self._post(f"{self._path}/interrupt", {})

    def browser_token(self, **fields: Any) -> BrowserToken:
        """Creates a token for the end user's sessions with this agent or crew. `fields` are `expiresIn` and `data`."""
        return cast(BrowserToken, self._post(f"{self._target}/tokens", fields))

    def _post(self, path: str, body: dict[str, Any], query: dict[str, str] | None = None) -> Any:
        return self.client.request("POST", path, {**body, **self._end_user}, query)
