"""Compares what was recorded with what passed the gateway. Each function returns the faults that it finds."""

import base64
import binascii
import json
import math
import re
from collections.abc import Callable, Iterator

from answers import Answer, Usage
from prompts import Fact
from wire import Json

# Dollars per million tokens. Each rate differs from the others, so that a token of the wrong kind changes the cost.
RATES = {"input": 10, "cached-input": 1, "cache-write": 13, "cache-write-1h": 20, "output": 50, "reasoning": 70}
# These cost nothing here, because costs.py checks them.
FEES = ("web-search", "grounding", "maps-grounding", "file-search", "code-session", "image", "audio-second")
# The factors of service tiers and fast mode. They replace those of the shipped prices, and a region costs nothing extra.
MULTIPLIERS = {"flex": 0.5, "priority": 3, "fast": 4, "ultrafast": 7, "regional": 1}

# The counts for which a client's API has no field.
ABSENT_COUNTS = {"chat": ("written_for_hour",), "responses": ("written_for_hour",), "gemini": ("written", "written_for_hour")}


def answer_faults(recorded: Answer, got: Answer, client: str, body: bytes, dropped: Callable[[], str]) -> Iterator[str]:
    """Judges a client's response. `dropped` returns what the gateway reported as left out."""
    if recorded.ending == "error":
        if got.ending != "error":
            yield f"ending: error became {got.ending}"
        return
    if got.text != recorded.text:
        yield "text"
    # The parts of a reasoning summary need a separator in an API that has only one part.
    if "".join(got.reasoning.split()) != "".join(recorded.reasoning.split()):
        yield "reasoning"
    if [(it.name, it.arguments) for it in got.calls] != [(it.name, it.arguments) for it in recorded.calls]:
        yield "tool calls"
    elif any(before.id and before.id != after.id for before, after in zip(recorded.calls, got.calls, strict=True)):
        yield "tool call id"
    # Not every API has a word for a paused or failed reply, but such a reply must never look complete.
    if got.ending != recorded.ending and not (recorded.ending == "unfinished" and got.ending in ("length", "error")):
        yield f"ending: {recorded.ending} became {got.ending}"
    if client in ("chat", "anthropic") and got.ending == "stop" and got.announces_calls != bool(recorded.calls):
        yield "ending: tool calls"
    if recorded.usage:
        counts = got.usage._asdict() if got.usage else {}
        for name, count in recorded.usage._asdict().items():
            if counts.get(name) != count and name not in ABSENT_COUNTS.get(client, ()):
                yield f"usage: {name}"
    if recorded.citations - got.citations and "citations" not in dropped():
        yield "citations"
    if any(it.encode() not in body for it in recorded.files) and "output." not in dropped():
        yield "generated file"
    yield from (f"block: {it}" for it in recorded.native if f'"{it}"'.encode() not in body and it not in dropped())


def cost(usage: Usage, options: list[str]) -> int:
    """Returns the cost in millionths of a dollar, with a half rounded up."""
    standard = (
        (usage.input - usage.cached - usage.written) * RATES["input"]
        + usage.cached * RATES["cached-input"]
        + (usage.written - usage.written_for_hour) * RATES["cache-write"]
        + usage.written_for_hour * RATES["cache-write-1h"]
        + (usage.output - usage.reasoning) * RATES["output"]
        + usage.reasoning * RATES["reasoning"]
    )
    return math.floor(standard * math.prod(MULTIPLIERS.get(it, 1) for it in options) + 0.5)


def log_faults(usage: Usage, options: list[str], entries: list[Json]) -> Iterator[str]:
    """Judges the entries that the call log has for one call."""
    expected = {
        "inputTokens": usage.input,
        "cachedInputTokens": usage.cached,
        "cacheWriteTokens": usage.written,
        "outputTokens": usage.output,
        "reasoningTokens": usage.reasoning,
        "costMicros": cost(usage, options),
    }
    yield from (f"log: {name}" for name, value in expected.items() if [it.get(name) for it in entries] != [value])


def request_faults(sent: list[Fact], got: list[Fact], dropped: str) -> Iterator[str]:
    """Judges a translated request: each fact must arrive or be named in `dropped`."""
    words = "\n".join(it.value for it in got if it.kind in ("text", "result", "reasoning"))
    for fact in sent:
        if not _arrived(fact, sent, got, words) and not _is_named(fact, dropped):
            yield f"lost {fact.kind}" + (f": {fact.value}" if fact.kind == "native" else "")


