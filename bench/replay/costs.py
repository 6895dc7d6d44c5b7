"""Compares the gateway's cost of each recorded response with those of two independent calculators, genai-prices and LiteLLM."""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from urllib.parse import urlsplit

import answers
import cassettes
import genai_prices
import genai_prices.data
from cassettes import Recording
from wire import Json, at, events, is_stream, items

os.environ["LITELLM_LOCAL_MODEL_COST_MAP"] = "True"
import litellm  # It would download its price list without the setting above.

litellm.suppress_debug_info = True

LAUNCHER = Path(__file__).resolve().parents[2] / "signalbox"
MIN_SHARE_RIGHT = 0.99
MAX_SHARE_MARKED = 0.03
# A server on the recorder's own machine has no bill.
LOCAL = re.compile(r"[^.]*|[\d.]+")
# The first pattern that matches a host gives the provider's settings.
KINDS = (
    (r"bedrock-\w+\.([\w-]+)\..*", lambda it: {"kind": "bedrock", "region": it[1]}),
    (r"(?:([\w-]+)-)?aiplatform\..*", lambda it: {"kind": "vertex", "project": "recorded", "location": it[1] or "global"}),
    (r"generativelanguage\..*", lambda _: {"kind": "gemini"}),
    (r"api\.(anthropic|mistral)\.\w+", lambda it: {"kind": it[1]}),
    (r".*\.azure\.com", lambda it: {"kind": "azure", "base-url": f"https://{it[0]}"}),
    (r".*", lambda it: {"kind": "openai", "base-url": f"https://{it[0]}/v1"}),
)
# The calculator's provider and flavour that read the usage of each API.
READERS = {
    "chat": ("openai", "chat"),
    "responses": ("openai", "responses"),
    "anthropic": ("anthropic", "default"),
    "gemini": ("google", "default"),
    "bedrock": ("aws", "default"),
}

# LiteLLM's provider for each host.
LITELLM = {
    "generativelanguage": "gemini",
    "aiplatform": "vertex_ai",
    "bedrock-mantle": "bedrock_mantle",
    "bedrock": "bedrock",
    "services.ai.azure": "azure_ai",
    "azure": "azure",
}

AGREES = "agrees with genai-prices within 1 %"
SECOND = "agrees only with LiteLLM within 1 %"
REPORTED = "equals the cost that the provider reported"
MARKED = "marked as estimated"
UNKNOWN = "not marked, and both calculators lack the model"
DIFFERS = "differs"


def address_of(it: Recording) -> str:
    """Fills in the placeholders that a recorder wrote for a region or an account."""
    return re.sub(r"<\w+>", lambda found: "us-west-2" if "aws" in found[0].lower() else "global", it.address)


def host(it: Recording) -> str:
    return urlsplit(address_of(it)).hostname or ""


def service(it: Recording) -> str:
    """Returns the host. Hugging Face's router has a path for each vendor behind it, which belongs to a provider's base URL."""
    return "/".join([host(it), *urlsplit(it.address).path.split("/")[1:2]]) if host(it) == "router.huggingface.co" else host(it)


def model(it: Recording) -> str:
    in_path = re.search(r"/model/(.+)/converse", it.address)
    return in_path[1] if in_path else it.model


def whole(it: Recording) -> Json:
    """Returns the fields of a response that state its usage. In a stream, later events replace earlier ones."""
    body: Json = {}
    for _, event in events(it.response):
        if isinstance(event, dict):
            part = next(
                (event[name] for name in ("response", "message", "x_groq") if isinstance(event.get(name), dict) and is_stream(it.response)),
                event,
            )
            for name, value in {**event, **part}.items():
                if name == "usage" and isinstance(value, dict):
                    body[name] = {**body.get(name, {}), **{key: count for key, count in value.items() if count is not None}}
                elif value and not (name == "candidates" and at(body, name, 0, "groundingMetadata", "webSearchQueries")):
                    body[name] = value
    return body


def gateway_costs(recordings: list[Recording]) -> list[Json]:
    names = {it: f"p{index}" for index, it in enumerate(sorted({service(it) for it in recordings}))}
    providers = {
        name: {"api-key": "unused"} | next(make(found) for pattern, make in KINDS if (found := re.fullmatch(pattern, address)))
        for address, name in names.items()
    }
    calls = [
        {
            "model": f"{names[service(it)]}/{model(it)}",
            "api": it.api,
            "request": {name: value for name, value in it.request.items() if name not in ("messages", "input", "contents")},
            "streams": is_stream(it.response),
            "events": events(it.response),
        }
        for it in recordings
    ]
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump({"settings": {"providers": providers}, "calls": calls}, file)
        file.flush()
        output = subprocess.run([LAUNCHER, "bench", "costs", "--calls", file.name], stdout=subprocess.PIPE, text=True, check=True).stdout
    return [json.loads(it) for it in output.splitlines() if it.startswith("{")]


def reported(body: Json) -> float | None:
    usage = body.get("usage", {})
    if "cost_in_usd_ticks" in usage:
        return float(usage["cost_in_usd_ticks"]) / 1e10
    cost = usage.get("cost")
    if isinstance(cost, dict):
        return float(cost["total_cost"])
    upstream = usage["cost_details"]["upstream_inference_cost"] if usage.get("is_byok") else 0
    return None if cost is None else float(cost + upstream)


def read_usage(api: str, response: Json) -> genai_prices.Usage:
    provider, flavour = READERS[api]
    reader = next(each for each in genai_prices.data.providers if each.id == provider)
    return reader.extract_usage({"model": "", "modelVersion": "", **response}, api_flavor=flavour)[1]


