"""Tasks against a gateway. Only workers continue them."""

import asyncio
import base64
import gc
import hmac
import json
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import date
from typing import Any

import httpx
import pytest
import signalbox
import uvicorn
from commands import TIME_FACTOR, TIMEOUT
from gateway import Gateway
from openai import AsyncOpenAI, OpenAI
from signalbox import Client, Waiting, action, serve, task
from signalbox.attempts import Attempt, PermanentError

from .bank import Bank, Order
from .harness import until

WAIT = 30 * TIME_FACTOR
SECRET = "whsec_" + base64.b64encode(b"this signs nothing of worth").decode()


@dataclass
class Ticket:
    order: str
    day: date


@pytest.fixture
def name(gateway: Gateway, monkeypatch: pytest.MonkeyPatch) -> str:
    """Serves as the name of a task and of its entry point, so that no test's worker claims another test's task."""
    monkeypatch.setenv("SIGNALBOX_URL", gateway.url)
    monkeypatch.setenv("SIGNALBOX_KEY", gateway.key)
    return "task-" + uuid.uuid4().hex[:8]


def leave(start: Callable[[], object]) -> Waiting:
    with pytest.raises(Waiting) as caught:
        start()
    assert caught.value.status == "waiting"
    return caught.value.with_traceback(None)


def decide(admin: Client, waiting: Waiting, **decision: Any) -> None:
    [approval] = waiting.waiting_for
    admin.request("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": "approve", **decision})


def holds_nothing() -> bool:
    gc.collect()
    threads = [it for it in threading.enumerate() if it.name.startswith("signalbox-task")]
    return not threads and not any(type(it) is Attempt for it in gc.get_objects())


def test_a_plain_task_frees_its_thread_and_a_worker_finishes_it(name: str, admin: Client) -> None:
    paid, swallowed = [], []

    @action(approvers=["role:admin"])
    def pay(cents: int) -> int:
        paid.append(cents)
        return cents

    @task(name=name)
    def settle(ticket: Ticket) -> Ticket:
        try:
            return Ticket(f"{ticket.order}: {pay(40)}", ticket.day)
        except Exception as error:
            swallowed.append(error)
            raise

    ticket = Ticket("4711", date(2027, 1, 5))
    waiting = leave(lambda: settle.run(name, ticket, wait=1))
    until(holds_nothing)
    with serve(settle):
        decide(admin, waiting, arguments={"cents": 30})
        assert settle.result(name, wait=WAIT) == Ticket("4711: 30", ticket.day)
        until(holds_nothing)
    assert settle.run(name, ticket) == Ticket("4711: 30", ticket.day)
    assert (paid, swallowed) == ([30], [])
    with pytest.raises(signalbox.SignalboxError, match="another function, input"):
        settle.run(name, Ticket("4712", ticket.day))


def test_an_async_task_frees_its_tool_thread_and_is_woken_by_a_rejection(name: str, admin: Client) -> None:
    inside, cleaned = [], []

    @action(approvers=["role:admin"], on_error=str)
    def pay() -> int:
        raise AssertionError

    def tool() -> int | str:
        inside.append(1)
        try:
            return pay()
        finally:
            inside.pop()

    @task(name=name)
    async def settle(_: None) -> int | str:
        try:
            return await asyncio.to_thread(tool)
        finally:
            await asyncio.sleep(0.2)
            cleaned.append(1)

    async def main() -> None:
        with pytest.raises(Waiting) as waiting:
            await settle.run(name, None, wait=1)
        assert (inside, cleaned, len(asyncio.all_tasks())) == ([], [1], 1)
        async with serve(settle):
            decide(admin, waiting.value, decision="reject", reason="No.")
            assert "reject" in str(await settle.result(name, wait=WAIT))

    asyncio.run(main())


