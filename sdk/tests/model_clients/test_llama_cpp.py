"""A real model behind llama.cpp answers at every endpoint. It is small, so the prompts are fixed and simple."""

from typing import Literal

import openai
import pytest
from pydantic import BaseModel

from . import llama_server
from .model_gateway import EMBEDDER_PORT, LLAMA_PORT
from .sdk_clients import CONVERSATIONS, Tool

pytestmark = pytest.mark.long


class Capital(BaseModel):
    city: Literal["Berlin", "Paris", "Rome"]


@pytest.fixture(scope="module")
def installed(network):
    with network.suspended():
        try:
            return llama_server.find_program(), llama_server.find_model()
        except llama_server.UnavailableError as error:
            pytest.skip(str(error))


@pytest.fixture(scope="module")
def llama(installed):
    with llama_server.running(*installed, LLAMA_PORT, *llama_server.CHAT_OPTIONS):
        yield


@pytest.fixture(params=[(it, mode) for it in CONVERSATIONS for mode in ("whole", "streamed")], ids="-".join)
def start(request, llama, gateway):
    endpoint, mode = request.param
    caller = gateway.new_caller("model:llama/*:call")

    def conversation(**options):
        return CONVERSATIONS[endpoint](gateway.url, caller.key, "llama/smollm2", mode == "streamed", max_tokens=64, **options), caller

    return conversation


def test_text_and_its_usage(start, gateway):
    conversation, caller = start()
    answer = conversation.say("What is the capital of France?")
    assert "Paris" in answer.text
    assert not conversation.streams or (len(conversation.deltas) > 1 and "".join(conversation.deltas) == answer.text)
    usage = gateway.usage(caller, 1)
    assert (usage["inputTokens"], usage["cachedInputTokens"], usage["outputTokens"]) == answer.usage
    assert usage["inputTokens"] > 7 and usage["outputTokens"] > 1


def test_a_tool_call_and_its_result(start):
    conversation, _ = start(tool=Tool("weather", "city"))
    assert conversation.say("Get the weather in Bern.").calls == [("weather", {"city": "Bern"})]
    assert "foggy" in conversation.answer_call('{"weather": "foggy"}').text


def test_a_json_schema(start):
    conversation, _ = start(schema=Capital)
    assert Capital.model_validate_json(conversation.say("What is the capital of France?").text).city == "Paris"


def test_embeddings_equal_the_servers_own(installed, gateway):
    texts = ["The train is late.", "Bread needs yeast."]
    with llama_server.running(*installed, EMBEDDER_PORT, *llama_server.EMBEDDING_OPTIONS):
        direct, through = (
            openai.OpenAI(base_url=f"{url}/v1", api_key=key).embeddings.create(model="embedder/smollm2", input=texts)
            for url, key in ((f"http://127.0.0.1:{EMBEDDER_PORT}", "none"), (gateway.url, gateway.new_caller("model:embedder/*:call").key))
        )
    assert [len(it.embedding) for it in through.data] == [960, 960]
    assert [it.embedding for it in through.data] == [pytest.approx(it.embedding, abs=1e-3) for it in direct.data]
    assert through.usage.prompt_tokens == direct.usage.prompt_tokens
