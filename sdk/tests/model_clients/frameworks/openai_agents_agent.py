"""An agent of the OpenAI Agents SDK with a tool in its own process. It streams responses, and chains them by their ids."""

import asyncio
import sys

from markers import MAX_TURNS, leave_marker

from agents import Agent, Runner, function_tool


async def main() -> None:
    agent = Agent(name="worker", model="gpt-5.5", tools=[function_tool(leave_marker)])
    message, previous = sys.argv[1], None
    for _ in range(MAX_TURNS):
        result = Runner.run_streamed(agent, message, previous_response_id=previous)
        async for _ in result.stream_events():
            pass
        print(result.final_output)
        if "Finished" in result.final_output:
            return
        message, previous = "Go on.", result.last_response_id


asyncio.run(main())
