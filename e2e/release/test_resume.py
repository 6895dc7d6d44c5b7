"""Runs the release check with real Git and real processes, in a tiny repository whose launcher is a stand-in."""

import fcntl
import math
import multiprocessing
import os
import shutil
import signal
import subprocess
import sys
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
import supervisor
from record import StageRecord, read_saved, save
from release_check import exit_code, judge, locked, print_states, resume, select
from repository import HOME, SAVED_RECORD, CheckError, Commit, git
from stages import Stage, simulations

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
        commit, saved = Commit.head(self.home), read_saved(self.home / SAVED_RECORD)
        return [StageRecord(self.root, commit, it, saved) for it in stages]

    def save(self, *stages: Stage) -> str:
        save(self.home / SAVED_RECORD, self.records(*stages))
        self.commit({})
        return (self.home / SAVED_RECORD).read_text()

    def clone(self) -> "Project":
        git(self.home.parent, "clone", self.home, "clone")
        return Project(self.home.with_name("clone"), self.root.with_name("clone-record"))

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


JAVA = "e2e/src/test/java/io/signalbox"
SIMULATION = "bench/src/test/java/io/signalbox/sim"
BROWSER = "http-api/console/journeys"
SOURCES = {
    f"{JAVA}/a/OwnJourney.java": 'import io.signalbox.b.Imported; Fixture f; Second s; Far far; String url = "//"; BaseTest b; // Unused',
    f"{JAVA}/a/Fixture.java": 'Deep deep; String program = "io.signalbox.c." + "Joined";',
    f"{JAVA}/a/Pair.java": "package io.signalbox.a;\nclass Pair {}\nfinal class Second {}",
    f"{JAVA}/a/ScanTest.java": "Files.list(getCodeSource().getLocation());",
    f"{JAVA}/b/Imported.java": "import io.signalbox.d.*; Starred starred;",
    **{f"{JAVA}/{it}.java": "" for it in ("a/Deep", "a/Unused", "a/OtherJourney", "a/package-info", "b/Far", "b/BaseTest")},
    **{f"{JAVA}/{it}.java": "" for it in ("c/Joined", "d/Starred", "e/Service", "e/Worker", "e/Replaced", "e/package-info")},
    "e2e/src/test/resources/META-INF/services/Extension": "io.signalbox.e.Service",
    "e2e/run-job": "java io.signalbox.e.Worker",
    "core/src/main/java/io/signalbox/e/Replaced.java": "OtherJourney journey;",
    f"{SIMULATION}/Campaign.java": "Checker checker;",
    f"{SIMULATION}/Checker.java": "",
    "bench/simulate": "java io.signalbox.sim.Campaign",
    "bench/planted-faults/run": "bench/simulate",
    "bench/planted-faults/first-fault.patch": "",
    "bench/planted-faults/second-fault.patch": "",
    f"{BROWSER}/setup.test.mjs": "import './pages.mjs'",
    f"{BROWSER}/pages.mjs": "",
    "scripts/measure.sh": f"#!/bin/sh\n# Unlike setup.test.mjs\nnode {BROWSER}/pages.mjs",
    "e2e/release/excused-tests.txt": "OtherJourney#pays: It paid twice.",
    "e2e/release/test_resume.py": "",
}
SEEDS = "seeds/1 seeds/2"
SIMULATIONS = f"planted/first-fault planted/second-fault {SEEDS}"
ALL = f"own scan excuses browser {SIMULATIONS}"


@pytest.mark.parametrize(
    ("changed", "repeated"),
    [
        *((f"{JAVA}/{it}.java", "own scan") for it in ("a/OwnJourney", "a/Deep", "a/Pair", "a/package-info")),
        *((f"{JAVA}/{it}.java", "own scan") for it in ("b/Imported", "b/BaseTest", "c/Joined", "d/Starred")),
        *((f"{JAVA}/{it}.java", "scan") for it in ("a/Unused", "a/OtherJourney", "b/Far")),
        *((f"{JAVA}/{it}.java", ALL) for it in ("e/Service", "e/Worker", "e/Replaced", "e/package-info")),
        (f"{SIMULATION}/Checker.java", f"scan {SIMULATIONS}"),
        ("bench/planted-faults/first-fault.patch", "planted/first-fault"),
        ("e2e/release/excused-tests.txt", "excuses"),
        ("e2e/release/test_resume.py", ""),
        (f"{BROWSER}/setup.test.mjs", "browser"),
        (f"{BROWSER}/pages.mjs", ALL),
        ("e2e/run-job", ALL),
        ("code", ALL),
    ],
)
def test_a_changed_file_repeats_only_the_stages_that_can_use_it(project: Project, changed: str, repeated: str) -> None:
    uses = {"own": "OwnJourney", "scan": "ScanTest", "excuses": "e2e/release/excused-tests.txt", "browser": f"{BROWSER}/"}
    stages = [stage("every"), *(replace(stage(name), tests=(test,)) for name, test in uses.items())]

    def commit(files: dict[str, str]) -> tuple[dict[str, str], list[Stage]]:
        project.commit(files)
        simulated = list(simulations(Commit.head(project.home)))
        return {it.stage.name: it.inputs for it in project.records(*stages, *simulated)}, simulated

    before, seeds_before = commit(SOURCES)
    after, seeds_after = commit({changed: SOURCES.get(changed, "") + "\n"})
    assert [it for it in before if before[it] != after[it]] == ["every", *repeated.split()]
    assert (seeds_before != seeds_after) == (changed in ("code", f"{SIMULATION}/Checker.java"))


