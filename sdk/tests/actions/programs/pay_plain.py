"""An agent without a framework, which starts quickly."""

import json
from os import environ
from typing import Any

import httpx
import signalbox


@signalbox.action(approvers=["role:admin"], lease=int(environ["LEASE"]))
def pay(order: str, amount: int) -> str:
    """Pays for an order."""
    return httpx.post(environ["BANK_URL"], json={"order": order, "amount": amount}, timeout=600).text


with signalbox.job(environ["JOB"]) as job:
    messages: list[dict[str, Any]] = [{"role": "user", "content": environ["TASK"]}]
    while messages[-1]["role"] != "assistant":
        request = {"model": "gpt-4o", "messages": messages, "tools": [{"type": "function", "function": {"name": "pay"}}]}
        reply = job.client.request("POST", f"/jobs/{job.name}/v1/chat/completions", request, headers=job.headers)
        messages.append(reply["choices"][0]["message"])
        for call in messages[-1].get("tool_calls") or []:
            messages.append({"role": "tool", "tool_call_id": call["id"], "content": pay(**json.loads(call["function"]["arguments"]))})
    print(messages[-1]["content"])
