"""The decorator that makes a function of this process a tool call of the current job."""

import inspect
import itertools
import json
import logging
import re
import shlex
import threading
import uuid
from collections.abc import Callable, Coroutine, Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cached_property, wraps
from typing import TYPE_CHECKING, Any, ParamSpec, Protocol, TypedDict, TypeVar, Unpack, cast, overload

import httpx

from .action_errors import (
    ActionCancelled,
    ActionDenied,
    ActionError,
    ActionFailed,
    ActionRejected,
    OutcomeUnknown,
    OutsideJob,
    ResultUnavailable,
    tool_error,
)
from .calls import Call, Channel, current_node
from .jobs import Job, current_job, declare, job
from .signatures import signature_of
from .wire import Offline, SignalboxError, complete

if TYPE_CHECKING:
    from .action_values import Arguments, FunctionTypes

F = TypeVar("F", bound=Callable[..., Any])
P = ParamSpec("P")
T = TypeVar("T")
E = TypeVar("E")
E_co = TypeVar("E_co", covariant=True)

_LOG = logging.getLogger("signalbox")
_FAILURES: dict[str, type[ActionError]] = {
    "rejected": ActionRejected,
    "denied": ActionDenied,
    "cancelled": ActionCancelled,
    "failed": ActionFailed,
}
_MAX_TEXT = 1000
_MAX_RESULT_BYTES = 1 << 20
_UNRECORDED = "The function returned, so a retry would run it again. Only its result could not be recorded. "
#: The idempotency key of the running action, and the numbers for the actions that it calls.
_running: ContextVar[tuple[str, Iterator[int]] | None] = ContextVar("signalbox_action", default=None)


class _CallOptions(TypedDict, total=False):
    """The options that leave the return type alone. The callbacks `show` and `key` get those of the function's arguments that they name."""

    #: The tool's name, which should be the one that the model uses. The default is the function's name.
    name: str
    #: Who must approve each call, such as `role:finance`. Policies apply as well.
    approvers: Sequence[str]
    #: Further terms of the approval, such as `editable`, `quorum` and `expires`.
    approval: dict[str, Any]
    #: Parameters that are not recorded. `self` and a framework's context never are.
    omit: Sequence[str]
    #: Returns further arguments for approvers and policies, which cannot be edited.
    show: Callable[..., dict[str, Any]]
    #: Returns the name of a step, which takes effect once in the job.
    key: Callable[..., str]
    #: JSON Pointers to the arguments that identify the effect in all jobs, to its amount, and to the amount's unit.
    identity: Sequence[str]
    amount: str
    unit: str
    #: Whether an interrupted call may run again without a person.
    idempotent: bool
    #: The exceptions that prove that the function had no effect. Any other leaves the outcome unknown.
    clean_failures: Sequence[type[Exception]]
    #: The seconds after which a process that has stopped renewing its lease counts as dead.
    lease: int


class ActionOptions(_CallOptions, total=False):
    """The options of `action`."""

    #: Turns an ActionError into the result. With `str`, any framework gives its text to the model.
    on_error: Callable[[ActionError], Any]


class _Widening(Protocol[E_co]):
    """A decorator that adds the result of `on_error` to the return type."""

    @overload
    def __call__(self, function: Callable[P, Coroutine[Any, Any, T]], /) -> Callable[P, Coroutine[Any, Any, T | E_co]]: ...
    @overload
    def __call__(self, function: Callable[P, T], /) -> Callable[P, T | E_co]: ...


@overload
def action(function: F, /, **options: Unpack[_CallOptions]) -> F: ...
@overload
def action(
    function: Callable[P, Coroutine[Any, Any, T]], /, *, on_error: Callable[[ActionError], E], **options: Unpack[_CallOptions]
) -> Callable[P, Coroutine[Any, Any, T | E]]: ...
@overload
def action(function: Callable[P, T], /, *, on_error: Callable[[ActionError], E], **options: Unpack[_CallOptions]) -> Callable[P, T | E]: ...
@overload
def action(**options: Unpack[_CallOptions]) -> Callable[[F], F]: ...
@overload
def action(*, on_error: Callable[[ActionError], E], **options: Unpack[_CallOptions]) -> _Widening[E]: ...
def action(function: Any = None, /, **options: Unpack[ActionOptions]) -> Any:
    """Protects a plain or async function or method. Put it below a framework's own decorator.

    The function runs only once the gateway has permitted and recorded the call. After a restart, a finished call returns its
    recorded result, and an interrupted one waits for a person. A call without a result raises an ActionError.
    """

    def decorate(target: F) -> F:
        protected = _Action(target, options)
        declare(protected.name)

        def blocking(*args: Any, **kwargs: Any) -> Any:
            return complete(protected.call(args, kwargs))

        async def awaiting(*args: Any, **kwargs: Any) -> Any:
            return await protected.call(args, kwargs)

        return cast(F, wraps(target)(awaiting if protected.is_async else blocking))

    return decorate if function is None else decorate(function)


