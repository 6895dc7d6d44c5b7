"""A real Presidio with spaCy's small English model redacts names at every endpoint. It is kept in target/presidio."""

import json
import shutil
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from packages import HOME

from .model_gateway import ModelGateway
from .network import LoopbackNetwork
from .processes import await_ready, started
from .sdk_clients import CONVERSATIONS, Tool
from .stand_in.server import ReceivedCall

pytestmark = pytest.mark.long

SOURCES = Path(__file__).parent / "presidio"
CACHE = HOME / "target/presidio"
PORT = 7605
MODELS = {"anthropic": "anthropic/claude-sonnet-4-5", "chat": "chat/m", "responses": "responses/m", "gemini": "gemini/gemini-2.5-flash"}


def install() -> Path:
    python = CACHE / "bin/python"
    if not python.exists():
        if not shutil.which("micromamba"):
            pytest.skip("spaCy's model comes from conda-forge, which needs micromamba.")
        # conda-forge builds spaCy for no later Python.
        packages = ["python=3.13", "pip", "spacy-model-en_core_web_sm=3.8.0"]
        subprocess.run(
            ["micromamba", "create", "-qy", "-p", CACHE, "--override-channels", "-c", "conda-forge", *packages], check=True, timeout=1800
        )
    subprocess.run([python, "-m", "pip", "install", "-q", "-r", SOURCES / "requirements.txt"], check=True, timeout=1800)
    return python


@pytest.fixture(scope="module")
def requests_so_far(network: LoopbackNetwork, gateway: ModelGateway) -> Iterator[Callable[[], int]]:
    """Runs Presidio behind a guardrail, and counts its requests."""
    with network.suspended():
        python = install()
    url, log = f"http://127.0.0.1:{PORT}", CACHE / "server.log"
    with started([python, SOURCES / "serve.py", str(PORT)], CACHE, {"HOME": str(CACHE)}, log) as process:
        await_ready(process, f"{url}/health", log)
        check = {"detector": "presidio", "url": url, "entities": ["PERSON"], "timeout": "PT1M", "on": ["input"], "action": "redact"}
        gateway.ask("PUT", "/v1/guardrails/names", {"checks": [check]})
        try:
            yield lambda: log.read_text().count("POST /analyze")
        finally:
            gateway.ask("DELETE", "/v1/guardrails/names")


@pytest.mark.parametrize("mode", ["whole", "streamed"])
@pytest.mark.parametrize("endpoint", CONVERSATIONS)
def test_names_are_redacted_and_restored_in_a_tool_call(
    endpoint: str, mode: str, gateway: ModelGateway, received: list[ReceivedCall], requests_so_far: Callable[[], int]
) -> None:
    key = gateway.new_caller("model:*:call").key
    conversation = CONVERSATIONS[endpoint](gateway.url, key, MODELS[endpoint], mode == "streamed", tool=Tool("send_letter", "to"))
    before = requests_so_far()

    answer = conversation.say(f"Case {endpoint} {mode} 📬📬: the parcel is late. Please write to Margaret Hamilton today.")
    assert answer.calls == [("send_letter", {"to": "Margaret Hamilton"})]
    assert requests_so_far() == before + 1

    rows = [f"The letter {it} was signed by Barack Obama." for it in range(50)]
    conversation.answer_call(json.dumps({"case": f"{endpoint} {mode}", "rows": rows}))
    assert requests_so_far() <= before + 3

    sent = json.dumps([it.body for it in received], ensure_ascii=False)
    assert len(received) == 2 and "📬📬: the parcel is late. Please write to [PERSON_" in sent
    assert sent.count("was signed by [PERSON_") == 50
    assert not [it for it in ("Margaret", "Hamilton", "Barack", "Obama") if it in sent]
