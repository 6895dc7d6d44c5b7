"""Client for the Signalbox agent gateway."""

from .client import Client
from .jobs import Job, Result, Tool, job
from .wire import SignalboxError

__all__ = ["Client", "Job", "Result", "SignalboxError", "Tool", "job"]
