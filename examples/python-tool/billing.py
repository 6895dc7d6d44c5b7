"""Offers a function as a tool over MCP."""

from os import environ

from mcp.server.mcpserver import Context, MCPServer
from pydantic import BaseModel

server = MCPServer("billing")


class Receipt(BaseModel):
    order: str
    cents: int
    key: str


@server.tool()
def charge(order: str, cents: int, context: Context) -> Receipt:
    """Charges an order."""
    # Every attempt of one call has the same key. Store it with the charge.
    meta = dict(context.request_context.meta or {})
    key = str(meta["io.signalbox/idempotencyKey"])
    print("Charged order", order, flush=True)
    return Receipt(order=order, cents=cents, key=key)


if __name__ == "__main__":
    # Without sessions, a restart loses nothing and any replica can answer.
    server.run("streamable-http", host="127.0.0.1", port=int(environ.get("PORT", "8080")), stateless_http=True)
