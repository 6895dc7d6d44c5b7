"""Imports a framework once, and runs its agent for many jobs in a few worker processes.

usage: agent_server.py FRAMEWORK SOCKET

The agents do not import Signalbox. They read MODEL_URL, TOOLS_URL, KEY and TASK, as the framework examples do.
"""

import asyncio
import gc
import importlib
import json
import os
import re
import socket
import sys
import traceback
from os import environ
from unittest.mock import patch

from agent_changes import VERSIONS, WORKERS
from mcp import ClientSession
from mcp.types import CallToolResult, TextContent

TIME_FACTOR = int(os.environ.get("SIGNALBOX_TEST_TIME_FACTOR", "1"))
#: No request uses TLS, and loading the certificates for each HTTP client would take most of a run's time.
NO_CERTIFICATES = {"SSL_CERT_FILE": "", "SSL_CERT_DIR": os.path.dirname(__file__)}


def server(**more):
    return {"url": environ["TOOLS_URL"], "headers": {"Authorization": "Bearer " + environ["KEY"]}, **more}


def endpoint():
    return {"base_url": environ["MODEL_URL"], "api_key": environ["KEY"]}


def langgraph():
    from langchain.agents import create_agent
    from langchain_mcp_adapters.client import MultiServerMCPClient
    from langchain_openai import ChatOpenAI

    async def run(change):
        model = ChatOpenAI(model="gpt-4o", streaming=True, temperature=change.temperature, **endpoint())
        tools = await MultiServerMCPClient({"returns": server(transport="streamable_http")}, handle_tool_errors=True).get_tools()
        await create_agent(model, tools, system_prompt=change.prompt).ainvoke({"messages": [("user", environ["TASK"])]})

    return run


def crewai():
    from crewai import LLM, Agent, Crew, Task
    from crewai_tools import MCPServerAdapter

    async def run(change):
        model = LLM(model="gpt-4o", temperature=change.temperature, **endpoint())
        with MCPServerAdapter(server(transport="streamable-http")) as tools:
            agent = Agent(role="Support", goal="Settle returns", backstory=change.prompt, llm=model, tools=tools)
            task = Task(description=environ["TASK"], expected_output="What was done", agent=agent)
            await Crew(agents=[agent], tasks=[task]).kickoff_async()

    return run


def openai_agents():
    from agents.mcp import MCPServerStreamableHttp
    from openai import AsyncOpenAI

    from agents import Agent, ModelSettings, OpenAIChatCompletionsModel, Runner

    async def run(change):
        model = OpenAIChatCompletionsModel("gpt-4o", AsyncOpenAI(**endpoint()))
        settings = ModelSettings(temperature=change.temperature)
        async with MCPServerStreamableHttp(server(), client_session_timeout_seconds=60 * TIME_FACTOR) as tools:
            agent = Agent(name="support", instructions=change.prompt, model=model, model_settings=settings, mcp_servers=[tools])
            await Runner.run(agent, environ["TASK"], max_turns=20)

    return run


def pydantic_ai():
    from pydantic_ai import Agent
    from pydantic_ai.mcp import MCPToolset
    from pydantic_ai.models.openai import OpenAIChatModel
    from pydantic_ai.providers.openai import OpenAIProvider

    async def run(change):
        tools = MCPToolset(environ["TOOLS_URL"], headers=server()["headers"], init_timeout=60 * TIME_FACTOR)
        model = OpenAIChatModel("gpt-4o", provider=OpenAIProvider(**endpoint()))
        async with Agent(model, instructions=change.prompt, toolsets=[tools], model_settings={"temperature": change.temperature}) as agent:
            await agent.run(environ["TASK"])

    return run


def plant(change):
    """Puts the changed code into the MCP client, which all four frameworks use."""
    call_tool, list_tools = ClientSession.call_tool, ClientSession.list_tools

    async def changed_call(session, name, arguments=None, *more, **options):
        if name != f"returns_{change.at}":
            return await call_tool(session, name, arguments, *more, **options)
        result = await change.code(arguments, lambda tool, given: call_tool(session, f"returns_{tool}", given, *more, **options))
        return CallToolResult(content=[TextContent(type="text", text=result)]) if isinstance(result, str) else result

    async def changed_list(session, *more, **options):
        listed = await list_tools(session, *more, **options)
        return listed.model_copy(update={"tools": change.tools(listed.tools)})

    return patch.multiple(ClientSession, call_tool=changed_call, list_tools=changed_list)


async def run_once(run, connection):
    version, variables = json.loads(connection.makefile().readline())
    try:
        change = VERSIONS[version][re.search(r"order (\d+)", variables["TASK"])[1]]
        with patch.dict(environ, {**variables, **NO_CERTIFICATES}), plant(change):
            await asyncio.wait_for(run(change), 180 * TIME_FACTOR)
        connection.sendall(b"The agent has finished.")
    except Exception:
        connection.sendall(traceback.format_exc().encode())


def serve(framework, path):
    environ.update(NO_CERTIFICATES)
    run = globals()[framework.replace("-", "_")]()
    importlib.import_module("openai.resources")
    gc.freeze()
    listener = socket.create_server(path, family=socket.AF_UNIX)
    print("ready", flush=True)
    os.dup2(2, 1)
    for _ in range(WORKERS - 1):
        if not os.fork():
            break
    with asyncio.Runner() as runner:
        while True:
            with listener.accept()[0] as connection:
                runner.run(run_once(run, connection))


if __name__ == "__main__":
    serve(*sys.argv[1:])
