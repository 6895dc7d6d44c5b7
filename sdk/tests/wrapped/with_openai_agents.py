import asyncio

from openai import AsyncOpenAI
from person import NAME, TASK, approve
from signalbox import job
from signalbox.openai_agents import tools

from agents import Agent, OpenAIResponsesModel, Runner


async def main(it):
    agent = Agent(name="shop", model=OpenAIResponsesModel("gpt-4o", AsyncOpenAI(**it.model)), tools=tools(it, interrupt=True))
    paused = await Runner.run(agent, TASK)
    approve(*it.interrupted)
    state = paused.to_state()
    state.approve(*paused.interruptions)
    assert "settled" in (await Runner.run(agent, state)).final_output


with job(NAME) as it:
    asyncio.run(main(it))
