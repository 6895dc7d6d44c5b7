"""A public SCIM client checks the gateway against RFC 7643 and RFC 7644."""

import os
from pathlib import Path

import pytest
from commands import check
from gateway import Gateway
from packages import python

FOLDER = Path(__file__).parent / "scim"


@pytest.mark.long
def test_every_check_of_scim2_tester_succeeds(gateway: Gateway) -> None:
    environment = {**os.environ, "SIGNALBOX_URL": gateway.url, "SCIM_KEY": gateway.admin}
    check(python(FOLDER), FOLDER / "check_compliance.py", environment=environment)
