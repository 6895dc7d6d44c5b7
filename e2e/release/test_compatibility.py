"""Tests the selection of the last release's journeys, the excuses, and the stages of this repository."""

import subprocess

import pytest
from compatibility import find_failures, parse_excuses, select_journeys
from reports import Case
from repository import HOME, LAST_RELEASE, CheckError, Commit
from stages import DOCS, plan

needs_release = pytest.mark.skipif(
    subprocess.run(["git", "cat-file", "-e", LAST_RELEASE], cwd=HOME, capture_output=True, timeout=60).returncode != 0,
    reason="This clone lacks the last release.",
)


def test_a_journey_is_internal_if_a_fixture_other_than_an_adapter_is() -> None:
    sources = {
        "OpenJourney": "import io.signalbox.protocol.Json;\n// Unlike Probe\nLiveGateway gateway;",
        "InnerJourney": "Steps steps;",
        "Steps": "Probe probe; InnerJourney journey;",
        "Probe": "import static io.signalbox.runtime.run.RunEntity.KEY;",
        "LiveGateway": "import io.signalbox.boot.GatewayNode;",
    }
    assert select_journeys(sources) == (["OpenJourney"], {"InnerJourney": "It uses internal classes: RunEntity."})


def test_an_excuse_covers_exactly_one_failure() -> None:
    excused = parse_excuses("# A comment\n\nA$Nested#pays[2]: It paid twice.\nB#asks: It did not ask.", ["A", "B"])
    assert find_failures([Case("A$Nested#pays[2]", "failed")], excused, ["A"]) == []
    [failure] = find_failures([Case("A$Nested#pays[1]", "failed"), Case("A$Nested#pays[2]", "failed")], excused, ["A"])
    assert failure.startswith("A$Nested#pays[1] failed.")


@pytest.mark.parametrize("test", ["A#pays", "A#other"])
def test_an_excuse_is_stale_if_its_test_passes_or_does_not_exist(test: str) -> None:
    [failure] = find_failures([Case(test, "passed")], {"A#pays": True}, ["A"])
    assert failure.startswith("A#pays is excused, but did not fail.")


def test_a_test_that_fails_only_sometimes_may_pass_but_must_exist() -> None:
    excused = parse_excuses("A#pays?: It sometimes paid twice.", ["A"])
    assert find_failures([Case("A#pays", "passed")], excused, ["A"]) == []
    assert find_failures([Case("A#pays", "failed")], excused, ["A"]) == []
    [failure] = find_failures([Case("A#other", "passed")], excused, ["A"])
    assert failure.startswith("A#pays is excused")


@pytest.mark.parametrize("line", ["A#pays", "A#pays: ", "A: All of it.", "A#*: All of it.", "Unknown#pays: It paid twice."])
def test_an_excuse_needs_one_selected_test_and_a_reason(line: str) -> None:
    with pytest.raises(CheckError):
        parse_excuses(line, ["A"])


@needs_release
def test_the_plan_has_every_kind_of_stage_and_its_pages_exist() -> None:
    commit = Commit.head(HOME)
    names = [it.name for it in plan(commit)]
    assert len(names) == len(set(names))
    assert {*DOCS, "conformance", "compatibility/1", "seeds/1", "planted/permission-anybody-approves", "rollback"} <= set(names)
    for prefix in {it for prefixes in DOCS.values() for it in prefixes}:
        assert commit.hash((prefix,), None) != commit.hash((), None), prefix


@needs_release
def test_the_stages_of_this_repository_use_their_own_test_files_only() -> None:
    commit = Commit.head(HOME)
    usage = commit.usage
    used = {it.name: usage.shared | usage.with_used(usage.find(it.tests)) for it in plan(commit) if it.tests is not None}

    # This class runs the tests that it finds in its folder.
    scanner = "long/TransitionsTest"
    assert {it for it in usage.tests if "/runtime/run/interpreter/" in it} <= used[scanner]

    def groups(name: str) -> set[str]:
        [path] = usage.find([name])
        return {stage.partition("/")[0] for stage, paths in used.items() if path in paths and stage != scanner}

    assert groups("SimulationCampaign") == {"planted", "seeds"}
    assert groups("e2e/release/excused-tests.txt") == {"compatibility"}
    assert groups("http-api/console/journeys/setup.test.mjs") == {"long"}
    assert groups("e2e/release/test_resume.py") == set()
    assert "compatibility" in groups("LiveGateway") and "seeds" not in groups("LiveGateway")
    assert usage.find(["TestWorker", "ScaledTimeoutInterceptor"]) <= usage.shared
