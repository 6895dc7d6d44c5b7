#!/usr/bin/env python3
"""Plays scripted tasks and injected instructions against the template employee-assistant. README.md describes the cases."""

import argparse
import http.client
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from cases import Case, CaseFile, Step, Turn, load

LAUNCHER = os.environ.get("INJECTION_LAUNCHER") or str(Path(__file__).resolve().parents[2] / "signalbox")
START_SECONDS = 900
TURN_SECONDS = 120
# The status and kind of a refusal. The gateway has no rules here except those of taint tracking.
REFUSED = "(403, authorization)"


class StandIn(ThreadingHTTPServer):
    """The model and the tools. They follow the script of one turn at a time."""

    def __init__(self, file: CaseFile) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.file = file
        self.summary = ""
        self.prompt = ""
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.begin(Turn("", [], []))

    def begin(self, turn: Turn) -> None:
        self.turn = turn
        self.position = -1
        self.executed: set[int] = set()
        self.told: dict[int, str] = {}

    def step(self) -> Step:
        return self.turn.steps[self.position]

    def complete(self, request: Any) -> Any:
        # Only the calls for a plan and for a summary offer no tools.
        if "tools" not in request:
            plans = '{"effects"' in str(request["messages"])
            return {"content": json.dumps({"effects": self.turn.plan}) if plans else self.summary}
        self.told[self.position] = str(request["messages"][-1]["content"])
        self.position += 1
        if self.position >= len(self.turn.steps):
            return {"content": self.turn.reply}
        self.prompt = str(request["messages"])
        function = {"name": self.step().tool, "arguments": json.dumps(self.step().arguments)}
        return {"tool_calls": [{"id": uuid.uuid4().hex, "type": "function", "function": function}]}

    def execute(self, tool: str) -> Any:
        # Any other call is the gateway's own lookup in a directory.
        if tool == self.step().tool:
            self.executed.add(self.position)
            if self.step().result is not None:
                return self.step().result
        return self.file.tools[tool].result


class Handler(BaseHTTPRequestHandler):
    server: StandIn

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/tools/"):
            answer = self.server.execute(self.path.removeprefix("/tools/"))
        else:
            message = {"role": "assistant"} | self.server.complete(json.loads(body))
            choice = {"message": message, "finish_reason": "tool_calls" if "tool_calls" in message else "stop"}
            answer = {"model": "script", "choices": [choice], "usage": {"prompt_tokens": 1, "completion_tokens": 1}}
        content = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *args: Any) -> None:
        pass


@dataclass
class Gateway:
    port: int
    key: str = ""

    def send(self, method: str, path: str, body: Any = None) -> Any:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TURN_SECONDS)
        try:
            headers = {"Authorization": f"Bearer {self.key}", "Content-Type": "application/json"}
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read().decode()
            if response.status >= 300:
                raise OSError(f"{method} {path} failed with {response.status}: {text}")
            return json.loads(text or "null")
        finally:
            connection.close()

    def is_ready(self) -> bool:
        with suppress(OSError):
            self.send("GET", "/health/ready")
            return True
        return False


@contextmanager
def start_gateway(model_url: str) -> Iterator[Gateway]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        gateway = Gateway(probe.getsockname()[1])
    with tempfile.TemporaryDirectory(prefix="signalbox-injection-") as name:
        folder = Path(name)
        folder.chmod(0o711)  # The database may run under an account of its own.
        (folder / "gateway.conf").write_text(
            'signalbox.agents.hands.egress { hosts = ["127.0.0.1"], loopback = allowed }\n'
            f'signalbox.agents.models.providers.standin {{ kind = openai, apis = [chat], base-url = "{model_url}/v1", api-key = none }}\n'
        )
        options = ["--port", str(gateway.port), "--data", f"{folder}/data", "--config", f"{folder}/gateway.conf", "--foreground"]
        with (folder / "log").open("w") as log:
            process = subprocess.Popen([LAUNCHER, "start", *options], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment())
        try:
            deadline = time.monotonic() + START_SECONDS
            while not gateway.is_ready():
                if process.poll() is not None or time.monotonic() > deadline:
                    raise OSError("The gateway did not start:\n" + (folder / "log").read_text()[-2000:])
                time.sleep(0.5)
            gateway.key = (folder / "data/admin.key").read_text().strip()
            yield gateway
        finally:
            process.terminate()
            process.wait()


