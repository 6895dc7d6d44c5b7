"""Client for the Signalbox agent gateway."""

from .client import Client
from .jobs import Job, Result, Tool, job
from .replays import Replay, replay
from .wire import SignalboxError

__all__ = ["Client", "Job", "Replay", "Result", "SignalboxError", "Tool", "job", "replay"]
