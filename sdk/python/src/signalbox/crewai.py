"""A job's tools for CrewAI."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from crewai.flow import Flow, HumanFeedbackPending, PendingFeedbackContext
from crewai.tools import BaseTool
from crewai.utilities.pydantic_schema_utils import create_model_from_schema

from .jobs import Job, Tool


def tools(job: Job, *, interrupt: bool = False) -> list[BaseTool]:
    """With `interrupt` an approval ends the crew's `kickoff`, which is then to stand within `pausing`."""

    def wrapped(tool: Tool) -> BaseTool:
        class Wrapped(BaseTool):
            def _run(self, **arguments: Any) -> str:
                result = job.call(tool.name, {name: it for name, it in arguments.items() if it is not None}, interrupt=interrupt)
                if result.approval:
                    raise ApprovalNeeded(result.approval)
                return result.text

        return Wrapped(
            name=tool.name,
            description=tool.description,
            args_schema=create_model_from_schema(tool.parameters),
            cache_function=lambda *_: False,
        )

    return [wrapped(it) for it in job.tools()]


class ApprovalNeeded(BaseException):
    """Has the approval's id. No Exception, since a crew would tell that to its model and go on."""


@contextmanager
def pausing(flow: Flow[Any], method: str) -> Iterator[None]:
    """Pauses the flow for human feedback where a crew needs an approval. Kick the crew off again once it is decided in Signalbox."""
    try:
        yield
    except ApprovalNeeded as needed:
        kind = f"{type(flow).__module__}.{type(flow).__name__}"
        context = PendingFeedbackContext(flow.flow_id, kind, method, None, f"Waits for approval {needed}")
        raise HumanFeedbackPending(context, {"approval": str(needed)}) from None
