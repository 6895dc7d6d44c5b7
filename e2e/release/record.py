"""Stores the attempts at each stage, on this machine and in a file that travels with the repository, and decides which one counts."""

import json
import re
import time
from collections.abc import Iterable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Literal, get_args

from changes import FOUNDATIONS
from reports import Outcome
from repository import SAVED_RECORD, CheckError, Commit
from stages import Stage

State = Outcome | Literal["flaky", "pending"]
WEEK = 7 * 24 * 3600


@dataclass(frozen=True, order=True)
class Attempt:
    """A run of a stage that reached its end. An interrupted run is no attempt."""

    stage: str
    #: Microseconds since 1970. The time orders the attempts of all machines, and tells equal results apart.
    started: int
    outcome: Outcome
    detail: str
    commit: str
    seconds: int
    command: str

    def __post_init__(self) -> None:
        is_typed = list(map(type, vars(self).values())) == [str, int, str, str, str, int, str]
        if not is_typed or self.outcome not in get_args(Outcome) or not re.fullmatch("[0-9a-f]{40,64}", self.commit):
            raise ValueError(f"{self} is not an attempt.")


@dataclass(frozen=True)
class Verdict:
    """The state of a stage on one commit."""

    state: State
    #: The attempt that decides, or the pass that no longer counts.
    attempt: Attempt | None = None
    #: The ancestor whose result was accepted.
    ancestor: Commit | None = None
    #: Says why an ancestor's pass was not accepted.
    reason: str = ""


class StageRecord:
    """The attempts at one stage on all commits, and what they say about one commit."""

    def __init__(self, root: Path, commit: Commit, stage: Stage, attempts: Iterable[Attempt]) -> None:
        self.stage = stage
        self.attempts = sorted(it for it in attempts if it.stage == stage.name)
        self._commit = commit
        self._folder = root / "results" / stage.name
        self.verdict = self._judge()

    def next_start(self) -> int:
        """A new attempt must come last, even if the clock of another machine was ahead."""
        return max([time.time_ns() // 1000, *(it.started + 1 for it in self.attempts)])

    def add(self, attempt: Attempt) -> None:
        # Each attempt has its own file, because several checks may share the results.
        _write(self._folder / f"{attempt.started}.jsonl", [asdict(attempt)])
        self.attempts = sorted([*self.attempts, attempt])
        self.verdict = self._judge()

    def log(self, started: int) -> Path:
        return self._folder / f"{started}.log"

    def is_done(self) -> bool:
        return self.verdict.state in ("passed", "flaky")

    def attempts_on(self, commit: Commit) -> list[Attempt]:
        return [it for it in self.attempts if it.command == self.stage.command and commit.is_same(self._commit_of(it))]

    def _commit_of(self, attempt: Attempt) -> Commit:
        return Commit(self._commit.repository, attempt.commit)

    def _judge(self) -> Verdict:
        own = self.attempts_on(self._commit)
        # A machine that lacks a tool says nothing against the result of another one.
        results = [it for it in self.attempts if it.command == self.stage.command and it.outcome != "skipped"]
        if own_results := [it for it in results if it in own]:
            return Verdict(self._state_after(own_results[-1]), own_results[-1])
        undecided: State = "skipped" if own else "pending"
        inherited = [it for it in results if self._commit.descends_from(self._commit_of(it))]
        if self.stage.required or not inherited:
            return Verdict(undecided)
        last = inherited[-1]
        if last.outcome == "passed" and (reason := self._find_objection(last)):
            return Verdict(undecided, last, reason=reason)
        return Verdict(self._state_after(last), last, self._commit_of(last))

    def _state_after(self, last: Attempt) -> State:
        has_failed = any(it.outcome == "failed" for it in self.attempts_on(self._commit_of(last)))
        return "flaky" if last.outcome == "passed" and has_failed else last.outcome

    def _find_objection(self, passed: Attempt) -> str:
        ancestor, name = self._commit_of(passed), passed.commit[:9]
        # A commit's date may be wrong, but it existed when the stage started.
        committed = min(ancestor.time(), passed.started / 1e6)
        if time.time() - committed > WEEK:
            return f"It passed on {name}, which is more than a week old."
        later = self._commit.commits_since(ancestor)
        for it in (it for it in self.attempts if it.outcome == "failed"):
            # A failure outside the history counts too, because its commit may have been amended or rebased.
            may_be_later = it.started / 1e6 > committed and not ancestor.descends_from(self._commit_of(it))
            if it.started > passed.started or it.commit in later or may_be_later:
                return f"It passed on {name}, but failed on {it.commit[:9]}."
        for watch in (*FOUNDATIONS, *self.stage.watches):
            if path := watch.find_change(ancestor, self._commit):
                return f"{watch.subject} has changed since it passed on {name}: {path}."
        return ""


def list_ancestors(commit: Commit, records: list[StageRecord]) -> list[dict[str, Any]]:
    """Names each ancestor whose results were accepted, with these stages and the commits that they have not seen."""
    ancestors = {it.verdict.ancestor for it in records if it.verdict.ancestor}
    return [
        {
            "ancestor": ancestor.id,
            "stages": [it.stage.name for it in records if it.verdict.ancestor == ancestor],
            "laterCommits": [{"commit": name, "subject": subject} for name, subject in commit.commits_since(ancestor).items()],
        }
        for ancestor in sorted(ancestors, key=lambda it: (len(commit.commits_since(it)), it.id))
    ]


def read_attempts(root: Path, repository: Path) -> set[Attempt]:
    """Reads the saved attempts and those of this machine. Equal lines count once, so a conflict in Git can keep both sides."""
    attempts = set()
    for file in (*repository.glob(SAVED_RECORD), *(root / "results").rglob("*.jsonl")):
        for number, line in enumerate(file.read_bytes().splitlines(), 1):
            try:
                if "ancestor" not in (fields := json.loads(line)):
                    attempts.add(Attempt(**fields))
            except (ValueError, TypeError) as error:
                remedy = "Restore or delete it. After a merge conflict, keep the lines of both sides and delete the markers."
                raise CheckError(f"Line {number} of {file} is damaged. {remedy}") from error
    return attempts


def save(commit: Commit, records: list[StageRecord], attempts: Iterable[Attempt]) -> None:
    """Keeps every failure, every attempt of the last week, and the older passes on which a state depends."""
    deciding = {it.verdict.attempt for it in records}
    kept = sorted(it for it in attempts if it.outcome == "failed" or it in deciding or time.time() - it.started / 1e6 <= WEEK)
    _write(commit.repository / SAVED_RECORD, [*list_ancestors(commit, records), *map(asdict, kept)])


def _write(file: Path, lines: list[dict[str, Any]]) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    partial = file.with_name(f"{file.name}.partial")
    partial.write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in lines))
    partial.replace(file)
