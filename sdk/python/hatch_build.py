"""Generates the types and one method for each operation from the gateway's OpenAPI document."""

import keyword
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

HEAD = '''"""Generated from the OpenAPI document."""
from typing import Any, cast

from . import models
from .wire import AsyncWire, Wire, segment
'''
CLASS = '''


class {0}Operations({0}Wire):
    """The gateway's HTTP API."""
'''
SCALARS = {"integer": "int", "number": "float", "boolean": "bool", "array": "list[str]"}


def snake(name: str) -> str:
    plain = re.sub(r"(?<=[a-z])(?=[A-Z])|\W", "_", name).lower()
    return plain + "_" * keyword.iskeyword(plain)


def kind(holder: dict[str, Any]) -> str:
    schema = holder.get("content", {}).get("application/json", {}).get("schema")
    name = schema.get("$ref") if isinstance(schema, dict) else None
    return "models." + name.rsplit("/", 1)[1] if name else "Any"


def method(document: dict[str, Any], path: str, verb: str, is_async: bool) -> str:
    def resolved(it: dict[str, Any]) -> Any:
        *_, group, name = it.get("$ref", "/").split("/")
        return document["components"][group][name] if name else it

    item = document["paths"][path]
    operation = item[verb]
    query = [it for it in map(resolved, item.get("parameters", []) + operation.get("parameters", [])) if it["in"] == "query"]
    parameters = ["self", *(f"{name}: str" for name in re.findall(r"{(\w+)}", path))]
    body = resolved(operation.get("requestBody", {}))
    if body:
        parameters.append(f"body: {kind(body)}" + ("" if body.get("required") else " | None = None"))
    parameters += ["*", *(f"{snake(it['name'])}: {SCALARS.get(it['schema'].get('type'), 'str')} | None = None" for it in query)]
    result = " | ".join(sorted({kind(resolved(it)) for status, it in operation["responses"].items() if status[0] == "2"})) or "Any"
    address = re.sub(r"{(\w+)}", r"{segment(\1)}", path)
    values = ", ".join(f"{it['name']!r}: {snake(it['name'])}" for it in query)
    return f"""
    {"async " * is_async}def {snake(operation["operationId"])}({", ".join(parameters)}, headers: dict[str, str] | None = None) -> {result}:
        {operation.get("summary", "")!r}
        return cast({result!r}, {"await " * is_async}self.request({verb.upper()!r}, f{address!r}, {"body" if body else None}, {{{values}}}, headers))
"""


class Generation(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        source = Path(self.root, "../../http-api/src/main/resources/io/signalbox/http/openapi.yaml").resolve()
        package = Path(self.root, "src/signalbox")
        if not source.exists() and (package / "operations.py").exists():
            return  # A source distribution already contains the generated files.
        if not source.exists():
            raise FileNotFoundError(f"The build needs {source}. Install the SDK from a whole clone, or from an archive.")
        options = "--input-file-type openapi --output-model-type typing.TypedDict --target-python-version 3.11 --disable-timestamp --formatters builtin --no-use-closed-typed-dict"
        subprocess.run(
            [sys.executable, "-m", "datamodel_code_generator", *options.split(), "--input", source, "--output", package / "models.py"],
            check=True,
        )
        document = yaml.safe_load(source.read_text("utf-8"))
        operations = [(path, verb) for path, item in document["paths"].items() for verb in item if verb != "parameters"]
        text = HEAD
        for is_async in (False, True):
            text += CLASS.format("Async" * is_async) + "".join(method(document, *it, is_async) for it in operations)
        (package / "operations.py").write_text(text, "utf-8")
