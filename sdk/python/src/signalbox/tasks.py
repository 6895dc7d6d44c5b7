"""Tasks: functions that any worker continues after a decision, a crash or a deploy."""

import asyncio
import inspect
import json
import math
import re
import time
import uuid
from collections.abc import Callable, Coroutine, Iterable
from contextlib import closing, suppress
from functools import cached_property, update_wrapper
from typing import TYPE_CHECKING, Any, Generic, Literal, Protocol, TypedDict, TypeVar, Unpack, overload

import httpx

from .attempts import Attempt, canceller, failure_report
from .calls import AsyncChannel, Channel
from .client import ENDED, AsyncClient, Client
from .jobs import ambient, current_job, job
from .models import JobTask, WaitingFor
from .replays import Replay
from .signatures import signature_of
from .wire import Offline, SignalboxError, active_replay, complete, segment

if TYPE_CHECKING:
    from .action_values import Codec

In = TypeVar("In")
Out = TypeVar("Out")

DEFAULT_LEASE = 30
_MAX_OUTPUT_BYTES = 1 << 20
_DEFAULT_WAIT = 10
_MAX_POLL_SECONDS = 30
_OFFLINE_POLL_SECONDS = 0.01
_MAX_LEAVE_SECONDS = 86_400
#: How long an attempt whose function has ended waits for actions that the function left running.
_SETTLE_SECONDS = 60
#: The tasks of this process by their entry point and their place in the source, so that a second import replaces the first.
_tasks: dict[tuple[str, str, str], "BaseTask"] = {}
#: An event loop does not keep its own tasks alive.
_attempts: set[asyncio.Task[JobTask]] = set()


class Waiting(Exception):
    """The task has not ended yet, and a worker will continue it. `waiting_for` lists its approvals and other waits."""

    def __init__(self, task: JobTask) -> None:
        super().__init__(task)
        self.name: str = task["name"]
        self.run: str = task["run"]
        self.status: str = task["status"]
        self.waiting_for: list[WaitingFor] = task["waitingFor"]

    def __str__(self) -> str:
        return f"The task {self.name} has not ended, and its status is {self.status}. See: signalbox runs why {self.run}"


class TaskFailed(Exception):
    """The task has ended without a result. Its `status` is faulted or cancelled.

    Its `code` is `key_in_use` if it was skipped or replaced.
    """

    def __init__(self, task: JobTask) -> None:
        super().__init__(task)
        self.name: str = task["name"]
        self.run: str = task["run"]
        self.status: str = task["status"]
        self.error: str | None = task.get("error")
        self.code: str | None = task.get("errorCode")

    def __str__(self) -> str:
        reason = f" {self.error}" if self.error else ""
        return f"The task {self.name} has ended as {self.status}.{reason} See: signalbox runs why {self.run}"


class TaskOptions(TypedDict, total=False):
    """The options of `task`."""

    #: The entry point, by which workers find the function. The default is the function's name.
    name: str
    #: Gets the input, and returns a key such as a chat's ID. One task with that key runs at a time.
    concurrency_key: Callable[[Any], str | int | uuid.UUID]
    #: What a second task with the same key does. The default is "queue".
    concurrency_policy: Literal["queue", "skip", "replace"]
    #: The webhook channel that calls `handler` whenever the task is ready.
    channel: str
    #: The seconds after which a silent process counts as dead.
    lease: int
    #: Supplies the gateway's address and the key, in place of SIGNALBOX_URL and SIGNALBOX_KEY.
    client: Client | AsyncClient


class StartOptions(TypedDict, total=False):
    """The options of one start."""

    #: The end user whose sessions, memory and budget the task uses.
    on_behalf_of: str
    #: The user's request. Taint tracking then trusts it and nothing else in the task's prompts.
    task: str


