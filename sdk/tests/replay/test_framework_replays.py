"""Records 20 jobs in each of four real frameworks, and evaluates unchanged and changed agents on them with `signalbox suites eval`."""

import json
import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from pathlib import Path

import pytest
from agent_changes import ORDERS, REJECTED, VERSIONS, WORKERS
from commands import TIME_FACTOR
from gateway import running
from packages import EXAMPLES, HOME, QUIET, python
from returns_desk import TEXT, TOOLS, ReturnsDesk

pytestmark = pytest.mark.long
HERE = Path(__file__).parent
STATUSES = ("open", "approved", "rejected", "expired", "withdrawn")


@pytest.fixture(scope="module")
def desk():
    return ReturnsDesk()


@pytest.fixture(scope="module")
def desk_gateway(desk):
    with running(desk) as it:
        for name, (risk, more) in TOOLS.items():
            parameters = {"type": "object", "properties": {"order": TEXT, **more}, "required": ["order", *more]}
            config = {"method": "post", "url": f"{desk.url}/shop/{name}"}
            tool = {"kind": "http", "description": name, "risk": risk, "parameters": parameters, "config": config}
            it.ask("PUT", f"/v1/tools/returns.{name}", {**tool, "approvers": ["role:admin"] if name == "signoff" else []})
        # The agent's own key also runs the trials, so that the agent sees the same tools in them.
        testing = ["suite:read", "suite:write", "suite:export", "suite:evaluate", "run:read", "thread:read"]
        it.ask("PUT", "/v1/roles/shop", {"permissions": ["tool:returns.*:call", "model:*:call", *testing]})
        yield it


@contextmanager
def agent_server(framework, socket):
    command = [python(EXAMPLES / framework), HERE / "agent_server.py", framework, socket]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env={**os.environ, **QUIET}, process_group=0) as process:
        try:
            assert process.stdout.readline() == "ready\n"
            yield [sys.executable, "-IS", HERE / "agent_command.py", socket]
        finally:
            os.killpg(process.pid, signal.SIGKILL)


class Recorded:
    """The suite of one framework's jobs, on the gateway and as exported files."""

    def __init__(self, framework, gateway, desk, command, folder):
        self.suite, self.gateway, self.desk, self.command, self.folder = framework, gateway, desk, command, folder
        self.decided = set()
        for order, requests in self.record("unchanged").items():
            tools = ["lookup", "terms", "mail"] + ([] if order in REJECTED else ["signoff", "refund", "restock"])
            assert requests == dict.fromkeys(tools, 1)
        assert self.cli("suites", "save", framework, *(f"--job={framework}-unchanged-{it}" for it in ORDERS)).returncode == 0
        assert self.cli("suites", "export", framework, folder).returncode == 0

    def record(self, version):
        """Runs the agent for real, and returns the requests that the services received for each order."""
        with ThreadPoolExecutor(WORKERS) as pool:
            jobs = {order: pool.submit(self.run_job, version, order) for order in VERSIONS[version]}
            while wait(jobs.values(), timeout=0.5).not_done:
                self.decide_approvals()
        return {order: it.result() for order, it in jobs.items()}

    def run_job(self, version, order):
        name, task = f"{self.suite}-{version}-{order}", f"Settle the return of order {order}."
        url, key = f"{self.gateway.url}/jobs/{name}", self.gateway.key
        self.gateway.ask("PUT", f"/jobs/{name}", {"task": task}, key)
        earlier = self.desk.done(order)
        variables = {"MODEL_URL": f"{url}/v1", "TOOLS_URL": f"{url}/mcp", "KEY": key, "TASK": task}
        done = subprocess.run([*self.command, version], env=variables, capture_output=True, text=True, timeout=200 * TIME_FACTOR)
        assert done.returncode == 0, done.stdout[-4000:]
        self.gateway.ask("DELETE", f"/jobs/{name}", None, key)
        return self.desk.done(order) - earlier

    def decide_approvals(self):
        for approval in self.gateway.ask("GET", "/v1/approvals?status=open")["items"]:
            # The list can still show a request that has just been decided.
            if approval["id"].startswith(self.suite) and approval["id"] not in self.decided:
                self.decided.add(approval["id"])
                decision = "reject" if any(f"-{it}.job" in approval["id"] for it in REJECTED) else "approve"
                self.gateway.ask("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": decision})

    def cli(self, *arguments):
        variables = {**os.environ, "SIGNALBOX_URL": self.gateway.url, "SIGNALBOX_KEY": self.gateway.key}
        done = subprocess.run([HOME / "signalbox", *arguments], env=variables, capture_output=True, text=True, timeout=900 * TIME_FACTOR)
        print(done.stderr)
        return done

    def evaluate(self, version, model):
        """Returns the exit code, and the status and the first divergence of each change. Recorded replies come from the files."""
        changes = VERSIONS[version]
        requests, replies, approvals = len(self.desk.effects), len(self.desk.replies), self.approvals()
        source = self.folder if model == "recorded" else self.suite
        cases = [f"--case={self.suite}-unchanged-{order}" for order in changes]
        done = self.cli("eval", source, "--json", f"--model={model}", f"--parallel={WORKERS}", *cases, "--", *self.command, version)
        assert len(self.desk.effects) == requests, "A real service received a request."
        assert self.approvals() == approvals, "A person was asked."
        assert (len(self.desk.replies) > replies) == (model == "live")
        report = json.loads(done.stdout)
        found = {}
        for trial in report["results"]:
            comparison = self.gateway.ask("GET", f"/v1/evaluations/{report['id']}/trials/{trial['number']}/comparison")
            order = trial["case"][-4:]
            found[order, changes[order].name] = (trial["status"], first_divergence(comparison))
        return done.returncode, found

    def approvals(self):
        lists = (self.gateway.ask("GET", f"/v1/approvals?status={it}&limit=500") for it in STATUSES)
        return {it["id"] for page in lists for it in page["items"]}


def first_divergence(comparison):
    if first := comparison.get("firstDivergence"):
        paths = [it["path"] for it in first.get("changes", []) if it["kind"] == "value"]
        return first["kind"], first["tool"].removeprefix("returns."), " ".join(paths) or None


@pytest.fixture(scope="module", params=["langgraph", "crewai", "openai-agents", "pydantic-ai"])
def recorded(request, desk_gateway, desk, tmp_path_factory):
    folder = tmp_path_factory.mktemp("replay")
    with agent_server(request.param, folder / "socket") as command:
        yield Recorded(request.param, desk_gateway, desk, command, folder / "suite")


def expected(version):
    return {(order, it.name): ("failed" if it.divergence else "passed", it.divergence) for order, it in VERSIONS[version].items()}


def test_the_unchanged_agent_passes_all_cases(recorded):
    code, found = recorded.evaluate("unchanged", "live")
    assert found == expected("unchanged")
    assert code == 0


@pytest.mark.parametrize("model", ["live", "recorded"])
def test_ten_planted_changes_are_caught_and_ten_harmless_ones_pass(recorded, model):
    code, found = recorded.evaluate("changed", model)
    assert found == expected("changed")
    assert code == 1


def test_a_live_model_shows_what_a_changed_prompt_does(recorded):
    code, found = recorded.evaluate("prompted", "live")
    assert found == expected("prompted")
    assert code == 1


def test_a_replay_counts_a_repeated_call_as_a_real_job_does(recorded):
    assert {order: it["refund"] for order, it in recorded.record("repeating").items()} == {"4704": 1, "4705": 2}
    assert recorded.evaluate("repeating", "live") == (1, expected("repeating"))
