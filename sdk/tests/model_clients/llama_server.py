"""A real llama.cpp server with a small real model. Both are kept in target/llama."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from packages import HOME, python

from .processes import await_ready, started

SOURCES = Path(__file__).parent / "llama"
CACHE = HOME / "target/llama"
PACKAGE = "llama.cpp=9222=cpu*"
MODEL = "HuggingFaceTB/SmolLM2-360M-Instruct"
CHAT_OPTIONS = ("--temp", "0", "--jinja", "--chat-template-file", str(SOURCES / "template.jinja"))
EMBEDDING_OPTIONS = ("--embeddings", "--pooling", "mean")


class UnavailableError(Exception):
    """The program or the model cannot be downloaded."""


def find_program() -> Path:
    installed = CACHE / "program/bin/llama-server"
    if installed.exists():
        return installed
    if on_path := shutil.which("llama-server"):
        return Path(on_path)
    if not shutil.which("micromamba"):
        raise UnavailableError("llama-server is not on the PATH. Install llama.cpp, or micromamba to fetch it from conda-forge.")
    command = ["micromamba", "create", "-qy", "-p", str(CACHE / "program"), "--override-channels", "-c", "conda-forge", PACKAGE]
    done = subprocess.run(command, capture_output=True, text=True, timeout=1800, check=False)
    if done.returncode:
        raise UnavailableError(f"{PACKAGE} could not be installed from conda-forge: {done.stderr[-500:]}")
    return installed


def find_model() -> Path:
    file = CACHE / "smollm2-360m-instruct-q8_0.gguf"
    if not file.exists():
        CACHE.mkdir(parents=True, exist_ok=True)
        command = [str(it) for it in (python(SOURCES), SOURCES / "convert.py", MODEL, file)]
        # A mirror may ask for a timeout of years, which overflows in the hub's HTTP client.
        environment = os.environ | {"HF_HUB_ETAG_TIMEOUT": "1800"}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=1800, check=False)
        if done.returncode == os.EX_UNAVAILABLE:
            raise UnavailableError(f"{MODEL} could not be downloaded from Hugging Face: {done.stderr[-500:]}")
        assert done.returncode == 0, done.stderr[-4000:]
    return file


@contextmanager
def running(program: Path, model: Path, port: int, *options: str) -> Iterator[None]:
    common = ["--host", "127.0.0.1", "--port", str(port), "--threads", "1", "--ctx-size", "2048", "--parallel", "1", "--offline"]
    log = CACHE / f"server-{port}.log"
    with started([program, "--model", model, *common, *options], CACHE, {"HOME": str(CACHE)}, log) as process:
        await_ready(process, f"http://127.0.0.1:{port}/health", log)
        yield