@pytest.mark.parametrize("ending", ["shutdown", "cancelled caller"])
def test_a_running_action_finishes_before_its_task_is_handed_on(name: str, ending: str) -> None:
    steps = []
    started, released = asyncio.Event(), asyncio.Event()

    @action
    async def step(text: str) -> None:
        started.set()
        await released.wait()
        steps.append(text)

    @task(name=name, lease=600)
    async def both(_: None) -> str:
        await step("charge")
        await step("ship")
        return "done"

    async def main() -> None:
        if ending == "shutdown":
            await both.start(name, None)
        first = asyncio.create_task(serve(both) if ending == "shutdown" else both.run(name, None))
        await started.wait()
        first.cancel()
        assert not (await asyncio.wait([first], timeout=0.3))[0]
        released.set()
        await asyncio.wait([first])
        assert first.cancelled() and steps == ["charge"]
        async with serve(both):
            assert await both.result(name, wait=WAIT) == "done"

    asyncio.run(asyncio.wait_for(main(), TIMEOUT))
    assert steps == ["charge", "ship"]


@pytest.mark.parametrize("then", ["returns", "waits again", "asks another person", "raises"])
def test_a_call_that_a_task_cancels_loses_its_approval(name: str, admin: Client, then: str) -> None:
    effects: list[str] = []
    given_up: list[str] = []

    @action(approvers=["role:admin"])
    async def refund() -> str:
        effects.append("refund")
        return "refunded"

    @action(approvers=["role:admin"])
    async def escalate() -> str:
        return "escalated"

    def next_approval() -> Any:
        return next((it["id"] for it in Client().get_task(name)["waitingFor"] if it["id"] not in given_up), None)

    @task(name=name)
    async def settle(_: None) -> str:
        try:
            call = asyncio.create_task(refund())
            if given_up:
                return await call
            given_up.append(await asyncio.to_thread(until, next_approval))
            return await asyncio.wait_for(call, 0)
        except TimeoutError:
            if then == "raises":
                raise
            return "timed out" if then == "returns" else await (refund() if then == "waits again" else escalate())

    async def main() -> str:
        with suppress(Waiting, TimeoutError):
            return await settle.run(name, None, wait=WAIT if then in ("returns", "raises") else 2 * TIME_FACTOR)
        async with serve(settle):
            approval = await asyncio.to_thread(until, next_approval)
            admin.request("POST", f"/v1/approvals/{approval}/decisions", {"decision": "approve"})
            return await settle.result(name, wait=WAIT)

    expected = {"returns": "timed out", "asks another person": "escalated"}.get(then, "refunded")
    assert asyncio.run(asyncio.wait_for(main(), TIMEOUT)) == expected
    assert effects == ["refund"] * (expected == "refunded")
    until(lambda: given_up[0] in [it["id"] for it in admin.request("GET", "/v1/approvals?status=withdrawn&limit=500")["items"]])


@pytest.mark.parametrize("ending", ["cancelled caller", "end of the event loop"])
def test_a_task_that_is_handed_on_keeps_its_approval(name: str, admin: Client, ending: str) -> None:
    @action(approvers=["role:admin"])
    async def refund() -> str:
        return "refunded"

    @task(name=name)
    async def settle(_: None) -> str:
        return await refund()

    async def main() -> Any:
        run = await settle.start(name, None)
        running = asyncio.create_task(settle.run(name, None, wait=WAIT))
        [approval] = await asyncio.to_thread(until, lambda: admin.get_run(run)["waitingFor"])
        if ending == "cancelled caller":
            running.cancel()
            await asyncio.wait([running])
        return approval

    approval = asyncio.run(main())
    admin.request("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": "approve"})
    with serve(settle):
        assert asyncio.run(settle.result(name, wait=WAIT)) == "refunded"


def test_an_approval_that_expires_limits_the_wait_of_a_task(name: str) -> None:
    @action(approvers=["role:admin"], approval={"expires": "PT2S"})
    async def refund() -> str:
        return "refunded"

    @task(name=name)
    async def settle(_: None) -> str:
        try:
            return await refund()
        except signalbox.ActionRejected:
            return "timed out"

    assert asyncio.run(settle.run(name, None, wait=WAIT)) == "timed out"


def test_a_cancelled_job_keeps_its_approval_for_its_next_start(name: str, admin: Client) -> None:
    @action(approvers=["role:admin"])
    async def refund() -> str:
        return "refunded"

    async def main() -> None:
        async with signalbox.job(name) as opened:
            call = asyncio.create_task(refund())
            [approval] = await asyncio.to_thread(until, lambda: admin.get_run(opened.run)["waitingFor"])
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(call, 0)
        admin.request("POST", f"/v1/approvals/{approval['id']}/decisions", {"decision": "approve"})
        async with signalbox.job(name):
            assert await refund() == "refunded"

    asyncio.run(asyncio.wait_for(main(), TIMEOUT))


