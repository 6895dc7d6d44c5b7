import pytest

from . import model_gateway
from .network import LoopbackNetwork
from .stand_in.server import StandInServer


@pytest.fixture(scope="package")
def network():
    try:
        it = LoopbackNetwork()
    except OSError as error:
        pytest.skip(f"The model clients run in a network namespace, which needs Linux, root and the program ip: {error}")
    yield it
    it.leave()


@pytest.fixture(scope="package")
def stand_in(network):
    with StandInServer() as it:
        yield it
        it.shutdown()


@pytest.fixture(scope="package")
def gateway(stand_in):
    with model_gateway.running(stand_in.url) as it:
        it.ask("PUT", "/v1/model-routes/coding", {"models": [{"model": "anthropic/claude-sonnet-4-5"}]})
        yield it


@pytest.fixture
def received(stand_in):
    """The calls that reach the stand-in during one test."""
    stand_in.calls.clear()
    return stand_in.calls
