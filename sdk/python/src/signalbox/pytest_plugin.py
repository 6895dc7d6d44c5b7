"""A pytest plugin that runs a test once for each case of a suite, and lets the gateway judge it.

@pytest.mark.signalbox_suite("tests/refunds")
def test_refunds(signalbox_case):
    run_agent(signalbox_case.task)
"""

import base64
import hashlib
import json
import re
import uuid
from collections.abc import Generator, Iterator
from contextlib import closing, suppress
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from .client import Client
from .jobs import ambient
from .pytest_evaluations import FIXTURE, MAX_REPEATS, NOTE, Reporter, Slot, alone, assign, printable
from .replays import Replay
from .wire import SignalboxError, confirmed, segment

_MARKER = "signalbox_suite"
_BATCH_BYTES = 6 << 20
#: The token that the processes of one run of pytest share.
_RUN = pytest.StashKey[str]()
_SLOT = pytest.StashKey[Slot]()
_WAS_STARTED = pytest.StashKey[bool]()
_IS_SKIPPED = pytest.StashKey[bool]()
_HAS_ENDED = pytest.StashKey[bool]()


class Case(Replay):
    """The replay job of one trial. Set `result` to have the checks use it in place of the model's last reply."""

    def __init__(self, client: Client, path: str, trial: dict[str, Any]) -> None:
        confirmation = {**confirmed(trial)["replay"], "input": trial.get("input")}
        super().__init__(client, trial["job"], {"id": trial.get("run", ""), "replay": confirmation})
        self.case: str = trial["case"]
        self.result: Any = None
        self._path = path
        self._judged: dict[str, Any] | None = None

    def finish(self, error: str | None = None) -> dict[str, Any]:
        """Ends the job and returns the judged trial. The plugin calls this after the test, unless the test has."""
        if self._judged is None:
            try:
                result = json.loads(json.dumps(self.result, default=_as_json, allow_nan=False))
            except (TypeError, ValueError) as refusal:
                result, error = None, error or f"{FIXTURE}.result must be a JSON value or a Pydantic model. {refusal}"
            body = {name: value for name, value in (("result", result), ("error", error)) if value is not None}
            self._judged = self.client.request("POST", f"{self._path}/finish", body)
        return self._judged


def _as_json(value: Any) -> Any:
    if not hasattr(value, "model_dump"):
        raise TypeError(f"It contains a value of the type {type(value).__name__}.")
    return value.model_dump(mode="json")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers",
        f"{_MARKER}(suite_or_folder, model=None, repeats=1, budget=None, live_reads=False): runs the test for each case of the suite",
    )
    worker = getattr(config, "workerinput", None)
    config.stash[_RUN] = (worker or {}).get("signalbox_run") or uuid.uuid4().hex
    if worker is None:
        config.pluginmanager.register(Reporter())


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Lets the workers of pytest-xdist share their evaluations, unless each of them runs every test."""
    if node.config.getoption("dist") != "each":
        node.workerinput["signalbox_run"] = node.config.stash[_RUN]


def pytest_collection_finish(session: pytest.Session) -> None:
    for item, slot in assign(session.items):
        item.stash[_SLOT] = slot


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    marker = metafunc.definition.get_closest_marker(_MARKER)
    if marker is None:
        return
    test = metafunc.definition.name
    if FIXTURE not in metafunc.fixturenames:
        pytest.fail(f"{test} has the marker {_MARKER} and must use the fixture {FIXTURE}, or its agent would act for real.", pytrace=False)
    try:
        source, options = _options(*marker.args, **marker.kwargs)
    except (TypeError, ValueError) as mistake:
        reason = str(mistake).replace("_options()", "It")
        raise pytest.fail.Exception(f"The marker {_MARKER} of {test} is wrong. {reason}", pytrace=False) from None
    folder = _folder(source, metafunc.config)
    names = [it.stem for it in _case_files(folder)] if folder else list(_case_names(str(source)))
    if not names:
        pytest.fail(f"The suite {source} has no cases.", pytrace=False)
    repeats = options["repeats"]
    ids = [name if repeats == 1 else f"{name}-{repeat + 1}" for name in names for repeat in range(repeats)]
    metafunc.parametrize(FIXTURE, [name for name in names for _ in range(repeats)], ids=ids, indirect=True)


@pytest.fixture(autouse=True)
def _signalbox_case_first(request: pytest.FixtureRequest) -> None:
    """Opens the replay before the test's other fixtures, so that a client which they create gets its addresses."""
    if request.node.get_closest_marker(_MARKER) is not None:
        request.getfixturevalue(FIXTURE)


