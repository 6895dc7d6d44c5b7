"""Runs the release check with real Git and real processes, in a tiny repository whose launcher is a stand-in."""

import fcntl
import json
import math
import multiprocessing
import os
import shutil
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
import supervisor
from changes import FOUNDATIONS, Watch
from record import WEEK, StageRecord, read_attempts, save
from release_check import exit_code, judge, locked, print_states, resume, select
from repository import HOME, SAVED_RECORD, CheckError, Commit, git
from stages import Stage, compatibility_stages, simulations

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

    def commit(self, files: dict[str, str]) -> str:
        for name, text in files.items():
            (self.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home / name).write_text(text)
            (self.home / name).chmod(0o755)
        git(self.home, "add", "--all")
        git(self.home, "commit", "--allow-empty", "--message", f"Change {', '.join(files)}")
        return Commit.head(self.home).id

    def records(self, *stages: Stage) -> list[StageRecord]:
        commit, attempts = Commit.head(self.home), read_attempts(self.root, self.home)
        return [StageRecord(self.root, commit, it, attempts) for it in stages]

    def states(self, *stages: Stage) -> list[str]:
        return [it.verdict.state for it in self.records(*stages)]

    def save(self, *stages: Stage) -> str:
        save(Commit.head(self.home), self.records(*stages), read_attempts(self.root, self.home))
        self.commit({})
        return (self.home / SAVED_RECORD).read_text()

    def clone(self) -> Project:
        git(self.home.parent, "clone", "--no-local", self.home, "clone")
        return Project(self.home.with_name("clone"), self.root.with_name("clone-record"))

    def check(self, *stages: Stage, seconds: float = math.inf) -> list[str]:
        records = self.records(*stages)
        resume(self.root, Commit.head(self.home), records, seconds)
        return [it.verdict.state for it in records]

    def started(self) -> list[str]:
        return (self.root / "started").read_text().split()


def stage(name: str, command: str = "true", *, data: tuple[str, ...] = (), required: bool = False) -> Stage:
    return Stage(name, f"echo {name} >>../started; {command}", reports=(), data=data, required=required)


REQUIRED, OTHER = stage("rollback", required=True), stage("long", "[ ! -e broken ] && [ ! -e ../broken ]")


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Project:
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_NAME", "test")
        monkeypatch.setenv(f"GIT_{role}_EMAIL", "test@example.com")
    git(tmp_path, "init", "--initial-branch", "main", "home")
    project = Project(tmp_path / "home", tmp_path / "record")
    project.root.mkdir()
    project.commit({"signalbox": '#!/bin/sh\n[ "$*" = _build-tests ]', ".gitignore": "target/", "code": "1"})
    return project


def test_a_late_fix_repeats_only_the_required_stages_and_the_saved_record_repeats_none(project: Project) -> None:
    project.check(REQUIRED, OTHER)
    project.save(REQUIRED, OTHER)
    assert project.states(REQUIRED, OTHER) == ["passed", "passed"]
    project.commit({"code": "2"})
    assert project.states(REQUIRED, OTHER) == ["pending", "passed"]
    assert project.check(REQUIRED, OTHER) == ["passed", "passed"]
    assert project.started() == ["rollback", "long", "rollback"]


POM = """<parent><groupId>io.signalbox</groupId><artifactId>signalbox</artifactId><version>0.7.0</version></parent><!-- Why -->
<dependency><groupId>io.signalbox</groupId>
  <artifactId>cli</artifactId>
  <version>0.7.0</version></dependency>
<dependency><groupId>org.other</groupId><artifactId>other</artifactId><version>0.7.0</version></dependency>"""
LOCK = '{"name": "signalbox",\n "version": "0.7.0", "packages": {"node_modules/other": {"version": "0.7.0"}}}'
LEVELS = "/** Old */ int PREVIOUS = 7;\nint NEWEST = 12;"


