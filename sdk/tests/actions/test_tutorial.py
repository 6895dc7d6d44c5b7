"""Follows the tutorial "Make your agent durable" with the page's own commands."""

import os
import re
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest
from commands import TIMEOUT, check
from model_clients.network import LoopbackNetwork
from packages import HOME, QUIET

from .harness import until

PAGE = HOME / "docs/get-started/durable-agent.md"


def blocks(language: str, text: str) -> list[str]:
    return re.findall(rf"(?s)```{language}\n(.*?)```", text)


def test_the_page_shows_the_whole_agent_and_approves_it_in_four_commands() -> None:
    agent = (HOME / "examples/get-started/refund.py").read_text()
    first_part = PAGE.read_text().split("## Crash")[0]
    assert blocks("python", first_part) == [agent]
    assert len(agent.splitlines()) <= 18
    assert len("".join(blocks("sh", first_part)).splitlines()) == 4


@pytest.mark.long
def test_every_command_prints_what_the_page_shows() -> None:
    install, start, first, approve, export, crash, restart, resolve = "".join(blocks("sh", PAGE.read_text())).splitlines()
    waiting, paid, unknown, finished = blocks("text", PAGE.read_text())
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o711)  # The database may run as another user.
        output = folder / "output"
        environment = {name: value for name, value in os.environ.items() if name not in ("SIGNALBOX_URL", "SIGNALBOX_KEY", "PYTHONPATH")}
        environment |= {**QUIET, "SIGNALBOX_DATA": str(folder / "data"), "PATH": f"{folder}/venv/bin:{os.environ['PATH']}"}

        def run(command: str) -> None:
            check("sh", "-c", command, environment=environment)

        def converse(command: str, question: str, answer: str) -> str:
            """Runs the agent, answers its question from a second terminal, and returns the rest of its output."""
            with output.open("w") as file:
                agent = subprocess.Popen(["bash", "-c", command], cwd=HOME, env=environment, stdout=file, stderr=file, process_group=0)
            try:
                pattern = re.compile(re.escape(question).replace("ID", r"\S+"))
                until(lambda: agent.poll() is not None or pattern.search(output.read_text()))
                asked = pattern.search(output.read_text())
                assert asked, output.read_text()
                run(answer.replace("ID", asked[0].split()[-1]))
                agent.wait(TIMEOUT)
                return output.read_text().replace(asked[0], "")
            finally:
                if agent.poll() is None:
                    with suppress(ProcessLookupError):
                        os.killpg(agent.pid, signal.SIGKILL)

        check(sys.executable, "-m", "venv", folder / "venv")
        run(f"PIP_COMPILE=false {install}")
        try:
            stack.callback(LoopbackNetwork().leave)
        except OSError as error:
            pytest.skip(f"The server takes its default port in a network namespace, which needs Linux, root and the program ip: {error}")
        stack.callback(run, "./signalbox server stop")
        run(start)
        assert converse(first, waiting, approve) == paid
        assert converse(f"{export}\n{crash}", waiting, approve) == paid.removesuffix(finished)
        assert converse(f"{export}\n{restart}", unknown, resolve) == finished
