import os
import shutil

import pytest
from commands import check
from gateway import running
from model_clients.network import LoopbackNetwork
from packages import HOME
from shop import MockShop


@pytest.fixture(scope="package")
def network():
    try:
        it = LoopbackNetwork()
    except OSError as error:
        pytest.skip(f"The examples run in a network namespace, which needs Linux, root and the program ip: {error}")
    yield it
    it.leave()


@pytest.fixture(scope="package")
def shop(network):
    return MockShop()


@pytest.fixture(scope="package")
def gateway(shop):
    with running(shop) as it:
        yield it


@pytest.fixture
def copy_out(tmp_path):
    """Copies a folder out of the checkout, as a user would."""
    return lambda folder: shutil.copytree(HOME / folder, tmp_path / folder, ignore=shutil.ignore_patterns("target"))


@pytest.fixture
def maven(network):
    def run(folder, *arguments):
        program = os.environ.get("SIGNALBOX_MVN") or shutil.which("mvn") or HOME / "mvnw"
        with network.suspended():
            check(program, "-B", "-q", *arguments, folder=folder, environment={**os.environ, "SIGNALBOX_HOME": str(HOME)})

    return run
