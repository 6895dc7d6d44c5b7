"""The real frameworks against a scripted model."""

import random
from pathlib import Path

import pytest
from lives import Lives
from packages import EXAMPLES, FRAMEWORKS, HOME, python, uv
from trial import Trial, sound


@pytest.fixture(scope="module")
def wheel(tmp_path_factory):
    folder = tmp_path_factory.mktemp("built")
    uv("build", "--out-dir", folder, HOME / "sdk/python")
    return next(folder.glob("*.whl"))


@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_an_unchanged_agent_that_is_killed_repeats_nothing(framework, desk, gateway):
    print("seed", seed := random.randrange(2**31))
    trial = Trial(Lives(framework), desk, gateway)
    trial.killed(2, random.Random(seed))
    trial.lives.close()
    assert sound(trial.figures()), trial.figures()


@pytest.mark.parametrize("framework", FRAMEWORKS)
def test_an_approval_is_the_frameworks_own_interrupt(framework, wheel, succeeds, desk, admin):
    name = framework.replace("-", "_")
    succeeds(python(EXAMPLES / framework, wheel), Path(__file__).parent / f"wrapped/with_{name}.py", name)
    assert desk.done(name) == {"note": 1, "collect": 1, "refund": 1}
    assert admin.get_run(name + ".job")["status"] == "completed"
