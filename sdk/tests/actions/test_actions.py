"""The decorator, the current job and the async client, against a gateway."""

import asyncio
import sys
import threading
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Any, cast

import pytest
import signalbox
from anthropic import Anthropic
from commands import TIME_FACTOR, TIMEOUT
from gateway import Gateway
from openai import AsyncOpenAI
from signalbox import Client, Job, action, job

from .bank import Bank, Order
from .harness import COMMENT, PROGRAMS, Program, Trial, until


@dataclass
class Receipt:
    amount: Decimal
    day: date | None


class Crash(BaseException):
    """Leaves a job open."""


@pytest.fixture
def name(gateway: Gateway, monkeypatch: pytest.MonkeyPatch) -> str:
    monkeypatch.setenv("SIGNALBOX_URL", gateway.url)
    monkeypatch.setenv("SIGNALBOX_KEY", gateway.key)
    return "action-" + uuid.uuid4().hex[:8]


@pytest.fixture
def pool(name: str, admin: Client) -> Iterator[ThreadPoolExecutor]:
    with ThreadPoolExecutor() as it:
        yield it
        with suppress(signalbox.SignalboxError):  # A failed test must not leave a thread waiting.
            admin.cancel_run(name + ".job")


@contextmanager
def crashing(name: str) -> Iterator[None]:
    with suppress(Crash), job(name):
        yield
        raise Crash


def decide(admin: Client, approval: str, decision: Any) -> None:
    admin.decide_approval(approval, decision)


def question(admin: Client, name: str, kind: str = "approval") -> Any:
    return until(lambda: next((it for it in admin.get_run(name + ".job")["waitingFor"] if it["kind"] == kind), None))


def test_an_agent_that_is_killed_inside_its_function_pays_once(gateway: Gateway, shop: Bank) -> None:
    trial = Trial(Program([sys.executable, PROGRAMS / "pay_plain.py"]), gateway, shop, Order("after-effect"), lease=2 * TIME_FACTOR)
    try:
        trial.kill_and_recover()
    finally:
        trial.kill()


def test_equal_calls_are_all_made_and_neither_a_restart_nor_a_replay_repeats_them(name: str, shop: Bank) -> None:
    states, wanted = [], ["locked", "open", "locked"]

    @action
    def turn(state: str) -> str:
        states.append(state)
        return signalbox.idempotency_key()

    with crashing(name):
        keys = list(map(turn, wanted))
    with job(name):
        assert list(map(turn, wanted)) == keys
    with signalbox.replay(name):
        assert list(map(turn, wanted)) == keys
        with pytest.raises(signalbox.ActionDenied):
            turn("ajar")
    with pytest.raises(signalbox.JobEnded), job(name):
        turn("open")
    with pytest.raises(signalbox.OutsideJob):
        turn("open")
    assert (states, len(set(keys))) == (wanted, 3)
    with job(name + "-tool") as it:
        it.call("shop.note", {"order": name})
        asyncio.run(it.acall("shop.note", {"order": name}))
    assert shop.done(name) == {"note": 2}


def test_types_survive_an_edit_and_a_restart(name: str, admin: Client, pool: ThreadPoolExecutor) -> None:
    paid = []

    class Till:
        number = 7

        @action(approvers=["role:admin"], show=lambda self: {"till": self.number})
        def pay_out(self, amount: Decimal, day: date | None = None) -> Receipt:
            paid.append(Receipt(amount, day))
            return paid[-1]

    with crashing(name):
        assert isinstance(pool.submit(Till().pay_out, Decimal(40)).exception(TIMEOUT), signalbox.OutsideJob)
        call = pool.submit(signalbox.bind(Till().pay_out), Decimal(40))
        approval = question(admin, name)["id"]
        asked = {"amount": "40", "day": None, "till": 7}
        assert admin.get_approval(approval)["arguments"] == asked
        for wrong in ({"till": 8}, {"day": 3}):
            with pytest.raises(signalbox.SignalboxError):
                decide(admin, approval, {"decision": "approve", "arguments": {**asked, **wrong}})
        decide(admin, approval, {"decision": "approve", "arguments": {**asked, "amount": "30.10", "day": "2030-01-02"}})
        assert [call.result(TIMEOUT)] == paid
    with job(name):
        assert [Till().pay_out(Decimal(40))] == paid == [Receipt(Decimal("30.10"), date(2030, 1, 2))]


