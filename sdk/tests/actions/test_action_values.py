"""The decorator's checks and conversions, which need no gateway."""

import pickle
import threading
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from functools import wraps
from typing import Annotated, Any
from uuid import UUID

import pytest
import signalbox
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import ToolException
from pydantic import AfterValidator, BaseModel, Field, HttpUrl, SecretStr
from signalbox.action_errors import tool_error
from signalbox.action_values import Arguments, Codec, FunctionTypes


class Account(BaseModel):
    owner: str = Field(alias="Owner")
    pin: SecretStr | None = None


@dataclass
class Parcel:
    labels: set[str]
    due: date


def send(self: object, account: Account, parcel: "Parcel", config: RunnableConfig, *days: date, cost: int = 1, **fees: Decimal) -> None: ...  # noqa: UP037


@pytest.mark.parametrize("value", [Account(Owner="a"), Parcel({"b", "a"}, date.min), Decimal("1.10"), b"\xff", (1, "a"), None])
def test_a_typed_value_is_restored(value: object) -> None:
    codec = Codec(type(value))
    assert codec.decode(codec.encode(value)) == value


@pytest.mark.parametrize("value", [float("nan"), threading.Lock(), iter([1]), "\ud800"], ids=["nan", "lock", "iterator", "surrogate"])
def test_a_value_without_json_is_refused(value: object) -> None:
    with pytest.raises(ValueError):
        Codec(Any).encode(value)


def test_an_edit_is_typed_and_leaves_other_arguments_alone() -> None:
    account, parcel = Account(Owner="a", pin=SecretStr("1234")), Parcel(set("fedcba"), date.min)
    arguments = FunctionTypes(send, []).bind((object(), account, parcel, {}, date.min), {"toll": Decimal(2)})
    assert list(arguments.recorded) == ["account", "parcel", "days", "cost", "toll"]
    assert arguments.recorded["parcel"]["labels"] == list("abcdef")
    assert "1234" not in str(arguments.recorded)
    arguments.apply({**arguments.recorded, "days": ["9999-12-31"], "toll": "2.50"})
    assert arguments.bound.args[1] is account and arguments.bound.args[4] == date.max
    assert arguments.bound.kwargs == {"cost": 1, "toll": Decimal("2.50")}
    for edit in ({"account": {"Owner": "b", "pin": "**********"}}, {"cost": "much"}, {"config": "added"}):
        with pytest.raises(ValueError):
            arguments.apply({**arguments.recorded, **edit})
    with pytest.raises(TypeError, match="would hide"):
        arguments.show({"cost": 0})


Capped = Annotated[Decimal, AfterValidator(lambda it: min(it, Decimal(50)))]


class Transfer(BaseModel):
    amount: Capped = Decimal(10)
    parts: list[Capped] = []
    limits: frozenset[Capped] = frozenset()
    rate: float = 1.5
    due: datetime = datetime(2030, 1, 1, tzinfo=UTC)
    within: timedelta = timedelta(0)
    id: UUID | None = None
    page: HttpUrl | None = None
    payee: Account | None = None
    parcel: Parcel | None = None


def edit_transfer(edit: dict[str, Any]) -> Arguments:
    def pay(transfer: Transfer) -> None: ...

    arguments = FunctionTypes(pay, []).bind((Transfer(),), {})
    arguments.apply({"transfer": edit})
    return arguments


@pytest.mark.parametrize(
    "edit",
    [
        {"amount": 30.1, "rate": 80},
        {"parts": [1, "2.0"], "limits": [3, "2", 3]},
        {"due": "2030-01-02 10:00+00:00", "within": "PT90M"},
        {"id": "A" * 32, "page": "https://example.com"},
        {"payee": {"Owner": "a", "pin": "1234"}, "parcel": {"labels": ["b", "a"], "due": "2030-01-02"}},
    ],
)
def test_an_edit_may_omit_defaults_and_spell_its_values_in_another_way(edit: dict[str, Any]) -> None:
    assert edit_transfer(edit).bound.args == (Transfer.model_validate(edit),)


@pytest.mark.parametrize("edit", [{"amount": 80}, {"amount": "80"}, {"parts": [1, 80]}, {"limits": [1, 80]}, {"amuont": 5}])
def test_an_edit_that_its_type_changes_or_drops_is_refused(edit: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="changes the approved value"):
        edit_transfer(edit)


def test_a_parameter_without_json_must_be_omitted() -> None:
    def store(worker: threading.Thread) -> None: ...

    with pytest.raises(TypeError, match=r'omit=\["worker"]'):
        FunctionTypes(store, [])
    assert FunctionTypes(store, ["worker"]).bind((threading.current_thread(),), {}).recorded == {}


@pytest.mark.parametrize(
    "options",
    [
        {"aprovers": ["role:admin"]},
        {"approvers": "role:admin"},
        {"omit": ["acount"]},
        {"key": lambda day: day},
        {"name": "a b"},
        {"name": "_run"},
    ],
)
def test_a_slip_in_the_options_is_refused(options: dict[str, Any]) -> None:
    with pytest.raises(TypeError):
        signalbox.action(send, **options)


def test_an_async_function_behind_a_plain_decorator_is_refused() -> None:
    async def pay() -> None: ...

    with pytest.raises(TypeError, match="is async"):
        signalbox.action(wraps(pay)(lambda: pay()))


def test_an_error_is_the_frameworks_too_and_can_cross_a_task_queue() -> None:
    error = pickle.loads(pickle.dumps(tool_error(signalbox.ActionRejected, "Rejected.", "By the administrator.")))
    assert isinstance(error, signalbox.ActionRejected) and isinstance(error, ToolException)
    assert (str(error), error.detail) == ("Rejected.", "By the administrator.")
