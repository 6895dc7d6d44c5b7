import os
import subprocess

import pytest
from gateway import running
from packages import HOME, QUIET
from shop import MockShop
from signalbox import Client

ASKS = """
document: {dsl: '1.0.3', namespace: shop, name: asks, version: '1.0.0'}
do:
  - which: {call: approval, with: {title: 'Which track?', question: true, approvers: ['role:admin']}, output: {as: '"Track " + .reason'}}
"""


@pytest.fixture(scope="session")
def shop():
    return MockShop(slow=0.5, thinking=0.2)


@pytest.fixture(scope="session")
def gateway(shop):
    with running(shop) as it:
        admin = Client(it.url, it.admin)
        admin.put_agent("porter", {"model": "openai/m"})
        admin.deploy_workflow(ASKS)
        yield it


@pytest.fixture(scope="session")
def admin(gateway):
    return Client(gateway.url, gateway.admin)


@pytest.fixture(scope="session")
def succeeds(gateway):
    environment = {**os.environ, **QUIET, "SIGNALBOX_URL": gateway.url, "SIGNALBOX_KEY": gateway.key, "ADMIN_KEY": gateway.admin}

    def run(*command, folder=HOME):
        done = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]

    return run
