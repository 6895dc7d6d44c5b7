"""Adapts the tools of a job for LangChain and LangGraph."""

from typing import Any

import httpx
from langchain_core.tools import StructuredTool
from langgraph import types

from .jobs import Job, Tool
from .model_clients import afollow_job, follow_job, model_options


def model() -> dict[str, Any]:
    """Returns keyword arguments for `ChatOpenAI` or `init_chat_model`, with which each request goes to the current job."""
    limits = httpx.Limits(max_connections=1000, max_keepalive_connections=100)
    return {
        **model_options(),
        "http_client": httpx.Client(event_hooks={"request": [follow_job]}, limits=limits),
        "http_async_client": httpx.AsyncClient(event_hooks={"request": [afollow_job]}, limits=limits),
    }


def tools(job: Job, *, interrupt: bool = False) -> list[StructuredTool]:
    """Returns the job's tools.

    With `interrupt`, a pending approval interrupts the graph. Resume with any value after the approval is decided in Signalbox.
    """

    def wrapped(tool: Tool) -> StructuredTool:
        def call(**arguments: Any) -> str:
            while (result := job.call(tool.name, arguments, interrupt=interrupt)).approval:
                types.interrupt({"approval": result.approval, "tool": tool.name, "arguments": arguments})
            return result.for_model

        return StructuredTool(name=tool.name, description=tool.description, args_schema=tool.parameters, func=call)

    return [wrapped(it) for it in job.tools()]
