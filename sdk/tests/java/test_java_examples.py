"""Builds the examples and the generated clients outside the checkout, and runs them against a gateway."""

import json
import os
import re
import shutil
import socket
import subprocess
import time
from pathlib import Path

import pytest
from commands import TIME_FACTOR, check
from model_clients.processes import started
from packages import HOME, python
from shop import SETTLED

pytestmark = pytest.mark.long

JAVA = Path(os.environ["JAVA_HOME"], "bin/java") if os.environ.get("JAVA_HOME") else shutil.which("java")
#: Spring AI's default settings end a wait after about 75 seconds.
LONG_APPROVAL = 130


def jar(folder):
    return [JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", folder / f"target/{folder.name}-1.jar"]


def eventually(find, process=None, log=None):
    deadline = time.monotonic() + 180 * TIME_FACTOR
    while not (found := find()):
        assert time.monotonic() < deadline and (process is None or process.poll() is None), log and log.read_text()[-4000:]
        time.sleep(0.5)
    return found


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_a_project_outside_the_checkout_uses_the_client_and_its_extension(copy_out, maven, tmp_path):
    shutil.copy(HOME / "pom.xml", tmp_path)
    maven(copy_out("sdk/java"), "-DskipTests", "install")
    project = copy_out("examples/java/workflow-test")
    maven(project, "test")
    report = (project / "target/surefire-reports/TEST-shop.OrderWorkflowTest.xml").read_text()
    assert 'tests="1" errors="0" skipped="0" failures="0"' in report
    class_path = re.search(r'"surefire.test.class.path" value="(.*?)"', report)[1]
    libraries = {Path(it).name.split("-")[0] for it in class_path.split(":") if it.endswith(".jar")}
    assert libraries - {"junit", "opentest4j", "apiguardian"} == {"signalbox", "jackson"}


@pytest.mark.parametrize("library", ["native", "okhttp-gson"])
def test_a_generated_client_works(library, copy_out, maven, gateway):
    project = copy_out("sdk/tests/java/generated")
    (project / "openapi.json").write_text(json.dumps(gateway.ask("GET", "/openapi.json")))
    shutil.copy(project / library / "Connection.java", project / "src/main/java")
    maven(project, f"-Dlibrary={library}", "package")
    check(*jar(project), library, environment={"SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.admin})


@pytest.mark.parametrize("example", ["java/spring-tool", "python-tool"])
def test_an_own_function_is_a_step_that_waits_for_its_service(example, copy_out, maven, network, gateway):
    folder = copy_out(f"examples/{example}")
    if example == "python-tool":
        with network.suspended():
            command = [python(folder), "billing.py"]
    else:
        maven(folder, "package")
        command = jar(folder)
    log = folder / "log"
    guide = (HOME / "docs/guides/own-code.md").read_text()
    with started(command, folder, {}, log) as service:
        eventually(lambda: is_listening(8080), service, log)
        for block in re.findall(r"```sh\n(\./signalbox .*?)```", guide, re.DOTALL):
            check("sh", "-ec", block, environment={**os.environ, "SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.admin})
    assert log.read_text().count("Charged order 4711") == 1

    order = {"order": "4712", "cents": 900}
    run = gateway.ask("POST", "/v1/runs", {"workflow": {"namespace": "default", "name": "charge-order"}, "input": order})["id"]
    eventually(lambda: gateway.ask("GET", f"/v1/runs/{run}")["waitingFor"])
    with started(command, folder, {}, log) as service:
        eventually(lambda: gateway.ask("GET", f"/v1/runs/{run}").get("endedAt"), service, log)
    ended = gateway.ask("GET", f"/v1/runs/{run}")
    gateway.ask("DELETE", "/v1/mcp-servers/billing")
    assert ended["status"] == "completed", ended
    assert ended["output"].pop("key").startswith(run) and ended["output"] == order
    assert log.read_text().count("Charged order 4712") == 1


@pytest.mark.parametrize("framework", ["spring-ai", "langchain4j"])
def test_an_agent_outlives_a_kill_and_a_long_approval(framework, copy_out, maven, gateway, shop):
    folder = copy_out(f"examples/java/{framework}")
    maven(folder, "package")
    order, log = framework.replace("-", ""), folder / "log"
    job = f"{gateway.url}/jobs/{order}"
    environment = {"MODEL_URL": f"{job}/v1", "TOOLS_URL": f"{job}/mcp", "KEY": gateway.key, "TASK": f"Settle the return of order {order}."}
    environment["SPRING_AI_OPENAI_MAXRETRIES"] = "0"  # Retries would hide a timeout that is too short.
    with started(jar(folder), folder, environment, log) as agent:
        [approval] = eventually(lambda: shop.done(order) and gateway.ask("GET", f"/v1/runs/{order}.job")["waitingFor"], agent, log)
        agent.kill()
    assert shop.done(order) == {"note": 1, "collect": 1}
    with started(jar(folder), folder, environment, log) as agent:
        with pytest.raises(subprocess.TimeoutExpired):
            print(agent.wait(LONG_APPROVAL), log.read_text())
        gateway.ask("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": "approve"})
        assert agent.wait(120 * TIME_FACTOR) == 0 and SETTLED in log.read_text(), log.read_text()
    assert shop.done(order) == {"note": 1, "collect": 1, "refund": 1}
    # A long wait adds a round in which the agent calls again, but no reply is paid for twice.
    steps = [step for its, step in shop.replies if its == order]
    assert 3 <= len(steps) == len(set(steps)), steps
