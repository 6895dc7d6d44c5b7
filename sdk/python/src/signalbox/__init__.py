"""Client for the Signalbox agent gateway."""

from .client import Client
from .jobs import Job, Result, Tool, job
from .replays import Replay, replay
from .sessions import Session
from .wire import SignalboxError

__all__ = ["Client", "Job", "Replay", "Result", "Session", "SignalboxError", "Tool", "job", "replay"]
