"""A LangGraph agent with a tool in its own process. It gets whole chat completions."""

import sys

from langchain.agents import create_agent
from langchain_openai import ChatOpenAI
from markers import MAX_TURNS, leave_marker

agent = create_agent(ChatOpenAI(model="gpt-5.5", use_responses_api=False), [leave_marker])
messages = [{"role": "user", "content": sys.argv[1]}]
for _ in range(MAX_TURNS):
    messages = agent.invoke({"messages": messages})["messages"]
    print(messages[-1].content)
    if "Finished" in messages[-1].content:
        break
    messages.append({"role": "user", "content": "Go on."})
