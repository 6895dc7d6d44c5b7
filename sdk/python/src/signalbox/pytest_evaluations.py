"""Groups the tests of one function into one evaluation, also when several processes of pytest-xdist run them."""

import hashlib
import re
import time
import uuid
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any

import httpx
import pytest

from .client import Client
from .wire import SignalboxError, segment

FIXTURE = "signalbox_case"
#: The attribute of a test's report that tells the main process about the test's trial.
NOTE = "signalbox_trial"
MAX_REPEATS = 100
_MAX_TRIALS = 20_000
_SHOWN_CASES = 10


@dataclass
class Group:
    """The selected tests that differ only in their case and repeat. `key` is the same in every process."""

    key: str
    title: str
    cases: list[str]
    repeats: int
    evaluation: str | None = None
    #: The numbers of the trials that have no selected test.
    unused: set[int] = field(default_factory=set)

    def open(self, client: Client, suite: str, options: dict[str, Any], run: str) -> str:
        """Returns the ID of the evaluation. All processes of a run send the same Idempotency-Key, so only one creates it."""
        body = {"subject": {"kind": "external"}, "cases": self.cases, "repeats": self.repeats, **options}
        headers = {"Idempotency-Key": hashlib.sha256(f"{run} {self.key}".encode()).hexdigest()}
        end = time.monotonic() + client.patience
        while self.evaluation is None:
            try:
                self.evaluation = client.request("POST", f"/v1/suites/{segment(suite)}/evaluations", body, headers=headers)["id"]
            except SignalboxError as error:
                if error.problem.get("code") != "request_in_progress" or time.monotonic() > end:
                    raise
                time.sleep(0.1)
        return self.evaluation


@dataclass
class Slot:
    """The place of one test in its group's evaluation."""

    group: Group
    number: int


def alone(item: pytest.Item, case: str) -> Slot:
    """Returns the place in a new evaluation of one trial."""
    return Slot(Group(uuid.uuid4().hex, item.nodeid, [case], 1), 1)


def assign(items: Iterable[pytest.Item]) -> Iterator[tuple[pytest.Item, Slot]]:
    """Gives each test of a case its trial. Every value of another parameter, such as a prompt, has an evaluation of its own."""
    variants: dict[object, list[tuple[pytest.Item, str]]] = defaultdict(list)
    for item in items:
        if isinstance(item, pytest.Function) and hasattr(item, "callspec") and FIXTURE in item.callspec.params:
            others = tuple(id(value) for name, value in item.callspec.params.items() if name != FIXTURE)
            variants[item.parent, item.originalname, others].append((item, str(item.callspec.params[FIXTURE])))
    for tests in variants.values():
        # The order must not depend on a plugin that shuffles the tests.
        tests.sort(key=lambda it: (len(it[0].nodeid), it[0].nodeid))
        most_repeats = max(1, min(MAX_REPEATS, _MAX_TRIALS // len({case for _, case in tests})))
        seen: Counter[str] = Counter()
        parts: dict[int, list[tuple[pytest.Item, str, int]]] = defaultdict(list)
        for item, case in tests:
            part, repeat = divmod(seen[case], most_repeats)
            parts[part].append((item, case, repeat))
            seen[case] += 1
        for members in parts.values():
            yield from _number(members)


def _number(members: list[tuple[pytest.Item, str, int]]) -> Iterator[tuple[pytest.Item, Slot]]:
    """The gateway numbers the trials by repeat, and within a repeat by the name of the case."""
    first, first_case, _ = members[0]
    places = {case: place for place, case in enumerate(sorted({case for _, case, _ in members}))}
    group = Group(first.nodeid, _title(first, first_case), list(places), max(repeat for _, _, repeat in members) + 1)
    group.unused = set(range(1, len(places) * group.repeats + 1))
    for item, case, repeat in members:
        number = repeat * len(places) + places[case] + 1
        group.unused.remove(number)
        yield item, Slot(group, number)


def _title(item: pytest.Item, case: str) -> str:
    """Returns the test's ID with a star in place of its case and repeat."""
    before, found, after = item.name.partition("[")
    ids = re.sub(rf"(^|-){re.escape(case)}(-\d+)?(?=[-\]])", r"\1*", after, count=1)
    return item.nodeid.replace(item.name, before if ids == "*]" else before + found + ids)


@dataclass
class _Progress:
    title: str
    total: int
    evaluation: str | None = None
    ended: set[int] = field(default_factory=set)
    skipped: set[int] = field(default_factory=set)


class Reporter:
    """A plugin for pytest's main process, which ends the evaluations of the run and prints their pass rates."""

    def __init__(self) -> None:
        self._groups: dict[str, _Progress] = {}
        self._lines: list[str] = []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if note := getattr(report, NOTE, None):
            progress = self._groups.setdefault(note["group"], _Progress(note["title"], note["total"]))
            progress.evaluation = progress.evaluation or note["evaluation"]
            progress.ended.update(note["ended"])
            progress.skipped.update(note["skipped"])

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self) -> None:
        for progress in sorted(self._groups.values(), key=lambda it: it.title):
            if progress.evaluation is None:
                continue
            try:
                with closing(Client(patience=2)) as client:
                    client.follows_replay = False
                    self._lines += _summarize(progress.title, _end(client, progress.evaluation, progress))
            except SignalboxError as error:
                self._lines.append(f"{progress.title}: The evaluation {progress.evaluation} has no report. {error}")
            except (httpx.TransportError, KeyError):
                self._lines.append("The pass rates are missing, because SIGNALBOX_URL and SIGNALBOX_KEY no longer lead to the gateway.")
                return

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if self._lines:
            terminalreporter.section("Signalbox evaluations")
            for line in self._lines:
                terminalreporter.line(printable(line))


def _end(client: Client, evaluation: str, progress: _Progress) -> dict[str, Any]:
    """Only a skipped test is left out. An evaluation with a test that never ran, as after -x or a crash, is cancelled."""
    path = f"/v1/evaluations/{segment(evaluation)}"
    for number in sorted(progress.skipped - progress.ended):
        client.request("POST", f"{path}/trials/{number}/finish", {"skip": True})
    if len(progress.ended | progress.skipped) < progress.total:
        client.request("POST", f"{path}/cancel", {})
    report: dict[str, Any] = client.request("GET", path)
    return report


def _summarize(title: str, report: dict[str, Any]) -> list[str]:
    trials = report["trials"]
    judged = trials["passed"] + trials["failed"] + trials["error"]
    skipped = f", {trials['skipped']} skipped" if trials["skipped"] else ""
    state = "" if report["status"] == "completed" else f", {report['status']}"
    lines = [f"{title}: {_rate(trials['passed'], judged, report)}{skipped}. Evaluation {report['id']}{state}."]
    if report["repeats"] > 1:
        weak = sorted((it for it in report["cases"] if it["passed"] < it["trials"]), key=lambda it: it["passRate"]["rate"])
        lines += [f"  {it['name']}: {_rate(it['passed'], it['trials'], it)}" for it in weak[:_SHOWN_CASES]]
        if len(weak) > _SHOWN_CASES:
            lines.append(f"  The console shows the other {len(weak) - _SHOWN_CASES} cases that did not always pass.")
    return lines


def _rate(passed: int, judged: int, report: dict[str, Any]) -> str:
    if not judged:
        return "no trial was judged"
    return f"{passed} of {judged} passed (95% interval: {report['passRate']['low']:.1%} to {report['passRate']['high']:.1%})"


def printable(text: str) -> str:
    """Text from a recording must not control the terminal."""
    return "".join(it if it.isprintable() else it.encode("unicode_escape").decode() for it in text)
