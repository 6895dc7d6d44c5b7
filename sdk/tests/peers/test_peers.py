"""The gateway as a client of servers that are built with the official A2A and MCP SDKs, in two major versions each.

Each A2A agent acts on the text of a message:
- `convert` and `unsure` ask a question, and `secure` asks for authentication, which `done` confirms.
- An answer gets `13 ANSWER` in chunks, with no new status before them.
- `offers` returns text in chunks, two data parts with the same key, and a file in chunks.
- `mirror` returns the parts of the message, and `hang` never ends.
- Any other text gets the number of messages in its context.

Each MCP server has the tools `count`, which returns the number of its calls, and `hang`.
"""

import base64
import json
import random
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from commands import TIME_FACTOR
from packages import python

pytestmark = pytest.mark.long
HERE = Path(__file__).parent
SDKS = ["python-current", "python-previous", "node-current", "node-previous"]


class Peer:
    """A server process that keeps its port, and nothing else, when it is restarted."""

    def __init__(self, sdk, script):
        language, self.version = sdk.split("-")
        self.command = (
            [python(HERE / f"peers-{self.version}"), HERE / f"{script.replace('-', '_')}.py"]
            if language == "python"
            else ["node", HERE / "node" / f"{script}.mjs"]
        )
        self.port = 0
        self.start()
        self.url = f"http://127.0.0.1:{self.port}"

    def start(self):
        self.process = subprocess.Popen([*self.command, str(self.port), self.version], stdout=subprocess.PIPE, text=True)
        self.port = int(self.process.stdout.readline())

    def stop(self):
        self.process.kill()
        self.process.communicate()

    def restart(self):
        self.stop()
        self.start()

    def restart_when_working(self):
        with ThreadPoolExecutor(1) as pool:
            line = pool.submit(self.process.stdout.readline)
            try:
                assert line.result(timeout=60 * TIME_FACTOR) == "working\n"
            finally:
                self.process.kill()
        self.restart()


@pytest.fixture(scope="module")
def node_packages(succeeds):
    succeeds("npm", "install", "--no-save", "--no-audit", "--no-fund", "--ignore-scripts", folder=HERE / "node")


@pytest.fixture(scope="module", params=SDKS)
def remote(request, node_packages):
    peer = Peer(request.param, "a2a-agent")
    yield peer
    peer.stop()


@pytest.fixture(scope="module", params=SDKS)
def server(request, node_packages):
    peer = Peer(request.param, "mcp-server")
    yield peer
    peer.stop()


def fresh():
    return "p" + uuid.uuid4().hex[:12]


def eventually(read, holds):
    deadline = time.monotonic() + 45 * TIME_FACTOR
    while not holds(value := read()):
        assert time.monotonic() < deadline, value
        time.sleep(0.1)
    return value


@pytest.fixture
def tool(gateway, remote):
    name = fresh()
    definition = {"kind": "a2a", "description": "A peer", "risk": "write", "timeout": "PT10M", "config": {"url": remote.url}}
    gateway.ask("PUT", f"/v1/tools/{name}", definition)
    return name


@pytest.fixture
def say(gateway, tool):
    gateway.ask("PUT", f"/v1/agents/{tool}", {"model": f"a2a/{tool}", "tools": [tool]})

    def send(text, session="s", **more):
        answer = gateway.ask("POST", f"/v1/agents/{tool}/sessions/{session}/messages", {"content": text, **more})
        assert "reply" in answer, answer
        return answer["reply"]

    return send


def start(admin, task, **options):
    name = fresh()
    admin.deploy_workflow(f"document: {{dsl: '1.0.3', namespace: peers, name: {name}, version: '1.0.0'}}\ndo: [{{only: {task}}}]")
    return admin.start_run({"workflow": {"namespace": "peers", "name": name}, "input": {}}, **options)


def call(admin, tool, **arguments):
    return start(admin, {"call": "tool", "with": {"tool": tool, "arguments": arguments}}, wait="PT50S")


def awaits_outcome(gateway, run):
    eventually(
        lambda: gateway.ask("GET", f"/v1/runs/{run['id']}"), lambda it: any(w["kind"] == "outcome" for w in it.get("waitingFor", []))
    )


def test_a_session_is_one_remote_context_and_answers_its_questions(say):
    assert [say(it)["message"] for it in ("hello", "convert", "unsure", "CAD", "secure", "done", "hello")] == [
        "turn 1",
        "Into which currency?",
        "Into which currency?",
        "13 CAD",
        "Sign in first.",
        "Signed in.",
        "turn 7",
    ]
    assert say("hello", session="other")["message"] == "turn 1"


@pytest.mark.parametrize("how", ["handoff", "ask"])
def test_a_session_keeps_its_remote_context_through_another_agent(gateway, remote, tool, say, how):
    # Another agent's message is untrusted content, so a tool that writes would wait for an approval.
    gateway.ask("PUT", f"/v1/tools/{tool}", {"kind": "a2a", "description": "A peer", "risk": "read", "config": {"url": remote.url}})
    front = fresh()
    script = [{"tool": f"message.{how}", "arguments": {"to": tool, "message": "{{message}}"}}, {"reply": "{{result}}"}]
    gateway.ask("PUT", f"/v1/agents/{front}", {"model": "scripted/demo", "handoffs": [tool], "messages": [tool], "script": script})

    def context(session):
        reply = gateway.ask("POST", f"/v1/agents/{front}/sessions/{session}/messages", {"content": "hello"})["reply"]
        return (reply if how == "handoff" else json.loads(reply["message"]))["metadata"]["contextId"]

    assert context("s") == context("s") != context("other")


