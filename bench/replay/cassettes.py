"""Reads model calls from the cassettes of vcrpy (Python) and VCR (Ruby)."""

import base64
import gzip
import json
import re
import struct
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote

import yaml
from wire import Json, at, events, items

# The first pattern that matches an address names its provider and the provider's API.
ADDRESSES = (
    (r"api\.mistral\.ai/.*chat/completions$", "mistral", "chat"),
    (r"(openai|azure)\.com/.*chat/completions$", "openai", "chat"),
    (r"/chat/completions$", "compatible", "chat"),
    (r"/responses$", "responses", "responses"),
    (r"/v1/messages$", "anthropic", "anthropic"),
    (r"aiplatform.*:(streamG|g)enerateContent$", "vertex", "gemini"),
    (r":(streamG|g)enerateContent$", "gemini", "gemini"),
    (r"aiplatform.*/anthropic/.*/claude.*:(streamR|r)awPredict$", "vertex-claude", "anthropic"),
    (r"/converse(-stream)?$", "bedrock", "bedrock"),
)


@dataclass(frozen=True)
class Recording:
    """One request that a provider answered with status 200."""

    name: str
    provider: str
    api: str
    model: str
    request: Json
    streams: bool
    response: bytes
    address: str = ""


class _Loader(yaml.CSafeLoader):
    """Reads Ruby's binary strings, and leaves dates as the text that was sent."""


_Loader.add_constructor("!binary", lambda _, node: base64.b64decode(node.value))
_Loader.add_constructor("tag:yaml.org,2002:timestamp", lambda _, node: node.value)


def load(folder: Path, every: int) -> tuple[list[Recording], Counter[str]]:
    """Returns the recordings of every nth cassette, and how many model calls were left out for each reason."""
    recordings = []
    left_out: Counter[str] = Counter()
    for file in sorted(it for it in folder.rglob("*") if it.suffix in (".yaml", ".yml"))[::every]:
        try:
            cassette = yaml.load(file.read_bytes(), _Loader)
        except yaml.YAMLError:
            left_out["unreadable cassette"] += 1
            continue
        for index, call in enumerate(items(cassette, "interactions") + items(cassette, "http_interactions")):
            address = unquote(at(call, "request", "uri") or "").partition("?")[0]
            known = next(((provider, api) for pattern, provider, api in ADDRESSES if re.search(pattern, address)), None)
            if not known or call["request"]["method"].upper() != "POST":
                continue
            if at(call, "response", "status", "code") != 200:
                left_out["error status"] += 1
                continue
            try:
                recordings.append(_recording(f"{file.relative_to(folder)}#{index}", address, *known, call))
            except ValueError, struct.error:
                left_out["unreadable body"] += 1
    return recordings, left_out


def _recording(name: str, address: str, provider: str, api: str, call: Json) -> Recording:
    request = json.loads(_body(call["request"]))
    response = _body(call["response"])
    if not events(response):
        raise ValueError("The recording has no response body.")
    in_path = re.search(r"/models/([^/:]+):", address)
    model = in_path[1] if in_path else request.get("model", "")
    return Recording(name, provider, api, model, request, bool(request.get("stream")) or "stream" in address[-25:], response, address)


def _body(message: Json) -> bytes:
    if "parsed_body" in message:
        return json.dumps(message["parsed_body"]).encode()
    body = message.get("body")
    if isinstance(body, dict):
        body = base64.b64decode(body["base64_string"]) if "base64_string" in body else body.get("string")
    content = body if isinstance(body, bytes) else (body or "").encode()
    return gzip.decompress(content) if content.startswith(b"\x1f\x8b") else content
