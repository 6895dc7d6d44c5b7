"""Adapts the tools of a job for Microsoft Agent Framework."""

from typing import Any

from agent_framework import Content, FunctionTool
from agent_framework.exceptions import UserInputRequiredException

from .jobs import Job, Tool


def tools(job: Job, *, interrupt: bool = False) -> list[FunctionTool]:
    """Returns the job's tools.

    With `interrupt`, a pending approval appears in the response's `user_input_requests`.
    Run the agent again after the approval is decided in Signalbox.
    """

    def wrapped(tool: Tool) -> FunctionTool:
        async def call(**arguments: Any) -> str:
            result = await job.acall(tool.name, arguments, interrupt=interrupt)
            if result.approval:
                wanted = Content.from_function_call(result.approval, tool.name, arguments=arguments)
                raise UserInputRequiredException([Content.from_function_approval_request(result.approval, wanted)])
            return result.for_model

        return FunctionTool(name=tool.name, description=tool.description, input_model=tool.parameters, func=call)

    return [wrapped(it) for it in job.tools()]