def _arrived(fact: Fact, sent: list[Fact], got: list[Fact], words: str) -> bool:
    alike = [it for it in got if it.kind == fact.kind]
    match fact.kind:
        case "text" | "reasoning":
            return fact.value.strip() in words
        case "result":
            # A result may be a value in a JSON object on one side, and that object's text on the other.
            return _has_result(fact.value, words)
        case "file":
            text = _decoded(fact.value)
            return fact in alike or (text is not None and text.strip() in words)
        case "tool":
            description, parameters = fact.detail
            return any(_same_name(fact, it) and description in it.detail[0] and set(parameters) <= set(it.detail[1]) for it in alike)
        case "call":
            # Bedrock refuses calls in a request without tools, where they can arrive only as text.
            as_text = fact.value in words and not any(it.kind == "tool" for it in got) and _has_result(fact.detail, words)
            return as_text or sum(_same_name(fact, it) and it.detail == fact.detail for it in alike) >= sent.count(fact)
        case "cache":
            return len(alike) >= sum(it.kind == "cache" for it in sent)
        case _:
            # The record of a hosted tool may arrive as its JSON text.
            as_text = f'"type":"{fact.value}"' in words
            return as_text or any(_family(fact.value) == _family(it.value) for it in got if it.kind in ("native", "tool", "call"))


def _same_name(sent: Fact, got: Fact) -> bool:
    """An API without namespaces gets a tool's namespace as a prefix."""
    return got.value == sent.value or got.value.endswith("__" + sent.value)


def _has_result(value: Json, words: str) -> bool:
    if isinstance(value, dict | list):
        return all(_has_result(it, words) for it in (value.values() if isinstance(value, dict) else value))
    if not isinstance(value, str):
        return value is None or str(value).lower() in words
    if value.strip() in words or json.dumps(value, ensure_ascii=False)[1:-1] in words:
        return True
    try:
        return value.lstrip().startswith("{") and _has_result(json.loads(value), words)
    except ValueError:
        return False


def _decoded(data: str) -> str | None:
    """Returns the text of a text file, which a provider may get as text."""
    try:
        return base64.b64decode(data + "=" * (-len(data) % 4), validate=True).decode()
    except binascii.Error, ValueError:
        return None


def _family(kind: str) -> str:
    """Returns the type of a block or tool without its version and spelling."""
    return re.sub(r"_?(\d{8}|call$|preview$|tool_(bm25|regex))|_", "", kind).lower()


def _is_named(fact: Fact, dropped: str) -> bool:
    # A tool that the request forbids is left out for an API that cannot forbid it.
    names = {
        "cache": ("cache",),
        "reasoning": ("reasoning", "thinking"),
        "tool": ("toolchoice.allowedtools", "toolchoice.none"),
        "native": (_family(fact.value),),
    }.get(fact.kind, ())
    return any(it in dropped.replace("_", "").lower() for it in names)


def leaves(value: Json, path: str = "") -> set[tuple[str, Json]]:
    """Returns the values that say something, each with its path."""
    if isinstance(value, dict):
        return {leaf for name, it in value.items() for leaf in leaves(it, f"{path}.{name}")}
    if isinstance(value, list | tuple):
        return {leaf for it in value for leaf in leaves(it, path + "[]")}
    return set() if value in (None, "") else {(path, value)}


def differences(before: Json, after: Json, path: str = "") -> Iterator[str]:
    """Lists where two JSON values differ, without the positions in lists."""
    if isinstance(before, dict) and isinstance(after, dict):
        for name in sorted(before.keys() | after.keys()):
            if name in before and name in after:
                yield from differences(before[name], after[name], f"{path}.{name}")
            else:
                yield f"{'removed' if name in before else 'added'} {path}.{name}"
    elif isinstance(before, list | tuple) and isinstance(after, list | tuple) and len(before) == len(after):
        for old, new in zip(before, after, strict=True):
            yield from differences(old, new, path + "[]")
    elif before != after:
        yield f"{'added' if before in (None, '') else 'changed'} {path}"
