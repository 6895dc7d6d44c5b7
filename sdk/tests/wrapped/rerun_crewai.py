"""A task that CrewAI retries after a failed model call repeats no action, while a second kickoff makes it again."""

import sys
from typing import Any

import signalbox.crewai
from crewai import LLM, Agent, Crew, Task
from crewai.tools import tool

paid: list[str] = []
outages = [ConnectionError()]
options = signalbox.crewai.model()


class FailsOnce(type(options["interceptor"])):
    def on_inbound(self, message: Any) -> Any:
        if paid and outages:
            raise outages.pop()
        return message


@tool("pay")
@signalbox.action
def pay(order: str, amount: int) -> str:
    """Pays for an order."""
    paid.append(order)
    return "paid"


model = LLM(model="gpt-4o", **options | {"interceptor": FailsOnce(), "max_retries": 0})
agent = Agent(role="Cashier", goal="Settle orders", backstory="Careful", llm=model, tools=[pay], cache=False)
crew = Crew(agents=[agent], tasks=[Task(description=f"Pay {sys.argv[1]}.", expected_output="What was done", agent=agent)], cache=False)
with signalbox.job(sys.argv[1]):
    for count in (1, 2):
        crew.kickoff()
        assert len(paid) == count and not outages, paid
