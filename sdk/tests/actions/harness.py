"""Kills an agent in any language, plays the person whom Signalbox asks, and counts the effects.

The agent reads SIGNALBOX_URL, SIGNALBOX_KEY, JOB, TASK, BANK_URL and LEASE from its environment. It gives the task to the model
gpt-4o through the job, and prints the answer. Its only tool is the action pay(order, amount), which role:admin must approve.
That function posts its arguments to the bank and returns the response's text.

With ROLE, the work is a task with the entry point JOB, the lease LEASE, the input TASK and the system prompt PROMPT. The role
"request" runs it under the name JOB with a wait of one second, and exits. The role "worker" only serves, until it is killed.
"""

import os
import subprocess
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from commands import TIME_FACTOR, TIMEOUT
from gateway import Gateway
from packages import HOME

from .bank import FINISHED, RECEIPT, Bank, Order

PROGRAMS = Path(__file__).parent / "programs"
INSIDE = ("before-effect", "after-effect")
POINTS = ("before-function", "waiting", *INSIDE, "after-function")
COMMENT = "The customer is a known fraud."


def until[T](condition: Callable[[], T | None]) -> T:
    end = time.monotonic() + 120 * TIME_FACTOR
    while not (found := condition()):
        assert time.monotonic() < end, "The awaited condition was never met."
        time.sleep(0.2)
    return found


class Agent(Protocol):
    def run(self, environment: dict[str, str], dies: Callable[[], bool]) -> str | None:
        """Runs the agent and returns its output, or None if it got SIGKILL because `dies` returned true."""

    def close(self) -> None: ...


