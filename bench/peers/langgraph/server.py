"""Serves the benchmark's agents with LangGraph and its PostgreSQL checkpointer.

Usage: server.py DATABASE_URL AGENT_FILE

It starts one worker process for each core, prints `ready` with their addresses,
and runs until its standard input closes.
"""

import asyncio
import gc
import json
import multiprocessing
import os
import socket
import sys
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

import aiohttp
import uvloop
from aiohttp import web
from langchain_core.messages import AnyMessage, RemoveMessage, convert_to_openai_messages
from langchain_core.tools import BaseTool, StructuredTool, tool
from langchain_core.utils.function_calling import convert_to_openai_tool
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.postgres.aio import AsyncPostgresSaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.graph.state import CompiledStateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from psycopg import AsyncConnection
from psycopg.rows import DictRow, dict_row
from psycopg_pool import AsyncConnectionPool

DATABASE_URL, AGENT = sys.argv[1], json.loads(Path(sys.argv[2]).read_text())
CONNECTIONS_PER_WORKER = 10
INSTRUCTIONS = {"role": "system", "content": AGENT["instructions"]}


def window_start(messages: list[AnyMessage]) -> int:
    """Returns the index of the first message that the model still sees."""
    questions = [i for i, message in enumerate(messages) if message.type == "human"]
    return questions[max(0, len(questions) - 1 - AGENT["window"])]


def build_agent(http: aiohttp.ClientSession, tools: list[BaseTool]) -> StateGraph[MessagesState, None, Any]:
    offer = [convert_to_openai_tool(it) for it in tools]

    async def call_model(state: MessagesState) -> dict[str, Any]:
        start = window_start(state["messages"])
        prompt = [INSTRUCTIONS, *convert_to_openai_messages(state["messages"][start:])]
        request = {"model": "gpt-4o", "messages": prompt, "tools": offer}
        async with http.post(AGENT["modelUrl"], json=request) as response:
            reply = (await response.json())["choices"][0]["message"]
        # Old messages also leave the state, so that checkpoints do not grow.
        removals = [RemoveMessage(id=it.id) for it in state["messages"][:start] if it.id]
        return {"messages": [*removals, {"content": "", **reply}]}

    # LangGraph would send a plain function to a thread pool.
    async def route(state: MessagesState) -> str:
        return tools_condition(state["messages"])

    graph = StateGraph(MessagesState).add_node("model", call_model).add_edge(START, "model")
    graph.add_node("tools", ToolNode(tools))
    return graph.add_conditional_edges("model", route).add_edge("tools", "model")


def build_tool(http: aiohttp.ClientSession, function: dict[str, Any]) -> BaseTool:
    async def call(**arguments: str) -> str:
        async with http.post(AGENT["toolUrl"] + function["name"], json=arguments) as response:
            return await response.text()

    return StructuredTool(name=function["name"], description=function["description"], args_schema=function["parameters"], coroutine=call)


def build_agents(http: aiohttp.ClientSession, saver: AsyncPostgresSaver) -> dict[str, CompiledStateGraph[MessagesState, None, Any]]:
    tools = [build_tool(http, it["function"]) for it in AGENT["tools"]]
    # A subgraph inherits its caller's checkpointer, and begins afresh at each call.
    subagents = {"expert": build_agent(http, tools).compile()}

    @tool
    async def ask(to: str, message: str) -> str:
        """Asks another agent and returns its answer."""
        state = await subagents[to].ainvoke({"messages": [("user", message)]})
        return str(state["messages"][-1].content)

    return {
        "clerk": build_agent(http, tools).compile(checkpointer=saver),
        "asker": build_agent(http, [*tools, ask]).compile(checkpointer=saver),
    }


async def serve(ready: Connection) -> None:
    pool: AsyncConnectionPool[AsyncConnection[DictRow]] = AsyncConnectionPool(
        DATABASE_URL,
        min_size=CONNECTIONS_PER_WORKER,
        kwargs={"autocommit": True, "prepare_threshold": 0, "row_factory": dict_row},
        open=False,
    )
    async with pool, aiohttp.ClientSession() as http:
        agents = build_agents(http, AsyncPostgresSaver(pool))

        async def take_turn(request: web.Request) -> web.Response:
            state = await agents[request.match_info["agent"]].ainvoke(
                {"messages": [("user", (await request.json())["content"])]},
                {"configurable": {"thread_id": request.match_info["session"]}},
                # As in the other systems, each step is stored before the next one begins.
                durability="sync",
            )
            return web.json_response({"reply": state["messages"][-1].content})

        app = web.Application()
        app.router.add_post("/v1/agents/{agent}/sessions/{session}/messages", take_turn)
        runner = web.AppRunner(app, access_log=None)
        await runner.setup()
        listener = socket.create_server(("127.0.0.1", 0))
        await web.SockSite(runner, listener, backlog=4096).start()
        gc.freeze()
        ready.send(f"http://127.0.0.1:{listener.getsockname()[1]}")
        if parent := multiprocessing.parent_process():
            await asyncio.to_thread(parent.join)


def start_worker() -> str:
    """Returns the address of a new worker, which ends with this process."""
    address, ready = multiprocessing.Pipe(duplex=False)
    context = multiprocessing.get_context("fork")
    context.Process(target=lambda: uvloop.run(serve(ready)), daemon=True).start()
    ready.close()
    return str(address.recv())


if __name__ == "__main__":
    with PostgresSaver.from_conn_string(DATABASE_URL) as setup:
        setup.setup()
    print("ready", *[start_worker() for _ in os.sched_getaffinity(0)], flush=True)
    sys.stdin.read()
