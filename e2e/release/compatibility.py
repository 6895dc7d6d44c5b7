"""Runs the journeys of the last release that use only public interfaces, unchanged, against this build, before and after finalizing."""

import argparse
import io
import os
import re
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from reports import EXIT_SKIPPED, Case, read_cases
from repository import HOME, LAST_RELEASE, CheckError

PACKAGE = "io.signalbox.journey"
SOURCES = "e2e/src/test/java/io/signalbox/journey"
EXCUSES = Path(__file__).with_name("excused-tests.txt")
WORK = HOME / "target/compatibility"
#: A journey runs at the format level of the last release, as before finalizing, and at the newest one, as after it.
PHASES = ("before", "after")
#: These fixtures start the programs or wait for them. They know internal classes, so they come from the current sources.
ADAPTERS = {"ChildJvm", "CliSession", "Eventually", "LiveGateway", "LiveNodes", "SerializingMailbox", "TestDistribution"}
#: Journeys use these classes to build requests, stand-ins and databases. Any other class of the product makes a journey internal.
TOOLS = {
    *("Blocking", "RetryPause", "Json", "Sha256", "RunIds", "TimeOrderedIds", "BuildInfo", "FormParser"),
    *("A2a", "Attachment", "ChatFormat", "ErrorCode", "InternalTools", "WebhookSignatures"),
    *("JobDelivery", "JobRequest", "ModelToolCall", "PendingCallMarker"),
    *("Certificates", "PemParser", "ReloadingTlsContext", "TlsFiles", "TlsIdentity"),
    *("DeploymentTools", "NpmPackages", "OptionalPrograms", "Sandbox", "SandboxServer", "TestTime"),
    # A release must be able to run on the schema of the next one, so the SQL of its journeys stays valid.
    *("Database", "Sql", "TestDatabase"),
}
IMPORT = re.compile(r"^import (?:static )?io\.signalbox\.(?!journey\.)[a-z0-9.]+\.([A-Z]\w*)", re.MULTILINE)


@dataclass(frozen=True)
class Excuse:
    """Permits one failure of a test, which a part of its message identifies."""

    expected: str
    may_pass: bool
    phases: tuple[str, ...]

    def covers(self, case: Case) -> bool:
        return case.outcome == "failed" and _one_line(self.expected) in _one_line(case.message)


def _one_line(text: str) -> str:
    return " ".join(text.split())


def archive(*paths: str) -> bytes:
    done = subprocess.run(["git", "-C", HOME, "archive", LAST_RELEASE, *paths], capture_output=True, timeout=600)
    if done.returncode:
        raise CheckError(f'This clone lacks the last release, commit {LAST_RELEASE}. Run "git fetch --unshallow".')
    return done.stdout


def released_sources() -> dict[str, str]:
    """Returns the source of each class in the release's package of journeys."""
    with tarfile.open(fileobj=io.BytesIO(archive(SOURCES))) as files:
        return {Path(it.name).stem: file.read().decode() for it in files if (file := files.extractfile(it))}


@cache
def _type_names(source: str) -> set[str]:
    return set(re.findall(r"\b[A-Z]\w+", re.sub(r"(?m)^\s*(/?\*|//).*", "", source)))


def with_fixtures(names: Iterable[str], sources: Mapping[str, str]) -> set[str]:
    """Returns these classes and those of the package that they use, directly or not."""
    found = list(names)
    for name in found:
        found += (_type_names(sources[name]) & sources.keys()) - ADAPTERS - set(found)
    return set(found)


def select_journeys(sources: Mapping[str, str]) -> tuple[list[str], dict[str, str]]:
    """Returns the journeys that use only public interfaces, and the reason why each other one is left out."""
    internals = {name: set(IMPORT.findall(source)) - TOOLS for name, source in sources.items()}
    selected, omitted = [], {}
    for name in sorted(it for it in sources if it.endswith("Journey")):
        if used := sorted({it for fixture in with_fixtures([name], sources) for it in internals[fixture]}):
            omitted[name] = f"It uses internal classes: {', '.join(used)}."
        elif name == "ConformanceKitJourney":
            omitted[name] = "It has no scenarios of its own, and the stage conformance runs the kit."
        else:
            selected.append(name)
    return selected, omitted


