"""Stores every attempt at a stage under the hash of that stage's inputs."""

import hashlib
import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

from reports import Outcome
from repository import CheckError, Commit, digest
from stages import Stage

State = Outcome | Literal["flaky", "pending"]


@dataclass(frozen=True)
class Attempt:
    """A run of a stage that reached its end. An interrupted run is no attempt."""

    outcome: Outcome
    detail: str
    commit: str
    seconds: int


class StageRecord:
    """The attempts at one stage with its present inputs: the files that it sees, its command, its data and the JDK."""

    def __init__(self, root: Path, commit: Commit, stage: Stage) -> None:
        self.stage = stage
        jdk = Path(os.environ["JAVA_HOME"], "release").read_text()
        self.inputs = digest(commit.hash(stage.docs, stage.tests), repr(stage), jdk, *map(_hash_data, stage.data))[:20]
        self.file = root / "results" / stage.name / self.inputs / "attempts.json"

    def attempts(self) -> list[Attempt]:
        try:
            return [Attempt(**it) for it in json.loads(self.file.read_text())]
        except FileNotFoundError:
            return []
        except (ValueError, TypeError) as error:
            raise CheckError(f"{self.file} is damaged. Delete it to repeat the stage.") from error

    def add(self, attempt: Attempt) -> None:
        partial = self.file.with_suffix(".partial")
        partial.write_text(json.dumps([asdict(it) for it in (*self.attempts(), attempt)], indent=2))
        partial.replace(self.file)

    def log(self, attempt: int) -> Path:
        return self.file.with_name(f"{attempt}.log")

    def state(self) -> State:
        outcomes = [it.outcome for it in self.attempts()]
        if not outcomes:
            return "pending"
        return "flaky" if outcomes[-1] == "passed" and "failed" in outcomes else outcomes[-1]

    def is_done(self) -> bool:
        return self.state() in ("passed", "flaky")


def _hash_data(variable: str) -> str:
    if not (folder := os.environ.get(variable)):
        return ""
    files = sorted(it for it in Path(folder).rglob("*") if it.is_file())
    return digest(*(f"{it.relative_to(folder)} {hashlib.sha256(it.read_bytes()).hexdigest()}" for it in files))
