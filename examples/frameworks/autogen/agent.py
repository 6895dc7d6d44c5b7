"""An AutoGen agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from autogen_agentchat.agents import AssistantAgent
from autogen_ext.models.openai import OpenAIChatCompletionClient
from autogen_ext.tools.mcp import McpWorkbench, StreamableHttpServerParams


async def main() -> None:
    server = StreamableHttpServerParams(url=environ["TOOLS_URL"], headers={"Authorization": "Bearer " + environ["KEY"]})
    model = OpenAIChatCompletionClient(model="gpt-4o", base_url=environ["MODEL_URL"], api_key=environ["KEY"])
    async with McpWorkbench(server) as tools:
        agent = AssistantAgent("support", model, workbench=tools, max_tool_iterations=40)
        print((await agent.run(task=environ["TASK"])).messages[-1].to_text())


if __name__ == "__main__":
    asyncio.run(main())
