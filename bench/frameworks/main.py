"""Kills agents of five frameworks at random moments, without Signalbox and with it, and then its nodes."""

import argparse
import json
import random
import re
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from desk import Desk
from gateway import Gateway, running
from lives import Lives
from packages import FRAMEWORKS
from trial import Trial, sound

Table = dict[str, dict[str, int]]


def agents_killed(agents: dict[str, Lives], desk: Desk, gateway: Gateway | None, kills: int, seed: int) -> Table:
    trials = {name: Trial(it, desk, gateway) for name, it in agents.items()}
    with ThreadPoolExecutor(8) as threads:
        shares = [
            threads.submit(it.killed, min(2, kills - done), random.Random(f"{seed} {name} {done}"))
            for done in range(0, kills, 2)
            for name, it in trials.items()
        ]
        for number, share in enumerate(shares, 1):
            share.result()
            if number % len(trials) == 0:
                say(f"  {100 * number // len(shares)} %")
    return {name: it.figures() for name, it in trials.items()}


def nodes_killed(agents: dict[str, Lives], desk: Desk, gateway: Gateway, kills: int, seed: int) -> Table:
    trials = {name: Trial(it, desk, gateway) for name, it in agents.items()}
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
                say(f"  kill {number}: node {(node := chance.randint(1, 3))}")
                gateway.kill(node)
        finally:
            enough.set()
        list(working)
    return {name: {**it.figures(), "kills": kills} for name, it in trials.items()}


def say(progress: str) -> None:
    print(progress, file=sys.stderr, flush=True)


def show(title: str, table: Table) -> None:
    heads = [re.sub("(?=[A-Z])", " ", it).lower() for it in next(iter(table.values()))]
    print(f"\n{title:<16}", *heads, sep="  ")
    for name, row in table.items():
        print(f"{name:<16}", *(f"{it:>{len(head)}}" for head, it in zip(heads, row.values(), strict=True)), sep="  ")


def main() -> int:
    parser = argparse.ArgumentParser("signalbox bench frameworks", description=__doc__)
    parser.add_argument("--quick", action="store_true", help="2 kills each instead of 20")
    parser.add_argument("--json", action="store_true")
    parser.add_argument("--seed", type=int, default=random.randrange(2**31))
    parser.add_argument("--parts", nargs="+", choices=(parts := ["without", "with", "nodes"]), default=parts)
    parser.add_argument("--frameworks", nargs="+", choices=FRAMEWORKS, default=FRAMEWORKS)
    options = parser.parse_args()
    kills = 2 if options.quick else 20
    say(f"seed {options.seed}; installing the frameworks")
    # longer than a call is held, and shorter than the least patient client waits
    desk = Desk(slow=4.3, thinking=0.5)
    agents = {name: Lives(name) for name in options.frameworks}
    tables = {}
    for part in options.parts:
        say(part)
        if part == "without":
            tables[part] = agents_killed(agents, desk, None, kills, options.seed)
        else:
            with running(desk, 3 if part == "nodes" else 1) as gateway:
                tables[part] = (nodes_killed if part == "nodes" else agents_killed)(agents, desk, gateway, kills, options.seed)
        if not options.json:
            show(part, tables[part])
    if options.json:
        print(json.dumps(tables))
    for it in agents.values():
        it.close()
    return 0 if all(sound(row) for part, table in tables.items() if part != "without" for row in table.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
