"""Claude Code makes the calls of one reply over MCP, and each needs approval. The model and the shop are stand-ins."""

import json
import re
import threading
from collections.abc import Iterator
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from queue import Queue

import pytest
from commands import TIME_FACTOR

from . import coding_agents
from .model_gateway import ModelGateway
from .network import LoopbackNetwork

pytestmark = pytest.mark.long

ORDERS = ["1", "2", "3", "4", "5", "6"]
TOOL = "mcp__shop__refund"


@pytest.fixture
def refunded(gateway: ModelGateway) -> Iterator[Queue[str]]:
    """Defines the tool, and gives the orders that have reached its shop."""
    orders: Queue[str] = Queue()

    class ShopHandler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            orders.put(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["order"])
            self.send_response(204)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), ShopHandler) as shop:
        threading.Thread(target=shop.serve_forever, daemon=True).start()
        config = {"method": "post", "url": f"http://127.0.0.1:{shop.server_port}", "body": "arguments"}
        tool = {"kind": "http", "description": "Refunds an order.", "risk": "write", "approvers": ["role:admin"], "config": config}
        gateway.ask("PUT", "/v1/tools/refund", tool)
        yield orders
        shop.shutdown()


def test_all_refunds_of_one_reply_reach_the_approver(
    network: LoopbackNetwork, gateway: ModelGateway, refunded: Queue[str], tmp_path: Path
) -> None:
    with network.suspended():
        coding_agents.install()
    caller = gateway.new_caller("model:anthropic/*:call", "mcp:*", "tool:refund:call")
    server = {"type": "http", "url": f"{gateway.url}/mcp", "headers": {"Authorization": f"Bearer {caller.key}"}, "alwaysLoad": True}
    plain = coding_agents.claude_code(gateway.url, caller.key, None, f"Refund the orders {' '.join(ORDERS)} with {TOOL}.")
    options = ["--mcp-config", json.dumps({"mcpServers": {"shop": server}}), "--allowedTools", TOOL]

    # With its tool search, Claude Code would not offer the tool in the first request.
    environment = {**plain.environment, "ENABLE_TOOL_SEARCH": "false"}
    output = replace(plain, command=plain.command + options, environment=environment).run(tmp_path, tmp_path)

    approvals = [gateway.ask("GET", f"/v1/approvals/{it}") for it in re.findall(r"waiting for approval (\S+-\d+)", output)]
    assert [it["arguments"]["order"] for it in approvals] == ORDERS, output
    assert sorted(it["arguments"]["order"] for it in approvals[-1]["relatedActions"]) == ORDERS[:-1]
    assert refunded.empty()
    for approval in approvals:
        gateway.ask("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": "approve"})
        assert refunded.get(timeout=60 * TIME_FACTOR) == approval["arguments"]["order"]
    assert refunded.empty()
