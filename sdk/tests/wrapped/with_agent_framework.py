import asyncio

from agent_framework import Agent
from agent_framework.openai import OpenAIChatClient
from person import NAME, TASK, approve
from signalbox import job
from signalbox.agent_framework import tools


async def main(it):
    agent = Agent(client=OpenAIChatClient("gpt-4o", **it.model), tools=tools(it, interrupt=True))
    approve((await agent.run(TASK)).user_input_requests[0].id)
    assert "settled" in (await agent.run(TASK)).text


with job(NAME) as it:
    asyncio.run(main(it))
