"""Anthropic's Messages API."""

import json
from collections.abc import Iterator

from . import script
from .script import Conversation, Json, ToolCall, require, require_known

FIELDS = """model messages max_tokens system tools tool_choice thinking stream temperature top_p top_k stop_sequences metadata
    output_config context_management cache_control service_tier"""
ERRORS = {401: "authentication_error", 404: "not_found_error", 429: "rate_limit_error", 500: "api_error", 529: "overloaded_error"}
SIGNED = {"type": "thinking", "thinking": script.THOUGHT, "signature": script.signature("anthropic")}
#: The id of a call shows whether a thinking block came with it.
SIGNED_CALL = "toolu_signed"
#: Each conversation with the field `thread`, by the id of its last reply.
_THREADS: dict[str, Json] = {}


def _blocks(content: str | list[Json]) -> list[Json]:
    return [{"type": "text", "text": content}] if isinstance(content, str) else content


def _thinks(body: Json) -> bool:
    return body.get("thinking", {}).get("type") in ("enabled", "adaptive")


def _with_thread(body: Json) -> Json:
    """Returns a request as if it had the earlier messages and the tools of the thread that it continues."""
    if body.get("thread", {}).get("type") != "continue":
        return body
    earlier = _THREADS.get(body["thread"]["previous_message_id"])
    if earlier is None:
        raise script.RefusalError("The thread was not found.", 404)
    return {**earlier, **body, "messages": earlier["messages"] + body["messages"]}


def read(body: Json, betas: str) -> Conversation:
    body = _with_thread(body)
    if not betas:  # A beta may add fields.
        require_known(body, FIELDS, "fields")
    require(body.get("max_tokens", 0) > body.get("thinking", {}).get("budget_tokens", 0), "max_tokens must exceed the thinking budget.")
    require(not _thinks(body) or (body.get("temperature", 1) == 1 and "top_k" not in body), "Thinking excludes temperature and top_k.")
    require(json.dumps(body).count('"cache_control": {') <= 4, "At most 4 blocks may have cache_control.")
    found = Conversation(schema=body.get("output_config", {}).get("format", {}).get("schema"))
    for tool in body.get("tools", []):
        require(tool["name"] not in found.tools, "Tool names must be unique.")
        if tool.get("type", "custom") == "custom":
            script.require_tool(tool["name"], tool["input_schema"])
        found.tools[tool["name"]] = tool.get("input_schema", {})
    unanswered: set[str] = set()
    for message in body["messages"]:
        require_known([message["role"]], "user assistant system" if "mid-conversation" in betas else "user assistant", "role")
        blocks = _blocks(message["content"])
        results = [it for it in blocks if it["type"] == "tool_result"]
        require({it["tool_use_id"] for it in results} == unanswered, "Each tool_use needs its tool_result in the next message.")
        require(blocks[: len(results)] == results, "tool_result blocks must come first.")
        require(all(it["text"] for it in blocks if it["type"] == "text"), "Text blocks must not be empty.")
        require(all(it == SIGNED for it in blocks if it["type"] == "thinking"), "Invalid signature in a thinking block.")
        unanswered = {it["id"] for it in blocks if it["type"] == "tool_use"}
        require(blocks[0] == SIGNED or not any(SIGNED_CALL in it for it in unanswered), "The turn must start with its thinking block.")
        found.results += [json.dumps(it.get("content")) for it in results]
        found.texts += [it["text"] for it in blocks if it["type"] == "text"]
    require(not unanswered, "The last tool_use has no tool_result.")
    return found


def whole(body: Json, reply: str | ToolCall) -> Json:
    blocks: list[Json] = [{"type": "text", "text": reply}]
    if isinstance(reply, ToolCall):
        prefix, inputs = SIGNED_CALL if _thinks(body) else "toolu_", (reply.arguments, *reply.further)
        blocks = [{"type": "tool_use", "id": script.new_id(prefix), "name": reply.name, "input": it} for it in inputs]
    content, message_id = [SIGNED, *blocks] if _thinks(body) else blocks, script.new_id("msg_")
    if "thread" in body:
        request = _with_thread(body)
        _THREADS[message_id] = {**request, "messages": [*request["messages"], {"role": "assistant", "content": content}]}
    return {
        "id": message_id,
        "type": "message",
        "role": "assistant",
        "model": body["model"],
        "content": content,
        "stop_reason": "tool_use" if isinstance(reply, ToolCall) else "end_turn",
        "stop_sequence": None,
        "usage": {
            "input_tokens": script.INPUT_TOKENS - script.CACHED_TOKENS,
            "cache_read_input_tokens": script.CACHED_TOKENS,
            "cache_creation_input_tokens": 0,
            "output_tokens": script.OUTPUT_TOKENS,
        },
    }


def events(message: Json) -> Iterator[Json]:
    usage = message["usage"]
    yield {"type": "message_start", "message": {**message, "content": [], "stop_reason": None, "usage": {**usage, "output_tokens": 1}}}
    yield {"type": "ping"}
    for index, block in enumerate(message["content"]):
        empty, deltas = _deltas(block)
        yield {"type": "content_block_start", "index": index, "content_block": {**block, **empty}}
        yield from ({"type": "content_block_delta", "index": index, "delta": it} for it in deltas)
        yield {"type": "content_block_stop", "index": index}
    stop = {"stop_reason": message["stop_reason"], "stop_sequence": None}
    yield {"type": "message_delta", "delta": stop, "usage": {"output_tokens": usage["output_tokens"]}}
    yield {"type": "message_stop"}


def _deltas(block: Json) -> tuple[Json, list[Json]]:
    if block["type"] == "text":
        return {"text": ""}, [{"type": "text_delta", "text": it} for it in script.pieces(block["text"])]
    if block["type"] == "tool_use":
        return {"input": {}}, [{"type": "input_json_delta", "partial_json": it} for it in script.pieces(json.dumps(block["input"]))]
    thoughts = [{"type": "thinking_delta", "thinking": it} for it in script.pieces(block["thinking"])]
    return {"thinking": "", "signature": ""}, [*thoughts, {"type": "signature_delta", "signature": block["signature"]}]


def error(status: int, message: str) -> Json:
    return {"type": "error", "error": {"type": ERRORS.get(status, "invalid_request_error"), "message": message}}
