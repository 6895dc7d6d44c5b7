"""The HTTP API, and what no generator gives."""

import json
import time
from collections.abc import Iterator

import httpx

from .models import HistoryEvent
from .operations import Operations
from .wire import content, segment

ENDED = ("completed", "faulted", "cancelled")


class Client(Operations):
    """One typed method for each operation of the API, named after it: `start_run`, `decide_approval`."""

    def events(self, run: str, after: int = 0) -> Iterator[HistoryEvent]:
        """Each event of the run's history once, live until the run ends, across restarts of the gateway."""
        heard = time.monotonic()
        while True:
            headers = {"Accept": "text/event-stream", "Last-Event-ID": str(after)}
            try:
                with self.http.stream("GET", f"/v1/runs/{segment(run)}/history", headers=headers) as response:
                    if response.status_code == 200:
                        for line in _lines(response):
                            heard = time.monotonic()
                            if line.startswith("data:"):
                                event: HistoryEvent = json.loads(line.removeprefix("data:"))
                                after = event["seq"]
                                yield event
                    elif response.status_code < 500 or time.monotonic() > heard + self.patience:
                        content(response)
            except httpx.TransportError:
                if time.monotonic() > heard + self.patience:
                    raise
            if self.get_run(run)["status"] in ENDED and not self.history(run, after=after, limit=1)["items"]:
                return
            time.sleep(1)


def _lines(response: httpx.Response) -> Iterator[str]:
    # httpx would also break at U+2028, which JSON may hold
    rest = ""
    for text in response.iter_text():
        *whole, rest = (rest + text).split("\n")
        yield from whole
