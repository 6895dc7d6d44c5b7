"""One attempt of a task, which is a job that lasts as long as its lease."""

import asyncio
import threading
import time
import uuid
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from contextvars import ContextVar
from typing import Any

import httpx

from .action_errors import ActionCancelled, ActionError
from .calls import Call, Channel, NodeRun
from .client import Client
from .jobs import Job
from .models import JobTask
from .wire import SignalboxError, complete, segment

_POLL_SECONDS = 0.05
#: The attempt whose action encloses the running code.
_inside: ContextVar["Attempt | None"] = ContextVar("signalbox_attempt", default=None)


class AttemptEnded(BaseException):
    """Unwinds a task that no longer runs here. It is no Exception, because frameworks would give that to the model and go on."""


class PermanentError(RuntimeError):
    """No further attempt of the task can succeed, so it faults at once."""


def failure_report(error: BaseException) -> dict[str, Any]:
    """Describes the exception that has ended an attempt."""
    final = _find_final(error, set())
    named = final or error
    text = f"{type(named).__name__}: {named}"
    if isinstance(final, ActionError) and final.detail not in text:
        text += f" {final.detail}"
    return {"report": "failed", "error": text[:2000].encode(errors="replace").decode(), "permanent": final is not None}


def _find_final(error: BaseException | None, seen: set[int]) -> BaseException | None:
    """Finds an exception that every attempt would raise, such as a call's recorded outcome, even if a framework has wrapped it.

    `__context__` does not count, because a handler may fail for a reason of its own. ActionCancelled only stands for a timeout.
    """
    if error is None or id(error) in seen:
        return None
    if isinstance(error, PermanentError | ActionError) and not isinstance(error, ActionCancelled):
        return error
    seen.add(id(error))
    wrapped = (error.__cause__, *(error.exceptions if isinstance(error, BaseExceptionGroup) else ()))
    return next((found for it in wrapped if (found := _find_final(it, seen))), None)


