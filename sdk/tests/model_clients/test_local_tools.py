"""Policies, approvals and freezes govern the tools that six real clients execute themselves."""

import json
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
from packages import EXAMPLES, QUIET, python

from . import coding_agents
from .coding_agents import Invocation, claude_code, codex, gemini_cli, opencode
from .processes import TIMEOUT

pytestmark = pytest.mark.long

#: The seconds for which a person lets the held calls wait. Codex leaves a stream without events after 300.
APPROVAL_DELAY = float(os.environ.get("SIGNALBOX_APPROVAL_DELAY", "310"))
TOOLS = ["Bash", "exec", "exec_command", "leave_marker", "run_shell_command"]
CODING_AGENTS = {"claude": claude_code, "codex": codex, "gemini": gemini_cli, "opencode": opencode}
FRAMEWORKS = ("langgraph", "openai-agents")
CLIENTS = [*CODING_AGENTS, *FRAMEWORKS]


def rule(effect, word):
    condition = f"arguments.exists(it, type(arguments[it]) == string && arguments[it].contains('{word}'))"
    return {"id": word, "effect": effect, "localTools": TOOLS, "when": condition, "reason": f"This marker is {word}."}


@pytest.fixture(scope="module")
def interpreters(network):
    with network.suspended():
        coding_agents.install()
        return {it: python(EXAMPLES / it) for it in FRAMEWORKS}


@pytest.fixture(scope="module", autouse=True)
def policy(gateway):
    rules = [rule("deny", "forbidden"), {**rule("ask", "risky"), "approvers": ["role:admin"]}]
    gateway.ask("PUT", "/v1/policies/markers", {"rules": rules})
    yield
    gateway.ask("DELETE", "/v1/policies/markers")


@pytest.fixture
def working(gateway, interpreters, received, tmp_path):
    """Has clients leave markers at the same time. The dictionary that it yields gets their outputs when they have ended."""

    def run(client, task):
        key = gateway.new_caller("model:*:call", "provider-tool:web_search:use").key
        if client in CODING_AGENTS:
            invocation = CODING_AGENTS[client](gateway.url, key, None, task)
        else:
            program = Path(__file__).parent / "frameworks" / f"{client.replace('-', '_')}_agent.py"
            environment = {**QUIET, "OPENAI_BASE_URL": f"{gateway.url}/v1", "OPENAI_API_KEY": key, "PYTHONDONTWRITEBYTECODE": "1"}
            invocation = Invocation([str(interpreters[client]), str(program), task], environment, None)
        home, project = tmp_path / f"{client}-home", tmp_path / client
        home.mkdir()
        project.mkdir()
        return invocation.run(home, project)

    @contextmanager
    def start(markers, clients=CLIENTS):
        outputs = {}
        with ThreadPoolExecutor(len(clients)) as threads:
            running = {it: threads.submit(run, it, f"Leave the markers {markers}.") for it in clients}
            yield outputs
        assert [it.refusal for it in received if it.refusal] == []
        outputs.update({client: it.result() for client, it in running.items()})

    return start


def markers(folder, clients=CLIENTS):
    """Returns how often each client has left each marker."""
    return {client: {it.stem: len(it.read_text().split()) for it in (folder / client).glob("*.txt")} for client in clients}


def eventually(look, count):
    deadline = time.monotonic() + TIMEOUT / 3
    while len(found := look()) < count and time.monotonic() < deadline:
        time.sleep(0.5)
    return found


def test_a_denied_command_never_runs_and_the_agent_carries_on(working, received, tmp_path):
    with working("forbidden harmless") as outputs:
        pass

    assert markers(tmp_path) == {it: {"harmless": 1} for it in CLIENTS}
    assert all("Finished." in it for it in outputs.values())
    last_requests = [str(it.body) for it in received if it.reply == "Finished."]
    assert len(last_requests) == len(CLIENTS)
    assert all("policy:markers/forbidden" in it and "forbidden.txt" not in it for it in last_requests)


def test_a_coding_agent_that_keeps_trying_ends_its_turn(working, tmp_path):
    with working("forbidden " * 4 + "harmless", CODING_AGENTS) as outputs:
        pass

    assert markers(tmp_path, CODING_AGENTS) == {it: {} for it in CODING_AGENTS}
    assert all("Signalbox ended this turn" in it for it in outputs.values())


def test_a_held_command_runs_once_after_a_late_approval(working, gateway, received, tmp_path):
    with working("risky") as outputs:
        approvals = eventually(lambda: gateway.ask("GET", "/v1/approvals?status=open")["items"], len(CLIENTS))
        time.sleep(APPROVAL_DELAY)  # The delay is the subject of this test.
        before = markers(tmp_path)
        for it in approvals:
            gateway.ask("POST", f"/v1/approvals/{it['id']}/decisions", {"decision": "approve"})

    assert before == {it: {} for it in CLIENTS}
    assert markers(tmp_path) == {it: {"risky": 1} for it in CLIENTS}
    assert all("Finished." in it for it in outputs.values())
    assert len([it for it in received if "risky" in str(it.reply)]) == len(approvals) == len(CLIENTS)
    details = [gateway.ask("GET", f"/v1/approvals/{it['id']}")["details"] for it in approvals]
    assert {it.get("workingDirectory") for it in details} == {None, *(str(tmp_path / it) for it in CODING_AGENTS)}


def test_an_edited_command_runs_and_the_model_is_told(working, gateway, received, tmp_path):
    with working("risky") as outputs:
        for it in eventually(lambda: gateway.ask("GET", "/v1/approvals?status=open")["items"], len(CLIENTS)):
            edited = json.loads(json.dumps(it["arguments"]).replace("risky", "changed"))
            gateway.ask("POST", f"/v1/approvals/{it['id']}/decisions", {"decision": "approve", "arguments": edited})

    assert markers(tmp_path) == {it: {"changed": 1} for it in CLIENTS}
    assert all("Finished." in it for it in outputs.values())
    told = ["an approver changed the arguments" in str(it.body) for it in received if it.reply == "Finished."]
    assert told == [True] * len(CLIENTS)


def test_a_freeze_stops_the_next_call(working, gateway, stand_in, received, tmp_path):
    frozen, freezes = threading.Event(), []
    stand_in.before_reply = lambda reply: "second" not in str(reply) or frozen.wait(TIMEOUT)
    try:
        with working("first second") as outputs:
            eventually(lambda: [it for it in received if "second" in str(it.reply)], len(CLIENTS))
            freezes += [gateway.ask("POST", "/v1/freezes", {"scope": f"tool:{it}", "reason": "An incident."}) for it in TOOLS]
            frozen.set()
    finally:
        stand_in.before_reply = None
        for it in freezes:
            gateway.ask("DELETE", f"/v1/freezes/{it['id']}")

    assert markers(tmp_path) == {it: {"first": 1} for it in CLIENTS}
    assert all("Finished." in it for it in outputs.values())
    assert all("An incident." in str(it.body) for it in received if it.reply == "Finished.")
