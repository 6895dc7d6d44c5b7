"""The API client: the generated operations and a resumable event stream."""

import json
import time
from collections.abc import Iterator

import httpx

from .models import HistoryEvent
from .operations import AsyncOperations, Operations
from .wire import content, lines, segment

ENDED = ("completed", "faulted", "cancelled")


class AsyncClient(AsyncOperations):
    """Provides the API operations of `Client` as coroutines."""


class Client(Operations):
    """Provides one typed method for each API operation, such as `start_run` and `decide_approval`."""

    def events(self, run: str, after: int = 0) -> Iterator[HistoryEvent]:
        """Yields each event of the run's history once, until the run ends. Reconnects if the gateway restarts."""
        last_seen = time.monotonic()
        while True:
            headers = {"Accept": "text/event-stream", "Last-Event-ID": str(after)}
            try:
                with self.http.stream("GET", f"/v1/runs/{segment(run)}/history", headers=headers) as response:
                    if response.status_code == 200:
                        for line in lines(response):
                            last_seen = time.monotonic()
                            if line.startswith("data:"):
                                event: HistoryEvent = json.loads(line.removeprefix("data:"))
                                after = event["seq"]
                                yield event
                    elif response.status_code < 500 or time.monotonic() > last_seen + self.patience:
                        content(response)
            except httpx.TransportError:
                if time.monotonic() > last_seen + self.patience:
                    raise
            if self.get_run(run)["status"] in ENDED and not self.history(run, after=after, limit=1)["items"]:
                return
            time.sleep(1)
