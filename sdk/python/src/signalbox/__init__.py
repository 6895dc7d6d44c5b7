"""Client for the Signalbox agent gateway."""

from .action_errors import ActionDenied, ActionError, ActionFailed, ActionRejected, OutcomeUnknown, OutsideJob, ResultUnavailable
from .actions import action, idempotency_key
from .client import AsyncClient, Client
from .jobs import Job, Result, Tool, bind, current_job, job
from .model_clients import model_client
from .replays import Replay, replay
from .sessions import Session
from .wire import JobEnded, SignalboxError

__all__ = [
    "ActionDenied",
    "ActionError",
    "ActionFailed",
    "ActionRejected",
    "AsyncClient",
    "Client",
    "Job",
    "JobEnded",
    "OutcomeUnknown",
    "OutsideJob",
    "Replay",
    "Result",
    "ResultUnavailable",
    "Session",
    "SignalboxError",
    "Tool",
    "action",
    "bind",
    "current_job",
    "idempotency_key",
    "job",
    "model_client",
    "replay",
]
