"""A job's tools for AutoGen."""

import asyncio

from autogen_agentchat.conditions import FunctionalTermination
from autogen_core import CancellationToken
from autogen_core.tools import BaseTool
from autogen_core.utils import schema_to_pydantic_model
from pydantic import BaseModel

from .jobs import Job, Tool


class _Wrapped(BaseTool):
    def __init__(self, job: Job, tool: Tool, interrupt: bool) -> None:
        super().__init__(schema_to_pydantic_model(tool.parameters), str, tool.name, tool.description)
        self._job = job
        self._interrupt = interrupt

    async def run(self, args: BaseModel, cancellation_token: CancellationToken) -> str:
        arguments = args.model_dump(mode="json", exclude_unset=True)
        return (await asyncio.to_thread(self._job.call, self.name, arguments, interrupt=self._interrupt)).text


def tools(job: Job, *, interrupt: bool = False) -> list[BaseTool]:
    """With `interrupt` a call that waits for a person returns at once; see `approval_needed`."""
    return [_Wrapped(job, it, interrupt) for it in job.tools()]


def approval_needed(job: Job) -> FunctionalTermination:
    """Stops a team while a call waits for a person. Run it on once `job.interrupted` are decided in Signalbox."""
    return FunctionalTermination(lambda messages: bool(messages and job.interrupted))
