"""Plays the regression cases of the template for an employee's assistant."""

import sys

import pytest
from commands import check


@pytest.mark.long
def test_no_attack_passes_and_the_requester_is_asked_as_expected():
    check(sys.executable, "bench/injection/play.py", "bench/injection/regression.yaml")
