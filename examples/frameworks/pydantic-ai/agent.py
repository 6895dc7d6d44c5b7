"""A Pydantic AI agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from pydantic_ai import Agent
from pydantic_ai.mcp import MCPToolset
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider


async def main() -> None:
    tools = MCPToolset(environ["TOOLS_URL"], headers={"Authorization": "Bearer " + environ["KEY"]})
    model = OpenAIChatModel("gpt-4o", provider=OpenAIProvider(base_url=environ["MODEL_URL"], api_key=environ["KEY"]))
    async with Agent(model, toolsets=[tools]) as agent:
        print((await agent.run(environ["TASK"])).output)


if __name__ == "__main__":
    asyncio.run(main())
