"""A real model behind llama.cpp answers at every endpoint. It is small, so the prompts are fixed and simple."""

import json
import threading
import time
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Literal

import openai
import pytest
from commands import TIME_FACTOR
from packages import HOME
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


@contextmanager
def weather_service():
    """Serves one forecast on loopback, and yields its address and the requested paths."""
    requests = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            requests.append(self.path)
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(b'{"weather": "foggy"}')

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", requests
        finally:
            server.shutdown()


def completed(gateway, namespace, name, **arguments):
    run = gateway.ask("POST", "/v1/runs", {"workflow": {"namespace": namespace, "name": name}, "input": arguments})
    deadline = time.monotonic() + 900 * TIME_FACTOR
    while run["status"] not in ("completed", "faulted") and time.monotonic() < deadline:
        time.sleep(1)
        run = gateway.ask("GET", f"/v1/runs/{run['id']}")
    assert run["status"] == "completed", json.dumps(run)
    return run


def test_an_agent_answers_from_the_result_of_its_tool(llama, gateway):
    agent = {"model": "llama/smollm2", "instructions": "Use the function.", "tools": ["weather"], "limits": {"maxOutputTokens": 48}}
    city = {"type": "object", "required": ["city"], "properties": {"city": {"type": "string"}}}
    with weather_service() as (url, requests):
        tool = {"kind": "http", "risk": "read", "description": "Gets the weather.", "parameters": city}
        gateway.ask("PUT", "/v1/tools/weather", {**tool, "config": {"method": "get", "url": url + "/{city}"}})
        gateway.ask("PUT", "/v1/agents/forecaster", agent)
        run = completed(gateway, "signalbox", "ask-agent", agent="forecaster", session="s", message="Get the weather in Bern.")
    assert requests == ["/Bern"]
    assert "foggy" in run["output"]["message"]


def test_the_debate_example_ends_with_every_vote_counted(llama, gateway):
    example = HOME / "examples/crews/debate"
    # A reply that reaches its limit fails the turn, and this model ignores the length that it is asked for.
    gateway.ask("PUT", "/v1/model-routes/one-paragraph", {"models": [{"model": "llama/smollm2", "parameters": {"stop": ["\n\n"]}}]})
    for file in sorted(example.glob("agents/*.json")):
        agent = json.loads(file.read_text()) | {"model": "route/one-paragraph", "limits": {"maxOutputTokens": 512}}
        gateway.ask("PUT", f"/v1/agents/{agent['name']}", agent)
    gateway.ask("PUT", "/v1/crews/debate", json.loads((example / "crew.json").read_text()))
    run = completed(gateway, "crews", "debate", topic="Shall we build or buy a ticket system?")
    remarks = gateway.ask("GET", f"/v1/runs/{run['id']}/words")["items"]
    assert [it["by"] for it in remarks[:4]] == ["user", "engineer", "treasurer", "designer"]
    assert all(it["text"].strip() for it in remarks)
    votes = run["output"]["vote"]["votes"]
    assert sum(votes.values()) == 3, json.dumps(remarks)
    assert run["output"]["message"] == max(votes, key=votes.get)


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