@pytest.fixture
def signalbox_case(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Case]:
    """Opens the replay of one case, and points the environment at it until the test ends."""
    marker = request.node.get_closest_marker(_MARKER)
    if marker is None:
        pytest.fail(f"The fixture {FIXTURE} needs the marker @pytest.mark.{_MARKER}(SUITE_OR_FOLDER).", pytrace=False)
    source, options = _options(*marker.args, **marker.kwargs)
    folder = _folder(source, request.config)
    with closing(Client()) as client:
        client.follows_replay = False
        suite = _import(folder, client.url, client.key) if folder else str(source)
        settings = {
            "model": options["model"] or ("recorded" if folder else "live"),
            "liveReads": options["live_reads"],
            **({} if options["budget"] is None else {"budget": options["budget"], "budgetPerTrial": True}),
        }
        try:
            path, trial = _start(client, request, suite, settings)
        except SignalboxError as refusal:
            raise pytest.fail.Exception(printable(f"The case {request.param} could not start. {refusal}"), pytrace=False) from None
        stash = request.node.stash
        if trial["status"] != "running":
            stash[_HAS_ENDED] = True
            pytest.fail(_describe(trial), pytrace=False)
        case = Case(client, path, trial)
        for name, value in case.environment().items():
            monkeypatch.setenv(name, value)
        with ambient(case):
            yield case
        if stash.get(_IS_SKIPPED, False):
            client.request("POST", f"{path}/finish", {"skip": True})
        else:
            case.finish(error="The test failed or was interrupted.")
        stash[_HAS_ENDED] = True


