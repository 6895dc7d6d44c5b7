"""Adapts the tools of a job for the OpenAI Agents SDK."""

import json
from typing import Any

from agents.tool_context import ToolContext

from agents import FunctionTool

from .jobs import Job, Tool


def tools(job: Job, *, interrupt: bool = False) -> list[FunctionTool]:
    """Returns the job's tools.

    With `interrupt`, a pending approval appears in the run's `interruptions`.
    Approving the interruption only resumes the run. The approval itself is decided in Signalbox.
    """

    def wrapped(tool: Tool) -> FunctionTool:
        done: dict[str, str] = {}

        async def waits(_: object, arguments: dict[str, Any], call_id: str) -> bool:
            # Only making the call reveals whether a policy requires approval.
            result = await job.acall(tool.name, arguments, interrupt=True)
            if not result.approval:
                done[call_id] = result.for_model
            return bool(result.approval)

        async def call(context: ToolContext[Any], arguments: str) -> str:
            if context.tool_call_id in done:
                return done.pop(context.tool_call_id)
            return (await job.acall(tool.name, json.loads(arguments or "{}"))).for_model

        return FunctionTool(
            tool.name, tool.description, tool.parameters, call, strict_json_schema=False, needs_approval=waits if interrupt else False
        )

    return [wrapped(it) for it in job.tools()]