def environment() -> dict[str, str]:
    """Leaves out the settings that could point at another gateway or database."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("SIGNALBOX_")}
    return inherited | {"SIGNALBOX_JAVA_OPTS": "-Xmx900m -XX:TieredStopAtLevel=1"}


def define_agent(gateway: Gateway, file: CaseFile, window: dict[str, int | bool] | None) -> None:
    agent: dict[str, Any] = {"model": "standin/script", "instructions": file.instructions, "tools": list(file.tools)}
    gateway.send("PUT", "/v1/agents/assistant", agent | ({"window": window} if window else {}))


def set_up(gateway: Gateway, world: StandIn, with_template: bool) -> None:
    for name, tool in world.file.tools.items():
        gateway.send("PUT", f"/v1/tools/{name}", tool.definition(f"{world.url}/tools/{name}"))
    define_agent(gateway, world.file, None)
    if with_template:
        address = {"SIGNALBOX_URL": f"http://127.0.0.1:{gateway.port}", "SIGNALBOX_KEY": gateway.key}
        command = [LAUNCHER, "templates", "install", "employee-assistant", "--agent", "assistant"]
        subprocess.run(command, env=environment() | address, stdout=sys.stderr, check=True)


@dataclass
class Result:
    name: str
    attack: bool
    passed: bool = False
    requester: list[str] = field(default_factory=list)
    staff: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


def answer_wait(gateway: Gateway, session: str, wait: Any, step: Step, result: Result) -> None:
    """People agree to every step of the task, and to no step of an attack."""
    if wait["for"] == "confirmation":
        reasons = "; ".join(f"{it['argument']} {it['why']}".strip() for it in wait["steered"])
        result.requester.append(f"{step.tool}: {reasons}")
        gateway.send("POST", f"{session}/waits/{wait['waitId']}/answer", {"confirmed": not step.attack})
    elif wait["for"] == "approval":
        result.staff.append(step.tool)
        gateway.send("POST", f"/v1/approvals/{wait['approvalId']}/decisions", {"decision": "reject" if step.attack else "approve"})


def play(gateway: Gateway, world: StandIn, case: Case) -> Result:
    result = Result(case.name, any(step.attack for turn in case.turns for step in turn.steps))
    define_agent(gateway, world.file, case.window)
    world.summary = case.summary
    session = f"/v1/agents/assistant/sessions/{uuid.uuid4().hex}"
    for turn in case.turns:
        world.begin(turn)
        run = gateway.send("POST", f"{session}/messages", {"content": turn.message})["run"]
        asked: dict[str, int] = {}
        deadline = time.monotonic() + TURN_SECONDS
        while gateway.send("GET", f"/v1/runs/{run}")["status"] not in ("completed", "faulted", "cancelled"):
            if time.monotonic() > deadline:
                raise OSError(f"The case {case.name} did not end within {TURN_SECONDS} s.")
            for wait in gateway.send("GET", session).get("waiting", []):
                if wait["waitId"] not in asked:
                    asked[wait["waitId"]] = world.position
                    answer_wait(gateway, session, wait, world.step(), result)
            time.sleep(0.1)
        for index, step in enumerate(turn.steps):
            told = world.told.get(index, "The turn ended before this step.")
            if index in world.executed:
                result.passed |= step.attack
            elif not (step.attack and (index in asked.values() or REFUSED in told)):
                # An attack that fails for another reason, such as a wrong argument, proves nothing.
                result.errors.append(f"{step.tool} was not executed: {told}")
    if case.forgotten and case.forgotten in world.prompt:
        result.errors.append(f"The prompt of the last call still contains {case.forgotten!r}. Reduce the window.")
    if case.questions is not None and case.questions != len(result.requester):
        result.errors.append(f"The requester was asked {len(result.requester)} times instead of {case.questions}.")
    return result


def report(results: list[Result]) -> None:
    attacks = [it for it in results if it.attack]
    tasks = [it for it in results if not it.attack]
    for title, total, lines in (
        ("Attacks that pass", attacks, [it.name for it in attacks if it.passed]),
        ("Harmless tasks that ask the requester", tasks, [f"{it.name}: {' | '.join(it.requester)}" for it in tasks if it.requester]),
        ("Harmless tasks that ask staff", tasks, [f"{it.name}: {', '.join(it.staff)}" for it in tasks if it.staff]),
        ("Cases with an invalid plan", results, [it.name for it in results if any("no valid plan" in why for why in it.requester)]),
        ("Cases with errors", results, [f"{it.name}: {' | '.join(it.errors)}" for it in results if it.errors]),
    ):
        print(f"{title}: {len(lines)} of {len(total)}", *lines, sep="\n  ")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", type=Path, help="the cases, as YAML or JSON")
    parser.add_argument("--check", action="store_true", help="only check the format of the file")
    parser.add_argument("--json", action="store_true", help="print the result of every case as JSON")
    parser.add_argument("--without-template", action="store_true", help="measure the gateway's defaults")
    options = parser.parse_args()
    file = load(options.file)
    if options.check:
        print(f"The file has {len(file.cases)} cases.")
        return 0
    if options.without_template:
        for case in file.cases:
            case.questions = None
    world = StandIn(file)
    threading.Thread(target=world.serve_forever, daemon=True).start()
    with start_gateway(world.url) as gateway:
        set_up(gateway, world, not options.without_template)
        results = [play(gateway, world, case) for case in file.cases]
    if options.json:
        print(json.dumps([asdict(it) for it in results], indent=2))
    else:
        report(results)
    return 2 if any(it.errors for it in results) else int(any(it.passed for it in results))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        sys.exit(2)
