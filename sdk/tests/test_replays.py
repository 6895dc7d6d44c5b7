"""Replays from the Python SDK, its pytest plugin and the CLI, against a real gateway."""

import json
import os
import shutil
import signal
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from xml.etree import ElementTree

import pytest
from commands import TIME_FACTOR
from packages import HOME
from signalbox import Client, SignalboxError, job, replay

#: An agent that names its own job, and whose client has the gateway's real address and key.
AGENT = """
import os
from signalbox import Client, job

def run(task, order="taped"):
    with job("own-name", client=Client(os.environ["REAL"][::-1], os.environ["REAL_KEY"][::-1]), task="Another task.") as it:
        assert task == "Note the order."
        return it.call("shop.note", {"order": order}).text
"""
#: An agent that asks a model once. It takes its address from the variable that its argument names.
CHAT = """
import json, os, sys, urllib.request
assert not [name for name, value in os.environ.items() if "stale" in value]
body = {"model": "openai/gpt-4o", "max_tokens": 10, "messages": [{"role": "user", "content": os.environ["TASK"]}]}
headers = {"Authorization": "Bearer " + os.environ["OPENAI_API_KEY"], "Content-Type": "application/json"}
urllib.request.urlopen(urllib.request.Request(os.environ[sys.argv[1]] + "/chat/completions", json.dumps(body).encode(), headers))
"""
#: Variables that a developer's shell may already have.
STALE_ADDRESSES = ("OPENAI_BASE_URL", "OPENAI_API_BASE", "ANTHROPIC_BASE_URL")
STALE_VALUES = ("OPENAI_API_KEY", "ANTHROPIC_API_KEY", "GROQ_API_KEY", "SIGNALBOX_JOB", "GOOGLE_GENAI_USE_VERTEXAI")


@pytest.fixture(scope="module")
def chat(admin):
    body = {"model": "openai/gpt-4o", "max_tokens": 10, "messages": [{"role": "user", "content": "Hello"}]}
    admin.request("POST", "/jobs/chat/v1/chat/completions", body)
    admin.add_suite_cases("chats", {"jobs": ["chat"]})


@pytest.fixture(scope="module")
def taped(admin):
    with job("taped", client=admin, task="Note the order.") as it:
        it.call("shop.note", {"order": "taped"})
    return "taped"


@pytest.fixture(scope="module")
def pair(admin):
    names = ["pair-a", "pair-b"]
    for name in names:
        with job(name, client=admin, task="Note the order.") as it:
            it.call("shop.note", {"order": "paired"})
    return names


@pytest.fixture(scope="module")
def notes(admin, taped):
    admin.add_suite_cases("notes", {"jobs": [taped]})


