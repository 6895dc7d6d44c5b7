"""Runs the release check with real Git and real processes, in a tiny repository whose launcher is a stand-in."""

import fcntl
import math
import multiprocessing
import os
import signal
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
import supervisor
from record import StageRecord
from release_check import exit_code, judge, locked, resume, select
from repository import HOME, CheckError, Commit, git
from stages import Stage

PASSED = '<testcase classname="a.OneTest" name="passes()"/>'
SKIPPED = '<testcase classname="a.OneTest" name="skips()"><skipped/></testcase>'
FAILED = '<testcase classname="a.OneTest" name="fails()"><error/></testcase>'
MEASURES = '<testcase classname="a.CodingAgentsPolicyTest" name="measure"><skipped/></testcase>'
FOREVER = "tail -f /dev/null"


@dataclass(frozen=True)
class Project:
    """A repository, and the folder of its record."""

    home: Path
    root: Path

    def commit(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home / name).write_text(text)
            (self.home / name).chmod(0o755)
        git(self.home, "add", "--all")
        git(self.home, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--message", "Change files")

    def records(self, *stages: Stage) -> list[StageRecord]:
        return [StageRecord(self.root, Commit.head(self.home), it) for it in stages]

    def check(self, *stages: Stage, seconds: float = math.inf) -> list[str]:
        records = self.records(*stages)
        resume(self.root, Commit.head(self.home), records, seconds)
        return [it.state() for it in records]

    def started(self) -> list[str]:
        return (self.root / "started").read_text().split()


def stage(name: str, command: str = "true", data: tuple[str, ...] = ()) -> Stage:
    return Stage(name, f"echo {name} >>../started; {command}", reports=(), data=data)


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Project:
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("JAVA_HOME", str(tmp_path))
    (tmp_path / "release").write_text('JAVA_VERSION="25"')
    git(tmp_path, "init", "home")
    project = Project(tmp_path / "home", tmp_path / "record")
    project.root.mkdir()
    project.commit({"signalbox": '#!/bin/sh\n[ "$*" = _build-tests ]', ".gitignore": "target/", "code": "1", "docs/guide.md": "1"})
    return project


def test_a_guide_repeats_only_its_readers_and_code_repeats_everything(project: Project) -> None:
    stages = stage("rollback"), stage("archive", "cat docs/guide.md")
    project.check(*stages)
    project.check(*stages)
    project.commit({"docs/guide.md": "2"})
    project.check(*stages)
    project.commit({"code": "2"})
    assert project.check(*stages) == ["passed", "passed"]
    assert project.started() == ["rollback", "archive", "archive", "rollback", "archive"]


@pytest.mark.parametrize(
    ("changed", "repeated"),
    [
        ("OtherJourney", ["every"]),
        ("OwnJourney", ["every", "own"]),
        ("BaseTest", ["every", "own"]),
        ("Fixture", ["every", "own", "none"]),
        ("SharedTest", ["every", "own", "none"]),
    ],
)
def test_a_changed_test_repeats_the_stages_that_can_use_it(project: Project, changed: str, repeated: list[str]) -> None:
    uses = {"OwnJourney": "MiddleTest", "MiddleTest": "BaseTest", "Fixture": "SharedTest"}
    names = [*uses, "BaseTest", "SharedTest", "OtherJourney"]
    project.commit({f"e2e/src/test/java/a/{it}.java": f"class {it} {{ {uses.get(it, 'int')} field; }}" for it in names})
    stages = stage("every"), replace(stage("own"), tests=("OwnJourney",)), replace(stage("none"), tests=())
    project.check(*stages)
    project.commit({f"e2e/src/test/java/a/{changed}.java": f"final class {changed} {{ {uses.get(changed, 'int')} field; }}"})
    assert [it.stage.name for it in project.records(*stages) if it.state() == "pending"] == repeated


def test_a_stage_sees_only_its_inputs(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    (project.home / "code").write_text("uncommitted")
    monkeypatch.setenv("HISTORIES", "1")
    monkeypatch.setenv("MATRIX_AGENTS", "crewai")
    untidy = stage("archive", "echo 2 | tee code stray docs/guide.md")
    strict = stage("rollback", 'grep -x 1 code && [ ! -e stray ] && [ ! -e docs/guide.md ] && [ -z "$HISTORIES$MATRIX_AGENTS" ]')
    assert project.check(untidy, strict) == ["passed", "passed"]


def test_the_build_output_is_kept_until_a_source_is_deleted(project: Project) -> None:
    assert project.check(stage("a", "mkdir target; cp code target"), stage("b", "cat target/code")) == ["passed", "passed"]
    (project.home / "code").unlink()
    project.commit({})
    assert project.check(stage("b", "cat target/code")) == ["failed"]


def test_a_pass_after_a_failure_is_flaky_and_new_stages_come_first(project: Project) -> None:
    unsteady = stage("a", "grep b ../started")
    assert exit_code(project.records(unsteady)) == 3
    assert project.check(unsteady) == ["failed"]
    assert exit_code(project.records(unsteady, stage("b"))) == 1
    assert project.check(unsteady, stage("b")) == ["flaky", "passed"]
    assert exit_code(project.records(unsteady)) == 0


def test_outside_data_and_the_jdk_are_inputs(project: Project, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kit = stage("a", 'ls "$SIGNALBOX_KIT"', data=("SIGNALBOX_KIT",))
    assert project.check(kit) == ["skipped"]
    assert exit_code(project.records(kit)) == 1
    (tmp_path / "kit").mkdir()
    monkeypatch.setenv("SIGNALBOX_KIT", str(tmp_path / "kit"))
    for changed in ("kit/case", "release"):
        assert project.check(kit) == ["passed"]
        (tmp_path / changed).write_text("new")
        assert project.records(kit)[0].state() == "pending"


def test_the_reports_of_an_earlier_stage_do_not_count(project: Project) -> None:
    reporting = Stage("a", f"mkdir -p target/client-reports; echo '{PASSED}' >target/client-reports/TEST-a.xml")
    assert project.check(reporting, Stage("b", "true")) == ["passed", "skipped"]


def test_the_time_limit_leaves_stages_pending(project: Project) -> None:
    assert project.check(stage("a", FOREVER), stage("b"), seconds=0.3) == ["pending", "pending"]


def test_a_failed_build_or_another_check_stops_the_check(project: Project) -> None:
    with locked(project.root), pytest.raises(CheckError, match="Another release check"):
        project.check(stage("a"))
    project.commit({"signalbox": "#!/bin/sh\nexit 1"})
    with pytest.raises(CheckError, match="The build failed"):
        project.check(stage("a"))


def test_a_killed_check_leaves_no_process_and_resumes(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(supervisor, "GRACE", 0)
    os.mkfifo(ready := project.root / "ready")
    stubborn_daemon = f"setsid --fork sh -c 'trap \"\" TERM; echo $$ >../ready; exec {FOREVER}'"
    stages = stage("a"), stage("b", f"if [ -e ../ready ]; then {stubborn_daemon}; {FOREVER}; fi")
    check = multiprocessing.get_context("fork").Process(target=project.check, args=stages)
    check.start()
    daemon = int(ready.read_text())
    check.kill()
    check.join()
    with (project.root / "lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
    with pytest.raises(ProcessLookupError):
        os.kill(daemon, signal.SIGKILL)
    ready.unlink()
    (project.root / "copy/.git/index.lock").touch()
    assert project.check(*stages) == ["passed", "passed"]
    assert project.started() == ["a", "b", "b"]


@pytest.mark.parametrize(
    ("code", "cases", "outcome"),
    [
        (0, PASSED, "passed"),
        (0, PASSED + MEASURES, "passed"),
        (0, PASSED + SKIPPED, "skipped"),
        (1, SKIPPED, "skipped"),
        (0, "", "skipped"),
        (77, "", "skipped"),
        (0, PASSED + FAILED, "failed"),
        (1, PASSED + SKIPPED, "failed"),
        (0, PASSED + "<test", "failed"),
        (None, PASSED, "failed"),
    ],
)
def test_only_a_stage_whose_tests_all_ran_passes(tmp_path: Path, code: int | None, cases: str, outcome: str) -> None:
    (report := tmp_path / "TEST-a.xml").write_text(f"<testsuite>{cases}</testsuite>")
    assert judge(Stage("a", ""), code, [report])[0] == outcome
    assert judge(Stage("a", "", reports=("TEST-b.xml",)), code, [report])[0] != "passed"


def test_stages_are_selected_by_name_group_or_pattern() -> None:
    stages = [stage("seeds/1"), stage("seeds/10"), stage("archive")]
    assert select(stages, ["seeds/1"]) == stages[:1]
    assert select(stages, ["a*", "seeds"]) == select(stages, ["archive,seeds"]) == select(stages, []) == stages
    with pytest.raises(CheckError, match="no stage named 'seed'"):
        select(stages, ["archive", "seed"])


@pytest.mark.parametrize("code", [0, 1, 3])
def test_a_release_is_built_only_with_a_complete_record(project: Project, tmp_path: Path, code: int) -> None:
    """The JDKs are stand-ins. So is Helm, which ends the script at its first step."""
    launcher = (
        f'#!/bin/sh\ncase "$*" in version) echo signalbox 1 ;; "test --release --list"*) echo flaky a; exit {code} ;; *) exit 2 ;; esac'
    )
    project.commit({"signalbox": launcher, "deploy/release": (HOME / "deploy/release").read_text(), "bin/helm": "#!/bin/sh\nexit 42"})
    jdks = [tmp_path / "x86_64", tmp_path / "aarch64"]
    for jdk in jdks:
        (jdk / "jmods").mkdir(parents=True)
        (jdk / "release").write_text(f'OS_ARCH="{jdk.name}"\nJAVA_VERSION="25.0.99"\n')
    environment = {"PATH": f"{project.home}/bin:{os.environ['PATH']}"}
    done = subprocess.run([project.home / "deploy/release", *jdks], env=environment, capture_output=True, text=True, timeout=60)
    assert (done.returncode, done.stdout) == ((1, "") if code else (42, "flaky a\n"))
    assert ("has not passed every stage" in done.stderr) == bool(code)
