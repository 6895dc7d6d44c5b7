"""Pastes each block of the README into an interactive shell on a terminal, as a reader does."""

import os
import pty
import re
import shutil
import socket
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pytest
from actions.harness import until
from packages import HOME, QUIET

SHELLS = {"bash": ["bash", "--norc", "-i"], "zsh": ["zsh", "-f", "-i"]}
PROMPT = "<ready>"
#: Opens a newer approval, which the reader's commands must leave alone.
OTHER_AGENT = "sed s/ticket-4711/ticket-4712/ refund.py > other.py && .venv/bin/python other.py"


def read_steps() -> list[tuple[str, str]]:
    """Returns each block of commands with the output that the README shows for it."""
    return re.findall(r"(?s)```sh\n(.*?)\n```(?:\n\n```text\n(.*?)\n```)?", (HOME / "README.md").read_text())


def free_port() -> str:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return str(server.getsockname()[1])


class Terminal:
    def __init__(self, device: int) -> None:
        self.device = device
        self.screen = ""
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        with suppress(OSError):  # The shell has ended.
            while data := os.read(self.device, 65536):
                self.screen += data.decode(errors="replace")

    def paste(self, text: str, expected: str = "") -> str:
        """Marks the text as pasted, as terminals do, and returns what was printed up to the next prompt."""
        start = len(self.screen)
        os.write(self.device, f"\x1b[200~{text}\x1b[201~\r".encode())

        def printed() -> str:
            return self.screen[start:].partition("\x1b[?2004l")[2]

        try:
            until(lambda: PROMPT in printed() and (all(it in printed() for it in expected.splitlines()) or "<failed>" in printed()))
        finally:
            print(self.screen[start:])
        assert "<failed>" not in printed()
        return printed()


@contextmanager
def open_terminal(shell: str) -> Iterator[Terminal]:
    """The shell's folder stands in for a clone."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o711)  # The database may run as another user.
        (folder / "sdk").symlink_to(HOME / "sdk")
        choose_port = f'[ "$*" != "server start" ] || set -- "$@" --port {free_port()}'
        (folder / "signalbox").write_text(f'#!/bin/sh\n{choose_port}\nexec "{HOME}/signalbox" "$@"\n')
        (folder / "signalbox").chmod(0o755)
        environment = {name: value for name, value in os.environ.items() if not re.match("SIGNALBOX_(URL|KEY)|PYTHONPATH|OPENAI_", name)}
        environment |= {**QUIET, "SIGNALBOX_DATA": str(folder / "data")}
        environment |= {"TERM": "xterm", "PS1": PROMPT, "HISTFILE": "", "PIP_COMPILE": "false"}
        # The README's last command stops the server, unless an earlier one has failed.
        stack.callback(subprocess.run, ["./signalbox", "server", "stop"], cwd=folder, env=environment, check=False)
        device, other_end = pty.openpty()
        stack.callback(os.close, device)
        command = ["setsid", "--ctty", *SHELLS[shell]]
        process = subprocess.Popen(command, cwd=folder, env=environment, stdin=other_end, stdout=other_end, stderr=other_end)
        os.close(other_end)
        stack.enter_context(process)
        stack.callback(process.kill)
        terminal = Terminal(device)
        until(lambda: PROMPT in terminal.screen)
        terminal.paste("set -o pipefail; trap 'echo \"<failed>\"' ERR")
        yield terminal


def test_no_command_has_a_comment() -> None:
    """An interactive zsh passes a comment on as arguments."""
    steps = read_steps()
    assert steps
    assert [commands for commands, _ in steps if re.search(r"(?m)(^|\s)#", commands)] == []


@pytest.mark.long
@pytest.mark.parametrize("shell", SHELLS)
def test_every_block_works_when_pasted(shell: str) -> None:
    for program in (shell, "curl"):
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed.")
    (first, _), *steps = read_steps()
    assert first == "./signalbox demo\n./signalbox test"
    with open_terminal(shell) as terminal:
        # The option answers the demo's question. The second command is the one that CI runs.
        terminal.paste("./signalbox demo --approve")
        for commands, expected in steps:
            if "approvals approve" in commands:
                terminal.paste(OTHER_AGENT)
            if "server stop" in commands:
                terminal.paste("wait")  # Both workers end without the reader.
                task = terminal.paste('curl -fsS "$SIGNALBOX_URL/v1/tasks/ticket-4711" -H "Authorization: Bearer $SIGNALBOX_KEY"')
                assert '"completed"' in task
                assert "ticket-4712" in terminal.paste("./signalbox approvals --json")
            terminal.paste(commands, expected)
    assert terminal.screen.count("Paid back order 4711.") == 1
    assert re.search(r"(?i)\[\d\].*killed", terminal.screen)