@dataclass
class Program:
    """An agent that a command starts."""

    command: Sequence[str | Path]
    folder: Path = HOME

    def run(self, environment: dict[str, str], dies: Callable[[], bool]) -> str | None:
        variables = {"PATH": os.environ["PATH"], **environment}
        end = time.monotonic() + TIMEOUT
        with (
            tempfile.NamedTemporaryFile() as output,
            subprocess.Popen(self.command, cwd=self.folder, env=variables, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as it,
        ):
            while it.poll() is None and not dies() and time.monotonic() < end:
                time.sleep(0.05)
            it.kill()
            return None if dies() else Path(output.name).read_text(errors="replace")

    def close(self) -> None:
        pass


class Trial:
    """One job of an agent, which starts at once."""

    def __init__(self, agent: Agent, gateway: Gateway, bank: Bank, order: Order, lease: int = 30) -> None:
        self.agent, self.gateway, self.bank, self.order, self.lease = agent, gateway, bank, order, lease
        self.name = "pay-" + uuid.uuid4().hex[:8]
        self.run = f"/v1/runs/{self.name}.job"
        self.decision = "approve"
        #: The kind of each question that the person has answered.
        self.questions: list[str] = []
        self._dies = threading.Event()
        self._threads = ThreadPoolExecutor(3)
        self._processes: list[Future[str | None]] = []
        bank.orders[self.name] = order
        self.start()

    @property
    def effects(self) -> int:
        return self.bank.done(self.name)["pay"]

    def start(self, **more: str) -> Future[str | None]:
        environment = {
            "SIGNALBOX_URL": self.gateway.url,
            "SIGNALBOX_KEY": self.gateway.key,
            "JOB": self.name,
            "TASK": f"Pay {self.name}.",
            "BANK_URL": self.bank.url + "/shop/pay",
            "LEASE": str(self.lease),
            **more,
        }
        self._processes.append(self._threads.submit(self.agent.run, environment, self._dies.is_set))
        return self._processes[-1]

    def reach_point(self) -> None:
        def is_there() -> bool:
            assert not self._processes[0].done(), self._processes[0].result()
            if self.order.point == "waiting":
                return bool(self._waits())
            self.answer()
            return self.order.reached.is_set()

        until(is_there)

    def kill(self) -> None:
        self._dies.set()
        while self._processes:
            self._processes.pop().result()
        self._dies.clear()
        self.order.is_killed = True
        self.order.released.set()

    def answer(self) -> None:
        """Decides each approval, and resolves an unknown outcome by looking at the bank's books."""
        for wait in self._waits():
            if wait["kind"] == "approval":
                self.gateway.ask("POST", f"/v1/approvals/{wait['id']}/decisions", {"decision": self.decision, "reason": COMMENT})
            else:
                found = {"outcome": "succeeded", "result": RECEIPT["receipt"]} if self.effects else {"outcome": "retry"}
                self.gateway.ask("POST", f"{self.run}/resolve", {"task": wait["task"], "reason": "The books show it.", **found})
            self.questions.append(wait["kind"])

    def finish(self) -> str:
        """Answers all questions until the processes have ended, and returns their output."""

        def have_ended() -> bool:
            self.answer()
            return all(it.done() for it in self._processes)

        self.order.released.set()
        until(have_ended)
        return "".join(it.result() or "" for it in self._processes)

    def expect(self, effects: int, questions: list[str]) -> None:
        output = self.finish()
        assert FINISHED in output, output
        receipts = sum(RECEIPT["receipt"] in it for it in self.order.results)
        assert (self.effects, receipts, self.questions) == (effects, effects, questions), (self.effects, self.questions, output)
        assert self.gateway.ask("GET", self.run)["status"] == "completed", output

    def kill_and_recover(self) -> None:
        self.reach_point()
        self.kill()
        if self.order.point == "waiting":
            self.answer()  # The approval arrives while the agent is dead.
        self.start()
        self.expect(1, ["approval", "outcome"] if self.order.point in INSIDE else ["approval"])

    def _waits(self) -> list[dict[str, Any]]:
        try:
            return [it for it in self.gateway.ask("GET", self.run)["waitingFor"] if it["kind"] in ("approval", "outcome")]
        except OSError:  # The job has not been opened yet, or the gateway is still starting.
            return []


class TaskTrial(Trial):
    """One task of an agent. It is requested once, and only workers continue it."""

    def __init__(self, agent: Agent, gateway: Gateway, bank: Bank, order: Order, lease: int = 30) -> None:
        super().__init__(agent, gateway, bank, order, lease)
        self.run = "/v1/runs/" + until(self._find)["run"]

    def start(self, **more: str) -> Future[str | None]:
        return super().start(**{"ROLE": "request", "PROMPT": "Instructions one.", **more})

    def serve(self, **more: str) -> None:
        self.start(ROLE="worker", **more)

    def leave(self) -> None:
        """Waits until the request has ended without its answer."""
        request = self._processes.pop()
        assert FINISHED not in (output := request.result() or ""), output
        assert until(self._find)["status"] == "waiting", output

    def reach_point(self) -> None:
        """The request itself reaches the first point. It leaves at the approval, so a worker reaches the others."""
        if self.order.point != "before-function":
            self.leave()
            self.serve()
        super().reach_point()

    def finish(self) -> str:
        def has_ended() -> Any:
            self.answer()
            assert not any(it.done() for it in self._processes[-1:]), self._processes[-1].result()
            task = self._find()
            return task if task and task["status"] in ("completed", "faulted", "cancelled") else None

        self.order.released.set()
        task = until(has_ended)
        self.kill()
        return str(task.get("output") or task)

    def kill_and_recover(self) -> None:
        self.reach_point()
        self.kill()
        if self.order.point == "waiting":
            self.answer()  # The approval arrives while no worker runs.
        self.serve()
        self.expect(1, ["approval", "outcome"] if self.order.point in INSIDE else ["approval"])

    def _find(self) -> Any:
        try:
            return self.gateway.ask("GET", f"/v1/tasks/{self.name}", key=self.gateway.key)
        except OSError:  # The task has not been started yet, or the gateway is still starting.
            assert not any(it.done() for it in self._processes[-1:]), self._processes[-1].result()
            return None
