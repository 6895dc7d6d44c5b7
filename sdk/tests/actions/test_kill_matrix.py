"""Agents in real frameworks, and their gateway, are killed around a protected function. MATRIX_AGENTS selects some agents."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from functools import cache
from pathlib import Path

import pytest
import standalone_java
import typescript_package
from commands import TIME_FACTOR, TIMEOUT
from gateway import Gateway, running
from model_clients.network import LoopbackNetwork
from packages import EXAMPLES, HOME, MADE, python, uv
from runner import AgentRunner

from .bank import FINISHED, Bank, Order
from .harness import COMMENT, INSIDE, POINTS, PROGRAMS, Agent, Program, Trial, until

pytestmark = pytest.mark.long


@cache
def wheel() -> Path:
    uv("build", "--wheel", "--clear", "--out-dir", MADE / "wheel", HOME / "sdk/python")
    return next(MADE.glob("wheel/*.whl"))


def in_python(framework: str) -> Agent:
    python(EXAMPLES / framework, "--reinstall-package", "signalbox", wheel())
    return AgentRunner(framework, PROGRAMS / f"pay_{framework.replace('-', '_')}.py", TIMEOUT)


def in_java() -> Agent:
    jar = standalone_java.package(HOME / "sdk/tests/java/paying-agent", MADE / "paying-agent")
    java = f"{os.environ['JAVA_HOME']}/bin/java" if "JAVA_HOME" in os.environ else "java"
    return Program([java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", jar])


#: Each entry installs an agent, and starts no process of it.
AGENTS: dict[str, Callable[[], Agent]] = {
    "openai-agents": lambda: in_python("openai-agents"),
    "langgraph": lambda: in_python("langgraph"),
    "pydantic-ai": lambda: in_python("pydantic-ai"),
    "crewai": lambda: in_python("crewai"),
    "ai-sdk": lambda: Program(["node", typescript_package.compile_agent()]),
    "langchain4j": in_java,
}
NAMES = os.environ.get("MATRIX_AGENTS", ",".join(AGENTS)).split(",")
each_agent = pytest.mark.parametrize("agent", NAMES)


class Matrix:
    """The agents with a gateway of their own, in a network that has only loopback."""

    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        self.agents = {name: stack.enter_context(closing(AGENTS[name]())) for name in NAMES}
        try:
            stack.callback(LoopbackNetwork().leave)
        except OSError as error:
            pytest.skip(f"The agents run in a network namespace, which needs Linux, root and the program ip: {error}")
        self.bank = Bank()
        self.gateway: Gateway = stack.enter_context(running(self.bank))

    def begin(self, agent: str, order: Order, lease: int = 30) -> Trial:
        trial = Trial(self.agents[agent], self.gateway, self.bank, order, lease * TIME_FACTOR)
        self.stack.callback(trial.kill)
        return trial


@pytest.fixture(scope="module")
def matrix() -> Iterator[Matrix]:
    with ExitStack() as stack:
        yield Matrix(stack)


@each_agent
@pytest.mark.parametrize("replies", [(1, 1), (2,)], ids=["in-turn", "at-once"])
def test_two_equal_calls_have_two_effects(matrix: Matrix, agent: str, replies: tuple[int, ...]) -> None:
    matrix.begin(agent, Order(replies=replies)).expect(2, ["approval", "approval"])


@each_agent
def test_a_rejection_reaches_the_model_without_the_approver(matrix: Matrix, agent: str) -> None:
    trial = matrix.begin(agent, Order())
    trial.decision = "reject"
    trial.expect(0, ["approval"])
    [seen] = trial.order.results
    assert "reject" in seen.lower()
    assert "admin" not in seen and COMMENT not in seen


@each_agent
@pytest.mark.parametrize("point", POINTS)
def test_a_killed_agent_pays_once(matrix: Matrix, agent: str, point: str) -> None:
    matrix.begin(agent, Order(point), lease=4 if point in INSIDE else 30).kill_and_recover()


@each_agent
def test_two_processes_in_one_job_pay_once(matrix: Matrix, agent: str) -> None:
    trial = matrix.begin(agent, Order("waiting"))
    trial.reach_point()
    second = trial.start()
    until(lambda: second.done() or any(it["type"] == "job.recalled" for it in matrix.gateway.ask("GET", f"{trial.run}/history")["items"]))
    trial.expect(1, ["approval"])


@pytest.fixture(scope="module")
def survivors(matrix: Matrix) -> dict[tuple[str, str], Trial]:
    """Holds every agent at every point, so that the gateway is killed only once."""
    trials = {}
    for point in ("waiting", *INSIDE, "after-function", "before-function"):  # Model calls have timeouts, so they are held last.
        for agent in NAMES:
            trials[agent, point] = matrix.begin(agent, Order(point))
        for agent in NAMES:
            trials[agent, point].reach_point()
    # Some functions return while the gateway is down, and the others are still running when it is back.
    matrix.gateway.kill(1, meanwhile=[it.order.released.set for it in trials.values() if it.order.point != "before-effect"])
    for trial in trials.values():
        trial.order.released.set()
    return trials


@each_agent
@pytest.mark.parametrize("point", POINTS)
def test_an_agent_whose_gateway_is_killed_pays_once(survivors: dict[tuple[str, str], Trial], agent: str, point: str) -> None:
    trial = survivors[agent, point]
    if FINISHED not in trial.finish():
        trial.start()  # Its model client has given up.
    trial.expect(1, ["approval"])