def _start(client: Client, request: pytest.FixtureRequest, suite: str, settings: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    """Starts the test's trial. A test that a plugin runs again gets an evaluation of its own, because its trial has a result."""
    item = request.node
    if _SLOT not in item.stash or _WAS_STARTED in item.stash:
        item.stash[_SLOT] = alone(item, request.param)
    slot = item.stash[_SLOT]
    evaluation = slot.group.open(client, suite, settings, request.config.stash[_RUN])
    path = f"/v1/evaluations/{segment(evaluation)}/trials/{slot.number}"
    trial: dict[str, Any] = client.request("POST", f"{path}/start", {})
    item.stash[_WAS_STARTED] = True
    if trial["case"] != request.param:
        pytest.fail(f"The gateway started the case {trial['case']} in place of {request.param}. Upgrade the SDK.", pytrace=False)
    return path, trial


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Adds the state of the test's trial to its report, which pytest-xdist sends to the main process."""
    report = yield
    if (slot := item.stash.get(_SLOT, None)) is not None:
        group = slot.group
        if report.when != "teardown":
            item.stash[_IS_SKIPPED] = report.skipped and not hasattr(report, "wasxfail")
        note = {
            "group": f"{item.config.stash[_RUN]} {group.key}",
            "title": group.title,
            "total": len(group.cases) * group.repeats,
            "evaluation": group.evaluation,
            "ended": [slot.number] if item.stash.get(_HAS_ENDED, False) else [],
            # A test with xfail(run=False) is left out too. Its trial is never started.
            "skipped": [*group.unused, *([slot.number] if report.skipped and report.when == "setup" else [])],
        }
        item.stash[_HAS_ENDED] = False
        group.unused = set()
        setattr(report, NOTE, note)
    return report


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    """Runs after a test that has passed, so that a failed check is a failure of the test and not of its teardown."""
    case = getattr(item, "funcargs", {}).get(FIXTURE)
    if isinstance(case, Case):
        trial = case.finish()
        for warning in trial.get("warnings", []):
            item.warn(pytest.PytestWarning(printable(warning)))
        if trial["status"] != "passed":
            pytest.fail(_describe(trial), pytrace=False)


def _options(
    source: str | Path, *, model: str | None = None, repeats: int = 1, budget: float | None = None, live_reads: bool = False
) -> tuple[str | Path, dict[str, Any]]:
    if not 1 <= repeats <= MAX_REPEATS:
        raise ValueError(f"repeats must be from 1 to {MAX_REPEATS}, not {repeats}.")
    return source, {"model": model, "repeats": repeats, "budget": budget, "live_reads": live_reads}


def _folder(source: str | Path, config: pytest.Config) -> Path | None:
    folder = config.rootpath / source
    if (folder / "suite.json").is_file():
        return folder
    if isinstance(source, Path) or "/" in source:
        pytest.fail(f"{folder} is not the folder of an exported suite, because it has no file suite.json.", pytrace=False)
    return None


def _case_files(folder: Path) -> list[Path]:
    return sorted(folder.glob("cases/[!.]*.json"))


def _case_names(suite: str) -> Iterator[str]:
    with closing(Client(patience=5)) as client:
        cursor = None
        while True:
            page = client.request("GET", f"/v1/suites/{segment(suite)}/cases", query={"limit": 500, "cursor": cursor})
            yield from (it["name"] for it in page["items"])
            if not (cursor := page.get("nextCursor")):
                return


@cache
def _import(folder: Path, url: str, key: str) -> str:
    """Imports the files under a name that follows from their content, as `signalbox suites eval` does."""
    digest = hashlib.sha256()
    batches: list[list[dict[str, str]]] = []
    size = 0
    for file in (folder / "suite.json", *_case_files(folder)):
        path, content = file.relative_to(folder).as_posix(), file.read_bytes()
        digest.update(path.encode() + content)
        if not batches or size + len(content) > _BATCH_BYTES:
            batches.append([])
            size = 0
        batches[-1].append({"path": path, "base64": base64.b64encode(content).decode()})
        size += len(content)
    prefix = "suite"
    with suppress(ValueError, TypeError, KeyError):  # The gateway says what is wrong with the file.
        name = json.loads((folder / "suite.json").read_bytes())["name"]
        prefix = name[:40] if re.fullmatch(r"[A-Za-z0-9][\w.-]*", name) else prefix
    with closing(Client(url, key)) as client:
        try:
            return _send(client, f"{prefix}-files-{digest.hexdigest()[:12]}", batches)
        except SignalboxError as error:
            if error.status != 409:
                raise
        # Another team has imported the same files.
        own = hashlib.sha256(digest.digest() + client.request("GET", "/v1/me")["principal"].encode())
        return _send(client, f"{prefix}-files-{own.hexdigest()[:12]}", batches)


def _send(client: Client, suite: str, batches: list[list[dict[str, str]]]) -> str:
    for index, files in enumerate(batches):
        body = {"files": files, "append": index > 0, "more": index < len(batches) - 1}
        if len(batches) > 1:
            body["unchanged"] = True  # Another worker may be running the same files.
        client.request("POST", f"/v1/suites/{suite}/import", body)
    return suite


def _describe(trial: dict[str, Any]) -> str:
    # The detail of a failed trial repeats its first failed check.
    detail = "" if trial["status"] == "failed" and trial.get("checks") else f" {trial.get('detail', '')}"
    lines = [f"The case {trial['case']} has the status {trial['status']}:{detail}"]
    for check in trial.get("checks", []):
        if not check["passed"]:
            opinion = f" (the opinion of the model {check['opinionOf']})" if "opinionOf" in check else ""
            lines.append(f"  {check['name']}{opinion}: {check['detail']}")
    if "run" in trial:
        lines.append(f"The console shows the comparison in the run {trial['run']}.")
    return "\n".join(map(printable, lines))
