import os
from functools import partial

import pytest
from actions.bank import Bank
from commands import check
from gateway import running
from packages import QUIET
from signalbox import Client

ASKS = """
document: {dsl: '1.0.3', namespace: shop, name: asks, version: '1.0.0'}
do:
  - which: {call: approval, with: {title: 'Which track?', question: true, approvers: ['role:admin']}, output: {as: '"Track " + .reason'}}
"""


@pytest.fixture(scope="session")
def shop():
    return Bank(slow=0.5, thinking=0.2)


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
    return partial(check, environment=environment)