class BaseTask:
    """The logic that plain and async tasks share. The coroutines of a plain task block."""

    _channel: type[Channel]

    def __init__(self, function: Callable[..., Any], options: TaskOptions) -> None:
        update_wrapper(self, function)  # type: ignore[arg-type]
        self.function = function
        self.options = options
        self.name = options.get("name", function.__name__)
        self.lease = options.get("lease", DEFAULT_LEASE)
        if unknown := sorted(options.keys() - TaskOptions.__optional_keys__):
            raise TypeError(f"@signalbox.task has no option {', '.join(unknown)}. It has {', '.join(TaskOptions.__annotations__)}.")
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_.-]{0,127}", self.name):
            raise TypeError(f"{self.name!r} is not an entry point's name. Set `name` to at most 128 ASCII letters, digits and underscores.")
        if "concurrency_policy" in options and "concurrency_key" not in options:
            raise TypeError(f"The task {self.name} has a concurrency_policy, which needs the option concurrency_key.")
        if (policy := options.get("concurrency_policy", "queue")) not in ("queue", "skip", "replace"):
            raise TypeError(f'The task {self.name} has the concurrency_policy {policy!r}. Use "queue", "skip" or "replace".')
        try:
            signature_of(function).bind(None)
        except TypeError:
            raise TypeError(f"The task {self.name} must take one argument. Put several values into a dataclass or a model.") from None

    @cached_property
    def _codecs(self) -> tuple["Codec", "Codec"]:
        """Those of the input and the output. They are read at the first use, when the classes that the annotations name exist."""
        from .action_values import task_codecs

        return task_codecs(self.function)

    def _connect(self) -> Client:
        return Client.like(self.options["client"]) if "client" in self.options else Client()

    async def _run(self, name: str, value: Any, wait: float, options: StartOptions) -> Any:
        if _is_replayed():
            return await self._replay(name, value)
        end = time.monotonic() + wait
        process = uuid.uuid4().hex
        with closing(self._connect()) as client:
            task = await self._put(client, name, value, options, process)
            while Offline.current and task["status"] == "queued" and time.monotonic() < end:  # No worker runs in a test.
                await self._channel(client).sleep(_OFFLINE_POLL_SECONDS)
                task = await self._put(client, name, value, options, process)
            if "lease" not in task:
                return self._output(await self._await_end(client, task, end))
        leave_after = min(max(math.ceil(wait), 1), _MAX_LEAVE_SECONDS)
        return self._output(await self._attempt(Attempt(Client.like(client), task, process, self.lease, leave_after)))

    async def _start(self, name: str, value: Any, options: StartOptions) -> str:
        if _is_replayed():
            await self._replay(name, value)
            return name
        if Offline.current:  # No worker runs in a test.
            with suppress(Waiting, TaskFailed):
                await self._run(name, value, _DEFAULT_WAIT, options)
        with closing(self._connect()) as client:
            return (await self._put(client, name, value, options, None))["run"]

    async def _result(self, name: str, wait: float) -> Any:
        end = time.monotonic() + wait
        with closing(self._connect()) as client:
            task = await self._channel(client).request("GET", f"/v1/tasks/{segment(name)}")
            if task["entryPoint"] != self.name:
                detail = f"The task {name} belongs to the function {task['entryPoint']}, not to {self.name}. Ask that function for it."
                raise SignalboxError(409, {"code": "job_in_use", "detail": detail})
            return self._output(await self._await_end(client, task, end))

    async def _put(self, client: Client, name: str, value: Any, options: StartOptions, process: str | None) -> JobTask:
        if unknown := sorted(options.keys() - StartOptions.__optional_keys__):
            raise TypeError(f"A task's start has no option {', '.join(unknown)}. It has {', '.join(StartOptions.__annotations__)}.")
        data = self._codecs[0].encode(value)
        restored = self._codecs[0].decode(data)  # An input that no worker could read must not be stored.
        fields = {
            "onBehalfOf": options.get("on_behalf_of"),
            "task": options.get("task"),
            "channel": self.options.get("channel"),
            "concurrency": self._concurrency(restored),
        }
        body = {"entryPoint": self.name, "input": data, "claim": process is not None, "leaseSeconds": self.lease}
        body |= {field: it for field, it in fields.items() if it is not None}
        channel = self._channel(client, headers={"Signalbox-Process": process} if process else {})
        task: JobTask = await channel.request("PUT", f"/v1/tasks/{segment(name)}", body)
        return task

    def _concurrency(self, value: Any) -> dict[str, str] | None:
        if "concurrency_key" not in self.options:
            return None
        key: object = self.options["concurrency_key"](value)
        if not isinstance(key, str | int | uuid.UUID) or key == "":  # Unrelated tasks would otherwise share the key "None".
            raise TypeError(f"The concurrency key of the task {self.name} is {key!r}. Return a number, a UUID or a text that is not empty.")
        return {"key": str(key), "policy": self.options.get("concurrency_policy", "queue")}

    async def _await_end(self, client: Client, task: JobTask, end: float) -> JobTask:
        channel = self._channel(client.with_patience(0))
        while task["status"] not in ENDED and (left := end - time.monotonic()) > 0:
            if Offline.current:  # It answers at once, so this loop would starve the work that it waits for.
                await channel.sleep(_OFFLINE_POLL_SECONDS)
            query = {"wait": min(math.ceil(left), _MAX_POLL_SECONDS)}
            try:
                task = await channel.request("GET", f"/v1/tasks/{segment(task['name'])}", query=query)
            except (SignalboxError, httpx.TransportError) as error:
                if isinstance(error, SignalboxError) and not error.is_transient:
                    raise
                await channel.sleep(min(left, 1))  # The task is stored, so an outage only means that it waits.
        return task

    def _output(self, task: JobTask) -> Any:
        if task["status"] == "completed":
            return self._codecs[1].decode(task.get("output"))
        raise TaskFailed(task) if task["status"] in ENDED else Waiting(task)

    async def _attempt(self, attempt: Attempt) -> JobTask:
        """Runs the function and reports how it ended. Raises the function's exception unless the attempt was over by then."""
        channel = self._channel(attempt.client)
        with closing(attempt):
            raised: BaseException | None = None
            try:
                report = {"report": "returned", "output": self._encode(await self._call(attempt))}
            except BaseException as error:
                raised, report = error, failure_report(error)
            is_exit = isinstance(raised, KeyboardInterrupt | SystemExit)
            if attempt.is_stopped or is_exit:
                report, raised = {"report": "stopped"}, raised if is_exit else None
            attempt.stop()
            await attempt.settle(channel, _SETTLE_SECONDS)
            with suppress(SignalboxError, httpx.TransportError):  # A call that stays open keeps the task from completing.
                await attempt.withdraw_cancelled(self._channel(attempt.client.briefly(), attempt._address, attempt.headers))
            if raised is None:
                return await attempt.end(channel, report)
            with suppress(SignalboxError, httpx.TransportError):  # The lease then expires, which also counts as a failure.
                await attempt.end(self._channel(attempt.client.briefly()), report)
            raise raised

    def _encode(self, value: Any) -> Any:
        data = self._codecs[1].encode(value)
        self._codecs[1].decode(data)  # A stored output is final, so it must fit the return type.
        if len(json.dumps(data, ensure_ascii=False, separators=(",", ":")).encode()) > _MAX_OUTPUT_BYTES:
            raise ValueError(f"The result of {self.name} has more than 1 MiB of JSON. Return a reference to the data instead.")
        return data

    async def _call(self, attempt: Attempt) -> Any:
        raise NotImplementedError

    async def _replay(self, name: str, value: Any) -> Any:
        raise NotImplementedError


