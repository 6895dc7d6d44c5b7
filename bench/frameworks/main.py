"""Kills agents of five frameworks at random times, without and with Signalbox, and then kills Signalbox nodes."""

import argparse
import json
import random
import re
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from gateway import Gateway, running
from packages import FRAMEWORKS
from runner import AgentRunner
from shop import MockShop
from trial import Trial, passed

Table = dict[str, dict[str, int]]


def agents_killed(agents: dict[str, AgentRunner], shop: MockShop, gateway: Gateway | None, kills: int, seed: int) -> Table:
    trials = {name: Trial(it, shop, gateway) for name, it in agents.items()}
    with ThreadPoolExecutor(8) as threads:
        shares = [
            threads.submit(it.killed, min(2, kills - done), random.Random(f"{seed} {name} {done}"))
            for done in range(0, kills, 2)
            for name, it in trials.items()
        ]
        for number, share in enumerate(shares, 1):
            share.result()
            if number % len(trials) == 0:
                report(f"  {100 * number // len(shares)} %")
    return {name: it.figures() for name, it in trials.items()}


def nodes_killed(agents: dict[str, AgentRunner], shop: MockShop, gateway: Gateway, kills: int, seed: int) -> Table:
    trials = {name: Trial(it, shop, gateway) for name, it in agents.items()}
    chance = random.Random(seed)
    enough = threading.Event()

    def work(trial: Trial) -> None:
        while not enough.is_set():
            trial.settle(0, chance)

    with ThreadPoolExecutor(len(trials)) as threads:
        working = threads.map(work, trials.values())
        try:
            for number in range(1, kills + 1):
                time.sleep(chance.uniform(4, 12))
                report(f"  kill {number}: node {(node := chance.randint(1, 3))}")
                gateway.kill(node)
        finally:
            enough.set()
        list(working)
    return {name: {**it.figures(), "kills": kills} for name, it in trials.items()}


def report(progress: str) -> None:
    print(progress, file=sys.stderr, flush=True)


def show(title: str, table: Table) -> None:
    heads = [re.sub("(?=[A-Z])", " ", it).lower() for it in next(iter(table.values()))]
    print(f"\n{title:<16}", *heads, sep="  ")
    for name, row in table.items():
        print(f"{name:<16}", *(f"{it:>{len(head)}}" for head, it in zip(heads, row.values(), strict=True)), sep="  ")


def main() -> int:
    parser = argparse.ArgumentParser("signalbox bench frameworks", description=__doc__)
    parser.add_argument("--quick", action="store_true", help="use 2 kills per framework instead of 20")
    parser.add_argument("--json", action="store_true", help="print the results as JSON")
    parser.add_argument("--seed", type=int, default=random.randrange(2**31))
    parser.add_argument("--parts", nargs="+", choices=(parts := ["without", "with", "nodes"]), default=parts)
    parser.add_argument("--frameworks", nargs="+", choices=FRAMEWORKS, default=FRAMEWORKS)
    options = parser.parse_args()
    kills = 2 if options.quick else 20
    report(f"Using seed {options.seed}. Installing the frameworks.")
    # The delay is longer than the gateway holds a call and shorter than the shortest client timeout.
    shop = MockShop(slow=4.3, thinking=0.5)
    agents = {name: AgentRunner(name) for name in options.frameworks}
    tables = {}
    for part in options.parts:
        report(f"Running part '{part}'.")
        if part == "without":
            tables[part] = agents_killed(agents, shop, None, kills, options.seed)
        else:
            with running(shop, 3 if part == "nodes" else 1) as gateway:
                tables[part] = (nodes_killed if part == "nodes" else agents_killed)(agents, shop, gateway, kills, options.seed)
        if not options.json:
            show(part, tables[part])
    if options.json:
        print(json.dumps(tables))
    for it in agents.values():
        it.close()
    return 0 if all(passed(row) for part, table in tables.items() if part != "without" for row in table.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
