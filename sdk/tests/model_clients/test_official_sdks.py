"""The SDKs of Anthropic, OpenAI and Google against the stand-in, in every pair of endpoint and provider API."""

import anthropic
import openai
import pytest
from google.genai import errors
from pydantic import BaseModel

from .sdk_clients import CONVERSATIONS, Tool, gemini_client
from .stand_in import script

pytestmark = pytest.mark.long

MODELS = {
    "anthropic": "anthropic/claude-sonnet-4-5",
    "chat": "chat/qwen3-coder",
    "responses": "responses/gpt-5.5",
    "gemini": "gemini/gemini-3-pro-preview",
}
USAGE = (script.INPUT_TOKENS, script.CACHED_TOKENS, script.OUTPUT_TOKENS)
EXCEPTIONS = {
    400: "BadRequestError",
    401: "AuthenticationError",
    403: "PermissionDeniedError",
    404: "NotFoundError",
    429: "RateLimitError",
    500: "InternalServerError",
}
HELLO = [{"role": "user", "content": "Hello"}]

every_endpoint = pytest.mark.parametrize("endpoint", CONVERSATIONS)
every_provider = pytest.mark.parametrize("provider", MODELS)
whole_and_streamed = pytest.mark.parametrize("streams", [False, True], ids=["whole", "streamed"])


class Weather(BaseModel):
    city: str
    degrees: int


@pytest.fixture(scope="module")
def key(gateway):
    return gateway.new_caller("model:*:call").key


@whole_and_streamed
@every_provider
@every_endpoint
def test_a_task_with_reasoning_and_two_tool_calls(gateway, key, received, endpoint, provider, streams):
    conversation = CONVERSATIONS[endpoint](gateway.url, key, MODELS[provider], streams, Tool("bash", "command"), thinks=True)
    first, second, last = conversation.say(script.TASK), conversation.answer_call("password-1f"), conversation.answer_call("done")
    assert first.calls == [("bash", {"command": "cat source.txt"})]
    assert second.calls == [("bash", {"command": "echo password-1f > copy.txt"})]
    assert (last.text, last.calls) == ("Copied password-1f.", [])
    assert not streams or "".join(conversation.deltas) == last.text
    assert [it.usage for it in (first, second, last)] == [USAGE] * 3
    assert [(it.api, it.refusal) for it in received] == [(provider, None)] * 3


@every_provider
@every_endpoint
def test_structured_output(gateway, key, endpoint, provider):
    answer = CONVERSATIONS[endpoint](gateway.url, key, MODELS[provider], False, schema=Weather).say("Hello")
    assert Weather.model_validate_json(answer.text) == Weather(city="example", degrees=1)


@whole_and_streamed
@pytest.mark.parametrize("status", EXCEPTIONS)
@every_endpoint
def test_an_error_is_raised_as_the_sdks_own_class(gateway, key, endpoint, status, streams):
    own_key = "wrong" if status == 401 else gateway.new_caller("model:coding:call").key if status == 403 else key
    # OpenAI's clients get a provider's own failure as 502.
    shown = 502 if status == 500 and endpoint in ("chat", "responses") else status
    if endpoint == "gemini":
        expected = pytest.raises(errors.ServerError if status >= 500 else errors.ClientError, check=lambda it: it.code == status)
    else:
        sdk = anthropic if endpoint == "anthropic" else openai
        expected = pytest.raises(getattr(sdk, EXCEPTIONS[status]), check=lambda it: it.status_code == shown)
    with expected as raised:
        CONVERSATIONS[endpoint](gateway.url, own_key, MODELS[endpoint], streams).say(f"Fail with {status}.")
    assert status in (401, 403) or "asked to fail" in str(raised.value)


def test_tokens_are_counted_by_the_provider_or_estimated(gateway, key):
    messages = anthropic.Anthropic(base_url=gateway.url, api_key=key).messages
    assert messages.count_tokens(model="claude-sonnet-4-5", messages=HELLO).input_tokens == script.COUNTED_TOKENS
    assert 0 < messages.count_tokens(model=MODELS["chat"], messages=HELLO).input_tokens < 100
    with gemini_client(gateway.url, key) as client:
        assert client.models.count_tokens(model="gemini-2.5-pro", contents="Hello").total_tokens == script.COUNTED_TOKENS
        assert 0 < client.models.count_tokens(model="coding", contents="Hello").total_tokens < 100


def test_the_lists_have_only_what_the_key_may_call(gateway):
    key = gateway.new_caller("model:coding:call").key
    for client in (
        anthropic.Anthropic(base_url=gateway.url, api_key=key),
        openai.OpenAI(base_url=f"{gateway.url}/v1", api_key=key, _strict_response_validation=True),
    ):
        assert [it.id for it in client.models.list()] == [client.models.retrieve("coding").id] == ["coding"]
    with gemini_client(gateway.url, key) as client:
        assert [it.name for it in client.models.list()] == [client.models.get(model="coding").name] == ["models/coding"]


def test_the_stand_in_refuses_what_providers_refuse(gateway, key):
    messages = anthropic.Anthropic(base_url=gateway.url, api_key=key).messages
    call = {"type": "tool_use", "id": "toolu_signed1", "name": "bash", "input": {}}
    result = {"role": "user", "content": [{"type": "tool_result", "tool_use_id": call["id"], "content": "done"}]}
    for history, reason in (
        ([result], "needs its tool_result"),
        ([*HELLO, {"role": "assistant", "content": [call]}, result], "thinking block"),
        ([{"role": "tool", "content": "done"}, *HELLO], "Unknown role"),
    ):
        with pytest.raises(anthropic.BadRequestError, match=reason):
            messages.create(model="claude-sonnet-4-5", max_tokens=10, messages=history)
