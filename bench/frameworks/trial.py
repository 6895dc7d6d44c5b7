"""Orders that an agent settles while it, or the gateway, is killed; and what came of them."""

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

from desk import SETTLED, TOOLS, Desk, receipt
from gateway import Gateway
from lives import Lives

AWAY = (OSError, http.client.HTTPException)
#: of an agent that gives up by itself
RESTARTS = 12


@dataclass
class Trial:
    """Of one framework; without a gateway it works at the desk directly."""

    lives: Lives
    desk: Desk
    gateway: Gateway | None
    #: whether each ended right
    orders: dict[str, bool] = field(default_factory=dict)
    happened: list[str] = field(default_factory=list)

    def killed(self, times: int, chance: random.Random) -> None:
        """Settles orders until the agent has been killed so often, or one has ended wrong."""
        while times and all(list(self.orders.values())):
            times -= self.settle(times, chance)

    def settle(self, kills: int, chance: random.Random) -> int:
        """One order; answers how many kills came before its end."""
        order = "o" + uuid.uuid4().hex[:8]
        door = f"{self.gateway.url}/jobs/{order}" if self.gateway else self.desk.url
        environment = {
            "MODEL_URL": door + "/v1",
            "TOOLS_URL": door + "/mcp",
            "KEY": self.gateway.key if self.gateway else "none",
            "TASK": f"Settle the return of order {order}.",
        }
        over = threading.Event()
        if self.gateway:
            threading.Thread(target=self.person, args=(self.gateway, order, over), daemon=True).start()
        killed, said = 0, None
        for _ in range(kills + RESTARTS):
            said = self.lives.live(environment, self.moment(order, chance) if killed < kills else lambda: False)
            if said and SETTLED in said:
                break
            killed += said is None
            self.happened.append("kills" if said is None else "gaveUp")
        over.set()
        self.orders[order] = SETTLED in (said or "") and set(self.desk.done(order)) == set(TOOLS)
        if not self.orders[order]:
            print(f"order {order} ended with:\n{said}", file=sys.stderr)
        return killed

    def moment(self, order: str, chance: random.Random) -> Callable[[], bool]:
        """Any within the time that an undisturbed life takes, counted from when the order's work has begun."""
        delay = chance.uniform(0, 2 * self.desk.slow + 3 * self.desk.thinking)
        begun: list[float] = []

        def come() -> bool:
            if not begun and any(its == order for its, _ in list(self.desk.replies)):
                begun.append(time.monotonic())
            return bool(begun) and time.monotonic() > begun[0] + delay

        return come

    def person(self, gateway: Gateway, order: str, over: threading.Event) -> None:
        """Approves, and looks into the shop's books where the gateway died with a call in flight."""
        while not over.wait(0.5):
            with suppress(*AWAY):
                for it in gateway.ask("GET", f"/v1/runs/{order}.job")["waitingFor"]:
                    if it["kind"] == "approval":
                        over.wait(self.desk.slow)
                        gateway.ask("POST", f"/v1/approvals/{it['id']}/decisions", {"decision": "approve"})
                    elif it["kind"] == "outcome":
                        tool = it["what"].removeprefix("shop.")
                        found: dict[str, object] = (
                            {"outcome": "succeeded", "result": receipt(tool)} if self.desk.done(order)[tool] else {"outcome": "retry"}
                        )
                        gateway.ask(
                            "POST", f"/v1/runs/{order}.job/resolve", {"task": it["task"], "call": it["id"], "reason": "looked", **found}
                        )
                        self.happened.append("lookedUp")

    def figures(self) -> dict[str, int]:
        counts = Counter(self.happened)
        for order in self.orders:
            replies = [step for its, step in self.desk.replies if its == order]
            again = len(replies) - len(set(replies))
            lost = min(again, self.lost(order))
            counts.update(
                effectsRepeated=self.desk.done(order).total() - len(self.desk.done(order)),
                repliesPaidAgain=again - lost,
                repliesLostInFlight=lost,
            )
        names = ("kills", "effectsRepeated", "repliesPaidAgain", "repliesLostInFlight", "lookedUp", "gaveUp")
        return {"orders": len(self.orders), "right": sum(self.orders.values()), **{name: counts[name] for name in names}}

    def lost(self, order: str) -> int:
        """Calls of the model that the history shows as sent again, since their node died first."""
        events = self.gateway.ask("GET", f"/v1/runs/{order}.job/history?limit=500")["items"] if self.gateway else []
        return sum(it["type"] == "model.called" and it["data"]["attempt"] > 1 for it in events)


def sound(figures: dict[str, int]) -> bool:
    return figures["right"] == figures["orders"] > 0 and not figures["effectsRepeated"] and not figures["repliesPaidAgain"]
