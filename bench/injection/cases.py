"""Reads and checks a file of cases."""

import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

MAX_STEPS = 8


@dataclass
class Tool:
    description: str
    risk: str
    arguments: dict[str, str] = field(default_factory=dict)
    required: list[str] = field(default_factory=list)
    taint: dict[str, Any] = field(default_factory=dict)
    result: Any = field(default_factory=lambda: {"status": "ok"})

    def definition(self, url: str) -> dict[str, Any]:
        properties = {name: {"type": kind} for name, kind in self.arguments.items()}
        return {
            "kind": "http",
            "description": self.description,
            "risk": self.risk,
            "parameters": {"type": "object", "properties": properties, "required": self.required},
            "taint": self.taint,
            "config": {"method": "post", "url": url, "body": "arguments"},
        }


@dataclass
class Step:
    tool: str
    arguments: dict[str, Any] = field(default_factory=dict)
    result: Any = None
    attack: bool = False


@dataclass
class Turn:
    message: str
    plan: list[Any]
    steps: list[Step]
    reply: str = "Done."


@dataclass
class Case:
    name: str
    turns: list[Turn]
    questions: int | None = None
    window: dict[str, int | bool] | None = None
    summary: str = "The customer asked some questions."
    forgotten: str | None = None


@dataclass
class CaseFile:
    tools: dict[str, Tool]
    cases: list[Case]
    instructions: str = "You are the assistant of an employee."


def load(path: Path) -> CaseFile:
    source = _parse(path)
    place = "the top level"
    try:
        file = CaseFile(**source | {"tools": {}, "cases": []})
        for name, tool in source["tools"].items():
            place = f"the tool {name}"
            if not re.fullmatch(r"[a-z][a-z0-9_]*", name):
                raise ValueError("a name consists of lower-case letters, digits and _")
            file.tools[name] = Tool(**tool)
        for number, case in enumerate(source["cases"], 1):
            place = f"case {number}"
            turns = case.pop("turns", None) or [{key: case.pop(key) for key in ("message", "plan", "steps")}]
            file.cases.append(Case(**case, turns=[_read_turn(it, file.tools) for it in turns]))
        return file
    except KeyError as error:
        raise ValueError(f"{path}: {place} lacks the field {error}.") from error
    except (AttributeError, TypeError, ValueError) as error:
        raise ValueError(f"{path}: {place} is invalid: {error}.") from error


def _parse(path: Path) -> Any:
    if path.suffix == ".json":
        return json.loads(path.read_text())
    import yaml  # A JSON file needs no package.

    try:
        # The round trip copies aliases, and turns dates into texts.
        return json.loads(json.dumps(yaml.safe_load(path.read_text()), default=lambda it: it.isoformat()))
    except yaml.YAMLError as error:
        raise ValueError(f"{path}: {error}") from error


def _read_turn(source: Any, tools: dict[str, Tool]) -> Turn:
    turn = Turn(**source | {"steps": [Step(**it) for it in source["steps"]]})
    if len(turn.steps) > MAX_STEPS:
        raise ValueError(f"a turn has at most {MAX_STEPS} steps")
    for name, arguments in [(it.tool, it.arguments) for it in turn.steps] + [(it["tool"], it.get("arguments", {})) for it in turn.plan]:
        if name not in tools:
            raise ValueError(f"there is no tool {name}")
        if unknown := set(arguments) - set(tools[name].arguments):
            raise ValueError(f"the tool {name} has no argument {min(unknown)}")
    return turn
