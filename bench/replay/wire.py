"""Splits response bodies into events, and reads JSON values that may be missing."""

import json
import re
import struct
import zlib
from typing import Any

Json = Any
Event = tuple[str, Json]


def at(value: Json, *path: str | int) -> Json:
    """Returns the value at the path, or None."""
    for step in path:
        if isinstance(step, int):
            value = value[step] if isinstance(value, list) and -len(value) <= step < len(value) else None
        else:
            value = value.get(step) if isinstance(value, dict) else None
    return value


def items(value: Json, *path: str | int) -> list[Json]:
    """Returns the list at the path. A single value counts as a list of one."""
    found = at(value, *path)
    return found if isinstance(found, list) else [] if found is None else [found]


def number(value: Json, *path: str | int) -> int:
    return int(at(value, *path) or 0)


def parsed(text: Json) -> Json:
    """Parses JSON text, and returns anything else unchanged."""
    try:
        return json.loads(text) if isinstance(text, str) else text
    except ValueError:
        return text


def camel(value: Json) -> Json:
    """Returns a Gemini object with its own field names in camel case, because Gemini accepts both spellings."""
    return {re.sub(r"_([a-z])", lambda it: it[1].upper(), name): it for name, it in (value or {}).items()}


def is_stream(body: bytes) -> bool:
    return not body.lstrip().startswith(b"{")


def events(body: bytes) -> list[Event]:
    """Returns the events of a stream. A whole response is one event without a name."""
    if body.startswith(b"\0"):
        return _aws_events(body)
    if body.lstrip().startswith((b"{", b"[")):
        return [("", it) for it in items(json.loads(body))]
    found = []
    for block in re.split(r"\n\n+", body.decode().replace("\r\n", "\n")):
        fields = [line.partition(":") for line in block.split("\n")]
        if data := [value.removeprefix(" ") for name, _, value in fields if name == "data"]:
            found.append((next((value.strip() for name, _, value in fields if name == "event"), ""), parsed("\n".join(data))))
    return found


def _aws_events(body: bytes) -> list[Event]:
    found = []
    start = 0
    while start < len(body):
        length, header_length = struct.unpack_from(">II", body, start)
        message = body[start : start + length]
        if length < 16 or zlib.crc32(message[:-4]) != int.from_bytes(message[-4:]):
            raise ValueError("A message of the AWS event stream has a wrong checksum.")
        name = re.search(rb":(?:event|exception)-type\x07\0(.)", message[12 : 12 + header_length], re.DOTALL)
        kind = message[12 + name.end() :][: name[1][0]].decode() if name else ""
        found.append((kind, json.loads(message[12 + header_length : -4])))
        start += length
    return found