def test_a_change_during_the_wait_never_reaches_the_function(name: str, admin: Client, pool: ThreadPoolExecutor) -> None:
    cart, guest, orders = ["tea"], {"room": 1}, []

    @action(approvers=["role:admin"], omit=["context"], show=lambda context: context)
    def order(context: dict[str, int], items: list[str]) -> None:
        orders.append((context["room"], list(items)))

    with job(name):
        for room in (1, 2):
            call = pool.submit(signalbox.bind(order), guest, cart)
            approval = question(admin, name)["id"]
            cart.append("caviar")
            guest["room"] = room
            decide(admin, approval, {"decision": "approve"})
            assert isinstance(call.exception(TIMEOUT), signalbox.ActionFailed) == (room == 2)
    assert orders == [(1, ["tea"])]


def test_a_result_that_contradicts_its_annotation_survives_a_restart(name: str) -> None:
    results: list[Any] = [{"id": 7}]

    @action
    def file_ticket() -> str:
        return cast(str, results.pop())

    with crashing(name):
        first = file_ticket()
    with job(name):
        assert file_ticket() == first


def test_a_repeated_identity_asks_and_a_rejection_is_typed(name: str, admin: Client, pool: ThreadPoolExecutor) -> None:
    shipped = []

    @action(identity=["/order"])
    def ship(order: str) -> None:
        shipped.append(order)

    with job(name + "-earlier"):
        ship(name)
    with job(name):
        call = pool.submit(signalbox.bind(ship), name)
        decide(admin, question(admin, name)["id"], {"decision": "reject", "reason": COMMENT})
        error = call.exception(TIMEOUT)
    assert isinstance(error, signalbox.ActionRejected)
    assert COMMENT in error.detail and COMMENT not in str(error)
    assert shipped == [name]


@pytest.mark.parametrize("fault", ["exception", "result"])
def test_only_a_declared_exception_is_a_clean_failure(name: str, admin: Client, pool: ThreadPoolExecutor, fault: str) -> None:
    results: dict[str, Any] = {"result": threading.Lock()}

    @action(clean_failures=[PermissionError])
    def charge(card: str) -> list[Any]:
        if card == "blocked":
            raise PermissionError("The card is blocked.")
        return [results[card]]

    with job(name):
        with pytest.raises(signalbox.ActionFailed, match="The card is blocked"):
            charge("blocked")
        call = pool.submit(signalbox.bind(charge), fault)
        wait = question(admin, name, "outcome")
        why = until(lambda: next(iter(admin.request("GET", f"/v1/runs/{name}.job/diagnosis")["causes"]), None))["why"]
        assert "it is unknown whether" in why
        assert ("The function returned" in why) == (fault == "result")
        admin.resolve_call(name + ".job", {"task": wait["task"], "outcome": "succeeded", "reason": "Charged."})
        assert isinstance(call.exception(TIMEOUT), signalbox.ResultUnavailable)


def test_only_a_function_with_a_result_needs_one_in_its_resolution(
    name: str, admin: Client, pool: ThreadPoolExecutor, caplog: pytest.LogCaptureFixture
) -> None:
    @action
    def mail() -> None:
        raise TimeoutError

    @action
    def ship() -> str:
        raise TimeoutError

    def resolve(**result: str) -> str:
        wait = question(admin, name, "outcome")
        advice = until(lambda: next((it for it in caplog.messages if f"--call {wait['id']} " in it), None))
        resolution: Any = {"task": wait["task"], "outcome": "succeeded", "reason": "Done.", **result}
        admin.resolve_call(name + ".job", resolution)
        return advice

    with job(name):
        call = pool.submit(signalbox.bind(mail))
        assert "--result" not in resolve()
        assert call.result(TIMEOUT) is None
        shipment = pool.submit(signalbox.bind(ship))
        assert "succeeded --result JSON" in resolve(result="label")
        assert shipment.result(TIMEOUT) == "label"


def test_an_idempotent_function_runs_again_but_the_action_inside_it_does_not(name: str) -> None:
    keys: list[str] = []
    mails = []

    @action
    def mail() -> None:
        mails.append("sent")

    @action(idempotent=True, key=lambda room: room)
    def book(room: str) -> str:
        mail()
        keys.append(signalbox.idempotency_key())
        return keys[1]  # The first attempt fails here.

    with job(name):
        assert [book("12"), book("12")] == keys
    assert mails == ["sent"]


def test_a_retry_of_a_cancelled_function_does_not_run_it_again(name: str, admin: Client) -> None:
    entered: asyncio.Queue[None] = asyncio.Queue()

    @action
    async def wire() -> str:
        entered.put_nowait(None)
        return await asyncio.Future[str]()

    async def work() -> str:
        async with asyncio.timeout(TIMEOUT), job(name):
            first = asyncio.create_task(wire())
            await entered.get()
            first.cancel()
            await asyncio.wait([first])
            second = asyncio.create_task(wire())
            wait = await asyncio.to_thread(question, admin, name, "outcome")
            admin.resolve_call(name + ".job", {"task": wait["task"], "outcome": "succeeded", "result": "wired", "reason": "It arrived."})
            return await second

    assert asyncio.run(work()) == "wired"
    assert entered.empty()


