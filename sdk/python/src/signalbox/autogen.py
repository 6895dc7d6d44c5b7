"""Adapts the tools of a job for AutoGen."""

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
        return (await self._job.acall(self.name, arguments, interrupt=self._interrupt)).for_model


def tools(job: Job, *, interrupt: bool = False) -> list[BaseTool]:
    """Returns the job's tools. With `interrupt`, a call that needs approval returns immediately; see `approval_needed`."""
    return [_Wrapped(job, it, interrupt) for it in job.tools()]


def approval_needed(job: Job) -> FunctionalTermination:
    """Stops a team while a call needs approval. Run the team again after the approvals in `job.interrupted` are decided."""
    return FunctionalTermination(lambda messages: bool(messages and job.interrupted))
