"""Runs the stages of a release on a copy of the commit HEAD, except those that have passed on it or on a recent ancestor."""

import argparse
import fcntl
import json
import math
import os
import re
import signal
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, replace
from fnmatch import fnmatchcase
from pathlib import Path

import supervisor
from record import Attempt, StageRecord, list_ancestors, read_attempts, save
from reports import EXIT_SKIPPED, Outcome, read_cases
from repository import HOME, SAVED_RECORD, CheckError, Commit, digest, git
from stages import Stage, plan

EXIT_PENDING = 3
STAGE_HOURS = 4
REPORT_FOLDERS = ("target/test-reports/*", "target/client-reports", "*/target/surefire-reports", "*/*/target/surefire-reports")
#: The tests write their complete output to these files, which the next stage overwrites.
COMPLETE_OUTPUT = ("target/test.log", "target/compatibility/test-*.log")
#: These variables would change what a stage tests, or point it at the user's own gateway.
WITHHELD = re.compile(
    r"MATRIX_AGENTS|"
    r"SIGNALBOX_(?!(MVN|CHROMIUM|DOWNLOADS|START_TIMEOUT|TEST_TIME_FACTOR)$).*|JQ_TESTS|PYTEST_ADDOPTS|HISTORIES|SEED|PATCHED_CLASSES"
)


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def judge(stage: Stage, code: int | None, reports: list[Path]) -> tuple[Outcome, str]:
    if code is None:
        return "failed", f"The stage did not end within {STAGE_HOURS} hours."
    cases = read_cases(reports)
    if failed := [it.name for it in cases if it.outcome == "failed"]:
        return "failed", f"These tests failed: {_some(failed)}."
    skipped = [it.name for it in cases if it.outcome == "skipped" and not any(fnmatchcase(it.name, name) for name in stage.may_skip)]
    passed = any(it.outcome == "passed" for it in cases)
    # The test runner also reports an error if all tests were skipped.
    if skipped and (code == 0 or not passed):
        return "skipped", f"These tests were skipped: {_some(skipped)}."
    if code == EXIT_SKIPPED:
        return "skipped", "Some tests were skipped."
    if code != 0:
        return "failed", f"The command ended with exit code {code}."
    if missing := [name for name in stage.reports if not passed or not any(it.match(name) for it in reports)]:
        return "skipped", f"No test was reported in {_some(missing)}."
    return "passed", ""


def _some(names: list[str]) -> str:
    return ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")


def find_reports(copy: Path) -> list[Path]:
    return sorted(it for folder in REPORT_FOLDERS for it in copy.glob(f"{folder}/TEST-*.xml"))


def find_output(copy: Path) -> list[Path]:
    return sorted(it for pattern in COMPLETE_OUTPUT for it in copy.glob(pattern))


def keep_output(copy: Path, log: Path) -> None:
    with log.open("ab") as kept:
        for file in find_output(copy):
            kept.write(f"\nThe content of {file.relative_to(copy)}:\n".encode() + file.read_bytes())


def run_stage(root: Path, commit: Commit, record: StageRecord, deadline: float) -> Attempt | None:
    """Returns None if the time limit interrupts the stage."""
    started = record.next_start()
    stage, copy, log = record.stage, root / "copy", record.log(started)
    log.parent.mkdir(parents=True, exist_ok=True)
    say(f"  Its output is in {log}.")
    if missing := [it for it in stage.data if not os.path.isdir(os.environ.get(it, ""))]:
        log.write_text(detail := f"These variables must name the folders of their test suites: {_some(missing)}.")
        return Attempt(stage.name, started, "skipped", detail, commit.id, 0, stage.command)
    environment = {name: value for name, value in os.environ.items() if not WITHHELD.fullmatch(name)}
    environment |= {it: os.path.abspath(os.environ[it]) for it in stage.data}

    def execute(command: str) -> int | None:
        return supervisor.run(command, copy, environment, log, min(STAGE_HOURS * 3600, deadline - time.monotonic()))

    commit.check_out(copy)
    for file in (*find_reports(copy), *find_output(copy)):
        file.unlink()
    if code := execute("./signalbox _build-tests"):
        raise CheckError(f"The build failed. Its output is in {log}.")
    begun = time.monotonic()
    if code is not None:
        code = execute(stage.command)
    if code is None and time.monotonic() >= deadline:
        return None
    outcome, detail = judge(stage, code, find_reports(copy))
    if outcome != "passed":
        keep_output(copy, log)
    return Attempt(stage.name, started, outcome, detail.replace(f"{copy}/", ""), commit.id, round(time.monotonic() - begun), stage.command)


