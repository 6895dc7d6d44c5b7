"""A LangGraph agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from langchain.agents import create_agent
from langchain_mcp_adapters.client import MultiServerMCPClient
from langchain_openai import ChatOpenAI


async def main() -> None:
    server = {"transport": "streamable_http", "url": environ["TOOLS_URL"], "headers": {"Authorization": "Bearer " + environ["KEY"]}}
    model = ChatOpenAI(model="gpt-4o", base_url=environ["MODEL_URL"], api_key=environ["KEY"], streaming=True)
    agent = create_agent(model, await MultiServerMCPClient({"support": server}).get_tools())
    print((await agent.ainvoke({"messages": [("user", environ["TASK"])]}))["messages"][-1].text)


if __name__ == "__main__":
    asyncio.run(main())