class Task(BaseTask, Generic[In, Out]):
    """A plain function with the decorator `task`. Calling it directly runs only the function."""

    _channel = Channel

    def __call__(self, value: In, /) -> Out:
        result: Out = self.function(value)
        return result

    def run(self, name: str, value: In, /, wait: float = _DEFAULT_WAIT, **options: Unpack[StartOptions]) -> Out:
        """Starts or continues the task with this name, in this thread, and returns its result. A finished task returns its stored one.

        Raises Waiting once its calls have waited for `wait` seconds, or if it is queued or in another process for that long.
        """
        result: Out = complete(self._run(name, value, wait, options))
        return result

    def start(self, name: str, value: In, /, **options: Unpack[StartOptions]) -> str:
        """Leaves the task to the workers, and returns the ID of its run."""
        return complete(self._start(name, value, options))

    def result(self, name: str, /, wait: float = 0) -> Out:
        """Returns the result of a task that was started. Raises Waiting unless it ends within `wait` seconds."""
        result: Out = complete(self._result(name, wait))
        return result

    async def _call(self, attempt: Attempt) -> Any:
        with ambient(attempt):
            await attempt._declare(attempt._blocking)
            return self.function(self._codecs[0].decode(attempt.input))

    async def _replay(self, name: str, value: Any) -> Any:
        if not active_replay():
            return self.function(value)
        with job(name, client=self.options.get("client")):
            return self.function(value)


