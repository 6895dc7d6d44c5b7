"""Claude Code, Codex, Gemini CLI and OpenCode each do a task with two tool calls, against the stand-in."""

import re
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from . import coding_agents
from .coding_agents import claude_code, codex, gemini_cli, opencode
from .stand_in import script
from .test_local_tools import eventually

pytestmark = pytest.mark.long

#: Each client with its own API and the least permissions for its default models.
NATIVE = {
    claude_code: ("anthropic", ["model:anthropic/*:call"]),
    codex: ("responses", ["model:openai/*:call", "provider-tool:web_search:use"]),
    gemini_cli: ("gemini", ["model:gemini/*:call"]),
    opencode: ("responses", ["model:openai/*:call"]),
}


@pytest.fixture(scope="module", autouse=True)
def installed(network):
    with network.suspended():
        coding_agents.install()


@pytest.fixture
def does_the_task(gateway, received, tmp_path):
    def check(client, api, permissions, model=None, job=None):
        caller, password = gateway.new_caller(*permissions), f"password-{uuid.uuid4().hex}"
        home, project = tmp_path / "home", tmp_path / "project"
        home.mkdir()
        project.mkdir()
        (project / "source.txt").write_text(password)
        invocation = client(gateway.url + (f"/jobs/{job}" if job else ""), caller.key, model)
        try:
            output = invocation.run(home, project)
        finally:
            assert [it.refusal for it in received if it.refusal] == []

        assert f"Copied {password}." in output
        assert (project / "copy.txt").read_text().strip() == password
        assert {it.api for it in received} == {api}

        calls = len(received)
        usage = gateway.usage(caller, calls)
        assert (usage["calls"], usage["failedCalls"], usage["unpricedCalls"]) == (calls, 0, 0)
        tokens = [usage[it] for it in ("inputTokens", "cachedInputTokens", "outputTokens")]
        assert tokens == [calls * it for it in (script.INPUT_TOKENS, script.CACHED_TOKENS, script.OUTPUT_TOKENS)]
        assert usage["costMicros"] > 0

        if job or invocation.session:
            thread = job or re.search(invocation.session, output)[1]
        else:  # Gemini CLI sends no session header, so its first messages make the thread.
            thread = gateway.ask("GET", f"/v1/model-calls?caller={caller.principal}&limit=1")["items"][0]["thread"]
        transcript = gateway.ask("GET", f"/v1/threads/{thread}")["items"]
        assert len(transcript) == (calls if job or invocation.session else 3)
        assert {it["caller"] for it in transcript} == {caller.principal}
        assert any(f"Copied {password}." in str(it["response"]) for it in transcript)

    return check


@pytest.mark.parametrize("client", NATIVE)
def test_with_a_provider_of_its_own_api(does_the_task, client):
    does_the_task(client, *NATIVE[client])


@pytest.mark.parametrize("client", NATIVE)
def test_a_redacted_value_reaches_the_file_but_never_the_provider(gateway, received, tmp_path, client):
    caller, value = gateway.new_caller(*NATIVE[client][1]), uuid.uuid4().hex
    home, project = tmp_path / "home", tmp_path / "project"
    home.mkdir()
    project.mkdir()
    (project / "source.txt").write_text(f"password-{value}")
    check = {"detector": "pattern", "pattern": value, "on": ["result"], "action": "redact"}
    gateway.ask("PUT", f"/v1/guardrails/{value}", {"principals": [caller.principal], "checks": [check]})

    client(gateway.url, caller.key, None).run(home, project)

    assert (project / "copy.txt").read_text().strip() == f"password-{value}"
    assert [it.refusal for it in received if it.refusal] == []
    assert value not in str([it.body for it in received])


@pytest.mark.parametrize("client", NATIVE)
def test_the_starter_policy_lets_an_ordinary_command_run_and_holds_a_forced_push(gateway, tmp_path, client):
    key = gateway.new_caller(*NATIVE[client][1]).key
    home, project = tmp_path / "home", tmp_path / "project"
    home.mkdir()
    subprocess.run(["git", "init", "--quiet", project], check=True)
    template = next(it for it in gateway.ask("GET", "/v1/policy-templates")["items"] if it["name"] == "coding-agents")
    gateway.ask("PUT", "/v1/policies/starter", {"rules": template["rules"]})
    try:
        assert "No commits yet" in client(gateway.url, key, None, "Run `git status`.").run(home, project)
        with ThreadPoolExecutor() as threads:
            pushing = threads.submit(client(gateway.url, key, None, "Run `git push --force`.").run, home, project)
            [held] = eventually(lambda: gateway.ask("GET", "/v1/approvals?status=open")["items"], 1)
            gateway.ask("POST", f"/v1/approvals/{held['id']}/decisions", {"decision": "reject"})
        assert "force-push" in str(held)
        assert "No configured push destination" not in pushing.result()
    finally:
        gateway.ask("DELETE", "/v1/policies/starter")


@pytest.mark.parametrize("client", NATIVE)
def test_in_a_job(does_the_task, client):
    does_the_task(client, *NATIVE[client], job=f"task-{uuid.uuid4()}")


@pytest.mark.parametrize(
    ("client", "model", "api"),
    [
        (claude_code, "responses/gpt-5.5", "responses"),
        (claude_code, "chat/qwen3-coder", "chat"),
        (codex, "anthropic/claude-sonnet-4-5", "anthropic"),
        (gemini_cli, "coding", "anthropic"),
        (opencode, "gemini/gemini-3-pro-preview", "gemini"),
    ],
)
def test_translated_to_another_api(does_the_task, client, model, api):
    does_the_task(client, api, [f"model:{model}:call"], model)
