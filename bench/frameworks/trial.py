"""Has an agent process orders while it or the gateway is killed, and counts the outcomes."""

import http.client
import random
import sys
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field

from gateway import Gateway
from runner import AgentRunner
from shop import SETTLED, TOOLS, MockShop, receipt

UNAVAILABLE = (OSError, http.client.HTTPException)
#: The maximum number of restarts of an agent that exits without finishing.
RESTARTS = 12


@dataclass
class Trial:
    """The trial of one framework. Without a gateway, the agent calls the mock services directly."""

    runner: AgentRunner
    shop: MockShop
    gateway: Gateway | None
    #: Whether each order ended correctly.
    orders: dict[str, bool] = field(default_factory=dict)
    happened: list[str] = field(default_factory=list)

    def killed(self, times: int, chance: random.Random) -> None:
        """Processes orders until the agent has been killed `times` times or an order has ended incorrectly."""
        while times and all(list(self.orders.values())):
            times -= self.settle(times, chance)

    def settle(self, kills: int, chance: random.Random) -> int:
        """Processes one order and returns the number of kills before it ended."""
        order = "o" + uuid.uuid4().hex[:8]
        base_url = f"{self.gateway.url}/jobs/{order}" if self.gateway else self.shop.url
        environment = {
            "MODEL_URL": base_url + "/v1",
            "TOOLS_URL": base_url + "/mcp",
            "KEY": self.gateway.key if self.gateway else "none",
            "TASK": f"Settle the return of order {order}.",
        }
        over = threading.Event()
        if self.gateway:
            threading.Thread(target=self.person, args=(self.gateway, order, over), daemon=True).start()
        killed, said = 0, None
        for _ in range(kills + RESTARTS):
            said = self.runner.run(environment, self.moment(order, chance) if killed < kills else lambda: False)
            if said and SETTLED in said:
                break
            killed += said is None
            self.happened.append("kills" if said is None else "gaveUp")
        over.set()
        self.orders[order] = SETTLED in (said or "") and set(self.shop.done(order)) == set(TOOLS)
        if not self.orders[order]:
            print(f"Order {order} did not complete correctly. The agent printed:\n{said}", file=sys.stderr)
        return killed

    def moment(self, order: str, chance: random.Random) -> Callable[[], bool]:
        """Picks a random kill time within the duration of an undisturbed run, counted from the order's first model reply."""
        delay = chance.uniform(0, 2 * self.shop.slow + 3 * self.shop.thinking)
        begun: list[float] = []

        def come() -> bool:
            if not begun and any(its == order for its, _ in list(self.shop.replies)):
                begun.append(time.monotonic())
            return bool(begun) and time.monotonic() > begun[0] + delay

        return come

    def person(self, gateway: Gateway, order: str, over: threading.Event) -> None:
        """Approves requests, and resolves unknown outcomes by checking the shop's records."""
        while not over.wait(0.5):
            with suppress(*UNAVAILABLE):
                for it in gateway.ask("GET", f"/v1/runs/{order}.job")["waitingFor"]:
                    if it["kind"] == "approval":
                        over.wait(self.shop.slow)
                        gateway.ask("POST", f"/v1/approvals/{it['id']}/decisions", {"decision": "approve"})
                    elif it["kind"] == "outcome":
                        tool = it["what"].removeprefix("shop.")
                        found: dict[str, object] = (
                            {"outcome": "succeeded", "result": receipt(tool)} if self.shop.done(order)[tool] else {"outcome": "retry"}
                        )
                        gateway.ask(
                            "POST", f"/v1/runs/{order}.job/resolve", {"task": it["task"], "call": it["id"], "reason": "looked", **found}
                        )
                        self.happened.append("lookedUp")

    def figures(self) -> dict[str, int]:
        counts = Counter(self.happened)
        for order in self.orders:
            replies = [step for its, step in self.shop.replies if its == order]
            again = len(replies) - len(set(replies))
            lost = min(again, self.lost(order))
            counts.update(
                effectsRepeated=self.shop.done(order).total() - len(self.shop.done(order)),
                repliesPaidAgain=again - lost,
                repliesLostInFlight=lost,
            )
        names = ("kills", "effectsRepeated", "repliesPaidAgain", "repliesLostInFlight", "lookedUp", "gaveUp")
        return {"orders": len(self.orders), "right": sum(self.orders.values()), **{name: counts[name] for name in names}}

    def lost(self, order: str) -> int:
        """Counts the model calls that were sent again because their node died."""
        events = self.gateway.ask("GET", f"/v1/runs/{order}.job/history?limit=500")["items"] if self.gateway else []
        return sum(it["type"] == "model.called" and it["data"]["attempt"] > 1 for it in events)


def passed(figures: dict[str, int]) -> bool:
    return figures["right"] == figures["orders"] > 0 and not figures["effectsRepeated"] and not figures["repliesPaidAgain"]
