import asyncio

from crewai import LLM, Agent, Crew, Task
from crewai.flow import Flow, listen, start
from person import NAME, TASK, approve
from signalbox import job
from signalbox.crewai import pausing, tools


def settle():
    agent = Agent(
        role="Support", goal="Settle returns", backstory="Careful", llm=LLM(model="gpt-4o", **it.model), tools=tools(it, interrupt=True)
    )
    return Crew(agents=[agent], tasks=[Task(description=TASK, expected_output="What was done", agent=agent)]).kickoff().raw


class Returns(Flow):
    @start()
    def first(self):
        with pausing(self, "first"):
            settle()

    @listen(first)
    async def then(self):
        return await asyncio.to_thread(settle)


with job(NAME) as it:
    paused = Returns().kickoff()
    approve(paused.callback_info["approval"])
    assert "settled" in Returns.from_pending(paused.context.flow_id).resume("decided")
