"""Converts the arguments and the result of an action between JSON and their annotated types."""

import inspect
import json
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from types import NoneType, SimpleNamespace, UnionType
from typing import Annotated, Any, Union, get_args, get_origin, get_type_hints

from pydantic import ConfigDict, PydanticUserError, TypeAdapter

from .action_errors import loaded
from .signatures import signature_of

#: Frameworks pass these to a tool beside the model's arguments. They differ after a restart, and may contain secrets.
_CONTEXTS = (
    ("agents", "RunContextWrapper"),
    ("pydantic_ai", "RunContext"),
    ("langgraph.prebuilt", "ToolRuntime"),
    ("langgraph.prebuilt", "InjectedState"),
    ("langgraph.prebuilt", "InjectedStore"),
    ("langgraph.store.base", "BaseStore"),
    ("langchain_core.callbacks", "BaseRunManager"),
    ("langchain_core.runnables", "RunnableConfig"),
    ("langchain_core.tools", "InjectedToolCallId"),
)
_MAX_SCHEMA_BYTES = 8000


class Codec:
    """Converts the values of one type."""

    def __init__(self, annotation: Any) -> None:
        #: Whether the type's values are JSON already.
        self.is_plain = annotation in (str, int, float, bool, dict, list, NoneType)
        self.is_none = annotation is NoneType
        config = ConfigDict(ser_json_bytes="base64", val_json_bytes="base64", ser_json_inf_nan="constants")
        try:
            self.adapter: TypeAdapter[Any] = TypeAdapter(annotation, config=config)
        except PydanticUserError:  # Models and dataclasses bring their own configuration.
            self.adapter = TypeAdapter(annotation)

    def encode(self, value: Any) -> Any:
        if isinstance(value, Iterator):
            raise ValueError("Recording an iterator would use it up.")
        data = self.adapter.dump_python(value, mode="json", by_alias=True, round_trip=True, warnings=False)
        json.dumps(data, allow_nan=False, ensure_ascii=False).encode()  # Raises for a value that a request cannot carry.
        return _sort_sets(self._dump(value), data)

    def decode(self, data: Any) -> Any:
        return self.adapter.validate_json(json.dumps(data))

    def restores(self, data: Any, value: Any) -> bool:
        """Tells whether the JSON has all of the value. That of a masked secret does not, for example."""
        try:
            return bool(self.decode(data) == value)
        except (TypeError, ValueError):
            return False

    def keeps(self, data: Any, value: Any) -> bool:
        """Tells whether a decoded value has everything that its JSON says. A validator may have changed it."""
        return _keeps(data, self.encode(value), self._dump(value))

    def _dump(self, value: Any) -> Any:
        return self.adapter.dump_python(value, by_alias=True, round_trip=True, warnings=False)


def _keeps(given: Any, data: Any, value: Any) -> bool:
    """`data` is the JSON of `value`. It may add defaults to the given JSON, and spell a number or a date in another way."""
    if given == data:
        return True
    if isinstance(given, dict) and isinstance(data, dict) and isinstance(value, dict):
        values = dict(zip(data, value.values(), strict=False))
        return all(name in values and _keeps(it, data[name], values[name]) for name, it in given.items())
    if isinstance(given, list) and isinstance(data, list) and isinstance(value, Sequence):
        return len(given) == len(data) and all(map(_keeps, given, data, value))
    # The bare type has none of the application's validators.
    bare = set[Union[*map(type, value), None]] if isinstance(value, set | frozenset) else type(value)  # type: ignore[misc]
    return Codec(bare).restores(given, value)


def _sort_sets(value: Any, data: Any) -> Any:
    """The order of a set differs in each process, which would make a restarted call look changed."""
    if isinstance(value, set | frozenset) and isinstance(data, list):
        return sorted(data, key=json.dumps)
    if isinstance(value, list | tuple) and isinstance(data, list) and len(value) == len(data):
        return list(map(_sort_sets, value, data))
    if isinstance(value, dict) and isinstance(data, dict) and len(value) == len(data):
        return dict(zip(data, map(_sort_sets, value.values(), data.values()), strict=True))
    return data


def _is_context(annotation: Any) -> bool:
    origin = get_origin(annotation) or annotation
    if origin in (Annotated, Union, UnionType):
        return any(map(_is_context, get_args(annotation)))
    return any(it in getattr(origin, "__mro__", ()) for it in loaded(_CONTEXTS))


