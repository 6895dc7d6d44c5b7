"""Since Python 3.14, an annotation needs no quotes to name a type that does not exist when the decorator runs."""

from dataclasses import dataclass
from decimal import Decimal
from typing import TYPE_CHECKING

import signalbox
from signalbox.action_values import FunctionTypes, task_codecs

if TYPE_CHECKING:
    from sqlite3 import Row


def title(rows: list[Row]) -> dict[str, int]:
    return {"count": len(rows)}


@signalbox.action(show=title)
def archive(rows: list[Row], price: Decimal, parcels: list[Parcel] | None) -> Parcel:
    return Parcel(price)


def weigh(parcel: Parcel) -> Row:
    raise NotImplementedError


@dataclass
class Parcel:
    price: Decimal


def test_an_action_restores_a_later_class_and_keeps_the_json_of_an_unknown_type() -> None:
    types = FunctionTypes(archive, [])
    arguments = types.bind(([], Decimal(1), None), {})
    assert arguments.pass_to(title) == {"count": 0}
    arguments.apply({"rows": [{"id": 1}], "price": "2", "parcels": [{"price": "3"}]})
    assert arguments.bound.args == ([{"id": 1}], Decimal(2), [Parcel(Decimal(3))])
    assert types.result.decode({"price": "4"}) == Parcel(Decimal(4))


def test_a_task_restores_a_later_class_and_keeps_the_json_of_an_unknown_type() -> None:
    given, returned = task_codecs(signalbox.task(weigh).function)
    assert given.decode({"price": "1"}) == Parcel(Decimal(1))
    assert returned.decode({"id": 1}) == {"id": 1}
