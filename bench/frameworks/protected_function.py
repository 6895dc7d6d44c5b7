"""The caller of `bench model --workloads function`. For the given seconds, it prints the nanoseconds that protection adds to each call."""

import sys
import time
import uuid
from collections.abc import Callable

import signalbox

CALLS_PER_JOB = 10
paid: list[str] = []


def refund(order: str, cents: int) -> str:
    paid.append(order)
    return f"Paid {cents} cents for {order}."


def nanoseconds(function: Callable[[str, int], str]) -> int:
    order = uuid.uuid4().hex
    began = time.perf_counter_ns()
    receipt = function(order, 1250)
    took = time.perf_counter_ns() - began
    if paid != [order] or order not in receipt:
        raise RuntimeError(f"The refund of {order} paid {paid} and returned {receipt!r}.")
    paid.clear()
    return took


def main() -> None:
    protected = signalbox.action(refund)
    end = time.monotonic() + int(sys.argv[1])
    while time.monotonic() < end:
        with signalbox.job(uuid.uuid4().hex):
            for _ in range(CALLS_PER_JOB):
                print(nanoseconds(protected) - nanoseconds(refund))


if __name__ == "__main__":
    main()
