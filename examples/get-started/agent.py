"""A minimal tool-calling agent. It keeps no state and does not import Signalbox.

usage: agent.py JOB TASK [--crash]

With --crash, the agent kills itself with SIGKILL after its first tool call.
"""

import json
import os
import signal
import sys
import urllib.request
from typing import Any

JOB, TASK = sys.argv[1:3]
MODEL_URL = f"{os.environ['SIGNALBOX_URL']}/jobs/{JOB}/v1"
TOOLS_URL = f"{os.environ['SIGNALBOX_URL']}/jobs/{JOB}/mcp"
HEADERS = {
    "Authorization": f"Bearer {os.environ['SIGNALBOX_KEY']}",
    "Content-Type": "application/json",
    "Accept": "application/json, text/event-stream",
}


def post(url: str, body: dict[str, Any]) -> Any:
    with urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), HEADERS)) as response:
        return json.load(response)


def mcp(method: str, params: dict[str, Any]) -> Any:
    return post(TOOLS_URL, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params})["result"]


def call_tool(name: str, arguments: dict[str, Any]) -> str:
    """Repeats the request while the call is pending, for example until a person approves it."""
    while True:
        result = mcp("tools/call", {"name": name, "arguments": arguments})
        if "io.signalbox/pending" not in result.get("_meta", {}):
            return str(result["content"][0]["text"])


def main() -> None:
    tools = [
        {"type": "function", "function": {"name": tool["name"], "description": tool["description"], "parameters": tool["inputSchema"]}}
        for tool in mcp("tools/list", {})["tools"]
        if tool["name"] == "refund"
    ]
    messages = [{"role": "user", "content": TASK}]
    while True:
        request = {"model": os.environ.get("MODEL", "stub/demo"), "messages": messages, "tools": tools}
        message = post(f"{MODEL_URL}/chat/completions", request)["choices"][0]["message"]
        messages.append(message)
        if not message.get("tool_calls"):
            print("model:", message["content"])
            return
        for call in message["tool_calls"]:
            result = call_tool(call["function"]["name"], json.loads(call["function"]["arguments"]))
            print("tool:", result, flush=True)
            if "--crash" in sys.argv:
                os.kill(os.getpid(), signal.SIGKILL)
            messages.append({"role": "tool", "tool_call_id": call["id"], "content": result})


if __name__ == "__main__":
    main()
