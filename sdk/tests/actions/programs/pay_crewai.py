"""A method of a tool class."""

from os import environ

import httpx
import signalbox.crewai
from crewai import LLM, Agent, Crew, Task
from crewai.tools import BaseTool

model = LLM(model="gpt-4o", **signalbox.crewai.model())


class Pay(BaseTool):
    name: str = "pay"
    description: str = "Pays for an order."

    @signalbox.action(name="pay", approvers=["role:admin"], lease=int(environ["LEASE"]))
    def _run(self, order: str, amount: int) -> str:
        return httpx.post(environ["BANK_URL"], json={"order": order, "amount": amount}, timeout=600).text


async def main() -> None:
    agent = Agent(role="Cashier", goal="Settle orders", backstory="Careful", llm=model, tools=[Pay()])
    task = Task(description=environ["TASK"], expected_output="What was done", agent=agent)
    async with signalbox.job(environ["JOB"]):
        print(await Crew(agents=[agent], tasks=[task]).kickoff_async())