def searches(it: Recording, body: Json) -> int:
    """Counts the searches that are not in the usage. Google bills a prompt instead before Gemini 3."""
    queries = len([query for query in items(body, "candidates", 0, "groundingMetadata", "webSearchQueries") if query])
    calls = sum(at(item, "action", "type") in ("search", None) for item in tool_calls(body, "web_search_call"))
    return calls + (queries if "gemini-3" in model(it) else min(queries, 1)) + ("-search-" in model(it))


def tool_calls(body: Json, kind: str) -> list[Json]:
    return [item for item in items(body, "output") if at(item, "type") == kind]


def calculated_by_litellm(it: Recording, body: Json) -> float | None:
    """Returns LiteLLM's cost of the tokens that answers.py reads, with the fees in its list."""
    provider = next((name for part, name in LITELLM.items() if part in host(it)), host(it).split(".")[-2])
    tier = body.get("service_tier") or (at(body, "usageMetadata", "trafficType") or "").removeprefix("ON_DEMAND").strip("_").lower()
    tokens = answers.read(it.api, it.response).usage
    if tokens is None:
        return None
    audio = sum(each.get("tokenCount", 0) for each in items(body, "usageMetadata", "promptTokensDetails") if each["modality"] == "AUDIO")
    usage = litellm.Usage(
        prompt_tokens=tokens.input,
        completion_tokens=tokens.output,
        prompt_tokens_details={"cached_tokens": tokens.cached, "audio_tokens": audio},
        cache_creation_input_tokens=tokens.written,
        inference_geo=at(body, "usage", "inference_geo"),
    )
    name = f"{provider}/{model(it)}"
    try:
        cost = sum(litellm.cost_per_token(name, custom_llm_provider=provider, usage_object=usage, service_tier=tier or None))
        if count := searches(it, body):
            cost += count * litellm.get_model_info(name)["search_context_cost_per_query"]["search_context_size_medium"]
        for image in tool_calls(body, "image_generation_call"):
            cost += litellm.model_cost[f"{image['quality']}/{image['size'].replace('x', '-x-')}/gpt-image-1"]["input_cost_per_image"]
        return cost
    except Exception:  # LiteLLM raises this plain type for a model that it lacks.
        return None


def calculated(it: Recording, body: Json) -> float | None:
    """Returns the calculator's cost. It is given the searches and the further turns that it does not read itself."""

    def price(response: Json, name: str, **counts: int) -> float:
        usage = read_usage(it.api, response)
        if any(counts.values()):
            usage += genai_prices.Usage(**{kind: count for kind, count in counts.items() if count})
        context = {
            "service_tier": body.get("service_tier"),
            "speed": at(body, "usage", "speed"),
            "inference_geo": at(body, "usage", "inference_geo"),
        }
        found = genai_prices.calc_price(
            usage, name, provider_api_url=address_of(it), price_context={key: value for key, value in context.items() if value}
        )
        return float(found.total_price)

    turns = [turn for turn in items(body, "usage", "iterations") if turn["type"] in ("compaction", "advisor_message")]
    try:
        own = price(body, model(it), web_searches=searches(it, body), storage_searches=len(tool_calls(body, "file_search_call")))
        return own + sum(price({"usage": turn}, turn.get("model") or model(it)) for turn in turns)
    except LookupError, ValueError:
        return None


def is_close(micros: int, dollars: float | None) -> bool:
    """The gateway rounds to a millionth of a dollar."""
    return dollars is not None and abs(micros - dollars * 1e6) <= max(dollars * 1e4, 0.501)


def compare(recordings: list[Recording]) -> int:
    billed = [(it, whole(it)) for it in recordings if not LOCAL.fullmatch(host(it))]
    billed = [(it, body) for it, body in billed if body.get("usage") or at(body, "usageMetadata", "promptTokenCount")]
    verdicts: Counter[str] = Counter()
    causes: dict[tuple[str, str, str], list[str]] = {}
    for (it, body), ours in zip(billed, gateway_costs([it for it, _ in billed]), strict=True):
        micros, theirs = ours.get("costMicros") or 0, calculated(it, body)
        if ours["estimated"]:
            verdict = MARKED
        elif is_close(micros, theirs):
            verdict = AGREES
        elif is_close(micros, reported(body)):
            verdict = REPORTED
        elif is_close(micros, second := calculated_by_litellm(it, body)):
            verdict = SECOND
        else:
            theirs = theirs or second
            verdict = UNKNOWN if theirs is None else DIFFERS
        verdicts[verdict] += 1
        if verdict not in (AGREES, SECOND, REPORTED):
            details = ", ".join(each["name"] for each in items(ours, "tokens", "details") if each.get("unpriced") or verdict != MARKED)
            causes.setdefault((verdict, host(it), model(it)), []).append(
                f"{micros} for {theirs and round(theirs * 1e6)} millionths ({details})"
            )
    for (verdict, address, name), found in sorted(causes.items()):
        print(f"{verdict}: {len(found)} of {address} {name}, such as {found[0]}")
    for verdict, count in verdicts.most_common():
        print(f"{count:6} {count / len(billed):6.1%} {verdict}")
    print(f"{len(billed):6} responses with usage from hosted providers")
    right = verdicts[AGREES] + verdicts[SECOND] + verdicts[REPORTED] + verdicts[MARKED]
    return 0 if right >= MIN_SHARE_RIGHT * len(billed) and verdicts[MARKED] <= MAX_SHARE_MARKED * len(billed) else 1


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folders", nargs="+", type=Path, metavar="CASSETTES")
    sys.exit(compare([it for folder in parser.parse_args().folders for it in cassettes.load(folder, 1)[0]]))
