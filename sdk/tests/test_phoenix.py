"""Arize Phoenix receives the gateway's traces, in a clean environment and a network that has only loopback."""

import os
import subprocess
from pathlib import Path

import pytest
from commands import check
from packages import HOME, python

FOLDER = Path(__file__).parent / "phoenix-traces"


@pytest.mark.long
def test_a_client_a_job_a_crew_and_an_mcp_server_are_one_trace(tmp_path: Path) -> None:
    environment = {name: os.environ[name] for name in ("PATH", "JAVA_HOME", "SIGNALBOX_JAVA_OPTS") if name in os.environ}
    environment |= {"HOME": str(tmp_path), "PYTHONPATH": str(HOME / "bench/frameworks"), "SIGNALBOX_BACKGROUND_CACHE": "off"}
    isolated = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    try:
        subprocess.run([*isolated, "true"], check=True, timeout=60)
    except (OSError, subprocess.CalledProcessError) as error:
        pytest.skip(f"Phoenix runs in a network namespace, which needs Linux, root and the program ip: {error}")
    check(*isolated, python(FOLDER), FOLDER / "check_trace.py", environment=environment)
