"""A stub for the tutorials: a fake model and a fake shop, on loopback.

The model is not a language model. It follows the three fixed rules in `reply`.
It answers to every model name except "offline", which shows how fallbacks work.
The shop ignores idempotency keys, so a repeated refund shows up in GET /stats.
"""

import json
import os
import re
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

stats: dict[str, Any] = {"modelCalls": 0, "refunds": []}


def reply(request: dict[str, Any]) -> dict[str, Any]:
    """Reports a tool result, calls the tool `refund` if asked to, or repeats the last message."""
    last = request["messages"][-1]
    if last["role"] == "tool":
        return {"role": "assistant", "content": f"[stub] The tool returned {last['content']}"}
    order = re.search(r"Refund order (\d+)", str(last["content"]))
    if order and any(tool["function"]["name"] == "refund" for tool in request.get("tools", [])):
        function = {"name": "refund", "arguments": json.dumps({"order": order[1]})}
        return {"role": "assistant", "content": None, "tool_calls": [{"id": "call_1", "type": "function", "function": function}]}
    return {"role": "assistant", "content": f"[stub] You said: {last['content']}"}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/stats":
            self.respond(json.dumps(stats))
        elif self.path == "/v1/models":
            self.respond(json.dumps({"data": [{"id": "demo"}]}))
        elif order := re.fullmatch(r"/orders/(\d+)", self.path):
            self.respond(json.dumps({"order": order[1], "amount": 250}))
        else:
            self.send_error(404)

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/refunds":
            stats["refunds"].append(request["order"])
            self.respond(json.dumps({"refunded": request["order"]}))
        elif self.path == "/v1/chat/completions" and request["model"] != "offline":
            stats["modelCalls"] += 1
            self.complete(request)
        else:
            self.send_error(404)

    def complete(self, request: dict[str, Any]) -> None:
        message = reply(request)
        choice = {"index": 0, "finish_reason": "tool_calls" if "tool_calls" in message else "stop"}
        usage = {"prompt_tokens": 10, "completion_tokens": 5, "total_tokens": 15}
        body = {"id": f"stub-{stats['modelCalls']}", "created": 0, "model": request["model"], "usage": usage}
        if request.get("stream"):
            for index, call in enumerate(message.get("tool_calls", [])):
                call["index"] = index
            chunk = {**body, "object": "chat.completion.chunk", "choices": [{**choice, "delta": message}]}
            self.respond(f"data: {json.dumps(chunk)}\n\ndata: [DONE]\n\n", "text/event-stream")
        else:
            self.respond(json.dumps({**body, "object": "chat.completion", "choices": [{**choice, "message": message}]}))

    def respond(self, text: str, content_type: str = "application/json") -> None:
        data = f"{text}\n".encode()
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, format: str, *args: Any) -> None:
        """Keeps the terminal quiet, because the tutorials run the stub in the background."""


if __name__ == "__main__":
    HTTPServer(("127.0.0.1", int(os.environ.get("STUB_PORT", "7431"))), Handler).serve_forever()
