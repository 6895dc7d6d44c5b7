"""Writes address-prices.conf: the token prices in genai-prices that the gateway's other lists lack, by the vendor's address."""

import json
import re
from datetime import UTC, date, datetime, time
from decimal import Decimal
from pathlib import Path

import genai_prices
import genai_prices.data
from genai_prices.types import ClauseEquals, ClauseOr, ModelInfo, Provider, StartDateConstraint, TieredPrices

ROOT = Path(__file__).resolve().parents[2]
TARGET = ROOT / "agents/src/main/resources/io/signalbox/agents/model/provider/address-prices.conf"
INDEX = ROOT / "cli/src/main/resources/io/signalbox/cli/litellm/priced-models.txt"
HEADER = """\
# The prices that the other lists lack, in the form of model-prices.conf. Each applies only at its address, and model names
# are in lower case. This file is longer than 600 lines because it is one table. bench/replay/address_prices.py writes it.
#
# Source, read on {day}: genai-prices {version} (MIT licence), https://pypi.org/project/genai-prices/
"""
# OpenRouter reports a cost that depends on the route, two sell subscriptions, Zhipu bills in yuan, and the last is an API of OpenAI.
LEFT_OUT = ("openrouter", "cursor", "github-copilot", "zhipuai", "openai-decisions")
# The addresses that the source gives only as a pattern.
ADDRESSES = {"anthropic": "api.anthropic.com", "google": "generativelanguage.googleapis.com", "minimax": "api.minimax.io"}
LISTS = {"google": "gemini", "x-ai": "xai", "together": "together-ai", "fireworks": "fireworks-ai"}
KEYS = {
    "input_mtok": "input",
    "cache_read_mtok": "cached-input",
    "cache_write_mtok": "cache-write",
    "cache_write_1h_mtok": "cache-write-1h",
    "output_mtok": "output",
}


def address_of(provider: Provider) -> str | None:
    literal = re.fullmatch(r"https://([\w-]+(?:\.[\w-]+)+(?:/[\w-]+)?)", provider.api_pattern.removesuffix("(?:/|$)").replace("\\.", "."))
    return ADDRESSES.get(provider.id) or (literal[1] if literal else None)


def names_of(model: ModelInfo) -> set[str]:
    """Returns exact names only, because a name that merely resembles one may have another price."""
    clauses = model.match.or_ if isinstance(model.match, ClauseOr) else [model.match]
    names = {it.equals.lower() for it in clauses if isinstance(it, ClauseEquals)}
    return names | ({model.id.lower()} if model.is_match(model.id.lower()) else set())


def rate_above(rate: Decimal | TieredPrices, tokens: int) -> Decimal:
    return [rate.base, *(it.price for it in rate.tiers if it.start <= tokens)][-1] if isinstance(rate, TieredPrices) else rate


def fields_of(model: ModelInfo, now: datetime) -> str | None:
    """Returns nothing for a price that is zero, depends on the hour, or has a charge other than for text tokens."""
    if isinstance(model.prices, list) and any(it.constraint and not isinstance(it.constraint, StartDateConstraint) for it in model.prices):
        return None
    rates = {key: rate for key, rate in vars(model.get_prices(now)).items() if rate is not None and not key.startswith("_")}
    if not rates.keys() <= KEYS.keys() or not all(rate_above(rates.get(key, Decimal(0)), 0) > 0 for key in ("input_mtok", "output_mtok")):
        return None

    def fields(tokens: int) -> str:
        return ", ".join(f"{name} = {rate_above(rates[key], tokens).normalize():f}" for key, name in KEYS.items() if key in rates)

    starts = sorted({it.start for rate in rates.values() if isinstance(rate, TieredPrices) for it in rate.tiers})
    tiers = ", ".join(f"{{ above = {start}, {fields(start)} }}" for start in starts)
    return f"{fields(0)}, tiers = [{tiers}]" if tiers else fields(0)


def later_days(model: ModelInfo, now: datetime) -> list[date]:
    constraints = [it.constraint for it in model.prices] if isinstance(model.prices, list) else []
    return sorted(it.start_date for it in constraints if isinstance(it, StartDateConstraint) and it.start_date > now.date())


def entry_of(model: ModelInfo, now: datetime) -> str | None:
    """Keeps the prices that the source announces for later days."""
    current = fields_of(model, now)
    later = {day: fields_of(model, datetime.combine(day, time(), UTC)) for day in later_days(model, now)}
    if current is None or None in later.values():
        return None
    changes = ", ".join(f'{{ from = "{day}", {it} }}' for day, it in later.items())
    return f"{{ {current}, changes = [{changes}] }}" if changes else f"{{ {current} }}"


def main() -> None:
    now = datetime.now(UTC)
    listed = {name: set(models) for name, *models in map(str.split, INDEX.read_text().lower().splitlines())}
    text = HEADER.format(day=now.date(), version=genai_prices.__version__)
    for provider in genai_prices.data.providers:
        address = address_of(provider)
        for model in provider.models:
            for day in later_days(model, now):
                print(f"{provider.id}/{model.id} changes on {day}. If another list has it, add that change there.")
        if address is None or provider.id in LEFT_OUT:
            continue
        known = listed.get(LISTS.get(provider.id, provider.id), set())
        # Google's list also has the models that only Vertex AI serves.
        models = [it for it in provider.models if provider.id != "google" or it.id.startswith("gemini-")]
        entries = {name: entry for it in reversed(models) if (entry := entry_of(it, now)) for name in names_of(it) - known}
        if entries:
            text += f'\n"{address}" {{\n' + "".join(f"  {json.dumps(name)} {entry}\n" for name, entry in sorted(entries.items())) + "}\n"
    TARGET.write_text(text)


if __name__ == "__main__":
    main()