def test_chunks_data_parts_and_files_arrive_whole(admin, tool, say):
    file = {"name": "offers.csv", "mediaType": "text/csv", "data": base64.b64encode(b"offer\nnorth\nsouth\n").decode()}
    for result in call(admin, tool, message="offers")["output"], say("offers"):
        assert result["message"] == "The total is 1250 euros."
        assert result["data"]["dataParts"] == [{"offer": "north"}, {"offer": "south"}]
        assert result["attachments"] == [file]


def test_a_file_passes_through_the_gateways_server_and_client_in_both_directions(gateway, remote, tool, say):
    # A file is untrusted content, so a tool that writes would wait for an approval.
    gateway.ask("PUT", f"/v1/tools/{tool}", {"kind": "a2a", "description": "A peer", "risk": "read", "config": {"url": remote.url}})
    image = {"raw": base64.b64encode(random.Random(1).randbytes(400_000)).decode(), "filename": "a.png", "mediaType": "image/png"}
    message = {"messageId": "m", "role": "ROLE_USER", "parts": [{"text": "mirror"}, image]}
    answer = gateway.ask("POST", f"/a2a/{tool}/", {"jsonrpc": "2.0", "id": 1, "method": "SendMessage", "params": {"message": message}})
    text, reply, file = answer["result"]["task"]["artifacts"][0]["parts"]
    assert [text, file] == message["parts"]
    assert "attachments" not in reply["data"]


def test_a_question_passes_through_the_gateways_server_and_keeps_its_task_waiting(gateway, tool, say):
    def send(text, **ids):
        message = {"messageId": text, "role": "ROLE_USER", "parts": [{"text": text}], **ids}
        answer = gateway.ask("POST", f"/a2a/{tool}", {"jsonrpc": "2.0", "id": 1, "method": "SendMessage", "params": {"message": message}})
        return answer["result"]["task"]

    task = send("convert")
    for status in task["status"], send("unsure", taskId=task["id"])["status"]:
        assert (status["state"], status["message"]["parts"][0]["text"]) == ("TASK_STATE_INPUT_REQUIRED", "Into which currency?")
    assert send("CAD", taskId=task["id"])["artifacts"][0]["parts"][0]["text"] == "13 CAD"


def test_a_workflow_answers_a_question_and_cannot_answer_it_twice(admin, remote):
    def send(text, **ids):
        parameters = {"message": {"parts": [{"kind": "text", "text": text}], **ids}}
        card = {"endpoint": remote.url + "/.well-known/agent-card.json"}
        return start(admin, {"call": "a2a", "with": {"method": "message/send", "agentCard": card, "parameters": parameters}}, wait="PT50S")

    task = send("convert")["output"]
    assert task["status"]["state"] == "input-required"
    ids = {"taskId": task["id"], "contextId": task["contextId"]}
    assert send("CAD", **ids)["output"]["status"]["state"] == "completed"
    assert send("EUR", **ids)["error"]["code"] == "remote_task_closed"


def test_a_restarted_agent_ends_the_call_and_the_session_resumes(gateway, admin, remote, tool, say):
    question = say("convert")
    run = start(admin, {"call": "tool", "with": {"tool": tool, "arguments": {"message": "hang"}}})
    remote.restart_when_working()
    awaits_outcome(gateway, run)
    reply = say("hello")
    assert (reply["message"], reply["metadata"]["closedTaskId"]) == ("turn 1", question["metadata"]["taskId"])


@pytest.fixture
def federated(gateway, server):
    """The servers of the Python SDK redirect this address to the one without a trailing slash."""
    name = fresh()
    gateway.ask("PUT", f"/v1/mcp-servers/{name}", {"transport": "http", "url": server.url + "/mcp/"})
    eventually(lambda: gateway.ask("GET", f"/v1/mcp-servers/{name}"), lambda it: it["health"] == "up")
    yield name
    gateway.ask("DELETE", f"/v1/mcp-servers/{name}")


def test_the_first_call_after_each_restart_is_made_once(admin, server, federated):
    count = f"{federated}.count"
    call(admin, count)
    for _ in range(3):
        server.restart()
        # The caller learns of the lost session, either from a refusal or from a note in the result.
        run = call(admin, count)
        if "error" in run:
            assert "upstream_session_lost" in json.dumps(run["error"]), run
            run = call(admin, count)
        else:
            assert run["output"]["_meta"]["io.signalbox/newSession"], run
        assert run["output"]["content"][0]["text"] == "1", run
        assert call(admin, count)["output"]["content"] == [{"type": "text", "text": "2"}]


def test_a_write_during_which_the_server_restarts_has_an_unknown_outcome(gateway, admin, server, federated):
    run = start(admin, {"call": "tool", "with": {"tool": f"{federated}.hang", "arguments": {}}})
    server.restart_when_working()
    awaits_outcome(gateway, run)
    assert call(admin, f"{federated}.count")["output"]["content"][0]["text"] == "1"
