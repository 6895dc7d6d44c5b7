"""Lists the stages that a release must pass."""

import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from changes import Watch, only
from compatibility import EXCUSES, PHASES, released_sources, select_journeys
from repository import LAST_RELEASE_FILE, Commit, digest

TEST = "./signalbox test"
CONFORMANCE = ("ConformanceKitTest", "ConformanceKitJourney", "JqSuiteTest")
#: These are tools that print figures for a user's own files.
MEASUREMENTS = ("CodingAgentsPolicyTest#measure", "RecordedCommandsTest#*", "RecordedSessionsTest#*")
JOURNEYS_PER_STAGE = 8
#: The journeys on two nodes are divided by their first letters, so a new one moves no other to another stage.
TWO_NODES_RANGES = (("A", "B"), ("C", "E"), ("F", "L"), ("M", "Q"), ("R", "S"), ("T", "Z"))
SEED_STAGES = 2
#: The compiler needs about 5,000 histories to warm up, so a stage plays many more.
HISTORIES_PER_STAGE = 25_000
#: These tests run programs of the last release.
USE_LAST_RELEASE = ("UpgradeJourney", "test_released")
RELEASE = Watch("The last release", (LAST_RELEASE_FILE,))


@dataclass(frozen=True)
class Stage:
    """A shell command that runs in a built copy of the commit."""

    name: str
    command: str
    #: Patterns of the JUnit reports that must exist afterwards. Without any, the exit code alone decides.
    reports: tuple[str, ...] = ("TEST-*.xml",)
    #: The variables that name folders of data from outside the repository.
    data: tuple[str, ...] = ()
    #: Patterns of the tests that are not this stage's to run.
    may_skip: tuple[str, ...] = (*MEASUREMENTS, *(f"{it}#*" for it in CONFORMANCE))
    #: Whether the stage must pass on the released commit itself.
    required: bool = False
    #: The stage's own tests. An ancestor's result counts only if they are unchanged.
    watches: tuple[Watch, ...] = ()


def plan(commit: Commit) -> Iterator[Stage]:
    for name in subprocess.check_output([commit.repository / "e2e/run-tests", "--stages"], text=True, timeout=60).split():
        yield Stage(f"ci/{name}", f"{TEST} --stage {name}", required=True)
    reports = tuple(f"TEST-*.{it}.xml" for it in CONFORMANCE)
    suites = ("SIGNALBOX_CTK", "JQ_TESTS")
    tests = _tests(*(f"{it}.java" for it in CONFORMANCE))
    yield Stage("conformance", f"{TEST} {','.join(CONFORMANCE)}", reports, data=suites, may_skip=(), watches=tests)
    yield from compatibility_stages(select_journeys(released_sources())[0])
    yield from simulations(commit)
    yield from _long_tier(commit)
    yield Stage("coverage", f"{TEST} --coverage", reports=("TEST-*.CoverageJourney.xml",))
    for name, script in (("archive", "deploy/rehearse"), ("image", "deploy/test-image")):
        command = f"rm -rf target/distribution && ./signalbox package && {script} target/distribution/signalbox-*.tar.gz"
        yield Stage(name, command, reports=(), required=True)


def _tests(*patterns: str) -> tuple[Watch, ...]:
    uses_release = any(Path(it).stem in USE_LAST_RELEASE for it in patterns)
    return Watch("Its test", patterns), *([RELEASE] if uses_release else [])


def compatibility_stages(journeys: list[str]) -> Iterator[Stage]:
    for number, start in enumerate(range(0, len(journeys), JOURNEYS_PER_STAGE), 1):
        names = journeys[start : start + JOURNEYS_PER_STAGE]
        excuses = Watch("One of its excuses", (EXCUSES.name,), only(rf"^(?:{'|'.join(names)})[#$].*"))
        for phase in PHASES:
            command = f"{TEST} --compatibility --only {phase} {' '.join(names)}"
            yield Stage(f"compatibility/{phase}-{number}", command, reports=(), watches=(RELEASE, excuses))


def simulations(commit: Commit) -> Iterator[Stage]:
    for path in map(Path, commit.files):
        if path.match("bench/planted-faults/*.patch"):
            yield Stage(f"planted/{path.stem}", f"bench/planted-faults/run {path.stem}", reports=(), watches=_tests(str(path)))
    # New code gets new seeds. The same code gets the same ones, so a second attempt cannot evade a violation.
    code = (entry for path, entry in commit.files.items() if "/src/main/" in path or path.startswith("bench/src/"))
    first = int(digest(*code)[:12], 16)
    for index in range(SEED_STAGES):
        command = f"bench/simulate {HISTORIES_PER_STAGE} {first + index * HISTORIES_PER_STAGE}"
        yield Stage(f"seeds/{index + 1}", command, reports=(), required=True)


def _long_tier(commit: Commit) -> Iterator[Stage]:
    for name in sorted({it.stem for it in commit.containing('@Tag("long")', "*.java")}):
        command = f"{TEST} --stage long/{name} -Dtests.timeout=20m"
        if name == "PartitionsJourney":
            yield Stage("rollback", command, required=True)
        else:
            yield Stage(f"long/{name}", command, watches=_tests(f"{name}.java"))
    for path in commit.containing("pytest.mark.long", "sdk/tests/*.py"):
        command = f"SIGNALBOX_BACKGROUND_CACHE=off sdk/examine target/client-reports -m long -k {path.name}"
        yield Stage(f"long/sdk/{path.stem}", command, watches=_tests(str(path)))
    # Without a network namespace, the tests with Keycloak end before they write a report.
    reports = "TEST-keycloak.*", "TEST-mcp-sign-in.*"
    yield Stage("long/console", f"{TEST} --long console", reports, watches=_tests("http-api/console/journeys/*.test.mjs"))
    yield from _two_nodes(commit)


def _two_nodes(commit: Commit) -> Iterator[Stage]:
    split = "-Dtests.excludedTags=long -Dtests.nodes=split -Dsignalbox.cluster.max-message-size=16MiB"
    # The test command refuses a pattern that matches no class.
    initials = sorted({it.name[0] for it in map(Path, commit.files) if it.match("io/signalbox/journey/*Journey.java")})
    for first, last in TWO_NODES_RANGES:
        classes = ",".join(f"io/signalbox/journey/{it}*Journey" for it in initials if first <= it <= last)
        yield Stage(f"long/two-nodes/{first}-{last}", f"{TEST} --long '{classes}' {split}")
