"""Replays from the Python SDK, its pytest plugin and the CLI, against a real gateway."""

import json
import os
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from packages import HOME
from signalbox import Client, SignalboxError, job, replay

#: An agent that names its own job, and whose client has the gateway's real address and key.
AGENT = """
import os
from signalbox import Client, job

def run(task, order="taped"):
    with job("own-name", client=Client(os.environ["REAL"][1:], os.environ["REAL_KEY"][::-1]), task="Another task.") as it:
        assert task == "Note the order."
        return it.call("shop.note", {"order": order}).text
"""


@pytest.fixture(scope="module")
def taped(admin):
    with job("taped", client=admin, task="Note the order.") as it:
        it.call("shop.note", {"order": "taped"})
    return "taped"


@pytest.fixture(scope="module")
def notes(admin, taped):
    admin.add_suite_cases("notes", {"jobs": [taped]})


@pytest.fixture
def run(gateway, admin, shop, taped, tmp_path):
    """Runs a command beside the agent, and then checks that nothing was done for real."""
    (tmp_path / "agent.py").write_text(AGENT)
    effects = len(shop.effects)
    # The real address and key are encoded, because the CLI would otherwise redirect these variables too.
    real = {"REAL": "=" + gateway.url, "REAL_KEY": gateway.admin[::-1]}
    variables = {**os.environ, **real, "SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.admin}

    def start(*command):
        options = {"cwd": tmp_path, "env": variables, "text": True, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        command = [HOME / it if it == "signalbox" else it for it in command]
        return subprocess.run(command, timeout=200, **options)

    yield start
    assert shop.effects[effects:] == []
    with pytest.raises(SignalboxError) as missing:
        admin.get_job("own-name")
    assert missing.value.status == 404


def test_a_replay_answers_from_the_recording_and_compares(admin, shop, taped):
    with replay(taped, client=admin, stand_ins=[{"tool": "shop.collect", "result": "booked"}]) as it:
        assert it.task == "Note the order."
        assert "note-done" in it.call("shop.note", {"order": "taped"}).text
        assert it.comparison()["same"]
        assert "booked" in it.call("shop.collect", {"order": "taped"}).text
    assert it.comparison()["firstDivergence"]["tool"] == "shop.collect"
    assert shop.done("taped") == {"note": 1}


class IgnoresReplays(BaseHTTPRequestHandler):
    """A stand-in for an older gateway, which answers with a real job."""

    def do_PUT(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(b'{"id": "new.job", "status": "waiting"}')


def test_a_gateway_that_ignores_the_replay_is_refused():
    with HTTPServer(("127.0.0.1", 0), IgnoresReplays) as older:
        threading.Thread(target=older.serve_forever, args=(0.01,), daemon=True).start()
        client = Client(f"http://127.0.0.1:{older.server_port}", "key")
        with pytest.raises(SignalboxError, match="did not confirm"), replay("old", client=client):
            pytest.fail("The block ran.")
        with pytest.raises(SignalboxError, match="did not confirm"):
            client.open_job("new", {"replay": "old"})
        older.shutdown()


def test_in_a_replay_the_sdk_reaches_nothing_else(gateway, admin, shop, taped, monkeypatch):
    with replay(taped, client=admin) as it, monkeypatch.context() as patch:
        for name, value in it.environment().items():
            patch.setenv(name, value)
        with pytest.raises(SignalboxError, match="in a replay"):
            admin.call_tool("shop.note", {"arguments": {"order": "taped"}})
        patch.setenv("SIGNALBOX_REPLAY", f"{gateway.url}/jobs/{taped}")
        with pytest.raises(SignalboxError, match="did not confirm"), job("own-name"):
            pytest.fail("The block ran in a real job.")
    assert shop.done("taped") == {"note": 1}


def test_the_pytest_fixture_fails_the_cases_that_differ(run, admin, notes, tmp_path):
    for file in admin.export_suite("notes", {})["files"]:
        (tmp_path / "files" / file["path"]).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "files" / file["path"]).write_text(file["content"])
    (tmp_path / "test_agent.py").write_text("""
import agent, pytest

@pytest.mark.signalbox_suite("files", repeats=2)
def test_same(signalbox_case):
    agent.run(signalbox_case.task)

@pytest.mark.signalbox_suite("notes")
def test_changed(signalbox_case):
    agent.run(signalbox_case.task, "other")

@pytest.mark.signalbox_suite("notes")
def test_idle(signalbox_case):
    pass
""")
    output = run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider").stdout
    assert "2 failed, 2 passed" in output, output
    assert "FAILED test_agent.py::test_changed[taped]" in output
    assert "FAILED test_agent.py::test_idle[taped]" in output


@pytest.mark.parametrize("options", [[], pytest.param(["--direct"], marks=pytest.mark.long)])
def test_an_agent_that_names_its_job_ends_up_in_the_replay(run, options):
    script = "import agent, os; agent.run(os.environ['TASK'])"
    done = run("signalbox", "replay", "taped", "--json", *options, "--", sys.executable, "-c", script)
    assert done.returncode == 0, done.stdout + done.stderr
    assert json.loads(done.stdout)["same"]


@pytest.mark.long
def test_a_call_outside_the_job_fails_the_replay(run):
    script = """
import agent, httpx, os
agent.run(os.environ["TASK"])
headers = {"Authorization": "Bearer " + os.environ["KEY"]}
assert httpx.post(os.environ["SIGNALBOX_URL"] + "/v1/tools/shop.note/call", headers=headers, json={}).status_code == 403
assert httpx.post(os.environ["REAL"][1:] + "/jobs/own-name/mcp", headers=headers, json={}).status_code == 401
"""
    done = run("signalbox", "replay", "taped", "--json", "--", sys.executable, "-c", script)
    report = json.loads(done.stdout)
    assert (done.returncode, report["exitCode"], report["same"]) == (1, 0, True), done.stderr
    assert "/v1/tools/shop.note/call" in report["problems"][0]


@pytest.mark.long
def test_a_suite_moves_through_files_and_a_damaged_file_is_refused(run, notes, tmp_path):
    def succeeds(*arguments):
        done = run("signalbox", *arguments)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    assert "Saved 1 case" in succeeds("suites", "save", "moved", "--search", "label=job=taped", "--search", "limit=5")
    succeeds("suites", "checks", "moved", '[{"type": "expression", "expression": ".total == 3"}]')
    succeeds("suites", "export", "moved", "files")
    succeeds("suites", "import", "files", "--name", "copy")
    assert "copy" in succeeds("suites")
    assert ".total == 3" in succeeds("suites", "show", "copy")
    script = "import agent, os; agent.run(os.environ['TASK']); open(os.environ['SIGNALBOX_RESULT_FILE'], 'w').write('{\"total\": 3}')"
    assert "2 of 2" in succeeds("eval", "files", "--repeats", "2", "--", sys.executable, "-c", script)
    assert "PASSED" in succeeds("eval", "notes")
    succeeds("suites", "delete", "copy")

    case = tmp_path / "files/cases/taped.json"
    case.write_text(case.read_text()[:100])
    damaged = run("signalbox", "eval", "files", "--", "false")
    assert damaged.returncode == 1
    assert "cases/taped.json" in damaged.stderr


@pytest.mark.long
def test_a_draft_is_published_after_it_has_passed_its_suite(run, admin, tmp_path):
    admin.put_agent("greeter", {"model": "openai/m"})
    admin.request("POST", "/v1/agents/greeter/sessions/first/messages", {"content": "Hello"})
    (tmp_path / "draft.yaml").write_text("kind: agent\nname: greeter\nspec: {model: openai/m, instructions: Be brief.}\n")
    for command, code, text in [
        ("suites save greetings --session greeter/first", 0, "Saved 1 case"),
        ("drafts require agent greeter greetings", 0, "must pass greetings"),
        ("drafts save agent greeter draft.yaml", 0, "Be brief."),
        ("drafts publish agent greeter", 1, "signalbox eval"),
        ("eval greetings --agent greeter", 0, "PASSED"),
        ("drafts show agent greeter", 0, "can be published"),
        ("drafts publish agent greeter", 0, "Published greeter"),
    ]:
        done = run("signalbox", *command.split())
        assert (done.returncode, text in done.stdout + done.stderr) == (code, True), (command, done.stdout, done.stderr)
    assert admin.get_agent("greeter")["instructions"] == "Be brief."


@pytest.mark.long
def test_another_model_is_compared_on_a_thread(run, admin):
    admin.request("POST", "/jobs/chat/v1/chat/completions", {"model": "openai/m", "messages": [{"role": "user", "content": "Hello"}]})
    done = run("signalbox", "compare-models", "chat", "openai/small")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Turns: 1 same" in done.stdout
