"""Reads the JUnit reports of Surefire, the JUnit Platform, pytest and Node.js."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree

Outcome = Literal["passed", "failed", "skipped"]
#: The exit code of a command that judges its own tests and had to skip one, as in Automake.
EXIT_SKIPPED = 77


@dataclass(frozen=True)
class Case:
    """The result of one test. Its name is `Class#method`, followed by `[N]` for one of several invocations."""

    name: str
    outcome: Outcome
    #: The message of a failure, or the type of an exception that has none.
    message: str = ""


def read_cases(reports: Iterable[Path]) -> list[Case]:
    cases = []
    for report in reports:
        try:
            cases += [_parse(it) for it in ElementTree.parse(report).iter("testcase")]
        except ElementTree.ParseError, FileNotFoundError:
            cases.append(Case(f"{report.name}, which is missing or incomplete", "failed"))
    return cases


def _parse(element: ElementTree.Element) -> Case:
    name = element.get("classname", "").rpartition(".")[2] + "#" + re.sub(r"\(.*?\)", "", element.get("id") or element.get("name", ""))
    if failures := [it.get("message") or it.get("type", "") for it in element if it.tag in ("failure", "error")]:
        return Case(name, "failed", failures[0])
    return Case(name, "passed" if element.find("skipped") is None else "skipped")
