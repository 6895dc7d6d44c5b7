import asyncio

from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.conditions import TextMentionTermination
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_ext.models.openai import OpenAIChatCompletionClient
from person import NAME, TASK, approve
from signalbox import job
from signalbox.autogen import approval_needed, tools


async def main(it):
    agent = AssistantAgent("shop", OpenAIChatCompletionClient(model="gpt-4o", **it.model), tools=tools(it, interrupt=True))
    team = RoundRobinGroupChat([agent], termination_condition=approval_needed(it) | TextMentionTermination("settled"))
    await team.run(task=TASK)
    approve(*it.interrupted)
    assert "settled" in (await team.run()).messages[-1].to_text()


with job(NAME) as it:
    asyncio.run(main(it))