@pytest.fixture
def run(gateway, admin, shop, taped, tmp_path):
    """Runs a command beside the agent, and then checks that nothing was done for real."""
    (tmp_path / "agent.py").write_text(AGENT)
    effects = len(shop.effects)
    # The real address and key are encoded, because the CLI would otherwise redirect these variables too.
    real = {"REAL": gateway.url[::-1], "REAL_KEY": gateway.admin[::-1]}
    variables = {**os.environ, **real, "SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.admin}

    def start(*command, wait=True, **more):
        options = {"cwd": tmp_path, "env": variables | more, "text": True, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        command = [HOME / it if it == "signalbox" else it for it in command]
        return subprocess.run(command, timeout=200 * TIME_FACTOR, **options) if wait else subprocess.Popen(command, **options)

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
    for name in (*STALE_ADDRESSES, *STALE_VALUES):
        monkeypatch.setenv(name, "stale-value")
    monkeypatch.setenv("MY_SERVERS", f'["{gateway.url.replace("127.0.0.1", "localhost")}/jobs/real/mcp", "{gateway.url}/mcp"]')
    with replay(taped, client=admin) as it, monkeypatch.context() as patch:
        for name, value in it.environment().items():
            patch.setenv(name, value)
        assert "stale-value" not in os.environ.values()
        assert it.url == f"{gateway.url}/replays/{it.name}"
        assert os.environ["SIGNALBOX_URL"] == os.environ["SIGNALBOX_REPLAY"] == f"{gateway.url}/jobs/{it.name}"
        assert json.loads(os.environ["MY_SERVERS"]) == [it.mcp_url, it.mcp_url]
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
import agent, os, pytest

@pytest.fixture
def address():
    return os.environ.get("OPENAI_BASE_URL")

class Reply:
    def model_dump(self, mode):
        return {"text": "Noted."}

@pytest.mark.signalbox_suite("files", repeats=2)
def test_same(address, signalbox_case):
    assert address == os.environ["OPENAI_BASE_URL"]
    agent.run(signalbox_case.task)
    signalbox_case.result = [Reply()]

@pytest.mark.signalbox_suite("notes")
def test_odd_result(signalbox_case):
    agent.run(signalbox_case.task)
    signalbox_case.result = object()

@pytest.mark.signalbox_suite("notes")
def test_changed(signalbox_case):
    agent.run(signalbox_case.task, "other")

@pytest.mark.signalbox_suite("notes")
def test_idle(signalbox_case):
    pass
""")
    output = run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider").stdout
    assert "3 failed, 2 passed" in output, output
    assert "result must be a JSON value" in output
    assert "ERROR" not in output
    assert "FAILED test_agent.py::test_changed[taped]" in output
    assert "FAILED test_agent.py::test_idle[taped]" in output
    assert "test_agent.py::test_same: 2 of 2 passed (95% interval: 34.2% to 100.0%)" in output


@pytest.mark.long
@pytest.mark.parametrize("options", [[], ["-n", "2"]])
def test_the_tests_of_one_function_are_one_evaluation(run, admin, pair, tmp_path, options):
    suite = f"grouped{len(options)}"
    admin.add_suite_cases(suite, {"jobs": pair})
    (tmp_path / "test_agent.py").write_text(f"""
import agent, pytest

@pytest.mark.signalbox_suite("{suite}", repeats=3, budget=0.5)
@pytest.mark.parametrize("order", ["paired", "other"])
def test_notes(signalbox_case, order, request):
    if "b-2" in request.node.name:
        pytest.skip("Not today.")
    agent.run(signalbox_case.task, order)
""")
    (tmp_path / "conftest.py").write_text("""
import pytest

def pytest_collection_modifyitems(items):
    for item in items:
        if "a-2" in item.name:
            item.add_marker(pytest.mark.skip)
""")
    output = run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-k", "not b-3", *options).stdout
    assert "3 failed, 3 passed, 4 skipped" in output, output
    evaluations = admin.list_evaluations(suite)["items"]
    results = sorted((it["passed"], it["status"], it["trials"]["passed"], it["trials"]["skipped"]) for it in evaluations)
    assert results == [(False, "completed", 0, 3), (True, "completed", 3, 3)], output
    assert "  pair-a: 0 of 2 passed" in output

    run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-x", "-k", "other")
    assert admin.list_evaluations(suite)["items"][0]["status"] == "cancelled"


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
assert httpx.post(os.environ["REAL"][::-1] + "/jobs/own-name/mcp", headers=headers, json={}).status_code == 401
"""
    done = run("signalbox", "replay", "taped", "--json", "--", sys.executable, "-c", script)
    report = json.loads(done.stdout)
    assert (done.returncode, report["exitCode"], report["same"]) == (1, 0, True), done.stderr
    assert "/v1/tools/shop.note/call" in report["problems"][0]


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("ps"), reason="ps is not installed.")
@pytest.mark.parametrize("verb", [["replay", "taped", "--name", "interrupted"], ["eval", "notes", "--repeats", "3", "--parallel", "1"]])
def test_an_interrupt_stops_the_command_and_ends_the_work(run, admin, notes, tmp_path, verb):
    os.mkfifo(tmp_path / "pid")
    cli = run("signalbox", *verb, "--", "sh", "-c", "trap '' TERM; sleep 600 & echo $! > pid; wait", wait=False)
    child = (tmp_path / "pid").read_text().strip()
    cli.send_signal(signal.SIGINT)
    output, _ = cli.communicate(timeout=60 * TIME_FACTOR)
    assert (cli.returncode, output) == (130, "")
    assert subprocess.run(["ps", "-o", "stat=", "-p", child], capture_output=True, text=True).stdout.strip()[:1] in ("", "Z")
    if verb[0] == "replay":
        assert admin.get_job("interrupted")["status"] == "completed"
    else:
        assert admin.list_evaluations("notes")["items"][0]["status"] == "cancelled"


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
def test_a_draft_of_a_crew_is_evaluated(run, admin, tmp_path):
    admin.put_agent("usher", {"model": "openai/m"})
    (tmp_path / "crew.yaml").write_text("{process: swarm, members: [{agent: usher}, {agent: porter}]}")
    admin.request("PUT", "/v1/crews/door", {"process": "swarm", "members": [{"agent": "porter"}, {"agent": "usher"}]})
    started = json.loads(run("signalbox", "run", "crews/door", '{"topic": "Hello"}', "--wait", "--json").stdout)
    admin.add_suite_cases("doors", {"runs": [started["id"]]})
    assert "drafts save" in run("signalbox", "drafts", "show", "crew", "door").stderr
    assert "/members" in run("signalbox", "drafts", "save", "crew", "door", "crew.yaml").stdout
    done = run("signalbox", "eval", "doors", "--crew", "door")
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.long
def test_another_model_is_compared_on_a_thread(run, chat):
    done = run("signalbox", "compare-models", "chat", "openai/small")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Turns: 1 same" in done.stdout


@pytest.mark.long
def test_the_shells_addresses_and_keys_do_not_reach_the_agent(run, shop, chat):
    stale = dict.fromkeys(STALE_ADDRESSES, f"{shop.url}/stale") | dict.fromkeys(STALE_VALUES, "stale-value")
    shop.last = {}
    done = run("signalbox", "replay", "chat", "--thread", "--model=recorded", "--", sys.executable, "-c", CHAT, "OPENAI_API_BASE", **stale)
    assert done.returncode == 0, done.stdout + done.stderr
    assert shop.last == {}


@pytest.mark.long
def test_trials_above_the_budget_fail_the_evaluation_and_its_report(run, chat, tmp_path):
    options = ["--repeats=3", "--parallel=1", "--budget=0.000001", "--junit=reports/chats.xml"]
    done = run("signalbox", "eval", "chats", *options, "--", sys.executable, "-c", CHAT, "OPENAI_BASE_URL")
    assert done.returncode == 1
    assert "[3/3] skipped chat" in done.stderr
    assert done.stdout.count("skipped A budget did not cover") == 1, done.stdout
    errors = ElementTree.parse(tmp_path / "reports/chats.xml").findall("testsuite/testcase/error")
    assert ["budget" in it.text for it in errors] == [True] * 3


@pytest.mark.long
def test_live_reads_execute_only_reading_tools(run, admin, shop, taped):
    config = {"method": "post", "url": f"{shop.url}/shop/peek"}
    admin.put_tool("peek", {"kind": "http", "description": "Reads", "risk": "read", "parameters": {"type": "object"}, "config": config})
    script = """
from signalbox import job
with job("own-name") as it:
    for tool, order in ("peek", "live"), ("shop.collect", "live"), ("shop.note", "taped"):
        it.call(tool, {"order": order})
"""
    done = run("signalbox", "replay", "taped", "--live-reads", "--", sys.executable, "-c", script)
    admin.delete_tool("peek")
    assert "The effects differ: 1 added, 0 missing, 0 changed." in done.stdout, done.stdout + done.stderr
    assert shop.effects.pop() == ("live", "peek")
