"""Lists the stages that a release must pass."""

import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from compatibility import ADAPTERS, SOURCES, TOOLS, released_sources, select_journeys, with_fixtures
from repository import LAST_RELEASE, Commit

TEST = "./signalbox test"
ALL_DOCS = ("",)
JOURNEY_DOCS = ("docs/reference/permissions.md", "docs/operations/alerts.md")
#: The prefixes of the pages that a stage reads. The other pages are absent while it runs.
DOCS = {
    "ci/unit": ALL_DOCS,
    "ci/smoke": JOURNEY_DOCS,
    "ci/journeys": JOURNEY_DOCS,
    "ci/sdk": ("sdk/", "README.md", "docs/get-started/durable-agent.md"),
    "long/sdk/test_readme": ("README.md",),
    "long/sdk/test_tutorial": ("docs/get-started/durable-agent.md",),
    "long/GetStartedJourney": ("docs/get-started/", "docs/guides/"),
    "long/sdk/test_java_examples": ("docs/guides/own-code.md",),
    "long/two-nodes": JOURNEY_DOCS,
    "coverage": ALL_DOCS,
    "archive": ALL_DOCS,
}
CONFORMANCE = ("ConformanceKitTest", "ConformanceKitJourney", "JqSuiteTest")
#: These are tools that print figures for a user's own files.
MEASUREMENTS = ("CodingAgentsPolicyTest#measure", "RecordedSessionsTest#*")
JOURNEYS_PER_STAGE = 8
SEED_STAGES = 2
#: The compiler needs about 5,000 histories to warm up, so a stage plays many more.
HISTORIES_PER_STAGE = 25_000
SIMULATOR = "bench/simulate"
#: These files belong neither to the product nor to the simulator, although they are inputs of every stage.
OTHER_TEST_SUPPORT = re.compile(r"(e2e|sdk/tests|http-api/console/journeys|\.github)/.*|(?!bench/).*/src/test/.*|.*\.test\.\w+")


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
    #: The test files that the command runs or reads, as names, paths or folders that end in a slash. None stands for all of them.
    tests: tuple[str, ...] | None = None

    @property
    def docs(self) -> tuple[str, ...]:
        return DOCS.get(self.name, ())


def plan(commit: Commit) -> Iterator[Stage]:
    for name in subprocess.check_output([commit.repository / "e2e/run-tests", "--stages"], text=True, timeout=60).split():
        yield Stage(f"ci/{name}", f"{TEST} --stage {name}")
    reports = tuple(f"TEST-*.{it}.xml" for it in CONFORMANCE)
    suites = ("SIGNALBOX_CTK", "JQ_TESTS")
    yield Stage("conformance", f"{TEST} {','.join(CONFORMANCE)}", reports, data=suites, may_skip=(), tests=CONFORMANCE)
    yield from _compatibility(commit)
    yield from simulations(commit)
    yield from _long_tier(commit)
    yield Stage("coverage", f"{TEST} --coverage", reports=("TEST-*.CoverageJourney.xml",))
    archive = "rm -rf target/distribution && ./signalbox package && deploy/rehearse target/distribution/signalbox-*.tar.gz"
    yield Stage("archive", archive, reports=())


def _compatibility(commit: Commit) -> Iterator[Stage]:
    sources = released_sources()
    journeys, _ = select_journeys(sources)
    for number, start in enumerate(range(0, len(journeys), JOURNEYS_PER_STAGE), 1):
        names = journeys[start : start + JOURNEYS_PER_STAGE]
        # The release's classes hide the current ones of the same name. Any other class that they name is a current one.
        released = {f"{SOURCES}/{it}.java": sources[it] for it in with_fixtures(names, sources)}
        named = {it for path, source in released.items() for it in commit.usage.named_in(path, source)} - released.keys()
        tests = (*sorted(ADAPTERS | TOOLS | named), "TestWorker", "e2e/release/excused-tests.txt")
        yield Stage(f"compatibility/{number}", f"{TEST} --compatibility {' '.join(names)}", reports=(), tests=tests)


def simulations(commit: Commit) -> Iterator[Stage]:
    for path in map(Path, commit.files):
        if path.match("bench/planted-faults/*.patch"):
            runner = "bench/planted-faults/run"
            yield Stage(f"planted/{path.stem}", f"{runner} {path.stem}", reports=(), tests=(runner, SIMULATOR, str(path)))
    # New code gets new seeds. The same code gets the same ones, so a second attempt cannot evade a violation.
    product = {it for it in commit.code if not OTHER_TEST_SUPPORT.fullmatch(it)}
    first = int(commit.hash_files(product | commit.usage.with_used(commit.usage.find([SIMULATOR])))[:12], 16)
    for index in range(SEED_STAGES):
        command = f"{SIMULATOR} {HISTORIES_PER_STAGE} {first + index * HISTORIES_PER_STAGE}"
        yield Stage(f"seeds/{index + 1}", command, reports=(), tests=(SIMULATOR,))


def _long_tier(commit: Commit) -> Iterator[Stage]:
    options = f"-Dtests.timeout=20m -Dsignalbox.upgrade.from={LAST_RELEASE} -Dsignalbox.rollback.from={LAST_RELEASE}"
    for name in sorted({it.stem for it in commit.containing('@Tag("long")', "*.java")}):
        yield Stage("rollback" if name == "PartitionsJourney" else f"long/{name}", f"{TEST} --stage long/{name} {options}", tests=(name,))
    for path in commit.containing("pytest.mark.long", "sdk/tests/*.py"):
        command = f"SIGNALBOX_BACKGROUND_CACHE=off sdk/examine target/client-reports -m long -k {path.name}"
        yield Stage(f"long/sdk/{path.stem}", command, tests=(path.stem,))
    # Without a network namespace, the tests with Keycloak end before they write a report.
    reports = "TEST-keycloak.*", "TEST-mcp-sign-in.*"
    yield Stage("long/console", f"{TEST} --long console", reports, tests=("http-api/console/journeys/",))
    split = "-Dtests.excludedTags=long -Dtests.nodes=split -Dsignalbox.cluster.max-message-size=16MiB"
    yield Stage("long/two-nodes", f"{TEST} --long 'io/signalbox/journey/*Journey' {split}")
