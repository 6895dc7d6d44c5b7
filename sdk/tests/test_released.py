"""Runs the SDK tests and the example definitions of the latest release, unchanged, against this build."""

import hmac
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
import time
import urllib.request
from pathlib import Path
from string import Template
from xml.etree import ElementTree

import pytest
from commands import TIME_FACTOR, check
from packages import HOME

pytestmark = pytest.mark.long

RELEASE = (HOME / "e2e/release/last-release.txt").read_text().strip()
#: The release's long tests take much longer. `not source` includes them.
MARKERS = os.environ.get("SIGNALBOX_RELEASED_TESTS", "not long and not source")
CREWS = {
    "triage": "refunded within five days",
    "research": "It pays where",
    "debate": "buy",
    "code-review": "Nothing tests text",
    "questions": "Best match: Work > Leave",
    "saga": "more than 500",
}


@pytest.fixture(scope="module")
def release():
    """The files of the release, in which only the launcher is that of this build."""
    if subprocess.run(
        ["git", "cat-file", "-e", f"{RELEASE}^{{commit}}"], cwd=HOME, capture_output=True, timeout=60 * TIME_FACTOR
    ).returncode:
        pytest.skip(f"This clone lacks the commit {RELEASE}.")
    with tempfile.TemporaryDirectory(prefix="signalbox-released") as name:
        folder = Path(name)
        folder.chmod(0o711)  # the database may run as another user
        check("git", "archive", "--output", folder / "release.tar", RELEASE)
        shutil.unpack_archive(folder / "release.tar", folder)
        (folder / "signalbox").unlink()
        (folder / "signalbox").symlink_to(HOME / "signalbox")
        yield folder


def test_the_sdk_tests_pass(release):
    command = [release / "sdk/examine", release / "reports", "-m", MARKERS]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3 * 3600)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-4000:]
    suite = ElementTree.parse(release / "reports/TEST-sdk.xml").find("testsuite")
    assert int(suite.get("tests")) > int(suite.get("skipped"))
    print(done.stdout.splitlines()[-1])


class ExampleGateway:
    """Runs the commands of the examples' instructions in the folder of the release."""

    def __init__(self, folder, sandbox):
        self.folder = folder
        self.sandbox = sandbox
        inherited = {name: value for name, value in os.environ.items() if name not in ("SIGNALBOX_URL", "SIGNALBOX_KEY")}
        self.environment = {**inherited, "SIGNALBOX_DATA": str(folder / "data"), "SANDBOX_URL": sandbox}

    def command(self, *arguments, text=""):
        command = ["./signalbox", *arguments]
        done = subprocess.run(
            command, cwd=self.folder, env=self.environment, input=text, capture_output=True, text=True, timeout=600 * TIME_FACTOR
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def deploy(self, *patterns):
        self.command("deploy", *(file for it in patterns for file in sorted((self.folder / "examples").glob(it))))

    def request(self, path, body=None, headers=None):
        url, key = ((self.folder / "data" / it).read_text().strip() for it in ("url", "admin.key"))
        headers = {"Content-Type": "application/json", **(headers or {"Authorization": f"Bearer {key}"})}
        with urllib.request.urlopen(urllib.request.Request(url + path, body, headers), timeout=60 * TIME_FACTOR) as response:
            return json.load(response)

    def wait_until(self, path, condition):
        deadline = time.monotonic() + 120 * TIME_FACTOR
        while not condition(found := self.request(path)):
            assert time.monotonic() < deadline, found
            threading.Event().wait(0.2)
        return found

    def start(self, workflow, **data):
        return json.loads(self.command("run", workflow, json.dumps(data), "--json"))["id"]

    def finished(self, run):
        return self.wait_until(f"/v1/runs/{run}", lambda it: it["status"] in ("completed", "faulted", "cancelled"))

    def decide(self, run, verb):
        def waiting(page):
            return [it["id"] for it in page["items"] if it["id"].startswith(run)]

        self.command(verb, *waiting(self.wait_until("/v1/approvals?status=open", waiting)), "--reason", "Reviewed.")
        return self.finished(run)


@pytest.fixture(scope="module")
def examples(release):
    settings = ("compliance/sandbox.conf", "crews/questions/signalbox.conf")
    (release / "examples.conf").write_text("".join(f'include required("examples/{it}")\n' for it in settings))
    command = ["./signalbox", "sandbox", "--port", "0", "--data", "sandbox", "--seed", "examples/compliance"]
    with subprocess.Popen(command, cwd=release, stdout=subprocess.PIPE, text=True) as sandbox:
        try:
            gateway = ExampleGateway(release, re.search(r"http://\S+", sandbox.stdout.readline())[0])
            try:
                gateway.command("start", "--port", "0", "--config", "examples.conf")
                gateway.deploy("beyond/*.yaml", "crews/*/agents/*.json", "crews/*/*.json", "crews/*/*.yaml")
                gateway.deploy(
                    "compliance/internal.*.json", "compliance/reviewer.json", "compliance/check-access.yaml", "compliance/review.yaml"
                )
                yield gateway
            finally:
                gateway.command("stop")
        finally:
            sandbox.terminate()


@pytest.mark.parametrize("crew", CREWS)
def test_a_crew_answers(examples, crew):
    examples.wait_until("/v1/knowledge/handbook", lambda it: "lookedAt" in it)
    run = examples.finished(examples.start(f"crews/{crew}", topic="How much holiday do I get?"))
    assert CREWS[crew] in run["output"]["message"]


def test_the_map_completes(examples):
    assert examples.finished(examples.start("map-prices", goods=["tea", "salt", "gold"]))["status"] == "completed"


@pytest.mark.parametrize(("verb", "undone"), [("approve", 0), ("reject", 2)])
def test_the_saga_undoes_only_a_rejected_trip(examples, verb, undone):
    run = examples.decide(examples.start("trip", guest="Ada"), verb)
    assert run.get("compensation", {}).get("completed", 0) == undone


def test_the_review_has_access(examples):
    assert examples.finished(examples.start("compliance/check-access", owner="acme", repo="payments"))["status"] == "completed"


def test_the_review_publishes_a_rejection_and_an_appeal(examples):
    def status():
        with urllib.request.urlopen(examples.sandbox + "/_sandbox/received", timeout=60 * TIME_FACTOR) as response:
            return re.findall(r'"state": ?"(pending|success|failure|error)"', response.read().decode())[-1]

    body = (examples.folder / "examples/compliance/pull_request.json").read_bytes()
    signature = "sha256=" + hmac.new(b"it-is-no-secret-in-the-sandbox", body, "sha256").hexdigest()
    headers = {"X-Hub-Signature-256": signature, "X-GitHub-Event": "pull_request", "X-GitHub-Delivery": "first"}
    examples.request("/v1/hooks/github", body, headers)
    [review] = examples.wait_until("/v1/runs?workflow=pull-request-review", lambda it: it["items"])["items"]
    assert (examples.decide(review["id"], "reject")["status"], status()) == ("completed", "failure")
    appeal = examples.start("compliance/pull-request-review", owner="acme", repo="payments", number=42)
    assert (examples.decide(appeal, "approve")["status"], status()) == ("completed", "success")


@pytest.mark.parametrize("file", ["support-chat/resources.yaml", "command-judge.yaml"])
def test_resources_are_stored_as_written(examples, file):
    template = Template((examples.folder / "examples" / file).read_text())
    text = template.substitute(MODEL="stand-in/rules", PAGE=examples.sandbox, STAND_INS=examples.sandbox)
    examples.command("apply", "-", text=text)
    examples.command("diff", "-", text=text)