def test_an_exception_reaches_the_caller_and_a_worker_tries_again(name: str) -> None:
    faults = [KeyError("once")]

    @task(name=name)
    def flaky(number: int) -> int:
        if faults:
            raise faults.pop()
        return number + 1

    with pytest.raises(KeyError):
        flaky.run(name, 1)
    assert Client().get_task(name)["error"] == "KeyError: 'once'"
    with serve(flaky):
        assert flaky.result(name, wait=WAIT) == 2


def test_a_permanent_error_faults_its_task_and_frees_its_key(name: str) -> None:
    @task(name=name, concurrency_key=lambda _: name)
    def answer(message: str) -> str:
        if message == "late":
            raise PermanentError("The thread has moved on.")
        return message

    with pytest.raises(PermanentError):
        answer.run(name, "late")
    with pytest.raises(signalbox.TaskFailed, match=r"faulted.*permanently.*moved on"):
        answer.result(name)
    with serve(answer):
        assert answer.run(f"{name}-2", "next", wait=WAIT) == "next"


def test_a_rejection_that_is_not_caught_faults_its_task_at_once(name: str, admin: Client) -> None:
    @action(approvers=["role:admin"])
    def pay() -> None:
        raise AssertionError

    @task(name=name)
    def settle(_: None) -> None:
        pay()

    decide(admin, leave(lambda: settle.run(name, None, wait=1)), decision="reject", reason="It is a fraud.")
    with serve(settle), pytest.raises(signalbox.TaskFailed, match=r"faulted.*permanently.*was rejected.*It is a fraud"):
        settle.result(name, wait=WAIT)


def test_another_attempt_would_only_get_a_clean_failure_again(name: str, admin: Client) -> None:
    charged = []

    @action(clean_failures=[PermissionError])
    def charge() -> None:
        charged.append(1)
        raise PermissionError("No funds.")

    @task(name=name)
    def settle(_: None) -> None:
        charge()

    with pytest.raises(signalbox.ActionFailed):
        settle.run(name, None)
    with pytest.raises(signalbox.TaskFailed, match=r"permanently.*No funds") as failed:
        settle.result(name)
    admin.request("POST", f"/v1/runs/{failed.value.run}/retry", {})
    with serve(settle), pytest.raises(signalbox.TaskFailed, match="No funds"):
        settle.result(name, wait=WAIT)
    assert charged == [1]


@pytest.mark.parametrize("policy", ["queue", "skip", "replace"])
def test_a_second_message_does_not_overtake_the_first(name: str, admin: Client, policy: Any) -> None:
    answered = []

    @action(approvers=["role:admin"])
    def pay() -> None:
        pass

    @task(name=name, concurrency_key=lambda message: name + message[0], concurrency_policy=policy)
    def answer(message: str) -> str:
        if message == "a1":
            pay()
        answered.append(message)
        return message

    first = leave(lambda: answer.run(f"{name}-1", "a1", wait=1))
    assert answer.run(f"{name}-other", "b1") == "b1"
    answer.start(f"{name}-2", "a2")
    if policy == "queue":
        with pytest.raises(Waiting) as second:
            answer.run(f"{name}-2", "a2", wait=0)
        assert (second.value.status, [it["id"] for it in second.value.waiting_for]) == ("queued", [first.run])
    else:
        with pytest.raises(signalbox.TaskFailed) as lost:
            answer.result(f"{name}-2" if policy == "skip" else f"{name}-1", wait=WAIT)
        assert (lost.value.status, lost.value.code) == ("cancelled", "key_in_use")
    with serve(answer):
        if policy != "replace":
            decide(admin, first)
        answer.result(f"{name}-1" if policy == "skip" else f"{name}-2", wait=WAIT)
    assert answered == {"queue": ["b1", "a1", "a2"], "skip": ["b1", "a1"], "replace": ["b1", "a2"]}[policy]


