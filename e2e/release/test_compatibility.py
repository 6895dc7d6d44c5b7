"""Tests the selection of the last release's journeys, the excuses, and the stages of this repository."""

import subprocess
from pathlib import Path

import pytest
from changes import FORMAT_LEVEL, FOUNDATIONS
from compatibility import PHASES, excuses_in, find_failures, parse_excuses, released_sources, select_journeys
from reports import Case, read_cases
from repository import HOME, LAST_RELEASE, CheckError, Commit
from stages import RELEASE, plan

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


def test_an_excuse_covers_exactly_one_test() -> None:
    excused = parse_excuses("# A comment\n\nA$Nested#pays[2] `was: 1`: It paid twice.\nB#asks `was: 202`: It did not ask.", ["A", "B"])
    first, second = (Case(f"A$Nested#pays[{it}]", "failed", "It was: 1") for it in (1, 2))
    assert find_failures([second], excused, ["A"]) == []
    [failure] = find_failures([first, second], excused, ["A"])
    assert failure.startswith("A$Nested#pays[1] failed.")


@pytest.mark.parametrize("mark", ["", "?"])
@pytest.mark.parametrize(
    ("element", "is_excused"),
    [
        ('<failure message="&#10;expected: 2&#10; but was: 1"/>', True),
        ('<failure message="&#10;expected: 2&#10; but was: 0"/>', False),
        ('<error type="java.util.concurrent.TimeoutException">expected: 2 but was: 1</error>', False),
    ],
)
def test_an_excuse_covers_only_the_failure_that_it_names(tmp_path: Path, mark: str, element: str, is_excused: bool) -> None:
    (report := tmp_path / "TEST-A.xml").write_text(f'<testsuite><testcase classname="a.A" name="pays()">{element}</testcase></testsuite>')
    excused = parse_excuses(f"A#pays{mark} `expected: 2 but was: 1`: It paid twice.", ["A"])
    failures = find_failures(read_cases([report]), excused, ["A"])
    assert [it.partition(" `")[0] for it in failures] == ([] if is_excused else ["A#pays is excused only for"])


@pytest.mark.parametrize(
    ("mark", "test", "is_stale"), [("", "A#pays", True), ("", "A#other", True), ("?", "A#pays", False), ("?", "A#other", True)]
)
def test_an_excused_test_must_exist_and_may_pass_only_with_a_question_mark(mark: str, test: str, is_stale: bool) -> None:
    failures = find_failures([Case(test, "passed")], parse_excuses(f"A#pays{mark} `was: 1`: It paid twice.", ["A"]), ["A"])
    assert [it.partition(".")[0] for it in failures] == (["A#pays is excused, but did not fail"] if is_stale else [])


@pytest.mark.parametrize(("mark", "failing"), [("", []), ("@after", ["before"]), ("?@before", ["after"])])
def test_an_excuse_for_one_phase_does_not_cover_the_other(mark: str, failing: list[str]) -> None:
    excused, cases = parse_excuses(f"A#pays{mark} `was: 1`: It paid twice.", ["A"]), [Case("A#pays", "failed", "It was: 1")]
    assert [it for it in PHASES if find_failures(cases, excuses_in(it, excused), ["A"])] == failing


@pytest.mark.parametrize(
    "text",
    [
        "A#pays: Why.",
        "A#pays ``: Why.",
        "A#pays ` `: Why.",
        "A#pays `1`: ",
        "A `1`: Why.",
        "A#* `1`: Why.",
        "A#pays@13 `1`: Why.",
        "B#pays `1`: Why.",
        "A#pays `1`: Why.\n" * 2,
    ],
)
def test_an_excuse_needs_one_selected_test_a_message_and_a_reason(text: str) -> None:
    with pytest.raises(CheckError):
        parse_excuses(text, ["A"])


@needs_release
def test_most_journeys_of_the_last_release_are_selected() -> None:
    """A new import in a common fixture would otherwise leave out nearly all of them, unnoticed."""
    selected, omitted = select_journeys(released_sources())
    assert len(selected) > 2 * len(omitted), omitted


@needs_release
def test_the_plan_has_every_kind_of_stage_and_requires_five() -> None:
    stages = list(plan(Commit.head(HOME)))
    assert len(stages) == len({it.name for it in stages})
    required, others = ({it.name.partition("/")[0] for it in stages if it.required == value} for value in (True, False))
    assert required == {"ci", "seeds", "rollback", "archive", "image"}
    assert others == {"conformance", "compatibility", "planted", "long", "coverage"}


@needs_release
def test_every_watched_file_exists() -> None:
    """After a file or a constant is renamed, its changes would otherwise go unnoticed."""
    commit, watches = Commit.head(HOME), {it.name: it.watches for it in plan(Commit.head(HOME))}
    assert {name for name, own in watches.items() if RELEASE in own and "long/" in name} == {
        "long/UpgradeJourney",
        "long/sdk/test_released",
    }
    for watch in (*FOUNDATIONS, RELEASE, *watches["conformance"], *watches["long/console"], *watches["long/UpgradeJourney"]):
        assert any(watch.part(commit.read(it)) for it in commit.files if watch.covers(it)), watch
    [levels] = (FORMAT_LEVEL.part(commit.read(it)) for it in commit.files if FORMAT_LEVEL.covers(it))
    assert len(levels.splitlines()) == 2
