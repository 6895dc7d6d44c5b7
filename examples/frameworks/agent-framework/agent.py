"""A Microsoft Agent Framework agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from agent_framework import Agent, MCPStreamableHTTPTool
from agent_framework.openai import OpenAIChatCompletionClient


async def main() -> None:
    server = MCPStreamableHTTPTool("support", environ["TOOLS_URL"], static_headers={"Authorization": "Bearer " + environ["KEY"]})
    model = OpenAIChatCompletionClient("gpt-4o", base_url=environ["MODEL_URL"], api_key=environ["KEY"])
    async with Agent(client=model, tools=server) as agent:
        print((await agent.run(environ["TASK"])).text)


if __name__ == "__main__":
    asyncio.run(main())
