"""Mock services on loopback: a scripted model in OpenAI's format, and three shop tools over HTTP and MCP.

The shop ignores idempotency keys, so every request takes effect.
"""

import json
import re
import threading
import time
import uuid
from collections import Counter
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

TOOLS = {"note": "Notes the return", "collect": "Books a courier; slow", "refund": "Pays back; needs a person"}
PARAMETERS = {"type": "object", "properties": {"order": {"type": "string"}}, "required": ["order"]}
SETTLED = "The return is settled."
USAGE = {"prompt_tokens": 90, "completion_tokens": 10, "total_tokens": 100}


def receipt(tool: str) -> dict[str, str]:
    return {"receipt": f"{tool}-done"}


class MockShop(ThreadingHTTPServer):
    """Serves the model and the shop. `slow` is the delay of slow tools and `thinking` that of the model, in seconds."""

    request_queue_size = 128

    def __init__(self, slow: float = 0, thinking: float = 0) -> None:
        super().__init__(("127.0.0.1", 0), _Requests)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.slow = slow
        self.thinking = thinking
        #: The order and tool of each executed call.
        self.effects: list[tuple[str, str]] = []
        #: The order and the agent's progress at each model reply.
        self.replies: list[tuple[str, tuple[object, ...]]] = []
        self.last: dict[str, Any] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def done(self, order: str) -> Counter[str]:
        return Counter(tool for its, tool in list(self.effects) if its == order)

    def act(self, tool: str, order: str) -> dict[str, str]:
        self.effects.append((order, tool))
        time.sleep(self.slow if tool == "collect" else 0)
        return receipt(tool)

    def think(self, request: dict[str, Any]) -> dict[str, Any]:
        """Requests note and collect together and then refund, repeating each until it sees the receipt."""
        self.last = request
        order = re.search(r"order (\w+)", json.dumps(request["messages"]))
        if not order or not request.get("tools"):
            return {"role": "assistant", "content": '{"aspect": "green"}' if "response_format" in request else "Line is clear."}
        results = [json.dumps(it["content"]) for it in request["messages"] if it["role"] == "tool"]
        missing = [it for it in TOOLS if not any(f"{it}-done" in result for result in results)]
        waited = next((i for i, it in enumerate(reversed(results)) if "-done" in it), len(results))
        failures = [it for it in results if "-done" not in it and "Not done yet" not in it]
        self.replies.append((order[1], (*missing, waited, *failures)))
        time.sleep(self.thinking)
        names = {
            tool: it["function"]["name"]
            for it in request["tools"]
            for tool in TOOLS
            if TOOLS[tool] in it["function"].get("description", "")
        }
        calls = [
            {
                "id": f"call_{uuid.uuid4().hex}",
                "type": "function",
                "function": {"name": names[it], "arguments": json.dumps({"order": order[1]})},
            }
            for it in missing[:-1] or missing
        ]
        return {"role": "assistant", "content": None, "tool_calls": calls} if calls else {"role": "assistant", "content": SETTLED}


class _Requests(BaseHTTPRequestHandler):
    server: MockShop

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def do_GET(self) -> None:
        self.send({}, 405)

    def do_POST(self) -> None:
        with suppress(ConnectionError, json.JSONDecodeError):  # The caller was killed.
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            match self.path.split("/")[1:]:
                case ["v1", "chat", "completions"]:
                    self.chat(request)
                case ["v1", "embeddings"]:
                    texts = request["input"] if isinstance(request["input"], list) else [request["input"]]
                    self.send(
                        {
                            "data": [{"object": "embedding", "index": i, "embedding": [0.5, len(it)]} for i, it in enumerate(texts)],
                            "usage": USAGE,
                        }
                    )
                case ["v1", *_]:
                    self.send({"error": {"message": "The mock model has no such endpoint."}}, 404)
                case ["shop", tool]:
                    self.send(self.server.act(tool, request["order"]))
                case _ if "id" in request:
                    self.send({"jsonrpc": "2.0", "id": request["id"], **self.mcp(request["method"], request.get("params", {}))})
                case _:
                    self.send("", 202)

    def chat(self, request: dict[str, Any]) -> None:
        message = self.server.think(request)
        head = {"id": f"chatcmpl-{uuid.uuid4().hex}", "created": int(time.time()), "model": "gpt-4o-2024-08-06"}
        choice = {"index": 0, "finish_reason": "tool_calls" if "tool_calls" in message else "stop"}
        if not request.get("stream"):
            self.send({**head, "object": "chat.completion", "choices": [{**choice, "message": message}], "usage": USAGE})
            return
        deltas: list[dict[str, Any]] = [{"role": "assistant"}, *({"content": it} for it in re.findall(r"\S+ ?", message["content"] or ""))]
        deltas += [{"tool_calls": [{"index": i, **it}]} for i, it in enumerate(message.get("tool_calls", []))]
        chunks: list[dict[str, Any]] = [{"choices": [{"index": 0, "delta": it}]} for it in deltas]
        chunks += [{"choices": [{**choice, "delta": {}}]}, {"choices": [], "usage": USAGE}]
        self.send(
            "".join(f"data: {json.dumps({**head, 'object': 'chat.completion.chunk', **it})}\n\n" for it in chunks) + "data: [DONE]\n\n"
        )

    def mcp(self, method: str, params: dict[str, Any]) -> dict[str, Any]:
        match method:
            case "initialize":
                return {
                    "result": {
                        "protocolVersion": "2025-06-18",
                        "capabilities": {"tools": {}},
                        "serverInfo": {"name": "shop", "version": "1"},
                    }
                }
            case "ping":
                return {"result": {}}
            case "tools/list":
                return {
                    "result": {"tools": [{"name": name, "description": about, "inputSchema": PARAMETERS} for name, about in TOOLS.items()]}
                }
            case "tools/call":
                time.sleep(self.server.slow if params["name"] == "refund" else 0)  # Simulates an approval for each call.
                return {
                    "result": {
                        "content": [{"type": "text", "text": json.dumps(self.server.act(params["name"], params["arguments"]["order"]))}]
                    }
                }
        return {"error": {"code": -32601, "message": "no such method"}}

    def send(self, body: object, status: int = 200) -> None:
        text = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/event-stream" if isinstance(body, str) else "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text)