class Attempt(Job):
    """Renews a task's lease, and unwinds its function when the lease ends or `stop` is called. It never interrupts an action."""

    def __init__(self, client: Client, claimed: JobTask, process: str, lease: int, leave_after: int) -> None:
        self._attach(client, claimed["name"], claimed["run"], claimed["lease"]["path"])
        self.headers.update({"Signalbox-Process": process, "Signalbox-Hold": "1"})
        self.input: Any = claimed.get("input")
        #: The task as the gateway described it when the lease had ended.
        self.last: JobTask | None = None
        self.is_stopped = False
        #: The asyncio task that awaits an async function. It is cancelled only when its event loop shuts down.
        self.supervisor: asyncio.Task[Any] | None = None
        #: The calls that the function has cancelled and that are not withdrawn yet, with their parameters, by their ID.
        self._cancelled: dict[str, tuple[Call, dict[str, Any]]] = {}
        self._is_lost = False
        self._reports = f"/v1/task-leases/{segment(claimed['lease']['id'])}"
        self._renewal = {"report": "running", "leaseSeconds": lease, "leaveAfterSeconds": leave_after}
        self._turns = 0
        self._cancel: Callable[[], object] | None = None
        self._wakes = threading.Event()
        # Even an async function may block its event loop.
        threading.Thread(target=self._keep_lease, args=(lease / 3,), name="signalbox-task-lease", daemon=True).start()

    def stop(self) -> None:
        """Refuses further calls, except those of running actions, and unwinds the function when those have ended."""
        self.is_stopped = True
        self._cancel_if_idle()

    def cancel_with(self, cancel: Callable[[], object] | None) -> None:
        """Sets the callback that cancels an async function. Any thread may call it."""
        self._cancel = cancel
        self._cancel_if_idle()

    async def settle(self, channel: Channel, seconds: float) -> None:
        """Waits until the running actions have reported their results."""
        end = time.monotonic() + seconds
        while self._turns and time.monotonic() < end:
            await channel.sleep(_POLL_SECONDS)

    async def end(self, channel: Channel, report: dict[str, Any]) -> JobTask:
        """Gives the lease back with this report, unless it has already ended."""
        self._lose()
        if self.last is None:
            self.last = await channel.request("POST", self._reports, report)
        return self.last

    def close(self) -> None:
        self._lose()
        if not self._turns:  # An action that has outlived the function still needs the client for its result.
            self.client.close()

    async def withdraw_cancelled(self, channel: Channel) -> None:
        """Withdraws the calls that the function has cancelled. Its next call and its end wait for this. Any thread may repeat it."""
        for call_id, (call, params) in list(self._cancelled.items()):
            while (answer := await channel.insist(Call(call_id), "signalbox/withdraw", params))["pending"]:
                await channel.sleep(_POLL_SECONDS)
            with self._lock:
                if answer.get("withdrawn") and call.id == call_id:  # The function's next equal call continues this one under a new ID.
                    call.id, call.is_waiting, call.needs_approval = str(uuid.uuid4()), False, False
                self._cancelled.pop(call_id, None)

    @contextmanager
    def _begin(
        self, tool: str, arguments: dict[str, Any], key: str | None, node: NodeRun | None = None
    ) -> Iterator[tuple[Call, dict[str, Any]]]:
        with super()._begin(tool, arguments, key, node) as (call, params):
            try:
                yield call, params
            except asyncio.CancelledError:
                is_leaving = self.is_stopped or (self.supervisor is not None and self.supervisor.cancelling())
                if not is_leaving and (call.needs_approval or ("io.signalbox/action" in params["_meta"] and call.report is None)):
                    self._cancelled[call.id] = call, params
                    self._wakes.set()  # The cancelled coroutine may be unable to await anything.
                raise

    @asynccontextmanager
    async def _turn(self, channel: Channel) -> AsyncIterator[None]:
        is_nested = _inside.get() is self
        with self._lock:
            is_admitted = not self._is_lost and (is_nested or not self.is_stopped)
            self._turns += is_admitted
        if is_admitted:
            outer = _inside.get()
            _inside.set(self)
            try:
                await self.withdraw_cancelled(channel)
                yield
                return
            except SignalboxError as error:
                if error.code not in ("lease_lost", "job_ended"):
                    raise
                self._lose()
            finally:
                _inside.set(outer)
                with self._lock:
                    self._turns -= 1
                self._cancel_if_idle()
        if not is_nested and not channel.blocks_event_loop():
            # A framework cancels a call's siblings when it fails, so those finish first.
            await self.settle(channel, self.client.outage)
            await channel.sleep(_POLL_SECONDS)  # A cancellation that came after the exception would interrupt the function's cleanup.
        raise AttemptEnded(f"The task {self.name} no longer runs in this process.")

    async def _on_pending(self, channel: Channel) -> None:
        await self._renew(channel)

    def _on_conflict(self) -> None:
        self._wakes.set()

    def _keep_lease(self, interval: float) -> None:
        pause = interval
        while not self._is_lost:
            self._wakes.wait(pause)
            self._wakes.clear()
            pause = interval if complete(self._renew(self._blocking)) else min(interval, 1)

    async def _renew(self, channel: Channel) -> bool:
        """Returns whether the gateway has answered everything."""
        if self._is_lost:
            return True
        once = self.client.with_patience(0)
        # The task must not leave to wait for a call that it has cancelled.
        with suppress(SignalboxError, httpx.HTTPError, RuntimeError):
            await self.withdraw_cancelled(type(channel)(once, channel.address, channel.headers))
        try:
            task: JobTask = await type(channel)(once).request("POST", self._reports, self._renewal)
        except (SignalboxError, httpx.HTTPError, RuntimeError) as error:  # The last one means that the client was closed.
            if isinstance(error, SignalboxError) and error.status == 404:
                self._lose()
            return False
        if "lease" not in task and not self._is_lost:
            self.last = task
            self._lose()
        return not self._cancelled

    def _lose(self) -> None:
        self._is_lost = True
        self._wakes.set()
        self.stop()

    def _cancel_if_idle(self) -> None:
        with self._lock:
            if not self.is_stopped or self._turns or self._cancel is None:
                return
            cancel, self._cancel = self._cancel, None
        cancel()


def canceller(running: asyncio.Future[Any]) -> Callable[[], None]:
    """Returns a callback that cancels the future from any thread."""

    def cancel() -> None:
        with suppress(RuntimeError):  # The loop is closed.
            running.get_loop().call_soon_threadsafe(running.cancel)

    return cancel
