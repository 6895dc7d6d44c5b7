"""Lists what a request contains, in each API. The same readers serve for a client's request and for the gateway's."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from wire import Json, at, camel, items, parsed


class Fact(NamedTuple):
    """
    One part of a request.

    `kind` is text, result, reasoning, file, tool, call, cache, or native for a block or tool that only one API defines.
    `value` is the text, a file's data or address, a name or a type. `detail` is a call's arguments or a tool's definition.
    """

    kind: str
    value: str
    detail: Json = None


Facts = Iterator[Fact]


def read(api: str, request: Json) -> list[Fact]:
    return list(READERS[api](request))


def _file(source: str) -> Fact:
    data = source.partition(",")[2] if source.startswith("data:") else source
    return Fact("file", data if ":" in data[:12] else data.replace("-", "+").replace("_", "/").rstrip("="))


def _tool(name: str, description: str | None, schema: Json) -> Fact:
    return Fact("tool", name, (description or "", sorted(at(schema, "properties") or {})))


def _call(name: str, arguments: Json) -> Fact:
    return Fact("call", name, parsed(arguments or {}))


def _cache(owner: Json) -> Facts:
    for name in ("cache_control", "cachePoint", "prompt_cache_breakpoint"):
        if at(owner, name):
            yield Fact("cache", name)


def _openai_parts(content: Json, kind: str) -> Facts:
    for part in items(content):
        yield from _cache(part)
        if isinstance(part, str):
            yield Fact(kind, part)
        elif "text" in part or "refusal" in part:
            yield Fact(kind, part.get("text") or part.get("refusal") or "")
        elif "thinking" in part:
            yield from _openai_parts(part["thinking"], "reasoning")
        else:
            holder = part[part["type"]] if isinstance(part.get(part["type"]), dict) else part
            names = ("url", "data", "file_data", "file_url", "file_id", "image_url", "document_url", "input_audio", "audio_url")
            source = next((holder[it] for it in names if holder.get(it)), None)
            yield _file(source) if source else Fact("native", part["type"])


def _openai_tools(tools: list[Json]) -> Facts:
    for tool in tools:
        yield from _cache(tool)
        if tool.get("type", "function") in ("function", "custom"):
            function = tool.get("function") or tool.get("custom") or tool
            yield _tool(function["name"], function.get("description"), function.get("parameters"))
        elif tool["type"] == "namespace":
            yield from _openai_tools(tool["tools"])
        else:
            yield Fact("native", tool["type"])


def _chat(request: Json) -> Facts:
    yield from _cache(request)
    yield from _openai_tools(items(request, "tools"))
    for message in items(request, "messages"):
        yield from _cache(message)
        yield from _openai_parts(message.get("content"), "result" if message["role"] == "tool" else "text")
        yield from _openai_parts(message.get("reasoning_content") or message.get("reasoning"), "reasoning")
        yield from (_call(it["function"]["name"], it["function"].get("arguments")) for it in items(message, "tool_calls"))


def _responses(request: Json) -> Facts:
    yield from _cache(request)
    yield from _openai_tools(items(request, "tools"))
    yield from _openai_parts(request.get("instructions"), "text")
    for item in items(request, "input"):
        match at(item, "type") or "message":
            case "message":
                yield from _openai_parts(item if isinstance(item, str) else item.get("content"), "text")
            case "reasoning":
                yield from _openai_parts(items(item, "summary") + items(item, "content"), "reasoning")
            case "function_call":
                yield _call(item["name"], item["arguments"])
            case "custom_tool_call":
                yield _call(item["name"], {"input": item["input"]})
            case "function_call_output" | "custom_tool_call_output":
                yield from _openai_parts(item["output"], "result")
            case "additional_tools" | "tool_search_output":
                yield from _openai_tools(items(item, "tools"))
            case other:
                yield Fact("native", other)


def _anthropic_blocks(content: Json, kind: str) -> Facts:
    for block in items(content):
        yield from _cache(block)
        match at(block, "type") or "text":
            case "text":
                yield Fact(kind, block if isinstance(block, str) else block["text"])
            case "thinking" | "redacted_thinking":
                yield Fact("reasoning", block.get("thinking", ""))
            case "tool_use":
                yield _call(block["name"], block["input"])
            case "tool_result":
                yield from _anthropic_blocks(block.get("content"), "result")
            case "compaction":
                yield Fact("text", block.get("content") or "")
            case "tool_reference" | "tool_addition":
                yield Fact("text", block.get("tool_name") or at(block, "tool", "name") or at(block, "tool", "definition", "name"))
            case "search_result":
                yield from _anthropic_blocks(block["content"], kind)
            case "image" | "document":
                source = block["source"]
                if source["type"] in ("text", "content"):
                    yield from _anthropic_blocks(source.get("data") or source["content"], kind)
                else:
                    yield _file(source.get("data") or source.get("url") or source["file_id"])
            case other:
                yield Fact("native", other)


def _anthropic(request: Json) -> Facts:
    yield from _cache(request)
    yield from _anthropic_blocks(request.get("system"), "text")
    for tool in items(request, "tools"):
        yield from _cache(tool)
        yield _tool(tool["name"], tool.get("description"), tool["input_schema"]) if "input_schema" in tool else Fact("native", tool["type"])
    for message in items(request, "messages"):
        yield from _anthropic_blocks(message["content"], "text")


def _leaves(value: Json) -> Facts:
    """Lists the values of a structured result, which other APIs carry as text."""
    if isinstance(value, dict | list):
        for it in value.values() if isinstance(value, dict) else value:
            yield from _leaves(it)
    elif value is not None:
        yield Fact("result", value if isinstance(value, str) else str(value).lower())


def _gemini_parts(parts: list[Json]) -> Facts:
    for part in map(camel, parts):
        for name, value in part.items():
            if name == "text":
                yield Fact("reasoning" if part.get("thought") else "text", value)
            elif name in ("inlineData", "fileData"):
                yield _file(value.get("data") or camel(value)["fileUri"])
            elif name == "functionCall":
                yield _call(value["name"], value.get("args"))
            elif name == "functionResponse":
                yield from _leaves(value.get("response"))
                yield from _gemini_parts(items(value, "parts"))
            elif isinstance(value, dict):
                yield Fact("native", name)


def _gemini(written: Json) -> Facts:
    request = camel(written)
    if request.get("cachedContent"):
        yield Fact("native", "cachedContent")
    for tool in map(camel, items(request, "tools")):
        for it in map(camel, items(tool, "functionDeclarations")):
            yield _tool(it["name"], it.get("description"), it.get("parametersJsonSchema") or it.get("parameters"))
        yield from (Fact("native", name) for name in tool if name != "functionDeclarations")
    for content in items(request, "systemInstruction") + items(request, "contents"):
        yield from _gemini_parts(items(content, "parts"))


def _bedrock_blocks(blocks: list[Json], kind: str) -> Facts:
    for block in blocks:
        yield from _cache(block)
        for name, value in block.items():
            if name == "text":
                yield Fact(kind, value)
            elif name == "json":
                yield from _leaves(value)
            elif name == "reasoningContent":
                yield Fact("reasoning", at(value, "reasoningText", "text") or "")
            elif name == "toolSpec":
                yield _tool(value["name"], value.get("description"), at(value, "inputSchema", "json"))
            elif name == "toolUse":
                yield _call(value["name"], value["input"])
            elif name == "toolResult":
                yield from _bedrock_blocks(value["content"], "result")
            elif name == "searchResult":
                yield from _bedrock_blocks(value["content"], kind)
            elif source := at(value, "source"):
                yield Fact(kind, source["text"]) if "text" in source else _file(source.get("bytes") or source["s3Location"]["uri"])


def _bedrock(request: Json) -> Facts:
    yield from _bedrock_blocks(items(request, "toolConfig", "tools") + items(request, "system"), "text")
    for message in items(request, "messages"):
        yield from _bedrock_blocks(message["content"], "text")


READERS: dict[str, Callable[[Json], Facts]] = {
    "chat": _chat,
    "responses": _responses,
    "anthropic": _anthropic,
    "gemini": _gemini,
    "bedrock": _bedrock,
}
