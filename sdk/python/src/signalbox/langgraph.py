"""Adapts the tools of a job for LangChain and LangGraph."""

from typing import Any

from langchain_core.tools import StructuredTool
from langgraph import types

from .jobs import Job, Tool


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
