"""The two SDKs, as packages that were built and installed."""

import sys
from pathlib import Path

import pytest
from packages import HOME, MADE
from signalbox import SignalboxError, job

PYTHON = ("sdk", "bench/frameworks", "bench/replay", "examples/frameworks", "examples/get-started")
MODEL_CLIENTS = ("stand_in", "coding_agents.py", "llama_server.py", "model_gateway.py", "network.py", "processes.py")
TYPED = ("sdk/python/src", "bench/frameworks", *(f"sdk/tests/model_clients/{it}" for it in MODEL_CLIENTS))


def test_the_python_is_formatted_linted_and_typed(succeeds):
    for verb in (["check"], ["format", "--check"]):
        succeeds(sys.executable, "-m", "ruff", *verb, "--no-cache", "--config", "sdk/ruff.toml", *PYTHON)
    succeeds(sys.executable, "-m", "mypy", "--config-file", "sdk/mypy.ini", "--cache-dir", MADE / "mypy", *TYPED)
    # Each benchmark has its own main.py, so they cannot be checked together.
    succeeds(sys.executable, "-m", "mypy", "--config-file", "sdk/mypy.ini", "--cache-dir", MADE / "mypy-replay", "bench/replay")


def test_a_job_outlives_a_failure_and_ends_with_its_block(admin, shop):
    with pytest.raises(ZeroDivisionError), job("a job/ü", client=admin) as it:
        it.call("shop.note", {"order": "plain\u2028"})
        raise ZeroDivisionError
    with job("a job/ü", client=admin) as it:
        assert "note-done" in it.call("shop_note", {"order": "plain\u2028"}).text
        it.call("shop_note", {"order": "plain\u2028"}, key="once more")
    assert shop.done("plain\u2028") == {"note": 2}
    events = list(it.events())
    assert [event["seq"] for event in events] == list(range(1, len(events) + 1))
    assert events[-1]["type"] == "workflow.completed"
    with pytest.raises(SignalboxError, match="has ended"), job("a job/ü", client=admin):
        pass


def test_typescript_and_the_official_clients_for_node(succeeds, shop, tmp_path):
    here, quiet = Path(__file__).parent / "node", ("--no-audit", "--no-fund", "--ignore-scripts")
    for command in (["ci", *quiet], ["run", "lint"], ["pack", "--pack-destination", tmp_path]):
        succeeds("npm", *command, folder=HOME / "sdk/typescript")
    succeeds("npm", "install", "--no-save", *quiet, *tmp_path.glob("*.tgz"), folder=here)
    succeeds("node", "--test", "--test-reporter=spec", "clients.test.mjs", folder=here)
    assert shop.done("vercel") == {"note": 1, "collect": 1, "refund": 1}