def test_a_saved_record_resumes_in_a_clone_until_the_inputs_change(project: Project, capsys: pytest.CaptureFixture[str]) -> None:
    stages = stage("a"), stage("b", "grep c ../started"), stage("c", f"[ ! -e {SAVED_RECORD} ]")
    project.check(*stages[:2])
    saved = project.save(*stages)
    assert len(saved.splitlines()) == 2 and str(project.home.parent) not in saved
    clone = project.clone()
    assert clone.check(*stages) == ["passed", "flaky", "passed"]
    assert clone.started() == ["c", "b"]
    print_states(clone.records(*stages), every=True)
    assert "exit code 1. Its log is not on this machine." in capsys.readouterr().out
    print_states(project.records(*stages), every=True)
    assert Path(capsys.readouterr().out.partition(" See ")[2].partition(".\n")[0]).is_file()
    clone.commit({"code": "2"})
    assert [it.state() for it in clone.records(*stages)] == ["pending"] * 3
    assert clone.save(*stages) == ""


def test_the_attempts_of_two_machines_each_count_once(project: Project) -> None:
    unsteady = stage("a", "[ -e ../repaired ]")
    project.check(unsteady)
    project.save(unsteady)
    clone = project.clone()
    project.check(unsteady)
    clone.check(unsteady)
    (clone.root / "repaired").touch()
    clone.check(unsteady)
    project.commit({SAVED_RECORD: clone.save(unsteady) + project.save(unsteady)})
    assert len(project.save(unsteady).splitlines()) == 1
    [record] = project.records(unsteady)
    assert ([it.outcome for it in record.attempts()], record.state()) == (["failed", "failed", "failed", "passed"], "flaky")


def test_a_later_skip_keeps_a_pass_and_a_wrong_clock_keeps_the_order(project: Project) -> None:
    project.check(stage("a"))
    [record] = project.records(stage("a"))
    [passed] = record.attempts()
    record.add(replace(passed, started=passed.started * 2, outcome="skipped"))
    assert record.state() == "passed"
    record.add(replace(passed, started=record.next_start(), outcome="failed"))
    assert record.state() == "failed"
    assert project.check(stage("a")) == ["flaky"]


def test_two_checks_can_share_their_results(project: Project, tmp_path: Path) -> None:
    other = replace(project, root=tmp_path / "other")
    for folder in (tmp_path / "shared", other.root):
        folder.mkdir()
    for it in (project, other):
        (it.root / "results").symlink_to(tmp_path / "shared")
    project.check(stage("a"))
    assert other.check(stage("a"), stage("b")) == project.check(stage("a"), stage("b")) == ["passed", "passed"]
    assert (project.started(), other.started()) == (["a"], ["b"])


@pytest.mark.parametrize("line", ["<<<<<<< HEAD", "1", '["a","1",[[1,"passed"]]]', '["a","1",[[1,"fine","","c",0]]]', '["a","1",[["'])
def test_a_damaged_record_is_refused(project: Project, line: str) -> None:
    project.commit({SAVED_RECORD: f'["a","1",[[1,"passed","","c",0]]]\n{line}\n'})
    with pytest.raises(CheckError, match=r"Line 2 of .*record\.jsonl is damaged"):
        project.records(stage("a"))


def test_a_freshly_saved_record_does_not_block_the_next_command(project: Project) -> None:
    scripts = {f"e2e/release/{it.name}": it.read_text() for it in Path(__file__).parent.glob("*.[pt]*")}
    plan = "\n\ndef plan(commit):\n    return [Stage('a', 'true', reports=())]\n"
    project.commit(scripts | {"e2e/release/stages.py": scripts["e2e/release/stages.py"] + plan})

    def run(*arguments: str) -> int:
        command = [sys.executable, "-B", "e2e/release/release_check.py", *arguments]
        environment = os.environ | {"SIGNALBOX_RELEASE_CHECK": str(project.root)}
        return subprocess.run(command, cwd=project.home, env=environment, timeout=60).returncode

    assert (run("--list"), run(), run("--save", "a"), run("--save")) == (3, 0, 2, 0)
    shutil.rmtree(project.root)
    assert run("--list") == 0
    (project.home / "e2e/release/other.py").touch()
    assert run("--list") == 1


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
