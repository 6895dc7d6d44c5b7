"""Installs the coding agents, and configures each as docs/guides/model-clients.md describes."""

import json
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from packages import HOME

from .processes import TIMEOUT, started
from .stand_in.script import TASK

MANIFESTS = Path(__file__).parent / "clis"
INSTALLED = HOME / "target/coding-agents"
PROGRAMS = INSTALLED / "node_modules/.bin"


def install() -> None:
    """Installs the locked versions from npm, unless they are installed already."""
    lock, stamp = (MANIFESTS / "package-lock.json").read_text(), INSTALLED / "installed-lock.json"
    shutil.copytree(MANIFESTS, INSTALLED, dirs_exist_ok=True)
    if stamp.exists() and stamp.read_text() == lock:
        return
    subprocess.run(["npm", "install", "--no-audit", "--no-fund", "--ignore-scripts"], cwd=INSTALLED, check=True, timeout=1800)
    # These scripts only put the program for this platform in place.
    for package, script in (
        ("@anthropic-ai/claude-code", "install.cjs"),
        ("opencode-ai", "postinstall.mjs"),
    ):
        subprocess.run(["node", script], cwd=INSTALLED / "node_modules" / package, check=True, timeout=TIMEOUT)
    subprocess.run(["npm", "rebuild", "--ignore-scripts"], cwd=INSTALLED, check=True, timeout=TIMEOUT)
    # The agents get a minimal PATH, which may lack the installed Node.js.
    (PROGRAMS / "node").unlink(missing_ok=True)
    (PROGRAMS / "node").symlink_to(subprocess.check_output(["node", "-p", "process.execPath"], text=True, timeout=TIMEOUT).strip())
    stamp.write_text(lock)


@dataclass(frozen=True)
class Invocation:
    """A command with its environment and the files in its home folder. `session` matches the session's id in its output."""

    command: list[str]
    environment: dict[str, str]
    session: str | None
    files: dict[str, str] = field(default_factory=dict)

    def run(self, home: Path, project: Path) -> str:
        """Returns the output. The program gets nothing from the environment of the test."""
        for name, text in self.files.items():
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).write_text(text)
        environment = {"HOME": str(home), "TMPDIR": str(home), "PATH": f"{PROGRAMS}:/usr/bin:/bin", **self.environment}
        log = home / "output.log"
        with started([PROGRAMS / self.command[0], *self.command[1:]], project, environment, log) as process:
            code = process.wait(TIMEOUT)
        assert code == 0, log.read_text()[-4000:]
        return log.read_text()


def _option(model: str | None) -> list[str]:
    return ["--model", model] if model else []


def claude_code(url: str, key: str, model: str | None, task: str = TASK) -> Invocation:
    return Invocation(
        ["claude", "-p", task, *_option(model), "--allowedTools", "Bash", "--output-format", "json"],
        {"ANTHROPIC_BASE_URL": url, "ANTHROPIC_API_KEY": key},
        r'"session_id":"([^"]+)"',
    )


def codex(url: str, key: str, model: str | None, task: str = TASK) -> Invocation:
    # A model of another provider cannot use OpenAI's web search.
    settings = f'openai_base_url = "{url}/v1"\n' + ('web_search = "disabled"\n' if model else "")
    return Invocation(
        ["codex", "exec", *_option(model), "--json", "--skip-git-repo-check", "--sandbox", "workspace-write", task],
        {"CODEX_API_KEY": key},
        r'"thread_id":"([^"]+)"',
        {".codex/config.toml": settings},
    )


def gemini_cli(url: str, key: str, model: str | None, task: str = TASK) -> Invocation:
    return Invocation(
        ["gemini", "-p", task, *_option(model), "--yolo", "--skip-trust"],
        {"GOOGLE_GEMINI_BASE_URL": url, "GEMINI_API_KEY": key},
        None,
        {".gemini/settings.json": json.dumps({"security": {"auth": {"selectedType": "gemini-api-key"}}})},
    )


def opencode(url: str, key: str, model: str | None, task: str = TASK) -> Invocation:
    provider = {"options": {"baseURL": f"{url}/v1"}, **({"models": {model: {}}} if model else {})}
    return Invocation(
        ["opencode", "run", "--model", f"openai/{model or 'gpt-5.5'}", "--format", "json", task],
        {"OPENAI_API_KEY": key},
        r'"sessionID":"([^"]+)"',
        {".config/opencode/opencode.json": json.dumps({"provider": {"openai": provider}})},
    )
