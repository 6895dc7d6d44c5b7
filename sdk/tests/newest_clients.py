"""Raises the pinned versions of the model clients to the newest ones, so that their journeys test those."""

import re
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
REQUIREMENTS = [HERE / "requirements.txt", *sorted(HERE.parents[1].glob("examples/frameworks/*/requirements.txt"))]
PYTHON_CLIENTS = re.compile(r"^(anthropic|openai|google-genai|openai-agents|langgraph|langchain-openai)==\S+", re.MULTILINE)
NODE_CLIENTS = ("@anthropic-ai/claude-code", "@anthropic-ai/sdk", "@google/gemini-cli", "@openai/codex", "openai", "opencode-ai")


def newest(package: str) -> str:
    command = ["python3", "-m", "pip", "index", "versions", package]
    listing = subprocess.run(command, capture_output=True, text=True, check=True, timeout=120).stdout
    return f"{package}=={listing.split('(')[1].split(')')[0]}"


def main() -> None:
    for path in REQUIREMENTS:
        path.write_text(PYTHON_CLIENTS.sub(lambda it: newest(it[1]), path.read_text()))
    install = ["npm", "install", "--package-lock-only", "--save-exact", "--ignore-scripts", "--no-audit", "--no-fund"]
    subprocess.run([*install, *(f"{it}@latest" for it in NODE_CLIENTS)], cwd=HERE / "model_clients/clis", check=True, timeout=600)


if __name__ == "__main__":
    main()
