"""A server with sessions on the official MCP SDK for Python, version 2 or 1. test_peers.py describes its tools."""

import asyncio
import itertools
from importlib.metadata import version

from serving import serve

if version("mcp").startswith("1"):
    from mcp.server.fastmcp import FastMCP as Server
else:
    from mcp.server.mcpserver import MCPServer as Server

server = Server("peer", log_level="CRITICAL")
calls = itertools.count(1)


@server.tool()
def count() -> str:
    """Counts its calls."""
    return str(next(calls))


@server.tool()
async def hang() -> str:
    """Never returns."""
    print("working", flush=True)
    await asyncio.Event().wait()
    return ""


serve(lambda _: server.streamable_http_app())
