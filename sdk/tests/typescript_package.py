"""Compiles and packs the TypeScript SDK, and installs the package for the Node.js tests."""

import hashlib
import tempfile
from pathlib import Path

from commands import check
from packages import HOME

SOURCE = HOME / "sdk/typescript"
TESTS = HOME / "sdk/tests/node"
AGENT = TESTS / "pay-agent.mts"
QUIET = ("--no-audit", "--no-fund", "--ignore-scripts")


def install_dependencies(folder: Path) -> None:
    """Does nothing if they are installed. CI's cache and the support chat's launcher also read the copy of the lock file."""
    lock, installed = (folder / "package-lock.json").read_bytes(), folder / "node_modules/.installed-lock.json"
    if not installed.exists() or installed.read_bytes() != lock:
        check("npm", "ci", *QUIET, folder=folder)
        installed.write_bytes(lock)


def install() -> None:
    """Does nothing if the installed package was made from the current sources."""
    written = [it for it in sorted(SOURCE.glob("src/*.ts*")) if it.name != "schema.ts"]
    api = HOME / "http-api/src/main/resources/io/signalbox/http/openapi.yaml"
    inputs = [*written, *sorted(SOURCE.glob("*.json")), TESTS / "package.json", api]
    digest = hashlib.sha256(b"\0".join(it.read_bytes() for it in inputs)).hexdigest()
    stamp = TESTS / "node_modules/.installed-sources"
    if stamp.exists() and stamp.read_text() == digest:
        return
    with tempfile.TemporaryDirectory() as packed:
        install_dependencies(SOURCE)
        check("npm", "pack", "--pack-destination", packed, folder=SOURCE)
        check("npm", "install", "--no-save", *QUIET, *Path(packed).glob("*.tgz"), folder=TESTS)
    stamp.write_text(digest)


def compile_agent() -> Path:
    """Checks the types of the agent that the kill tests run, and returns its program."""
    install()
    options = ("--strict", "--skipLibCheck", "--module", "nodenext", "--types", "node")
    check("npx", "tsc", *options, "--outDir", TESTS / "target", AGENT, folder=SOURCE)
    return TESTS / "target/pay-agent.mjs"
