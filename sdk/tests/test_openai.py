"""OpenAI's own client, which here checks every answer against its types, and LangChain's for MCP."""

import asyncio
import uuid

import openai
import pytest
from langchain_mcp_adapters.client import MultiServerMCPClient
from pydantic import BaseModel
from shop import PARAMETERS, TOOLS

FUNCTIONS = [{"name": name, "description": about, "parameters": PARAMETERS, "strict": True} for name, about in TOOLS.items()]
HELLO = [{"role": "user", "content": "Hello"}]


class Signal(BaseModel):
    aspect: str


@pytest.fixture(params=["alone", "in a job"])
def base_url(request, gateway):
    return gateway.url + ("" if request.param == "alone" else f"/jobs/{uuid.uuid4()}")


@pytest.fixture
def client(base_url, gateway):
    return openai.OpenAI(base_url=base_url + "/v1", api_key=gateway.admin, max_retries=0, _strict_response_validation=True)


@pytest.mark.parametrize("model", ["gpt-4o", "agent:porter"])
def test_text_arrives_whole_and_streamed(client, model):
    chunks = list(client.chat.completions.create(model=model, messages=HELLO, stream=True, stream_options={"include_usage": True}))
    assert "".join(it.choices[0].delta.content or "" for it in chunks[:-1]) == "Line is clear."
    assert chunks[-1].usage.total_tokens == 100
    assert client.chat.completions.create(model=model, messages=HELLO).choices[0].message.content == "Line is clear."
    with client.responses.stream(model=model, input="Good day") as stream:
        assert (
            "".join(it.delta for it in stream if it.type == "response.output_text.delta")
            == stream.get_final_response().output_text
            == "Line is clear."
        )


def test_calls_are_streamed(client):
    tools = [{"type": "function", "function": it} for it in FUNCTIONS]
    with client.chat.completions.stream(model="m", messages=[{"role": "user", "content": "order 7"}], tools=tools) as stream:
        calls = stream.get_final_completion().choices[0].message.tool_calls
    assert [(it.function.name, it.function.parsed_arguments) for it in calls] == [("note", {"order": "7"}), ("collect", {"order": "7"})]


def test_a_response_continues_the_previous_one(client):
    tools = [{"type": "function", **it} for it in FUNCTIONS]
    with client.responses.stream(model="m", input="order 8", tools=tools) as stream:
        first = stream.get_final_response()
    results = [{"type": "function_call_output", "call_id": it.call_id, "output": it.name + "-done"} for it in first.output]
    assert client.responses.create(model="m", previous_response_id=first.id, input=results, tools=tools).output[0].name == "refund"


def test_structured_output_embeddings_and_the_list(client):
    assert client.chat.completions.parse(model="m", messages=HELLO, response_format=Signal).choices[0].message.parsed.aspect == "green"
    assert client.responses.parse(model="m", input="Hello", text_format=Signal).output_parsed.aspect == "green"
    usual = openai.OpenAI(base_url=client.base_url, api_key=client.api_key)  # its types do not have the base64 that it asks for
    assert [it.embedding for it in usual.embeddings.create(model="e", input=["a", "abc"]).data] == [[0.5, 1], [0.5, 3]]
    assert "agent:porter" in [it.id for it in client.models.list()]


def test_errors_are_the_clients_own(client, gateway):
    with pytest.raises(openai.NotFoundError, check=lambda it: it.code == "model_not_found"):
        client.chat.completions.create(model="nobody/m", messages=HELLO, stream=True)
    with pytest.raises(openai.BadRequestError, check=lambda it: it.param == "background"):
        client.responses.create(model="m", input="Hello", background=True)
    with pytest.raises(openai.PermissionDeniedError, match="provider-tool:web_search:use"):
        client.with_options(api_key=gateway.key).responses.create(model="m", input="Hello", tools=[{"type": "web_search"}])
    with pytest.raises(openai.AuthenticationError, check=lambda it: it.code == "invalid_api_key"):
        client.with_options(api_key="wrong").models.list()


def test_langchain_lists_and_calls_permitted_tools(base_url, gateway):
    server = {"transport": "streamable_http", "url": base_url + "/mcp", "headers": {"Authorization": "Bearer " + gateway.key}}
    tools = {it.name: it for it in asyncio.run(MultiServerMCPClient({"shop": server}).get_tools())}
    assert set(tools) == {"shop_note", "shop_collect", "shop_refund"}
    assert "note-done" in str(asyncio.run(tools["shop_note"].ainvoke({"order": "9"})))
