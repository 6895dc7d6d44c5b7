"""Makes a client's job ask a model and a crew, whose member calls an MCP server, and reads the trace from Phoenix.

The ports are fixed, because test_phoenix.py gives this program a network of its own. The tree is written to target/phoenix-trace.txt.
"""

import json
import os
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import uvicorn
from gateway import Gateway, running
from mcp.server.mcpserver import MCPServer
from opentelemetry import propagate, trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from packages import HOME
from shop import MockShop

TIME_FACTOR = int(os.environ.get("SIGNALBOX_TEST_TIME_FACTOR", "1"))
PHOENIX = "http://127.0.0.1:6006"
Span = dict[str, Any]
tracer = trace.get_tracer("check")
server = MCPServer("depot", log_level="CRITICAL")


@server.tool()
def stock(item: str) -> str:
    """Counts an item. The SDK joins the trace in the request's _meta."""
    with tracer.start_as_current_span("count the shelf"):
        return f"seven {item}"


def send(url: str, body: object = None, headers: dict[str, str] | None = None) -> bytes:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"Content-Type": "application/json", **(headers or {})})
    with urllib.request.urlopen(request, timeout=90 * TIME_FACTOR) as response:
        return bytes(response.read())


def eventually(attempt: Callable[[], object], seconds: int = 60) -> None:
    deadline = time.monotonic() + seconds * TIME_FACTOR
    while time.monotonic() < deadline:
        with suppress(OSError, AssertionError):
            attempt()
            return
        time.sleep(2)
    attempt()


def work(gateway: Gateway) -> str:
    """Returns the id of the client's trace."""
    gateway.ask("PUT", "/v1/mcp-servers/depot", {"transport": "http", "url": "http://127.0.0.1:7007/mcp", "risk": "read"})
    eventually(lambda: gateway.ask("GET", "/v1/tools/depot.stock"))
    script = [{"tool": "depot.stock", "arguments": {"item": "lamps"}}, {"reply": "We have enough."}]
    gateway.ask("PUT", "/v1/agents/scout", {"model": "scripted/scout", "tools": ["depot.stock"], "script": script})
    task = {"name": "count", "member": "scout", "description": "Count the stock."}
    gateway.ask("PUT", "/v1/crews/survey", {"process": "sequential", "members": ["scout"], "tasks": [task]})
    job, key = gateway.url + "/jobs/restock", {"Authorization": f"Bearer {gateway.admin}"}
    with tracer.start_as_current_span("client") as span:
        context: dict[str, str] = {}
        propagate.inject(context)
        send(
            job + "/v1/chat/completions",
            {"model": "openai/m", "messages": [{"role": "user", "content": "Shall we restock?"}]},
            key | context,
        )
        call = {"name": "workflow.crews.survey", "arguments": {"topic": "Lamps for winter"}, "_meta": context}
        answer = send(job + "/mcp?hold=60", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}, key)
        assert b"We have enough." in answer, answer
        gateway.ask("DELETE", "/jobs/restock")
        return trace.format_trace_id(span.get_span_context().trace_id)


def read(trace_id: str) -> list[Span]:
    spans = json.loads(send(PHOENIX + "/v1/projects/default/spans?limit=1000"))["data"]
    return sorted((it for it in spans if it["context"]["trace_id"] == trace_id), key=lambda it: it["start_time"])


def paths(spans: list[Span], parent: str | None = None, above: str = "") -> Iterator[tuple[str, Span]]:
    for span in spans:
        if span.get("parent_id") == parent:
            yield above + span["name"], span
            yield from paths(spans, span["context"]["span_id"], above + span["name"] + " > ")


def verify(spans: list[Span]) -> None:
    tree = list(paths(spans))
    (HOME / "target/phoenix-trace.txt").write_text("".join(f"{path} [{it['span_kind']}] {it['attributes']}\n" for path, it in tree))
    assert len(tree) == len(spans) and all(path.startswith("client") for path, _ in tree), spans
    for place, text in [
        ("> invoke_workflow job", ""),
        ("> chat m", "Shall we restock?"),
        ("> invoke_workflow survey > invoke_agent scout > chat scout", "Lamps for winter"),
        ("> invoke_agent scout > execute_tool depot.stock", "seven lamps"),
        ("> execute_tool depot.stock", "mcp.method.name"),
        ("> execute_tool depot.stock > tools/call stock > count the shelf", ""),
    ]:
        assert any(path.endswith(place) and text in str(it["attributes"]) for path, it in tree), (place, text)


def main() -> None:
    settings = {"PHOENIX_HOST": "127.0.0.1", "PHOENIX_TELEMETRY_ENABLED": "false", "PHOENIX_ALLOW_EXTERNAL_RESOURCES": "false"}
    phoenix = subprocess.Popen([Path(sys.executable).with_name("phoenix"), "serve"], env=os.environ | settings, stdout=subprocess.DEVNULL)
    try:
        provider = TracerProvider()
        provider.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter(PHOENIX + "/v1/traces")))
        trace.set_tracer_provider(provider)
        depot = uvicorn.Server(uvicorn.Config(server.streamable_http_app(), port=7007, log_level="critical"))
        threading.Thread(target=depot.run, daemon=True).start()
        os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"] = PHOENIX
        os.environ["SIGNALBOX_START_TIMEOUT"] = "500"  # Phoenix starts at the same time.
        os.environ["SIGNALBOX_JAVA_OPTS"] = os.environ.get("SIGNALBOX_JAVA_OPTS", "") + " -Dsignalbox.telemetry.content=true"
        with running(MockShop()) as gateway:
            eventually(lambda: send(PHOENIX + "/healthz"), 300)
            trace_id = work(gateway)
            eventually(lambda: verify(read(trace_id)))
    finally:
        phoenix.kill()
        phoenix.wait()


if __name__ == "__main__":
    main()
