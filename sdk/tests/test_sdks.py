"""The two SDKs, as packages that were built and installed."""

import json
import sys
from pathlib import Path

import pytest
from packages import HOME, MADE
from signalbox import Client, SignalboxError, job
from signalbox.jobs import _read_result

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


def test_the_note_about_edited_arguments_is_apart_from_the_text(gateway, admin):
    with job("edited", client=Client(gateway.url, gateway.key)) as it:
        approval = it.call("shop.refund", {"order": "asked"}, interrupt=True).approval
        admin.decide_approval(approval, {"decision": "approve", "arguments": {"order": "edited"}})
        result = it.call("shop.refund", {"order": "asked"})
    assert "refund-done" in str(json.loads(result.text))
    assert result.edited_arguments == {"order": "edited"}
    assert result.notes == ('An approver changed the arguments of this call to: {"order":"edited"}',)
    assert result.for_model == f"{result.text}\n{result.notes[0]}"


REPEATED = "This call was not made again. The result is that of an equal, earlier call in this job."
MAY_REPEAT = (
    "This call was made, and an equal call was made earlier in this job. If the work was started again, it has now been done twice."
)


@pytest.mark.parametrize(
    ("blocks", "fields", "text", "notes"),
    [
        (["{}", MAY_REPEAT, REPEATED], ["mayRepeat", "repeated"], "{}", (MAY_REPEAT, REPEATED)),
        ([REPEATED + "\n{}"], ["repeated"], "{}", (REPEATED,)),
        (["a", "b"], ["repeated"], "a\nb", ()),
        ([REPEATED], [], REPEATED, ()),
    ],
)
def test_only_announced_notices_are_taken_out_of_the_text(blocks, fields, text, notes):
    result = _read_result({"content": [{"text": it} for it in blocks], "_meta": {f"io.signalbox/{it}": True for it in fields}})
    assert (result.text, result.notes, result.for_model) == (text, notes, "\n".join(blocks))


def test_typescript_and_the_official_clients_for_node(succeeds, shop, tmp_path):
    here, quiet = Path(__file__).parent / "node", ("--no-audit", "--no-fund", "--ignore-scripts")
    for command in (["ci", *quiet], ["run", "lint"], ["pack", "--pack-destination", tmp_path]):
        succeeds("npm", *command, folder=HOME / "sdk/typescript")
    succeeds("npm", "install", "--no-save", *quiet, *tmp_path.glob("*.tgz"), folder=here)
    succeeds("node", "--test", "--test-reporter=spec", "clients.test.mjs", folder=here)
    assert shop.done("vercel") == {"note": 1, "collect": 1, "refund": 1}
    assert shop.done("node-taped") + shop.done("node-other") == {"note": 1}
