"""The clients of a LiteLLM proxy against an imported configuration, with only their address changed."""

import json
import os
import subprocess
import time
from pathlib import Path

import anthropic
import openai
import pytest
from commands import TIME_FACTOR, check
from packages import EXAMPLES, HOME, python

from .sdk_clients import gemini_client
from .stand_in.server import PROVIDER_KEY

pytestmark = pytest.mark.long

NAME = "Chat (EU)"
HELLO = [{"role": "user", "content": "Hello"}]


@pytest.fixture(scope="module")
def langchain(network):
    with network.suspended():
        return python(EXAMPLES / "langgraph")


@pytest.fixture(scope="module")
def key(gateway, stand_in, tmp_path_factory):
    folder = tmp_path_factory.mktemp("litellm")
    deployment = {"model": "hosted_vllm/qwen3-coder", "api_base": f"{stand_in.url}/v1", "api_key": "os.environ/PROVIDER_KEY"}
    (folder / "config.yaml").write_text(json.dumps({"model_list": [{"model_name": NAME, "litellm_params": deployment}]}))
    environment = os.environ | {"SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.admin_key, "PROVIDER_KEY": PROVIDER_KEY}
    check(HOME / "signalbox", "import-litellm", folder / "config.yaml", folder / "imported", environment=environment)
    check(HOME / "signalbox", "apply", folder / "imported", environment=environment)
    key = gateway.new_caller("model:*:call").key
    deadline = time.monotonic() + 60 * TIME_FACTOR
    while NAME not in [it.id for it in openai.OpenAI(base_url=f"{gateway.url}/openai/v1", api_key=key).models.list()]:
        assert time.monotonic() < deadline, "The imported route is not listed."
    return key


def test_the_azure_client_chats_streams_and_transcribes(gateway, key):
    client = openai.AzureOpenAI(azure_endpoint=gateway.url, api_key=key, api_version="2025-04-01-preview", max_retries=0)
    whole = client.chat.completions.create(model=NAME, messages=HELLO, extra_body={"num_retries": 2}).choices[0].message.content
    chunks = client.chat.completions.create(model=NAME, messages=HELLO, stream=True)
    assert whole and "".join(it.choices[0].delta.content or "" for it in chunks if it.choices) == whole
    assert client.responses.create(model=NAME, input="Hello").output_text == whole
    assert len(client.embeddings.create(model="vertex/text-embedding-005", input=["a", "b"]).data) == 2
    assert client.audio.transcriptions.create(model="media/whisper-1", file=("call.mp3", b"ID3")).text


def test_langchains_azure_client_works(langchain, gateway, key):
    program = Path(__file__).parent / "frameworks/langchain_azure.py"
    environment = {"AZURE_OPENAI_ENDPOINT": gateway.url, "AZURE_OPENAI_API_KEY": key}
    done = subprocess.run([langchain, program, NAME], env=environment, capture_output=True, text=True, timeout=300 * TIME_FACTOR)
    assert done.returncode == 0, done.stderr[-4000:]
    whole, streamed = done.stdout.splitlines()
    assert whole and streamed == whole


def test_the_clients_of_anthropic_and_google_keep_their_bases(gateway, key):
    reply = anthropic.Anthropic(base_url=f"{gateway.url}/anthropic", api_key=key).messages.create(model=NAME, max_tokens=99, messages=HELLO)
    with gemini_client(f"{gateway.url}/gemini", key) as gemini:
        assert gemini.models.generate_content(model="Chat-EU-", contents="Hello").text == reply.content[-1].text
        embedded = gemini.models.embed_content(
            model="vertex/text-embedding-005", contents=["a", "b"], config={"task_type": "RETRIEVAL_QUERY"}
        )
    assert [bool(it.values) for it in embedded.embeddings] == [True, True]