def journey_of(test: str) -> str:
    return re.split("[#$]", test)[0]


def parse_excuses(text: str, journeys: Collection[str]) -> dict[str, Excuse]:
    """A question mark after the name of a test says that it fails only sometimes, and @before or @after only in that phase."""
    excused = {}
    for line in text.splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        if not (match := re.fullmatch(r"([\w$]+#\w+(?:\[\d+\])*)(\?)?(?:@(before|after))? `(\S.*?)`: \S.*", line)):
            raise CheckError(
                f'A line of {EXCUSES.name} must have the form "Class#method `part of the message`: reason", but one is {line!r}.'
            )
        if journey_of(match[1]) not in journeys:
            raise CheckError(f"{match[1]} belongs to no selected journey. Delete its line from {EXCUSES.name}.")
        if match[1] in excused:
            raise CheckError(f"{match[1]} has two lines in {EXCUSES.name}. Delete one.")
        excused[match[1]] = Excuse(match[4], may_pass=bool(match[2]), phases=(match[3],) if match[3] else PHASES)
    return excused


def excuses_in(phase: str, excused: Mapping[str, Excuse]) -> dict[str, Excuse]:
    return {test: it for test, it in excused.items() if phase in it.phases}


def find_failures(cases: list[Case], excused: Mapping[str, Excuse], journeys: Collection[str]) -> list[str]:
    """An excused test still runs, because an excuse that is no longer needed would hide the next break."""
    failures = []
    for case in (it for it in cases if it.outcome == "failed"):
        if not (excuse := excused.get(case.name)):
            failures.append(f"{case.name} failed. Restore the behaviour, or name the hole or wrong result in {EXCUSES.name}.")
        elif not excuse.covers(case):
            failures.append(f"{case.name} is excused only for `{excuse.expected}`, but failed with: {_one_line(case.message)[:500]}")
    needed = {it.name for it in cases if it.name in excused and (it.outcome != "passed" or excused[it.name].may_pass)}
    stale = {it for it in excused if journey_of(it) in journeys} - needed
    return failures + [f"{it} is excused, but did not fail. Delete its line from {EXCUSES.name}." for it in sorted(stale)]


def unpack_release() -> Path:
    """Returns the folder e2e among the release's files, in which only the launcher is that of this checkout."""
    folder = WORK / LAST_RELEASE
    if not (folder / "signalbox").is_symlink():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        subprocess.run(["tar", "-xf", "-"], cwd=folder, input=archive(".", ":!scripts", ":!signalbox"), check=True, timeout=600)
        (folder / "e2e/target").mkdir()
        for name in ("scripts", "signalbox"):
            (folder / name).symlink_to(os.path.relpath(HOME / name, folder))
    return folder / "e2e"


def compile_journeys(module: Path, classes: set[str]) -> str:
    """Returns a class path on which the release's tests hide the current ones."""
    output = WORK / "classes"
    shutil.rmtree(output, ignore_errors=True)
    current = (HOME / "e2e/target/test-class-path").read_text().strip()
    class_path = f"{output}:{module}/src/test/resources:{HOME}/e2e/target/test-classes:{current}"
    files = [(HOME if it in ADAPTERS else module.parent) / SOURCES / f"{it}.java" for it in sorted(classes | ADAPTERS)]
    javac = [f"{os.environ['JAVA_HOME']}/bin/javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-parameters", "-nowarn"]
    if subprocess.run([*javac, "-cp", class_path, "-d", output, *files], timeout=1800).returncode:
        raise CheckError(f"The release's journeys do not compile. Restore what they call, or change ADAPTERS or TOOLS in {__file__}.")
    return class_path


