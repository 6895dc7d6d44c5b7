"""Lints, type-checks and tests the release check in e2e/release."""

import sys

import pytest
from commands import TYPE_CACHES, check
from packages import HOME

pytestmark = pytest.mark.source


def test_the_release_check_is_formatted_linted_and_typed() -> None:
    for verb in (["check"], ["format", "--check"]):
        check(sys.executable, "-m", "ruff", *verb, "--no-cache", "--config", "sdk/ruff.toml", "e2e/release")
    check(sys.executable, "-m", "mypy", "--strict", "--cache-dir", TYPE_CACHES / "mypy-release", "e2e/release")


@pytest.mark.skipif(sys.platform != "linux", reason="The release check needs Linux.")
def test_the_release_check_passes_its_own_tests() -> None:
    check(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "e2e/release")


def test_the_journeys_of_the_last_release_compile() -> None:
    if not (HOME / ".git").exists() or (HOME / ".git/shallow").exists():
        pytest.skip("This checkout lacks the history of the repository.")
    check("./signalbox", "test", "--compatibility", "--compile")
