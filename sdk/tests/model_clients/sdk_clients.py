"""The four APIs behind one interface, each through its official SDK. Streams use the SDK's own helper."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import anthropic
import openai
from google import genai
from google.genai import types
from pydantic import BaseModel

MAX_TOKENS = 2048


@dataclass(frozen=True)
class Tool:
    name: str
    argument: str

    @property
    def schema(self) -> dict[str, Any]:
        return {"type": "object", "properties": {self.argument: {"type": "string"}}, "required": [self.argument]}


@dataclass(frozen=True)
class Answer:
    text: str
    calls: list[tuple[str, dict[str, Any]]]
    #: The input tokens including the cached ones, the cached ones, and the output tokens.
    usage: tuple[int, int, int]


@dataclass
class SdkConversation:
    """Keeps the history as a user of the SDK does: each reply is appended as the SDK returned it."""

    url: str
    key: str
    model: str
    streams: bool
    tool: Tool | None = None
    schema: type[BaseModel] | None = None
    thinks: bool = False
    max_tokens: int = MAX_TOKENS
    history: list[Any] = field(default_factory=list)
    #: The text deltas of the last reply.
    deltas: list[str] = field(default_factory=list)
    #: Makes the message that answers the last tool call.
    _result: Callable[[str], Any] = str

    def say(self, text: str) -> Answer:
        self.history.append({"role": "user", "content": text})
        return self._ask()

    def answer_call(self, result: str) -> Answer:
        self.history.append(self._result(result))
        return self._ask()

    def _ask(self) -> Answer:
        raise NotImplementedError


class MessagesConversation(SdkConversation):
    def _ask(self) -> Answer:
        client = anthropic.Anthropic(base_url=self.url, api_key=self.key, max_retries=0, _strict_response_validation=True)
        request: dict[str, Any] = {"model": self.model, "messages": self.history, "max_tokens": self.max_tokens}
        if self.tool:
            request["tools"] = [{"name": self.tool.name, "input_schema": self.tool.schema}]
        if self.schema:
            request["output_config"] = {"format": {"type": "json_schema", "schema": anthropic.transform_schema(self.schema)}}
        if self.thinks:
            request["thinking"] = {"type": "enabled", "budget_tokens": 1024}
        if self.streams:
            with client.messages.stream(**request) as stream:
                self.deltas = list(stream.text_stream)
                message = stream.get_final_message()
        else:
            message = client.messages.create(**request)
        calls = [it for it in message.content if it.type == "tool_use"]
        self.history.append({"role": "assistant", "content": message.content})
        self._result = lambda text: {"role": "user", "content": [{"type": "tool_result", "tool_use_id": calls[0].id, "content": text}]}
        cached = message.usage.cache_read_input_tokens or 0
        return Answer(
            "".join(it.text for it in message.content if it.type == "text"),
            [(it.name, it.input) for it in calls],
            (message.usage.input_tokens + cached, cached, message.usage.output_tokens),
        )


class ChatConversation(SdkConversation):
    def _ask(self) -> Answer:
        client = openai.OpenAI(base_url=f"{self.url}/v1", api_key=self.key, max_retries=0, _strict_response_validation=True)
        request: dict[str, Any] = {"model": self.model, "messages": self.history, "max_completion_tokens": self.max_tokens}
        if self.tool:
            request["tools"] = [{"type": "function", "function": {"name": self.tool.name, "parameters": self.tool.schema}}]
        if self.schema:
            request["response_format"] = self.schema
        if self.thinks:
            request["reasoning_effort"] = "low"
        if self.streams:
            with client.chat.completions.stream(**request, stream_options={"include_usage": True}) as stream:
                self.deltas = [it.delta for it in stream if it.type == "content.delta"]
                completion = stream.current_completion_snapshot
        else:
            completion = (client.chat.completions.parse if self.schema else client.chat.completions.create)(**request)
        message, usage = completion.choices[0].message, completion.usage
        self.history.append(message)
        self._result = lambda text: {"role": "tool", "tool_call_id": message.tool_calls[0].id, "content": text}
        return Answer(
            message.content or "",
            [(it.function.name, json.loads(it.function.arguments)) for it in message.tool_calls or []],
            (usage.prompt_tokens, usage.prompt_tokens_details.cached_tokens, usage.completion_tokens),
        )


class ResponsesConversation(SdkConversation):
    def _ask(self) -> Answer:
        client = openai.OpenAI(base_url=f"{self.url}/v1", api_key=self.key, max_retries=0)
        request: dict[str, Any] = {"model": self.model, "input": self.history, "max_output_tokens": self.max_tokens, "store": False}
        if self.tool:
            request["tools"] = [{"type": "function", "name": self.tool.name, "parameters": self.tool.schema, "strict": False}]
        if self.schema:
            request["text_format"] = self.schema
        if self.thinks:
            request |= {"reasoning": {"effort": "low"}, "include": ["reasoning.encrypted_content"]}
        if self.streams:
            with client.responses.stream(**request) as stream:
                self.deltas = [it.delta for it in stream if it.type == "response.output_text.delta"]
                response = stream.get_final_response()
        else:
            response = (client.responses.parse if self.schema else client.responses.create)(**request)
        calls, usage = [it for it in response.output if it.type == "function_call"], response.usage
        self.history += response.output
        self._result = lambda text: {"type": "function_call_output", "call_id": calls[0].call_id, "output": text}
        return Answer(
            response.output_text,
            [(it.name, json.loads(it.arguments)) for it in calls],
            (usage.input_tokens, usage.input_tokens_details.cached_tokens, usage.output_tokens),
        )


def gemini_client(url: str, key: str) -> genai.Client:
    return genai.Client(api_key=key, vertexai=False, http_options={"base_url": url})


class GeminiConversation(SdkConversation):
    def say(self, text: str) -> Answer:
        return self._send(text)

    def answer_call(self, result: str) -> Answer:
        return self._send(self._result(result))

    def _send(self, message: Any) -> Answer:
        config: dict[str, Any] = {"max_output_tokens": self.max_tokens}
        if self.tool:
            config["tools"] = [{"function_declarations": [{"name": self.tool.name, "parameters": self.tool.schema}]}]
        if self.schema:
            config |= {"response_mime_type": "application/json", "response_schema": self.schema}
        if self.thinks:
            config["thinking_config"] = {"thinking_budget": 1024, "include_thoughts": True}
        with gemini_client(self.url, self.key) as client:
            chat = client.chats.create(model=self.model, config=config, history=self.history)
            responses = list(chat.send_message_stream(message)) if self.streams else [chat.send_message(message)]
        self.history = chat.get_history(curated=True)
        parts = [part for it in responses for part in it.parts or []]
        calls, usage = [it.function_call for it in parts if it.function_call], responses[-1].usage_metadata
        self.deltas = [it.text for it in parts if it.text and not it.thought]
        self._result = lambda text: types.Part.from_function_response(name=calls[0].name, response={"output": text})
        return Answer(
            "".join(self.deltas),
            [(it.name, it.args) for it in calls],
            (usage.prompt_token_count, usage.cached_content_token_count or 0, usage.candidates_token_count),
        )


CONVERSATIONS = {
    "anthropic": MessagesConversation,
    "chat": ChatConversation,
    "responses": ResponsesConversation,
    "gemini": GeminiConversation,
}