def test_a_cancelled_task_makes_no_further_call(name: str, admin: Client) -> None:
    paid = []

    @action
    def pay() -> None:
        paid.append(1)

    @task(name=name)
    def settle(_: None) -> None:
        current = signalbox.current_job()
        assert current
        admin.cancel_run(current.run)
        pay()

    with pytest.raises(signalbox.TaskFailed, match="cancelled"):
        settle.run(name, None)
    assert paid == []


@pytest.mark.long
def test_a_worker_keeps_its_leases_and_its_limit(name: str) -> None:
    running, released = [], threading.Event()

    @task(name=name, lease=3)
    def slow(number: int) -> int:
        running.append(number)
        released.wait(TIMEOUT)
        return number

    with serve(slow, concurrency=2):
        for number in range(3):
            slow.start(f"{name}-{number}", number)
        until(lambda: len(running) == 2)
        with pytest.raises(Waiting) as waiting:
            slow.run(f"{name}-{running[0]}", running[0], wait=5)
        assert (waiting.value.status, len(running)) == ("leased", 2)
        released.set()
        assert [slow.result(f"{name}-{number}", wait=WAIT) for number in range(3)] == [0, 1, 2]
    assert sorted(running) == [0, 1, 2]


@pytest.mark.long
@pytest.mark.parametrize("is_async", [False, True])
def test_a_held_model_request_keeps_no_thread_or_coroutine(name: str, admin: Client, shop: Bank, is_async: bool) -> None:
    shop.orders[name] = Order()
    request = {
        "model": "gpt-4o",
        "messages": [{"role": "user", "content": f"Pay {name}."}],
        "tools": [{"type": "function", "function": {"name": "pay"}}],
    }
    rule = {"id": "ask", "effect": "ask", "localTools": ["pay"], "when": f'arguments.order == "{name}"', "approvers": ["role:admin"]}

    @task(name=name, lease=6)
    def blocking(_: None) -> str:
        return str(signalbox.model_client(OpenAI).chat.completions.create(**request).choices[0].finish_reason)

    @task(name=name, lease=6)
    async def awaiting(_: None) -> str:
        return str((await signalbox.model_client(AsyncOpenAI).chat.completions.create(**request)).choices[0].finish_reason)

    admin.request("PUT", f"/v1/policies/{name}", {"rules": [rule]})
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(signalbox.jobs, "_actions", set())  # Other tests have declared pay as an action.
            begun = time.monotonic()
            waiting = leave(lambda: asyncio.run(awaiting.run(name, None, wait=1)) if is_async else blocking.run(name, None, wait=1))
            assert time.monotonic() - begun < WAIT
            with serve(awaiting if is_async else blocking):
                decide(admin, waiting)
                assert blocking.result(name, wait=WAIT) == "tool_calls"
    finally:
        admin.request("DELETE", f"/v1/policies/{name}")


def signed(body: bytes, secret: str = SECRET, age: int = 0) -> dict[str, str]:
    timestamp = str(int(time.time()) - age)
    digest = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), f"m.{timestamp}.".encode() + body, "sha256")
    return {"webhook-id": "m", "webhook-timestamp": timestamp, "webhook-signature": "v1,b2xk v1," + base64.b64encode(digest).decode()}


