"""A CrewAI crew. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY."""

import asyncio
from os import environ

from crewai import LLM, Agent, Crew, Task
from crewai_tools import MCPServerAdapter


async def main() -> None:
    server = {"transport": "streamable-http", "url": environ["TOOLS_URL"], "headers": {"Authorization": "Bearer " + environ["KEY"]}}
    model = LLM(model="gpt-4o", base_url=environ["MODEL_URL"], api_key=environ["KEY"])
    with MCPServerAdapter(server) as tools:
        agent = Agent(role="Support", goal="Settle returns", backstory="Careful", llm=model, tools=tools)
        task = Task(description=environ["TASK"], expected_output="What was done", agent=agent)
        print(await Crew(agents=[agent], tasks=[task]).kickoff_async())


if __name__ == "__main__":
    asyncio.run(main())
