"""An OpenAI Agents SDK agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from agents.mcp import MCPServerStreamableHttp
from openai import AsyncOpenAI

from agents import Agent, OpenAIChatCompletionsModel, RunConfig, Runner


async def main() -> None:
    server = MCPServerStreamableHttp({"url": environ["TOOLS_URL"], "headers": {"Authorization": "Bearer " + environ["KEY"]}})
    model = OpenAIChatCompletionsModel("gpt-4o", AsyncOpenAI(base_url=environ["MODEL_URL"], api_key=environ["KEY"]))
    async with server:
        agent = Agent(name="support", model=model, mcp_servers=[server])
        print((await Runner.run(agent, environ["TASK"], max_turns=40, run_config=RunConfig(tracing_disabled=True))).final_output)


if __name__ == "__main__":
    asyncio.run(main())