class FunctionTypes:
    """The codecs of a function's result and of its recorded parameters."""

    def __init__(self, function: Callable[..., Any], omit: Collection[str]) -> None:
        self.signature = signature_of(function)
        self.parameters: dict[str, Codec] = {}
        self._schemas: dict[tuple[str, ...], dict[str, Any] | None] = {}
        for index, (name, parameter) in enumerate(self.signature.parameters.items()):
            if name in omit or (index == 0 and name in ("self", "cls")):
                continue
            hint = _resolve(function, parameter.annotation)
            if not _is_context(hint):
                remedy = f'The parameter "{name}" cannot be recorded as JSON. Add omit=["{name}"] to the decorator.'
                self.parameters[name] = _codec(tuple[hint, ...] if parameter.kind is parameter.VAR_POSITIONAL else hint, remedy)  # type: ignore[valid-type]
        remedy = "The function's return type cannot be recorded as JSON. Return plain data, a dataclass or a Pydantic model."
        self.result = _codec(_resolve(function, self.signature.return_annotation), remedy)

    def bind(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> "Arguments":
        return Arguments(self, args, kwargs)

    def schema(self, editable: Collection[str]) -> dict[str, Any] | None:
        """Returns the JSON Schema with which the gateway checks an edit, unless there is none or it is too large."""
        names = tuple(it for it in self.parameters if it in editable)
        if names not in self._schemas:
            schema = None
            with suppress(PydanticUserError):
                found, shared = TypeAdapter.json_schemas([(it, "validation", self.parameters[it].adapter) for it in names])
                schema = {"type": "object", "properties": {it: found[it, "validation"] for it in names}, "required": names, **shared}
            self._schemas[names] = schema if len(json.dumps(schema)) <= _MAX_SCHEMA_BYTES else None
        return self._schemas[names]


def _resolve(function: Callable[..., Any], annotation: Any) -> Any:
    if annotation is inspect.Signature.empty:
        return Any
    namespace = getattr(inspect.unwrap(function), "__globals__", {})
    try:
        return get_type_hints(SimpleNamespace(__annotations__={"it": annotation}), namespace, include_extras=True)["it"]
    except NameError:  # The type is imported only for type checkers.
        return Any


def _codec(annotation: Any, remedy: str) -> Codec:
    try:
        return Codec(annotation)
    except PydanticUserError as error:
        raise TypeError(remedy) from error


def task_codecs(function: Callable[..., Any]) -> tuple[Codec, Codec]:
    """Returns the codecs of a task's input and output."""
    signature = signature_of(function)
    first = next(iter(signature.parameters.values()))
    remedy = f"The input or result of {function.__name__} cannot be stored as JSON. Use plain data, a dataclass or a Pydantic model."
    return _codec(_resolve(function, first.annotation), remedy), _codec(_resolve(function, signature.return_annotation), remedy)


_UNTYPED = Codec(Any)


class Arguments:
    """The arguments of one call. `recorded` is their JSON, in which an approver cannot edit those in `read_only`."""

    def __init__(self, types: FunctionTypes, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
        self.bound = types.signature.bind(*args, **kwargs)
        self.bound.apply_defaults()
        self.recorded: dict[str, Any] = {}
        self.read_only: list[str] = []
        #: The codec of each recorded argument, and the dictionary that has its value.
        self._places: dict[str, tuple[Codec, dict[str, Any]]] = {}
        for name, codec in types.parameters.items():
            value = self.bound.arguments[name]
            if types.signature.parameters[name].kind is inspect.Parameter.VAR_KEYWORD:
                self._places.update(dict.fromkeys(value, (codec, value)))
            elif not _is_context(type(value)):
                self._places[name] = codec, self.bound.arguments
        for name, (codec, place) in self._places.items():
            try:
                self.recorded[name] = codec.encode(place[name])
            except (TypeError, ValueError) as error:
                raise TypeError(f'The argument "{name}" cannot be recorded as JSON. Change it, or list it in omit. {error}') from error
            if not codec.restores(self.recorded[name], place[name]):
                self.read_only.append(name)

    def pass_to(self, callback: Callable[..., Any]) -> Any:
        """Calls a callback with the arguments that its parameters name."""
        return callback(**{name: self.bound.arguments[name] for name in signature_of(callback).parameters})

    def show(self, values: dict[str, Any]) -> None:
        if hidden := sorted(values.keys() & self.recorded.keys()):
            raise TypeError(f"The callback `show` would hide the argument {', '.join(hidden)}. Choose another name.")
        self.recorded.update(_UNTYPED.encode(values))
        self.read_only += values

    def check_shown(self, values: dict[str, Any]) -> None:
        """Raises if the context no longer has the values with which the call was permitted."""
        if changed := [name for name, value in _UNTYPED.encode(values).items() if value != self.recorded.get(name)]:
            raise ValueError(f"The value of {', '.join(changed)} has changed since the call was requested.")

    def apply(self, final: dict[str, Any]) -> None:
        """Takes over the permitted arguments. The caller's own object is kept unless it was edited, or has changed during the wait."""
        if different := sorted(final.keys() ^ self.recorded.keys()):
            raise ValueError(f"The argument {', '.join(different)} was added or removed.")
        for name, (codec, place) in self._places.items():
            if final[name] != codec.encode(place[name]):
                if name in self.read_only:
                    raise ValueError(f"The argument {name} cannot be restored from JSON.")
                value = codec.decode(final[name])
                if not codec.keeps(final[name], value):
                    raise ValueError(f"The type of the argument {name} changes the approved value to {json.dumps(codec.encode(value))}.")
                place[name] = value
