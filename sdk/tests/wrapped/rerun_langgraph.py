"""A node that LangGraph resumes or retries repeats no action, while the next step's equal calls are made."""

import sys

import signalbox
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, RetryPolicy, interrupt

sent: list[str] = []
outages = [ConnectionError()]


@signalbox.action(clean_failures=[ConnectionError])
def send(text: str) -> None:
    if text == "last" and outages:
        raise outages.pop()
    sent.append(text)


def asking(state: MessagesState) -> None:
    for _ in range(2):
        send("hello")
        interrupt("Go on?")


def failing(state: MessagesState) -> None:
    send("hello")
    send("last")


retry = RetryPolicy(initial_interval=0, jitter=False, retry_on=signalbox.ActionFailed)
nodes = StateGraph(MessagesState).add_node(asking).add_node(failing, retry_policy=retry)
nodes.add_edge(START, "asking").add_edge("asking", "failing")
for _ in ("first start", "restart"):
    graph = nodes.compile(InMemorySaver())
    with signalbox.job(sys.argv[1]) as job:
        for request in ({"messages": "Begin."}, Command(resume=True), Command(resume=True)):
            graph.invoke(request, {"configurable": {"thread_id": "1"}})
        job.keep_open()
    assert sent == ["hello", "hello", "hello", "last"], sent