def idempotency_key() -> str:
    """Returns the key of the running action, which is the same in each attempt. Pass it to the service that has the effect."""
    if running := _running.get():
        return running[0]
    raise RuntimeError("There is no idempotency key outside a function that has the decorator @signalbox.action.")


class _Action:
    """A decorated function with its options."""

    def __init__(self, function: Callable[..., Any], options: ActionOptions) -> None:
        if not (inspect.isfunction(function) or inspect.ismethod(function)):
            raise TypeError(f"@signalbox.action needs a function, not a {type(function).__name__}. Put it directly above `def`.")
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{function.__name__} is a generator, which has no single result to record. Return a list instead.")
        self.function: Callable[..., Any] = function
        self.options = options
        self.name = options.get("name", function.__name__)
        self.is_async = inspect.iscoroutinefunction(function)
        if not self.is_async and inspect.iscoroutinefunction(inspect.unwrap(function)):
            raise TypeError(f"Another decorator hides that {self.name} is async. Put @signalbox.action directly above `async def`.")
        self._validate()

    def _validate(self) -> None:
        options: dict[str, Any] = dict(self.options)
        if unknown := sorted(options.keys() - ActionOptions.__optional_keys__):
            raise TypeError(f"@signalbox.action has no option {', '.join(unknown)}. It has {', '.join(ActionOptions.__annotations__)}.")
        if not re.fullmatch(r"[A-Za-z_][A-Za-z0-9_.-]{0,127}", self.name):
            raise TypeError(f"{self.name!r} is not a tool's name. Set `name` to at most 128 ASCII letters, digits and underscores.")
        if self.name in ("_run", "_arun", "__call__"):
            raise TypeError(
                f"Rules could not tell {self.function.__qualname__} from other tools. Set `name` to the name that the model uses."
            )
        for option in ("approvers", "omit", "identity", "clean_failures"):
            if not isinstance(options.get(option, []), list | tuple):
                raise TypeError(f"The option {option} of {self.name} must be a list, not {options[option]!r}.")
        named = [name for it in ("show", "key") if it in options for name in signature_of(options[it]).parameters]
        if unknown := sorted({*named, *options.get("omit", [])} - signature_of(self.function).parameters.keys()):
            raise TypeError(f"{self.name} has no parameter {', '.join(unknown)}, which omit, show or key names.")

    @cached_property
    def types(self) -> "FunctionTypes":
        """Reads the annotations at the first call, when the classes that they name exist. Only actions need Pydantic 2."""
        from .action_values import FunctionTypes

        return FunctionTypes(self.function, self.options.get("omit", []))

    async def call(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        try:
            return await self._call_in_job(args, kwargs)
        except ActionError as error:
            if "on_error" not in self.options or isinstance(error, ActionCancelled):
                raise
            return self.options["on_error"](error)
        except Exception as error:
            _LOG.error("The call of %s failed: %s", self.name, error)  # Some frameworks hide a tool's exception from the developer.
            raise

    async def _call_in_job(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        opened = current_job()
        if opened is None and Offline.current:  # A unit test may call the function directly.
            with job(uuid.uuid4().hex):
                return await self._call_in_job(args, kwargs)
        if opened is None:
            raise OutsideJob(
                f"{self.name} is a protected function, so call it in a task or inside `with signalbox.job(NAME)`. "
                "Give a thread of your own `signalbox.bind(function)`, which takes the job along."
            )
        arguments = self.types.bind(args, kwargs)
        if "show" in self.options:
            arguments.show(arguments.pass_to(self.options["show"]))
        with opened._begin(self.name, arguments.recorded, self._step(arguments), current_node(opened._crew_tasks)) as (call, params):
            params["_meta"]["io.signalbox/action"] = self._declaration(arguments)
            return await _Execution(self, opened, call, arguments).run(params)

    def _step(self, arguments: "Arguments") -> str | None:
        if "key" in self.options:
            return str(arguments.pass_to(self.options["key"]))
        # A restart skips the calls inside a finished action, and a retry repeats them. They must not be taken for other, equal calls.
        outer = _running.get()
        return f"{outer[0]}/{next(outer[1])}" if outer else None

    def _declaration(self, arguments: "Arguments") -> dict[str, Any]:
        def chosen(*names: str) -> dict[str, Any]:
            return {name: value for name, value in self.options.items() if name in names}

        fields = {
            "description": (inspect.getdoc(self.function) or "")[:_MAX_TEXT] or None,
            "parameters": self.types.schema(arguments.recorded.keys() - arguments.read_only),
            "readOnly": arguments.read_only or None,
            "approval": self.options.get("approval", {}) | chosen("approvers") or None,
            "action": chosen("identity", "amount", "unit") or None,
            "idempotent": self.options.get("idempotent"),
            "leaseSeconds": self.options.get("lease"),
        }
        return {name: value for name, value in fields.items() if value is not None}


class _Execution:
    """Follows one call to its end, and runs the function at most once for each lease."""

    def __init__(self, protected: _Action, job: Job, call: Call, arguments: "Arguments") -> None:
        self.action = protected
        self.job = job
        self.call = call
        self.arguments = arguments
        self.channel: Channel = job._async if protected.is_async else job._blocking
        self.has_run = False
        self.raised: Exception | None = None
        #: The JSON of what the function returned here, and the value itself.
        self.returned: tuple[Any, Any] | None = None

    async def run(self, params: dict[str, Any]) -> Any:
        announced = None
        await self._report()  # The call's earlier caller may have left before it could.
        while True:
            async with self.job._turn(self.channel):
                meta = (await self.channel.insist(self.call, "tools/call", params)).get("_meta", {})
                if grant := meta.get("io.signalbox/execute"):
                    await self._execute(grant)
                    continue
            if (pending := meta.get("io.signalbox/pending")) is not None:
                if (advice := self._advice(pending)) not in (None, announced):
                    _LOG.warning("%s", announced := advice)
                await self.job._on_pending(self.channel)
            else:
                self.call.is_finished = True
                self.call.has_failed = meta.get("io.signalbox/failure", {}).get("kind") in ("failed", "denied")
                if self.returned and params["_meta"]["io.signalbox/key"] is None:
                    self._note_effect()
                return self._result(meta)

    async def _execute(self, grant: dict[str, Any]) -> None:
        if self.call.report and self.call.report["lease"] == grant["lease"]:
            await self.channel.sleep(0.2)
        else:
            self.call.report = {"lease": grant["lease"], "unknown": "The function was interrupted."}
            with self._holding(grant):
                self.call.report = {"lease": grant["lease"], **await self._invoke(grant["arguments"])}
        await self._report()
        if Offline.current and self.raised and "unknown" in self.call.report:  # A test has no person who could resolve it.
            raise self.raised

    def _note_effect(self) -> None:
        """Only the developer knows whether an equal call is wanted, or comes from code that a framework runs again."""
        effect = self.action.name, hash(json.dumps(self.arguments.recorded, sort_keys=True))
        if effect in self.job._executed:
            _LOG.warning(
                "%s ran again with equal arguments. If this is a retry or a resumed step, give it a new `with` block or set `key`.",
                self.action.name,
            )
        self.job._executed.add(effect)

    def _advice(self, pending: dict[str, Any]) -> str | None:
        if pending.get("kind") == "approval":
            advice = f"{self.action.name} waits for approval: signalbox approvals approve {pending['id']}"
            if self.arguments.bound.arguments and not self.arguments.recorded:
                hidden = ", ".join(self.arguments.bound.arguments)
                advice += f"\nThe approver sees no arguments, so the approval holds for any {hidden}. Name its object with `show`."
            return advice
        if pending.get("kind") == "outcome":
            run = shlex.quote(self.job.run)
            resolve, options = f"signalbox runs resolve {run}", f'--call {pending["id"]} --reason "I checked it."'
            hint, result = ("", "") if self.action.types.result.is_none else (", put its result in place of JSON", " --result JSON")
            return (
                f"{self.action.name} may have taken effect, so it waits for a person: signalbox runs why {run}\n"
                f"If it did{hint}: {resolve} succeeded{result} {options}\n"
                f"If it did not: {resolve} retry {options}"
            )
        return None

    async def _invoke(self, final: dict[str, Any]) -> dict[str, Any]:
        try:
            if "show" in self.action.options and not self.has_run:  # An attempt may change its own context.
                self.arguments.check_shown(self.arguments.pass_to(self.action.options["show"]))
            self.arguments.apply(final)
        except Exception as error:
            return {"error": _text(f"The function did not run, because it cannot get the permitted arguments. {error}")}
        self.has_run = True
        clean = tuple(self.action.options.get("clean_failures", []))
        has_returned = False
        try:
            try:
                value = self.action.function(*self.arguments.bound.args, **self.arguments.bound.kwargs)
                value = await value if self.action.is_async else value
            except clean as error:
                self.raised = error
                return {"error": _text(f"{type(error).__name__}: {error}")}
            has_returned = True
            self.returned = self.action.types.result.encode(value), value
            if len(json.dumps(self.returned[0], ensure_ascii=False, separators=(",", ":")).encode()) > _MAX_RESULT_BYTES:
                raise ValueError("The result has more than 1 MiB of JSON. Return a reference to the data instead.")
            return {"result": self.returned[0]}
        except Exception as error:
            self.raised = error
            _LOG.exception("%s raised an exception or returned no JSON, so its outcome is unknown.", self.action.name)
            return {"unknown": _text(f"{_UNRECORDED if has_returned else ''}{type(error).__name__}: {error}")}

    @contextmanager
    def _holding(self, grant: dict[str, Any]) -> Iterator[None]:
        """Renews the lease from a thread, because even an async function may block its event loop."""
        ended = threading.Event()

        def renew() -> None:
            while not ended.wait(grant["leaseSeconds"] / 3):
                with suppress(SignalboxError, httpx.HTTPError, RuntimeError):  # The last one means that the client was closed.
                    complete(self.job._blocking.send(Call(self.call.id), "signalbox/report", {"lease": grant["lease"]}))

        threading.Thread(target=renew, name="signalbox-lease", daemon=True).start()
        token = _running.set((grant["idempotencyKey"], itertools.count()))
        try:
            yield
        finally:
            ended.set()
            _running.reset(token)

    async def _report(self) -> None:
        try:
            while self.call.report and (await self.channel.insist(self.call, "signalbox/report", self.call.report))["pending"]:
                await self.channel.sleep(0.2)
        except SignalboxError as error:
            if error.code != "wait_ended":
                raise

    def _result(self, meta: dict[str, Any]) -> Any:
        name, codec = self.action.name, self.action.types.result
        if failure := meta.get("io.signalbox/failure"):
            kind = _FAILURES.get(failure["kind"], OutcomeUnknown)
            raise tool_error(kind, failure["message"], failure.get("detail", ""), failure.get("code")) from self.raised
        if "io.signalbox/result" not in meta:
            raise SignalboxError(409, {"detail": f"The gateway did not treat {name} as a protected function. Upgrade all its nodes."})
        data = meta["io.signalbox/result"]
        if meta.get("io.signalbox/withheld"):
            raise tool_error(ResultUnavailable, f"{name} has taken effect, but a guardrail withheld its result.", str(data))
        if self.returned and self.returned[0] == data and not codec.restores(*self.returned):
            _LOG.warning("After a restart, the result of %s would not be restored exactly. Annotate its return type.", name)
            return self.returned[1]
        try:
            return codec.decode(data)
        except ValueError as error:
            if codec.is_plain and data != {}:  # The annotation is wrong, unless a person has resolved the call without a result.
                return data
            if codec.is_none:
                return None
            _LOG.warning("The recorded result of %s does not fit its return type. Catch signalbox.ResultUnavailable to go on.", name)
            raise tool_error(ResultUnavailable, f"{name} has taken effect, but its result is not available.", str(error)) from error


def _text(text: str) -> str:
    return text[:_MAX_TEXT].encode(errors="replace").decode()