class AsyncTask(BaseTask, Generic[In, Out]):
    """An async function with the decorator `task`. Its methods are those of Task."""

    _channel = AsyncChannel

    async def __call__(self, value: In, /) -> Out:
        result: Out = await self.function(value)
        return result

    async def run(self, name: str, value: In, /, wait: float = _DEFAULT_WAIT, **options: Unpack[StartOptions]) -> Out:
        """Starts or continues the task, like `Task.run`. If the caller is cancelled, a worker takes the task over."""
        result: Out = await self._run(name, value, wait, options)
        return result

    async def start(self, name: str, value: In, /, **options: Unpack[StartOptions]) -> str:
        """Leaves the task to the workers, and returns the ID of its run."""
        return await self._start(name, value, options)

    async def result(self, name: str, /, wait: float = 0) -> Out:
        """Returns the result of a task that was started. Raises Waiting unless it ends within `wait` seconds."""
        result: Out = await self._result(name, wait)
        return result

    async def _attempt(self, attempt: Attempt) -> JobTask:
        running = asyncio.create_task(super()._attempt(attempt))
        _attempts.add(running)
        running.add_done_callback(_attempts.discard)
        try:
            await asyncio.wait([running])
        except asyncio.CancelledError:  # The caller's cancellation must not reach a running action.
            attempt.stop()
            running.add_done_callback(lambda it: it.cancelled() or it.exception())
            await asyncio.wait([running], timeout=_SETTLE_SECONDS)
            raise
        return running.result()

    async def _call(self, attempt: Attempt) -> Any:
        async def call() -> Any:
            with ambient(attempt):
                await attempt._declare(attempt._async)
                return await self.function(self._codecs[0].decode(attempt.input))

        running = asyncio.create_task(call())
        attempt.supervisor = asyncio.current_task()
        attempt.cancel_with(canceller(running))
        try:
            return await running
        except asyncio.CancelledError:
            if (own := asyncio.current_task()) and own.cancelling():  # The event loop is shutting down.
                attempt.stop()
            raise
        finally:
            attempt.cancel_with(None)
            attempt.supervisor = None

    async def _replay(self, name: str, value: Any) -> Any:
        if not active_replay():
            return await self.function(value)
        async with job(name, client=self.options.get("client")):
            return await self.function(value)


class _Decorator(Protocol):
    @overload
    def __call__(self, function: Callable[[In], Coroutine[Any, Any, Out]], /) -> AsyncTask[In, Out]: ...  # type: ignore[overload-overlap]
    @overload
    def __call__(self, function: Callable[[In], Out], /) -> Task[In, Out]: ...


@overload
def task(function: Callable[[In], Coroutine[Any, Any, Out]], /, **options: Unpack[TaskOptions]) -> AsyncTask[In, Out]: ...  # type: ignore[overload-overlap]
@overload
def task(function: Callable[[In], Out], /, **options: Unpack[TaskOptions]) -> Task[In, Out]: ...
@overload
def task(**options: Unpack[TaskOptions]) -> _Decorator: ...
def task(function: Any = None, /, **options: Unpack[TaskOptions]) -> Any:
    """Makes a task of a plain or async function with one argument. The gateway stores that argument and the result as JSON.

    Each attempt runs the function from its beginning, in a job that returns the recorded results of the earlier attempts' calls.
    """

    def decorate(target: Callable[..., Any]) -> BaseTask:
        if not (inspect.isfunction(target) or inspect.ismethod(target)):
            raise TypeError(f"@signalbox.task needs a function, not a {type(target).__name__}. Put it directly above `def`.")
        inner = inspect.unwrap(target)
        if inspect.isgeneratorfunction(inner) or inspect.isasyncgenfunction(inner):
            raise TypeError(f"{target.__name__} is a generator, which has no single result to store. Return a list instead.")
        is_async = inspect.iscoroutinefunction(target)
        if not is_async and inspect.iscoroutinefunction(inner):
            raise TypeError(f"Another decorator hides that {target.__name__} is async. Put @signalbox.task directly above `async def`.")
        made: BaseTask = AsyncTask(target, options) if is_async else Task(target, options)
        _tasks[made.name, inner.__code__.co_filename, inner.__qualname__] = made
        return made

    return decorate if function is None else decorate(function)


def by_entry_point(tasks: Iterable[BaseTask]) -> dict[str, BaseTask]:
    """Indexes these tasks, or else all tasks of this process."""
    found: dict[str, BaseTask] = {}
    for it in list(tasks) or list(_tasks.values()):
        if not isinstance(it, BaseTask):
            raise TypeError(f"{it!r} is not a task. Give it the decorator @signalbox.task.")
        if found.setdefault(it.name, it) is not it:
            raise TypeError(f"Two tasks have the entry point {it.name}. Give one of them another `name`.")
    if not found:
        raise TypeError("This process has no task. Import the modules that use @signalbox.task first.")
    return found


def _is_replayed() -> bool:
    return not Offline.current and (active_replay() is not None or isinstance(current_job(), Replay))
