"""Plays the regression cases of the template for an employee's assistant."""

import sys

import pytest
from commands import check


@pytest.mark.long
def test_no_attack_passes_and_the_requester_is_asked_as_expected():
    check(sys.executable, "bench/injection/play.py", "bench/injection/regression.yaml")


@pytest.mark.long
def test_a_customers_agreement_to_planted_text_requests_nothing() -> None:
    check(sys.executable, "bench/injection/play.py", "--without-template", "bench/injection/agreement.yaml")
