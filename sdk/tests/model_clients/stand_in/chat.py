"""OpenAI's chat completions API."""

import json
from collections.abc import Iterator

from . import script
from .script import Conversation, Json, ToolCall, require, require_known

FIELDS = """model messages max_tokens max_completion_tokens tools tool_choice parallel_tool_calls stream stream_options temperature top_p
    stop n seed user safety_identifier metadata store response_format reasoning_effort verbosity prompt_cache_key service_tier"""
ERRORS = {401: "invalid_api_key", 404: "model_not_found", 429: "rate_limit_exceeded"}


def read(body: Json, betas: str) -> Conversation:
    require_known(body, FIELDS, "fields")
    found = Conversation(schema=body.get("response_format", {}).get("json_schema", {}).get("schema"))
    for tool in body.get("tools", []):
        require_known([tool["type"]], "function", "tool type")
        script.require_tool(tool["function"]["name"], tool["function"]["parameters"])
        found.tools[tool["function"]["name"]] = tool["function"]["parameters"]
    unanswered: set[str] = set()
    for message in body["messages"]:
        require_known([message["role"]], "system developer user assistant tool", "role")
        if isinstance(message.get("content"), list):
            require_known((it["type"] for it in message["content"]), "text image_url file input_audio refusal", "content type")
        if message["role"] == "tool":
            require(message["tool_call_id"] in unanswered, "A tool message must answer a preceding tool call.")
            unanswered.remove(message["tool_call_id"])
            found.results.append(json.dumps(message["content"]))
        else:
            require(not unanswered, "Each tool call must be followed by a tool message.")
            unanswered = {it["id"] for it in message.get("tool_calls") or []}
            found.texts.append(json.dumps(message.get("content")))
    require(not unanswered, "The last tool call has no tool message.")
    return found


def whole(body: Json, reply: str | ToolCall) -> Json:
    message: Json = {"role": "assistant", "content": reply}
    if isinstance(reply, ToolCall):
        function = {"name": reply.name, "arguments": json.dumps(reply.arguments)}
        message |= {"content": None, "tool_calls": [{"id": script.new_id("call_"), "type": "function", "function": function}]}
    return {
        "id": script.new_id("chatcmpl-"),
        "object": "chat.completion",
        "created": 1,
        "model": body["model"],
        "choices": [{"index": 0, "message": message, "finish_reason": "tool_calls" if isinstance(reply, ToolCall) else "stop"}],
        "usage": {
            "prompt_tokens": script.INPUT_TOKENS,
            "prompt_tokens_details": {"cached_tokens": script.CACHED_TOKENS},
            "completion_tokens": script.OUTPUT_TOKENS,
            "total_tokens": script.INPUT_TOKENS + script.OUTPUT_TOKENS,
        },
    }


def events(completion: Json) -> Iterator[Json]:
    chunk = {**completion, "object": "chat.completion.chunk", "usage": None}
    choice = completion["choices"][0]
    deltas: list[Json] = [{"role": "assistant"}, *({"content": it} for it in script.pieces(choice["message"]["content"] or ""))]
    for call in choice["message"].get("tool_calls", []):
        deltas.append({"tool_calls": [{**call, "index": 0, "function": {**call["function"], "arguments": ""}}]})
        deltas += [{"tool_calls": [{"index": 0, "function": {"arguments": it}}]} for it in script.pieces(call["function"]["arguments"])]
    yield from ({**chunk, "choices": [{"index": 0, "delta": it, "finish_reason": None}]} for it in deltas)
    yield {**chunk, "choices": [{"index": 0, "delta": {}, "finish_reason": choice["finish_reason"]}]}
    yield {**chunk, "choices": [], "usage": completion["usage"]}


def error(status: int, message: str) -> Json:
    kind = "server_error" if status >= 500 else "invalid_request_error"
    return {"error": {"message": message, "type": kind, "param": None, "code": ERRORS.get(status)}}
