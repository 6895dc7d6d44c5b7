import os
import sys

import signalbox
from pydantic_ai import Agent
from pydantic_ai.models.test import TestModel


@signalbox.action(approvers=["role:admin"], lease=10)
def refund(order: int) -> str:
    print(f"Paying back order {order}.", flush=True)
    if "--crash" in sys.argv:
        os._exit(9)
    return "refunded"


with signalbox.job(sys.argv[1]):
    print(Agent(TestModel(seed=4711), tools=[refund]).run_sync("Refund order 4711.").output)