@pytest.mark.parametrize(
    ("path", "before", "after", "subject"),
    [
        ("runtime/db/migration/V2__new.sql", None, "create table a ()", "A migration"),
        ("runtime/db/migration/V1__old.sql", "create table a ()", "create table b ()", "A migration"),
        ("runtime/db/migration/V1__old.sql", "create table a ()", None, "A migration"),
        ("runtime/RunMigration.java", "1", "2", None),
        ("pom.xml", POM, "0.8.0".join(POM.rsplit("0.7.0", 1)), "A dependency"),
        ("agents/pom.xml", POM, POM.replace(">cli<", ">jq<"), "A dependency"),
        ("agents/pom.xml", POM, POM.replace("0.7.0", "0.8.0", 2).replace("Why", "Because"), None),
        ("sdk/package-lock.json", LOCK, "0.8.0".join(LOCK.rsplit("0.7.0", 1)), "A dependency"),
        ("sdk/package-lock.json", LOCK, LOCK.replace("0.7.0", "0.8.0", 1), None),
        ("sdk/requirements.txt", "httpx==1", "httpx==2", "A dependency"),
        ("sdk/requirements.txt", "httpx==1", "# Why\nhttpx==1", None),
        ("sdk/pyproject.toml", 'dependencies = ["httpx"]', "dependencies = []", "A dependency"),
        ("sdk/pyproject.toml", 'version = "0.7.0"', 'version = "0.8.0"', None),
        ("scripts/download", "JDK_VERSION=25.0.1", "JDK_VERSION=25.0.2", "A dependency"),
        ("scripts/download", "JDK_VERSION=25.0.1", "JDK_VERSION=25.0.1\nset -eu", None),
        ("protocol/FormatLevel.java", LEVELS, LEVELS.replace("12", "13"), "The format level"),
        ("protocol/FormatLevel.java", LEVELS, LEVELS.replace("PREVIOUS = 7", "OLDEST = 12"), "The format level"),
        ("protocol/FormatLevel.java", LEVELS, LEVELS.replace("PREVIOUS", "OLDEST").replace("Old ", "New "), None),
        ("e2e/OwnJourney.java", "1", "2", "Its test"),
        ("e2e/NotOwnJourney.java", "1", "2", None),
    ],
)
def test_only_some_changes_void_the_pass_of_an_ancestor(
    project: Project, path: str, before: str | None, after: str | None, subject: str | None
) -> None:
    watching = replace(OTHER, watches=(Watch("Its test", ("OwnJourney.java",)),))
    ancestor = project.commit({path: before} if before else {})
    project.check(watching)
    (project.home / path).unlink(missing_ok=True)
    project.commit({path: after} if after else {})
    project.commit({"code": "2"})
    [record] = project.records(watching)
    expected = ("pending", f"{subject} has changed since it passed on {ancestor[:9]}: {path}.") if subject else ("passed", "")
    assert (record.verdict.state, record.verdict.reason) == expected


@pytest.mark.parametrize(("age", "state"), [(WEEK - 3600, "passed"), (WEEK + 3600, "pending")])
def test_an_ancestor_counts_for_a_week_and_the_commit_itself_for_ever(
    project: Project, monkeypatch: pytest.MonkeyPatch, age: int, state: str
) -> None:
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{int(time.time()) - age} +0000")
    project.commit({"code": "2"})
    assert project.check(REQUIRED, OTHER) == ["passed", "passed"]
    project.commit({"code": "3"})
    assert project.states(OTHER) == [state]