def run_journeys(module: Path, class_path: str, journeys: list[str], phase: str) -> list[Case]:
    reports, queue, log = WORK / f"reports-{phase}", WORK / "queue", WORK / f"test-{phase}.log"
    shutil.rmtree(reports, ignore_errors=True)
    queue.write_text("".join(f"{reports.name} {PACKAGE}.{it} any() | none()\n" for it in journeys))
    java = [f"{os.environ['JAVA_HOME']}/bin/java", f"@{HOME}/e2e/jvm.options", "-Djunit.jupiter.execution.timeout.default=20m"]
    finalized = f"-Dtests.finalized={str(phase == 'after').lower()}"
    command = [*java, finalized, "-cp", class_path, "io.signalbox.runner.TestWorker", str(queue), str(WORK)]
    print(f"The journeys run {phase} finalizing. The complete output is in {log}.", flush=True)
    with subprocess.Popen(command, cwd=module, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as worker, log.open("wb", 0) as output:
        for line in worker.stdout or ():
            output.write(line)
            if line.startswith((b"[INFO] Tests run", b"[ERROR]")):
                print(line.decode(errors="replace"), end="", flush=True)
    return read_cases(reports / f"TEST-{PACKAGE}.{it}.xml" for it in journeys)


def report(phase: str, cases: list[Case], excused: Mapping[str, Excuse], journeys: Collection[str]) -> int:
    """Prints the result of one phase, and returns its exit code."""
    failures = find_failures(cases, excused, journeys)
    skipped = [f"{it.name} was skipped." for it in cases if it.outcome == "skipped"]
    expected = [f"{it.name} failed and is excused." for it in cases if it.name in excused and excused[it.name].covers(it)]
    passed = sum(it.outcome == "passed" and it.name not in excused for it in cases)
    total = f"{phase.capitalize()} finalizing: {passed} passed, {len(failures)} failed, {len(skipped)} skipped"
    print(*expected, *skipped, *failures, total, sep="\n", flush=True)
    return 1 if failures else EXIT_SKIPPED if skipped else 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="signalbox test --compatibility", description=__doc__)
    parser.add_argument("journeys", nargs="*", metavar="JOURNEY", help="Run only this class.")
    parser.add_argument("--list", action="store_true", help="List the journeys, with the reason for each that is left out.")
    parser.add_argument("--compile", action="store_true", help="Compile the journeys against this build, and run none.")
    parser.add_argument("--only", choices=PHASES, help="Run the journeys only before or only after finalizing.")
    options = parser.parse_intermixed_args()
    sources = released_sources()
    selected, omitted = select_journeys(sources)
    excused = parse_excuses(EXCUSES.read_text(), selected)
    journeys = sorted(set(options.journeys)) or selected
    for name in journeys:
        if name not in selected:
            raise CheckError(f"{name} cannot run. {omitted.get(name, 'The release has no such journey; --list lists them.')}")
    print(f"Of the journeys of {LAST_RELEASE}, {len(selected)} are selected and {len(omitted)} are left out.", flush=True)
    if options.list:
        print(*(f"in   {it}" for it in selected), *(f"out  {name}: {reason}" for name, reason in omitted.items()), sep="\n")
        return 0
    if subprocess.run([HOME / "signalbox", "_build-tests"], timeout=2 * 3600).returncode:
        return 1
    module = unpack_release()
    class_path = compile_journeys(module, with_fixtures(journeys, sources))
    print(f"Compiled {len(journeys)} of them against this build.", flush=True)
    if options.compile:
        return 0
    phases = [options.only] if options.only else PHASES
    codes = {report(it, run_journeys(module, class_path, journeys, it), excuses_in(it, excused), journeys) for it in phases}
    return min(codes - {0}, default=0)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (CheckError, OSError, subprocess.SubprocessError) as error:
        sys.exit(f"signalbox: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
