"""The SDKs of Anthropic and Google reach a model through the gateway. test_openai.py has OpenAI's, and model_clients the long tests."""

import anthropic
import pytest
from google import genai


def test_anthropics_sdk(gateway):
    client = anthropic.Anthropic(base_url=gateway.url, api_key=gateway.key, max_retries=0, _strict_response_validation=True)
    request = {"model": "openai/m", "max_tokens": 100, "messages": [{"role": "user", "content": "Hello"}]}
    with client.messages.stream(**request) as stream:
        assert stream.get_final_text() == client.messages.create(**request).content[0].text == "Line is clear."
    with pytest.raises(anthropic.AuthenticationError):
        client.with_options(api_key="wrong").messages.create(**request)


def test_googles_sdk(gateway):
    request = {"model": "openai/m", "contents": "Hello"}
    with genai.Client(api_key=gateway.key, vertexai=False, http_options={"base_url": gateway.url}) as client:
        streamed = "".join(it.text or "" for it in client.models.generate_content_stream(**request))
        assert streamed == client.models.generate_content(**request).text == "Line is clear."
        with pytest.raises(genai.errors.ClientError, check=lambda it: it.status == "NOT_FOUND"):
            client.models.generate_content(model="nobody/m", contents="Hello")
