"""Signs in with the Python SDK and calls a tool. Usage: client.py URL TOOL"""

import asyncio
import sys

from mcp import Client
from mcp.client.oauth import BrowserAuth


async def main(url, tool):
    async with Client(url, auth=BrowserAuth("Python SDK")) as client:
        print((await client.call_tool(tool, {})).content[0].text)


asyncio.run(main(*sys.argv[1:]))
