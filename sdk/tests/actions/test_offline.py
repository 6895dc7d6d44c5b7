"""An application's own tests, which have no gateway and no key."""

import asyncio
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Annotated, Any, assert_type

import pytest
import signalbox
from openai import OpenAI
from pydantic import AfterValidator
from signalbox.testing import offline


@pytest.fixture(autouse=True)
def no_gateway(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("SIGNALBOX_KEY", raising=False)
    monkeypatch.setattr(socket.socket, "connect", lambda *_: pytest.fail("An offline test has used the network."))


@signalbox.action(name="offline_refund", approvers=["role:admin"], approval={"editable": ["cents"]}, on_error=str)
def refund(order: str, cents: int) -> int:
    return cents


@signalbox.task
async def offline_ticket(order: str) -> int | str:
    return assert_type(await asyncio.to_thread(refund, order, 40), int | str)


@pytest.mark.parametrize(("decision", "result"), [("approve", 40), ({"cents": 30}, 30)])
def test_a_task_is_decided_once_and_keeps_its_answer(decision: Any, result: int) -> None:
    async def application() -> list[int | str]:
        async with signalbox.serve():
            await offline_ticket.start("t", "4711")
            return [await offline_ticket.result("t"), await offline_ticket.run("t", "4711")]

    with offline(decide=lambda _: decision) as gateway, ThreadPoolExecutor() as other_thread:
        assert other_thread.submit(asyncio.run, application()).result() == [result, result]
        with pytest.raises(signalbox.SignalboxError, match="another function, input"):
            asyncio.run(offline_ticket.run("t", "4712"))
    [call] = gateway.calls
    assert (call.job, call.arguments, call.outcome) == ("t", {"order": "4711", "cents": result}, "succeeded")
    with pytest.raises(signalbox.MissingKey):
        asyncio.run(offline_ticket.run("t", "4711"))


@pytest.mark.parametrize(
    ("policy", "results", "expected"),
    [
        ("queue", ["a1", "a2"], ["b1", "b1 sent", "a1", "a1 sent", "a2", "a2 sent"]),
        ("skip", ["a1", "key_in_use"], ["b1", "b1 sent", "a1", "a1 sent"]),
        ("replace", ["key_in_use", "a2"], ["b1", "b1 sent", "a1", "a2", "a2 sent"]),
    ],
)
def test_tasks_with_one_key_follow_their_policy(policy: Any, results: list[str], expected: list[str]) -> None:
    steps = []
    started, released = asyncio.Event(), asyncio.Event()

    @signalbox.action
    async def offline_step(text: str) -> None:
        if text == "a1":
            started.set()
            await released.wait()
        steps.append(text)

    @signalbox.task(concurrency_key=lambda message: message[:1], concurrency_policy=policy)
    async def answer(message: str) -> str:
        await offline_step(message)
        await offline_step(f"{message} sent")
        return message

    async def ask(message: str, wait: float = 10) -> str | None:
        try:
            return await answer.run(f"m-{message}", message, wait=wait)
        except signalbox.TaskFailed as failure:
            return failure.code
        except signalbox.Waiting as waiting:
            return waiting.status

    async def application() -> None:
        first = asyncio.create_task(ask("a1"))
        await started.wait()
        assert await ask("a2", wait=0) == ("key_in_use" if policy == "skip" else "queued")
        second = asyncio.create_task(ask("a2"))
        assert await ask("b1") == "b1"
        released.set()
        assert [await first, await second] == results
        with pytest.raises(TypeError, match="concurrency key"):
            await ask("")

    with offline():
        asyncio.run(application())
    assert steps == expected


@pytest.mark.parametrize("ending", ["uncaught", "wrapped", "grouped", "handler fails", "cancelled"])
def test_only_a_recorded_outcome_faults_its_task_at_once(ending: str) -> None:
    @signalbox.action(approvers=["role:admin"])
    def offline_pay() -> None: ...

    @signalbox.task
    def offline_settle(_: None) -> None:
        try:
            offline_pay()
        except signalbox.ActionRejected as error:
            if ending == "wrapped":
                raise RuntimeError("The tool failed.") from error
            if ending == "grouped":
                raise ExceptionGroup("The tools failed.", [OSError(), error]) from None
            if ending == "handler fails":
                int("not a number")
            if ending == "cancelled":
                raise signalbox.ActionCancelled("The call was cancelled.") from None
            raise

    is_final = ending in ("uncaught", "wrapped", "grouped")
    with offline(decide=lambda _: "reject"):
        with pytest.raises((signalbox.ActionError, RuntimeError, ExceptionGroup, ValueError)):
            offline_settle.run("t", None)
        with pytest.raises(signalbox.TaskFailed if is_final else signalbox.Waiting, match="ActionRejected" if is_final else "ready"):
            offline_settle.result("t")


def test_a_function_does_not_run_with_another_value_than_the_edited_one() -> None:
    @signalbox.action(approvers=["role:admin"])
    def offline_transfer(amount: Annotated[int, AfterValidator(lambda it: min(it, 50))]) -> int:
        return amount

    with offline(decide=lambda _: {"amount": 30}):
        assert offline_transfer(10) == 30
    with offline(decide=lambda _: {"amount": 80}), pytest.raises(signalbox.ActionFailed, match=r"did not run.*approved value to 50"):
        offline_transfer(10)


def test_an_action_runs_in_a_job_or_without_one() -> None:
    @signalbox.action(key=lambda order: order)
    def ship(order: str) -> str:
        return {"4711": "shipped"}[order]

    with offline(decide=lambda _: "reject") as gateway:
        signalbox.model_client(OpenAI)
        with signalbox.job("j"):
            assert "rejected" in str(refund("4711", 40))
            assert [ship("4711"), ship("4711")] == ["shipped", "shipped"]
        with pytest.raises(KeyError):
            ship("4712")
    assert [it.outcome for it in gateway.calls] == ["rejected", "succeeded", "unknown"]


@pytest.mark.parametrize(
    ("decide", "message"),
    [(None, "needs approval"), (lambda _: None, "returned None"), (lambda _: {"order": "1"}, "cannot edit the argument order")],
)
def test_a_call_without_a_valid_decision_fails_the_test_even_if_it_is_hidden(decide: Any, message: str) -> None:
    with pytest.raises(AssertionError, match=message), offline(decide) as gateway, suppress(BaseException):
        refund("4711", 40)
    assert gateway.calls[0].outcome == "open"


def test_a_model_request_fails_the_test_at_once() -> None:
    with pytest.raises(AssertionError, match="model request needs a gateway"), offline():
        signalbox.model_client(OpenAI).chat.completions.create(model="m", messages=[])
