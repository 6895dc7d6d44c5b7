from langchain.agents import create_agent
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.types import Command
from person import NAME, TASK, approve
from signalbox import job
from signalbox.langgraph import tools

with job(NAME) as it:
    agent = create_agent(ChatOpenAI(model="gpt-4o", **it.model), tools(it, interrupt=True), checkpointer=InMemorySaver())
    thread = {"configurable": {"thread_id": NAME}}
    approve(agent.invoke({"messages": TASK}, thread)["__interrupt__"][0].value["approval"])
    assert "settled" in agent.invoke(Command(resume=True), thread)["messages"][-1].text