def test_a_block_that_abandons_a_running_function_leaves_its_job_open(name: str, admin: Client) -> None:
    @action
    def transfer() -> None:
        raise Crash

    with job(name), suppress(Crash):
        transfer()
    assert admin.get_run(name + ".job")["status"] != "completed"
    admin.cancel_run(name + ".job")


def test_a_step_that_resumes_in_a_new_block_repeats_nothing(name: str, caplog: pytest.LogCaptureFixture) -> None:
    sent = []

    @action
    def send(number: int) -> None:
        sent.append(number)

    for reached in (1, 2):
        with job(name) as it:
            for number in range(reached):
                send(number)
            it.keep_open()
    with job(name):
        send(0)
        assert sent == [0, 1] and "ran again" not in caplog.text
        for number in (1, 2, 2):
            send(number)
    assert sent == [0, 1, 2, 2] and "ran again" in caplog.text


def test_only_a_job_that_is_kept_open_completes_by_idling(name: str, admin: Client) -> None:
    async def pause() -> Job:
        async with job(f"{name}-async", idle=2) as it:
            it.keep_open()
        return it

    with job(f"{name}-kept", idle=2, task="Pause.") as kept:
        kept.keep_open()
    with pytest.raises(KeyError), job(name, idle=2) as dead:
        raise KeyError
    for paused in (kept, asyncio.run(pause())):
        assert list(admin.events(paused.run))[-1]["type"] == "workflow.completed"
    assert any(it["type"] == "workflow.suspended" for it in admin.events(dead.run))


def test_a_shared_model_client_follows_each_tasks_job(name: str, admin: Client) -> None:
    shared = signalbox.model_client(AsyncOpenAI)
    all_open = asyncio.Barrier(2)

    async def work(calls: int) -> None:
        async with job(f"{name}-{calls}"):
            await all_open.wait()
            for _ in range(calls):
                await shared.chat.completions.create(model="gpt-4o", messages=[{"role": "user", "content": "Hello"}])

    async def both() -> None:
        async with asyncio.timeout(TIMEOUT), shared:
            await asyncio.gather(work(1), work(2))
            await shared.chat.completions.create(model="gpt-4o", messages=[{"role": "user", "content": "This is in no job."}])

    asyncio.run(both())
    with signalbox.model_client(Anthropic) as other, job(f"{name}-other"):
        other.messages.create(model="openai/m", max_tokens=9, messages=[{"role": "user", "content": "Hello"}])
    histories = [admin.history(f"{name}-{it}.job")["items"] for it in (1, 2, "other")]
    assert [sum(it["type"] == "model.called" for it in history) for history in histories] == [1, 2, 1]


@pytest.mark.long
def test_a_function_that_blocks_its_event_loop_keeps_its_lease(name: str, admin: Client) -> None:
    @action(lease=3 * TIME_FACTOR)
    async def slow() -> list[str]:
        threading.Event().wait(8 * TIME_FACTOR)
        return [it["kind"] for it in admin.get_run(name + ".job")["waitingFor"]]

    with job(name):
        assert "outcome" not in asyncio.run(slow())


@pytest.mark.parametrize("count", [3, pytest.param(1000, marks=pytest.mark.long)])
def test_waiting_approvals_need_no_threads(name: str, gateway: Gateway, count: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SIGNALBOX_URL", f"http://127.0.0.1:{gateway.port}")  # The tests' load balancer has threads in this process.
    granted = []

    @action(approvers=["role:admin"])
    async def grant(number: int) -> int:
        granted.append(number)
        return number

    async def work(number: int) -> int:
        async with job(f"{name}-{number}"):
            return await grant(number)

    async def approval(admin: signalbox.AsyncClient, number: int) -> str:
        while not (found := (await admin.list_approvals(run=f"{name}-{number}.job"))["items"]):
            await asyncio.sleep(0.2)
        return str(found[0]["id"])

    async def all_work() -> list[int]:
        threads = set(threading.enumerate())
        async with asyncio.timeout(TIMEOUT), signalbox.AsyncClient(key=gateway.admin) as admin, asyncio.TaskGroup() as group:
            tasks = [group.create_task(work(it)) for it in range(count)]
            approvals = [await approval(admin, it) for it in range(count)]
            assert set(threading.enumerate()) <= threads and not granted
            for it in approvals:
                await admin.request("POST", f"/v1/approvals/{it}/decisions", {"decision": "approve"})
        return [it.result() for it in tasks]

    assert asyncio.run(all_work()) == sorted(granted) == list(range(count))
