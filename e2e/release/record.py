"""Stores every attempt at a stage under the hash of that stage's inputs, on this machine and in a file that travels with the repository."""

import hashlib
import json
import os
import time
from collections.abc import Iterable, Mapping
from dataclasses import astuple, dataclass
from pathlib import Path
from typing import Any, Literal, get_args

from reports import Outcome
from repository import CheckError, Commit, digest
from stages import Stage

State = Outcome | Literal["flaky", "pending"]


@dataclass(frozen=True, order=True)
class Attempt:
    """A run of a stage that reached its end. An interrupted run is no attempt."""

    #: Microseconds since 1970. The time orders the attempts of all machines, and tells equal results apart.
    started: int
    outcome: Outcome
    detail: str
    commit: str
    seconds: int

    @staticmethod
    def parse(values: Any) -> "Attempt":
        if list(map(type, values)) != [int, str, str, str, int] or values[1] not in get_args(Outcome):
            raise ValueError(f"{values!r} is not an attempt.")
        return Attempt(*values)


#: Maps the name of a stage and the hash of its inputs to attempts.
SavedAttempts = Mapping[tuple[str, str], set[Attempt]]


class StageRecord:
    """The attempts at one stage with its present inputs: the files that it sees, its command, its data and the JDK."""

    def __init__(self, root: Path, commit: Commit, stage: Stage, saved: SavedAttempts) -> None:
        self.stage = stage
        jdk = Path(os.environ["JAVA_HOME"], "release").read_text()
        self.inputs = digest(commit.hash(stage.docs, stage.tests), repr(stage), jdk, *map(_hash_data, stage.data))[:20]
        self._folder = root / "results" / stage.name / self.inputs
        self._saved = saved.get((stage.name, self.inputs), set())

    def attempts(self) -> list[Attempt]:
        return sorted(self._saved | set(map(_read_attempt, self._folder.glob("*.json"))))

    def next_start(self) -> int:
        """A new attempt must come last, even if the clock of another machine was ahead."""
        return max([time.time_ns() // 1000, *(it.started + 1 for it in self.attempts())])

    def add(self, attempt: Attempt) -> None:
        # Each attempt has its own file, because several checks may share the results.
        _write(self._folder / f"{attempt.started}.json", json.dumps(astuple(attempt)))

    def log(self, started: int) -> Path:
        return self._folder / f"{started}.log"

    def state(self) -> State:
        outcomes = [it.outcome for it in self.attempts()]
        if "passed" in outcomes:
            # A machine that lacks a tool says nothing against the pass of another one.
            outcomes = [it for it in outcomes if it != "skipped"]
        if not outcomes:
            return "pending"
        return "flaky" if outcomes[-1] == "passed" and "failed" in outcomes else outcomes[-1]

    def is_done(self) -> bool:
        return self.state() in ("passed", "flaky")


def read_saved(file: Path) -> SavedAttempts:
    """A stage may have several lines, so a conflict in Git is resolved by keeping both sides."""
    saved: dict[tuple[str, str], set[Attempt]] = {}
    for number, line in enumerate(file.read_bytes().splitlines() if file.exists() else (), 1):
        try:
            name, inputs, attempts = json.loads(line)
            saved.setdefault((name, inputs), set()).update(map(Attempt.parse, attempts))
        except (ValueError, TypeError) as error:
            remedy = "Restore the file from Git. After a merge conflict, keep the lines of both sides and delete the markers."
            raise CheckError(f"Line {number} of {file} is damaged. {remedy}") from error
    return saved


def save(file: Path, records: Iterable[StageRecord]) -> int:
    """Writes one line for each stage that is not pending, and returns their number."""
    rows = [(it.stage.name, it.inputs, list(map(astuple, attempts))) for it in records if (attempts := it.attempts())]
    _write(file, "".join(json.dumps(it, separators=(",", ":")) + "\n" for it in rows))
    return len(rows)


def _read_attempt(file: Path) -> Attempt:
    try:
        return Attempt.parse(json.loads(file.read_text()))
    except (ValueError, TypeError) as error:
        raise CheckError(f"{file} is damaged. Delete it to repeat the stage.") from error


def _write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    partial = file.with_name(f"{file.name}.partial")
    partial.write_text(text)
    partial.replace(file)


def _hash_data(variable: str) -> str:
    if not (folder := os.environ.get(variable)):
        return ""
    files = sorted(it for it in Path(folder).rglob("*") if it.is_file())
    return digest(*(f"{it.relative_to(folder)} {hashlib.sha256(it.read_bytes()).hexdigest()}" for it in files))
