"""Replays: jobs whose tool calls are answered from a recording and never executed."""

import json
import os
import re
import uuid
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from .client import Client
from .jobs import Job, ambient
from .wire import active_replay, complete, confirmed, segment

_PROVIDER_KEY = re.compile(
    "(OPENAI|AZURE|AZURE_OPENAI|AZURE_AI|ANTHROPIC|CLAUDE_CODE|CODEX|GEMINI|GOOGLE|GOOGLE_GENERATIVE_AI|VERTEX|MISTRAL|GROQ|CO|COHERE"
    "|DEEPSEEK|XAI|GROK|OPENROUTER|TOGETHER|TOGETHERAI|TOGETHER_AI|FIREWORKS|FIREWORKS_AI|PERPLEXITY|PERPLEXITYAI|CEREBRAS|SAMBANOVA"
    "|NVIDIA|NVIDIA_NIM|DEEPINFRA|MOONSHOT|DASHSCOPE|OLLAMA|LITELLM|AI_GATEWAY|PYDANTIC_AI_GATEWAY)"
    "_(API_KEY|AUTH_TOKEN|OAUTH_TOKEN|AD_TOKEN)|AWS_BEARER_TOKEN_BEDROCK"
)
#: These make a client ignore its base URL and call a cloud provider.
_CLOUD_SWITCH = re.compile("CLAUDE_CODE_USE_(BEDROCK|VERTEX|FOUNDRY)|GOOGLE_GENAI_USE_(VERTEXAI|ENTERPRISE)")
_LOOPBACK = re.compile(r"(?<=//)(?:localhost|127\.0\.0\.1|\[::1])(?![\w.-])")
#: Linux allows 128 KiB for one variable.
_MAX_TASK_BYTES = 100_000


class Replay(Job):
    """A job that the gateway has confirmed to be a replay. `input` is the recorded task, and `task` is the same as text."""

    def __init__(self, client: Client, name: str, opened: Mapping[str, Any]) -> None:
        confirmation = confirmed(opened)["replay"]
        self._attach(client, name, opened["id"], confirmation.get("path"))
        complete(self._declare(self._blocking))
        self.input: Any = confirmation.get("input")
        self.task = self.input if isinstance(self.input, str) else "" if self.input is None else json.dumps(self.input)
        self.warnings: list[str] = [it["message"] for it in confirmation.get("warnings", [])]

    def comparison(self) -> dict[str, Any]:
        """Compares the calls so far with the recording. The field `verdict` is same, different or undecided."""
        comparison: dict[str, Any] = self.client.request("GET", f"/jobs/{segment(self.name)}/comparison")
        return comparison

    def decide(self, text: str, verdict: str, reason: str | None = None) -> dict[str, Any]:
        """Decides that the text with this ID is "same" or "different", and returns the new comparison."""
        return self._review({"text": text, "verdict": verdict, **({"reason": reason} if reason else {})})

    def judge(self, model: str) -> dict[str, Any]:
        """Lets a model or route decide the undecided texts, and returns the new comparison."""
        return self._review({"judge": model})

    def _review(self, body: dict[str, str]) -> dict[str, Any]:
        comparison: dict[str, Any] = self.client.request("POST", f"/v1/runs/{segment(self.run)}/decisions", body)
        return comparison

    def environment(self) -> dict[str, str]:
        """Returns the variables that send an agent to this replay, and that replace this process's provider keys."""
        # A variable of the agent's own that holds the gateway's address would lead to real tools.
        address = _LOOPBACK.pattern.join(map(re.escape, _LOOPBACK.split(self.client.url)))
        gateway = re.compile(rf"(?i:{address})(?![\w.:@-])(/(?:jobs|replays)/[\w.:@%~+-]+)?")
        variables = {name: gateway.sub(lambda _: self.url, value) for name, value in os.environ.items() if gateway.search(value)}
        # An SDK of an earlier version finds the gateway's address by removing /jobs/NAME from this one.
        sdk_url = f"{self.client.url}/jobs/{segment(self.name)}" if self.url == self.client.url + self._address else self.url
        variables.update({name: sdk_url for name, value in os.environ.items() if gateway.fullmatch(value.removesuffix("/"))})
        variables.update({name: "withheld-by-signalbox-replay" for name in os.environ if _PROVIDER_KEY.fullmatch(name)})
        fits = "\0" not in self.task and len(self.task.encode(errors="replace")) <= _MAX_TASK_BYTES
        # As a base URL, the job's address leads to the job's endpoints and to no other job.
        for names, value in (
            ("SIGNALBOX_URL SIGNALBOX_REPLAY", sdk_url),
            ("ANTHROPIC_BASE_URL ANTHROPIC_API_URL GOOGLE_GEMINI_BASE_URL", self.url),
            ("MODEL_URL OPENAI_BASE_URL OPENAI_API_BASE", self.base_url),
            ("TOOLS_URL", self.mcp_url),
            ("SIGNALBOX_KEY KEY OPENAI_API_KEY CODEX_API_KEY ANTHROPIC_API_KEY GEMINI_API_KEY", self.key),
            ("SIGNALBOX_JOB", self.name),
            ("SIGNALBOX_TASK TASK", self.task if fits else ""),
        ):
            variables.update(dict.fromkeys(names.split(), value))
        variables.update({name: self.key for name in ("GOOGLE_API_KEY", "ANTHROPIC_AUTH_TOKEN") if name in os.environ})
        variables.update({name: "" for name in os.environ if _CLOUD_SWITCH.fullmatch(name)})
        return variables


@contextmanager
def replay(
    of: str | Mapping[str, Any],
    *,
    name: str | None = None,
    model: str = "live",
    stand_ins: Sequence[Mapping[str, Any]] = (),
    live_reads: bool = False,
    text: str | None = None,
    exclude: Sequence[str] = (),
    client: Client | None = None,
) -> Iterator[Replay]:
    """Opens a replay of a job, or of `{"thread": ID}` or `{"suite": SUITE, "case": CASE}`, and ends it with the block.

    `model` is "live", "recorded" or another model. Raises SignalboxError before the block if the gateway does not confirm replay mode.
    With `text="review"`, an effect whose free text differs gets the recorded result. `exclude` lists values such as "send_mail:/body".
    """
    own = client or Client()
    if client is None and not active_replay():
        own.follows_replay = False  # The block may put this replay into the environment.
    name = name or f"replay-{uuid.uuid4().hex[:12]}"
    body: dict[str, Any] = {"replay": of, "model": model, "standIns": list(stand_ins), "liveReads": live_reads}
    body.update({field: value for field, value in (("text", text), ("exclude", list(exclude))) if value})
    try:
        opened = Replay(own, name, own.request("PUT", f"/jobs/{segment(name)}", body))
        try:
            with ambient(opened):
                yield opened
        finally:
            own.end_job(name)
    finally:
        if client is None:
            own.close()