def test_the_handler_runs_a_task_only_for_a_fresh_signed_message(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("SIGNALBOX_WEBHOOK_SECRET", raising=False)

    @task(name=name)
    def double(number: int) -> int:
        return 2 * number

    body = json.dumps({"type": "job.ready", "data": {"run": double.start(name, 21)}}).encode()

    def post(headers: dict[str, str], secret: str | None = SECRET, content: bytes = body, client: Client | None = None) -> int:
        http = httpx.AsyncClient(transport=httpx.ASGITransport(signalbox.handler([double], secret, client=client)))
        return asyncio.run(http.post("http://app/", content=content, headers=headers)).status_code

    refused = [post({}), post(signed(body, "b3RoZXI=")), post(signed(body, age=400)), post(signed(body, age=-400)), post(signed(b"{}"))]
    assert refused == [401] * 5
    assert post(signed(body, ""), secret=None) == 500
    assert post(signed(body), client=Client(key="wrong")) == 503
    assert post(signed(b"[]"), content=b"[]") == 400
    assert Client().get_task(name)["status"] == "ready"
    assert post(signed(body)) == 200
    assert double.result(name) == 42
    assert post(signed(body)) == 200


@pytest.fixture
def port() -> Iterator[socket.socket]:
    """A port of this test, which refuses connections until it listens."""
    with socket.socket() as it:
        it.bind(("127.0.0.1", 0))
        yield it


@pytest.mark.long
def test_the_gateways_webhook_continues_a_task(name: str, admin: Client, port: socket.socket) -> None:
    @action(approvers=["role:admin"])
    async def pay() -> str:
        return "paid"

    @task(name=name, channel=name)
    async def settle(_: None) -> str:
        return await pay()

    admin.request("PUT", f"/v1/secrets/{name}", {"value": SECRET})
    config = {"url": f"http://127.0.0.1:{port.getsockname()[1]}/", "secret": name}
    admin.request("PUT", f"/v1/channels/{name}", {"kind": "webhook", "config": config})
    server = uvicorn.Server(uvicorn.Config(signalbox.handler([settle], SECRET), log_level="warning"))
    thread = threading.Thread(target=server.run, args=([port],))
    thread.start()
    try:
        decide(admin, leave(lambda: asyncio.run(settle.run(name, None, wait=1))))
        assert asyncio.run(settle.result(name, wait=WAIT)) == "paid"
    finally:
        server.should_exit = True
        thread.join()
        admin.request("DELETE", f"/v1/channels/{name}")


def test_under_a_replay_a_task_runs_in_that_job(name: str, admin: Client) -> None:
    paid = []

    @action
    def pay() -> str:
        paid.append(1)
        return "paid"

    @task(name=name)
    def settle(_: None) -> str:
        return pay()

    run = settle.start(name, None)
    assert settle.run(name, None) == "paid"
    with signalbox.replay({"run": run}, model="recorded", client=admin) as replay:
        assert settle.run(name + "-again", None) == "paid"
        assert replay.comparison()["verdict"] == "same"
    assert paid == [1]
    with pytest.raises(signalbox.SignalboxError) as missing:
        settle.result(name + "-again")
    assert missing.value.status == 404


def test_the_job_decorator_encloses_an_async_body(name: str) -> None:
    @signalbox.job(name)
    async def work() -> str | None:
        return current.name if (current := signalbox.current_job()) else None

    assert asyncio.run(work()) == name


@pytest.mark.long
def test_a_missing_gateway_or_key_is_named_within_seconds(port: socket.socket, monkeypatch: pytest.MonkeyPatch) -> None:
    url = f"http://127.0.0.1:{port.getsockname()[1]}"
    monkeypatch.setenv("SIGNALBOX_URL", url)
    monkeypatch.delenv("SIGNALBOX_KEY", raising=False)
    echo = task(lambda text: text, name="echo")
    for first_request in (lambda: echo.run("a", ""), signalbox.job("a").__enter__):
        with pytest.raises(KeyError, match=f"{url}. Set SIGNALBOX_KEY"):
            first_request()
    monkeypatch.setenv("SIGNALBOX_KEY", "any")
    begun = time.monotonic()
    with pytest.raises(signalbox.GatewayUnreachable, match=f"{url} does not answer"):
        echo.run("a", "")
    assert time.monotonic() - begun < 7 * TIME_FACTOR


def answer_after(port: socket.socket, failures: int) -> None:
    for _ in range(failures):
        port.accept()[0].close()
    with port.accept()[0] as connection:
        connection.recv(1 << 16)
        connection.sendall(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")


def test_a_job_waits_for_a_late_gateway_with_a_warning_and_a_task_for_one_that_has_answered(
    port: socket.socket, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(signalbox.wire, "_OPENING_SECONDS", 0)
    monkeypatch.setattr(signalbox.wire, "_reached", set())
    client = Client(f"http://127.0.0.1:{port.getsockname()[1]}", "any")
    port.listen()
    port.settimeout(TIMEOUT)
    echo = task(lambda text: text, name="echo", client=client)
    for first_request in (signalbox.job("a", client=client).__enter__, lambda: echo.run("a", "")):
        server = threading.Thread(target=answer_after, args=(port, 2))
        server.start()
        with pytest.raises(signalbox.SignalboxError) as refused:
            first_request()
        server.join()
        assert refused.value.status == 403
    assert caplog.text.count(f"{client.url} does not answer") == 1