@contextmanager
def locked(root: Path) -> Iterator[None]:
    root.mkdir(parents=True, exist_ok=True)
    with (root / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise CheckError(f"Another release check uses {root}, or is still stopping its processes. Wait until it has ended.") from None
        yield


def resume(root: Path, commit: Commit, records: list[StageRecord], seconds: float) -> None:
    deadline = time.monotonic() + seconds
    with locked(root):
        # A stage that keeps failing must not use up the time of those that have never run.
        remaining = sorted((it for it in records if not it.is_done()), key=lambda it: len(it.attempts_on(commit)))
        say(f"Commit {commit.id[:9]} has passed {len(records) - len(remaining)} of {len(records)} stages.")
        for number, record in enumerate(remaining, 1):
            say(f"[{number}/{len(remaining)}] {record.stage.name} started at {time.strftime('%H:%M')}.")
            attempt = run_stage(root, commit, record, deadline)
            if attempt is None:
                say("The time limit interrupted this stage. The same command starts it again, so the limit must outlast it.")
                return
            record.add(attempt)
            say(f"  Its state is {record.verdict.state} after {attempt.seconds} s. {attempt.detail}".rstrip())


def select(stages: list[Stage], names: list[str]) -> list[Stage]:
    selected: set[Stage] = set()
    for name in ",".join(names or ["*"]).split(","):
        if not (found := {it for it in stages if fnmatchcase(it.name, name) or it.name.startswith(name.rstrip("/") + "/")}):
            raise CheckError(f'There is no stage named {name!r}. Run "signalbox test --release --list" to list them.')
        selected |= found
    return [it for it in stages if it in selected]


def print_states(commit: Commit, records: list[StageRecord], *, every: bool) -> None:
    for record in records:
        verdict = record.verdict
        if every or verdict.state not in ("passed", "pending"):
            print(f"{verdict.state:8} {record.stage.name}" + (f" (on {verdict.ancestor.id[:9]})" if verdict.ancestor else ""))
            if verdict.reason:
                print(f"{'':8} {verdict.reason}")
            for attempt in record.attempts_on(verdict.ancestor or commit):
                if attempt.detail and verdict.state != "passed":
                    print(f"{'':8} {_describe(record, attempt)}")
    if every:
        _print_history(commit, records)
    counts: Counter[str] = Counter(it.verdict.state for it in records)
    print("Stages: " + ", ".join(f"{counts[it]} {it}" for it in ("passed", "flaky", "failed", "skipped", "pending")))


def _print_history(commit: Commit, records: list[StageRecord]) -> None:
    for record in records:
        shown = record.attempts_on(record.verdict.ancestor or commit)
        for attempt in record.attempts:
            if attempt.outcome == "failed" and attempt not in shown:
                print(f"On {attempt.commit[:9]}, {attempt.stage} failed. {_describe(record, attempt)}")
    for entry in list_ancestors(commit, records):
        print(f"The ancestor {entry['ancestor'][:9]} decides {len(entry['stages'])} of the stages. These commits came later:")
        for later in entry["laterCommits"]:
            print(f"  {later['commit'][:9]} {later['subject']}")


def _describe(record: StageRecord, attempt: Attempt) -> str:
    log = record.log(attempt.started)
    return f"{attempt.detail} " + (f"See {log}." if log.exists() else "Its log is not on this machine.")


def print_json(commit: Commit, records: list[StageRecord]) -> None:
    stages = [
        {
            "name": it.stage.name,
            "state": it.verdict.state,
            "command": it.stage.command,
            "inputs": digest(commit.content, it.stage.command)[:20],
            "required": it.stage.required,
            "ancestor": it.verdict.ancestor and it.verdict.ancestor.id,
            "reason": it.verdict.reason,
            "attempts": list(map(asdict, it.attempts)),
        }
        for it in records
    ]
    print(json.dumps({"commit": commit.id, "stages": stages, "ancestors": list_ancestors(commit, records)}, indent=2))


def exit_code(records: list[StageRecord]) -> int:
    states = {it.verdict.state for it in records if not it.is_done()}
    return 0 if not states else EXIT_PENDING if states == {"pending"} else 1


def parse_duration(text: str) -> int:
    if not (match := re.fullmatch(r"([1-9]\d{0,5})([smh])", text)):
        raise argparse.ArgumentTypeError(f"{text!r} is not a duration such as 90s, 45m or 2h.")
    return int(match[1]) * {"s": 1, "m": 60, "h": 3600}[match[2]]


def main() -> int:
    codes = f"The exit code is 0 if all selected stages have passed, {EXIT_PENDING} if the others are only pending, and otherwise 1."
    parser = argparse.ArgumentParser(prog="signalbox test --release", description=__doc__, epilog=codes)
    parser.add_argument(
        "stages", nargs="*", metavar="STAGE", help="Select a stage, a group such as long, or a pattern such as 'long/Mcp*'."
    )
    parser.add_argument("--list", action="store_true", help="Print the state of each stage, and run none.")
    parser.add_argument("--fresh", action="store_true", help="Accept no result of an ancestor.")
    parser.add_argument("--time-limit", type=parse_duration, default=math.inf, metavar="TIME", help="Stop after a time such as 45m or 2h.")
    parser.add_argument("--json", action="store_true", help="Print the states and all attempts as JSON.")
    parser.add_argument("--save", action="store_true", help=f"Write the attempts of all stages to {SAVED_RECORD}, and run none.")
    options = parser.parse_intermixed_args()
    if options.save and (options.stages or options.list or options.json or options.fresh):
        parser.error("--save always covers all stages, and cannot be combined with a stage, --list, --json or --fresh.")
    if sys.platform != "linux":
        raise CheckError("The release check needs Linux.")
    if git(HOME, "status", "--porcelain", "e2e/release", "e2e/run-tests", f":!{SAVED_RECORD}*"):
        raise CheckError("e2e/release or e2e/run-tests has uncommitted changes. They define the stages, so commit them first.")
    if git(HOME, "status", "--porcelain", f":!{SAVED_RECORD}"):
        say("The check covers the commit HEAD, without your uncommitted changes.")
    root = Path(os.environ.get("SIGNALBOX_RELEASE_CHECK") or HOME / "target/release-check").resolve()
    commit = Commit.head(HOME)
    attempts = read_attempts(root, HOME)
    stages = [replace(it, required=it.required or options.fresh) for it in select(list(plan(commit)), options.stages)]
    records = [StageRecord(root, commit, it, attempts) for it in stages]
    if options.save:
        save(commit, records, attempts)
        print(f"Saved {sum(it.verdict.state != 'pending' for it in records)} of {len(records)} stages in {SAVED_RECORD}. Commit that file.")
        return 0
    if not options.list:
        resume(root, commit, records, options.time_limit)
    if options.json:
        print_json(commit, records)
    else:
        print_states(commit, records, every=options.list)
    return exit_code(records)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        sys.exit(main())
    except (CheckError, OSError) as error:
        sys.exit(f"signalbox: {error}")
    except KeyboardInterrupt:
        say("The check was interrupted. The same command resumes it.")
        sys.exit(130)
