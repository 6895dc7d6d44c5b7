"""The linters and type checkers. They need no gateway, and only `./signalbox test --lint` runs them."""

import sys
from pathlib import Path

import pytest
import standalone_java
import typescript_package
from commands import TYPE_CACHES, check
from packages import HOME, MADE, uv

pytestmark = pytest.mark.source

PYTHON = (
    "sdk",
    "bench/frameworks",
    "bench/injection",
    "bench/peers/langgraph",
    "bench/replay",
    "e2e/record-release",
    "examples/frameworks",
    "examples/get-started",
    "examples/python-tool",
)
MODEL_CLIENTS = ("stand_in", "coding_agents.py", "llama_server.py", "model_gateway.py", "network.py", "processes.py")
TYPED = (
    "sdk/python/src",
    "bench/frameworks",
    "sdk/tests/actions",
    "examples/get-started/refund.py",
    "sdk/tests/standalone_java.py",
    "sdk/tests/newest_clients.py",
    *(f"sdk/tests/model_clients/{it}" for it in MODEL_CLIENTS),
)


def test_the_python_is_formatted_linted_and_typed():
    for verb in (["check"], ["format", "--check"]):
        check(sys.executable, "-m", "ruff", *verb, "--no-cache", "--config", "sdk/ruff.toml", *PYTHON)
    check(sys.executable, "-m", "mypy", "--config-file", "sdk/mypy.ini", "--cache-dir", TYPE_CACHES / "mypy", *TYPED)
    oldest = ("--python-version", "3.11", "--cache-dir", TYPE_CACHES / "mypy-sdk")
    check(sys.executable, "-m", "mypy", "--config-file", "sdk/mypy.ini", *oldest, "sdk/python/src")
    # Each benchmark has its own main.py, so they cannot be checked together.
    check(
        sys.executable,
        "-m",
        "mypy",
        "--config-file",
        "sdk/mypy.ini",
        "--cache-dir",
        TYPE_CACHES / "mypy-replay",
        "bench/replay",
        "bench/injection",
    )


@pytest.mark.parametrize("folder", ["bench/peers/langgraph", "examples/python-tool"])
def test_a_standalone_python_program_is_typed_against_its_own_packages(folder: str) -> None:
    place = MADE / "typed" / Path(folder).name
    cache = TYPE_CACHES / place.name
    uv("venv", "--allow-existing", "--python", sys.executable, place)
    uv("pip", "install", "--python", place, "-r", HOME / folder / "requirements.txt")
    check(sys.executable, "-m", "mypy", "--strict", "--python-executable", place / "bin/python", "--cache-dir", cache, folder)


def test_the_java_examples_and_peers_are_compiled_formatted_and_linted(tmp_path: Path) -> None:
    examples = sorted(it.parent for it in HOME.glob("examples/java/*/pom.xml"))
    assert examples
    standalone_java.lint([*examples, HOME / "bench/peers/dbos-java", HOME / "sdk/tests/java/paying-agent"], tmp_path)


def test_every_planted_fault_applies() -> None:
    patches = sorted(HOME.glob("bench/planted-faults/*.patch"))
    assert patches
    for patch in patches:
        check("git", "apply", "--check", patch)


def test_the_typescript_is_linted_and_typed():
    typescript_package.install()
    check("npm", "run", "lint", "--", typescript_package.AGENT, HOME / "bench/peers/restate", folder=typescript_package.SOURCE)
    typescript_package.compile_agent()


def test_the_support_chat_is_linted_and_typed():
    folder = HOME / "examples/support-chat"
    typescript_package.install_dependencies(folder)
    check("npm", "run", "check", folder=folder)
