import os
import sys

from signalbox import Client

NAME = sys.argv[1]
TASK = f"Settle the return of order {NAME}."


def approve(approval):
    Client(key=os.environ["ADMIN_KEY"]).decide_approval(approval, {"decision": "approve"})