def test_a_commit_date_in_the_future_does_not_prolong_a_pass(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    later = time.time() + WEEK + 3600
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{int(later)} +0000")
    project.commit({"code": "2"})
    project.check(OTHER)
    project.commit({"code": "3"})
    monkeypatch.setattr(time, "time", lambda: later)
    assert project.states(OTHER) == ["pending"]


@pytest.mark.parametrize("watch", FOUNDATIONS, ids=lambda it: it.patterns[0])
def test_each_watch_finds_its_subject_in_this_repository(watch: Watch) -> None:
    """A watch that matches nothing after a renaming would accept every change."""
    files = (file for pattern in watch.patterns for depth in ("", "*/", "*/*/", "*/src/main/**/") for file in HOME.glob(depth + pattern))
    assert any(watch.covers(str(it.relative_to(HOME))) and watch.part(it.read_text()) for it in files)


def test_a_pass_counts_only_for_descendants_and_for_the_same_command(project: Project) -> None:
    project.commit({"code": "2"})
    project.check(OTHER)
    assert project.states(OTHER, replace(OTHER, command="true"), replace(OTHER, name="new")) == ["passed", "pending", "pending"]
    git(project.home, "reset", "--hard", "HEAD~")
    assert project.states(OTHER) == ["pending"]


def test_a_later_failure_outweighs_a_pass_and_stays_in_the_record(project: Project, capsys: pytest.CaptureFixture[str]) -> None:
    project.check(OTHER)
    broken = project.commit({"broken": ""})
    assert project.check(replace(OTHER, required=True)) == ["failed"]
    (project.home / "broken").unlink()
    project.commit({"code": "2"})
    assert project.states(OTHER) == ["failed"]
    assert project.check(OTHER) == ["passed"]
    project.commit({"code": "3"})
    project.save(OTHER)
    clone = project.clone()
    assert clone.states(OTHER) == ["passed"]
    print_states(Commit.head(clone.home), clone.records(OTHER), every=True)
    assert f"On {broken[:9]}, long failed. The command ended with exit code 1." in capsys.readouterr().out


def test_the_log_of_a_failure_keeps_the_complete_output_of_its_own_tests(project: Project) -> None:
    first = stage("first", "mkdir -p target; echo the cause >target/test.log; false")
    second = stage("second", "false")
    assert project.check(first, second) == ["failed", "failed"]
    logs = [it.log(it.attempts[0].started).read_text() for it in project.records(first, second)]
    assert ["the cause" in it for it in logs] == [True, False]


def test_amending_a_commit_does_not_hide_its_failure(project: Project) -> None:
    project.check(OTHER)
    broken = project.commit({"broken": ""})
    project.check(replace(OTHER, required=True))
    git(project.home, "reset", "--soft", "HEAD~")
    project.commit({"code": "2"})
    project.save(OTHER)
    # The clone lacks the commit that failed.
    [record] = project.clone().records(OTHER)
    assert record.verdict.state == "pending" and record.verdict.reason.endswith(f"but failed on {broken[:9]}.")


@pytest.mark.parametrize("is_amended", [False, True])
def test_a_new_pass_on_an_older_commit_does_not_hide_a_failure(project: Project, is_amended: bool) -> None:
    project.commit({"broken": ""})
    project.check(OTHER)
    if is_amended:
        git(project.home, "reset", "--soft", "HEAD~")
    project.commit({"code": "2"})
    git(project.home, "checkout", "HEAD~" if is_amended else "HEAD~2")
    assert project.check(OTHER) == ["passed"]
    git(project.home, "checkout", "main")
    assert project.states(OTHER) == ["pending"]


def test_a_failure_that_an_amended_commit_repaired_does_not_void_its_pass(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    project.commit({"broken": ""})
    project.check(OTHER)
    git(project.home, "reset", "--hard", "HEAD~")
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{int(time.time()) + 1} +0000")
    project.commit({"code": "2"})
    project.check(OTHER)
    project.commit({"code": "3"})
    assert project.states(OTHER) == ["passed"]


def test_a_stage_that_was_flaky_on_an_ancestor_stays_flaky(project: Project) -> None:
    (project.root / "broken").touch()
    project.check(OTHER)
    (project.root / "broken").unlink()
    project.save(OTHER)
    project.check(OTHER)
    project.commit({"code": "2"})
    assert project.states(OTHER) == ["flaky"]


def test_saving_drops_only_old_passes_that_decide_nothing(project: Project) -> None:
    project.check(OTHER)
    [record] = project.records(OTHER)
    [recent] = record.attempts
    failed, superseded, deciding = (
        replace(recent, started=1, outcome="failed"),
        replace(recent, started=2),
        replace(recent, started=3, stage="b"),
    )
    removed_stage = replace(failed, started=4, stage="removed")
    for it in (failed, superseded, deciding, removed_stage):
        record.add(it)
    project.save(OTHER, replace(OTHER, name="b"))
    shutil.rmtree(project.root)
    assert read_attempts(project.root, project.home) == {recent, failed, deciding, removed_stage}


FAULTS, EXCUSES = "bench/planted-faults", "e2e/release/excused-tests.txt"


@pytest.mark.parametrize(
    ("path", "text", "repeated"),
    [
        (f"{FAULTS}/first.patch", "2", "planted/first"),
        (f"{FAULTS}/third.patch", "1", "planted/third"),
        (EXCUSES, "J8#pays `1`: It paid twice.", "compatibility/before-2 compatibility/after-2"),
        (EXCUSES, "# A comment", ""),
        ("e2e/release/last-release.txt", "2", "compatibility/before-1 compatibility/after-1 compatibility/before-2 compatibility/after-2"),
    ],
)
def test_a_patch_or_an_excuse_repeats_only_its_own_stage(project: Project, path: str, text: str, repeated: str) -> None:
    def stages() -> list[Stage]:
        planned = *simulations(Commit.head(project.home)), *compatibility_stages([f"J{it}" for it in range(9)])
        return [replace(it, command="true") for it in planned if not it.required]

    project.commit({f"{FAULTS}/first.patch": "1", f"{FAULTS}/second.patch": "1"})
    project.check(*stages())
    project.commit({path: text})
    assert [it.stage.name for it in project.records(*stages()) if not it.is_done()] == repeated.split()


@pytest.mark.parametrize(("path", "is_new"), [("runtime/src/main/A.java", True), ("bench/src/test/A.java", True), ("README.md", False)])
def test_only_new_code_gets_new_seeds(project: Project, path: str, is_new: bool) -> None:
    before = list(simulations(Commit.head(project.home)))
    project.commit({path: "1"})
    assert (list(simulations(Commit.head(project.home))) != before) == is_new


def test_a_saved_record_resumes_in_a_clone(project: Project, capsys: pytest.CaptureFixture[str]) -> None:
    stages = stage("a", required=True), stage("b", "grep c ../started"), stage("c")
    project.check(*stages[:2])
    saved = project.save(*stages)
    assert len(saved.splitlines()) == 2 and str(project.home.parent) not in saved
    clone = project.clone()
    assert clone.check(*stages) == ["passed", "flaky", "passed"]
    assert clone.started() == ["c", "b"]
    print_states(Commit.head(clone.home), clone.records(*stages), every=True)
    assert "exit code 1. Its log is not on this machine." in capsys.readouterr().out
    print_states(Commit.head(project.home), project.records(*stages), every=True)
    assert Path(capsys.readouterr().out.partition(" See ")[2].partition(".\n")[0]).is_file()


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
    assert len(project.save(unsteady).splitlines()) == 4
    [record] = project.records(unsteady)
    assert ([it.outcome for it in record.attempts], record.verdict.state) == (["failed", "failed", "failed", "passed"], "flaky")


def test_a_later_skip_keeps_a_pass_and_a_wrong_clock_keeps_the_order(project: Project) -> None:
    project.check(stage("a"))
    [record] = project.records(stage("a"))
    [passed] = record.attempts
    record.add(replace(passed, started=passed.started * 2, outcome="skipped"))
    assert project.states(stage("a")) == ["passed"]
    record.add(replace(passed, started=record.next_start(), outcome="failed"))
    assert project.states(stage("a")) == ["failed"]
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


LINE = json.dumps(dict(stage="a", started=1, outcome="passed", detail="", commit="c" * 40, seconds=0, command="true"))


@pytest.mark.parametrize(
    "line", ["<<<<<<< HEAD", "1", "{}", LINE[:-1], *(LINE.replace(it, '"x"') for it in ('"passed"', "1", f'"{"c" * 40}"'))]
)
def test_a_damaged_record_is_refused(project: Project, line: str) -> None:
    project.commit({SAVED_RECORD: f"{LINE}\n{line}\n"})
    with pytest.raises(CheckError, match=r"Line 2 of .*record\.jsonl is damaged"):
        project.records(stage("a"))


def test_the_command_saves_and_names_the_ancestor_and_the_later_commits(project: Project) -> None:
    scripts = {f"e2e/release/{it.name}": it.read_text() for it in Path(__file__).parent.iterdir() if it.suffix in (".py", ".txt")}
    plan = "\n\ndef plan(commit):\n    return [Stage('a', 'true', reports=()), Stage('b', 'true', reports=(), required=True)]\n"
    ancestor = project.commit(scripts | {"e2e/release/stages.py": scripts["e2e/release/stages.py"] + plan})

    def run(*arguments: str, code: int = 0) -> str:
        command = [sys.executable, "-B", "e2e/release/release_check.py", *arguments]
        environment = os.environ | {"SIGNALBOX_RELEASE_CHECK": str(project.root)}
        done = subprocess.run(command, cwd=project.home, env=environment, capture_output=True, text=True, timeout=60)
        assert done.returncode == code, done.stderr
        return done.stdout

    run("--list", code=3)
    run()
    fix = project.commit({"code": "2"})
    listed = run("--list", code=3)
    assert f"passed   a (on {ancestor[:9]})\npending  b\n" in listed and f"  {fix[:9]} Change code\n" in listed
    printed = json.loads(run("--json"))
    named = {"ancestor": ancestor, "stages": ["a"], "laterCommits": [{"commit": fix, "subject": "Change code"}]}
    assert (printed["commit"], printed["ancestors"]) == (fix, [named])
    assert [(it["name"], it["state"], it["ancestor"]) for it in printed["stages"]] == [("a", "passed", ancestor), ("b", "passed", None)]
    assert {"command", "inputs", "attempts"} <= printed["stages"][0].keys()
    run("--save", "a", code=2)
    run("--save")
    assert json.loads((project.home / SAVED_RECORD).read_text().splitlines()[0]) == named
    shutil.rmtree(project.root)
    run("--list")
    run("--list", "--fresh", code=3)
    run("--fresh")
    assert json.loads(run("--list", "--json"))["ancestors"] == []
    (project.home / "e2e/release/other.py").touch()
    run("--list", code=1)


def test_a_stage_sees_only_the_commit(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    (project.home / "code").write_text("uncommitted")
    monkeypatch.setenv("HISTORIES", "1")
    monkeypatch.setenv("MATRIX_AGENTS", "crewai")
    untidy = stage("archive", "echo 2 | tee code stray")
    strict = stage("rollback", 'grep -x 1 code && [ ! -e stray ] && [ -z "$HISTORIES$MATRIX_AGENTS" ]')
    assert project.check(untidy, strict) == ["passed", "passed"]


def test_the_build_output_is_kept_until_a_source_is_deleted(project: Project) -> None:
    assert project.check(stage("a", "mkdir target; cp code target"), stage("b", "cat target/code")) == ["passed", "passed"]
    (project.home / "code").unlink()
    project.commit({})
    assert project.check(stage("c", "cat target/code")) == ["failed"]


def test_a_pass_after_a_failure_is_flaky_and_new_stages_come_first(project: Project) -> None:
    unsteady = stage("a", "grep b ../started")
    assert exit_code(project.records(unsteady)) == 3
    assert project.check(unsteady) == ["failed"]
    assert exit_code(project.records(unsteady, stage("b"))) == 1
    assert project.check(unsteady, stage("b")) == ["flaky", "passed"]
    assert exit_code(project.records(unsteady)) == 0


def test_a_stage_is_skipped_without_its_outside_data(project: Project, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kit = stage("a", 'ls "$SIGNALBOX_KIT"', data=("SIGNALBOX_KIT",))
    assert project.check(kit) == ["skipped"]
    assert exit_code(project.records(kit)) == 1
    (tmp_path / "kit").mkdir()
    monkeypatch.setenv("SIGNALBOX_KIT", str(tmp_path / "kit"))
    assert project.check(kit) == ["passed"]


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
