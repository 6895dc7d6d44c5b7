"""Google's Gemini API."""

import json
from collections.abc import Iterator

from . import script
from .script import Conversation, Json, ToolCall, require, require_known

FIELDS = "contents systemInstruction tools toolConfig generationConfig safetySettings cachedContent"
ERRORS = {401: "UNAUTHENTICATED", 404: "NOT_FOUND", 429: "RESOURCE_EXHAUSTED", 500: "INTERNAL"}
SIGNATURE = script.signature("gemini")


def read(body: Json, betas: str) -> Conversation:
    require_known(body, FIELDS, "fields")
    options = body.get("generationConfig", {})
    found = Conversation(schema=options.get("responseJsonSchema", options.get("responseSchema")))
    for tool in (it for group in body.get("tools", []) for it in group.get("functionDeclarations", [])):
        require('"additionalProperties"' not in json.dumps(tool.get("parameters")), "Unknown name additionalProperties in parameters.")
        found.tools[tool["name"]] = tool.get("parametersJsonSchema", tool.get("parameters", {}))
    unanswered: list[str] = []
    for content in body["contents"]:
        require_known([content.get("role", "user")], "user model", "role")
        require(content["parts"], "contents.parts must not be empty.")
        results = [it["functionResponse"] for it in content["parts"] if "functionResponse" in it]
        require([it["name"] for it in results] == unanswered, "Function responses must match the function calls of the previous turn.")
        calls = [it for it in content["parts"] if "functionCall" in it]
        # Base64 may come back in its URL-safe alphabet.
        signatures = [it.get("thoughtSignature", "").replace("-", "+").replace("_", "/") for it in calls[:1]]
        require(all(it == SIGNATURE for it in signatures), "A function call is missing its thought signature.")
        unanswered = [it["functionCall"]["name"] for it in calls]
        found.results += [json.dumps(it["response"]) for it in results]
        found.texts += [it["text"] for it in content["parts"] if "text" in it]
    require(not unanswered, "The last function call has no response.")
    return found


def whole(body: Json, reply: str | ToolCall) -> Json:
    part: Json = {"text": reply}
    if isinstance(reply, ToolCall):
        part = {"functionCall": {"name": reply.name, "args": reply.arguments}, "thoughtSignature": SIGNATURE}
    return {
        "responseId": script.new_id(""),
        "modelVersion": body["model"],
        "candidates": [{"index": 0, "content": {"role": "model", "parts": [part]}, "finishReason": "STOP"}],
        "usageMetadata": {
            "promptTokenCount": script.INPUT_TOKENS,
            "cachedContentTokenCount": script.CACHED_TOKENS,
            "candidatesTokenCount": script.OUTPUT_TOKENS,
            "totalTokenCount": script.INPUT_TOKENS + script.OUTPUT_TOKENS,
        },
    }


def events(response: Json) -> Iterator[Json]:
    candidate = response["candidates"][0]
    part = candidate["content"]["parts"][0]
    *first, last = [{"text": it} for it in script.pieces(part["text"])] if "text" in part else [part]
    partial = {**response, "usageMetadata": {"promptTokenCount": script.INPUT_TOKENS}}
    yield from ({**partial, "candidates": [{"index": 0, "content": {"role": "model", "parts": [it]}}]} for it in first)
    yield {**response, "candidates": [{**candidate, "content": {"role": "model", "parts": [last]}}]}


def error(status: int, message: str) -> Json:
    return {"error": {"code": status, "message": message, "status": ERRORS.get(status, "INVALID_ARGUMENT")}}
