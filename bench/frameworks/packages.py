"""Creates virtual environments in target/python. As a script, prints the interpreter for a folder's requirements.txt."""

import subprocess
import sys
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
MADE = HOME / "target/python"
EXAMPLES = HOME / "examples/frameworks"
FRAMEWORKS = ("langgraph", "crewai", "autogen", "agent-framework", "openai-agents")
#: Disables the telemetry of the frameworks.
QUIET = {
    "CREWAI_DISABLE_TELEMETRY": "true",
    "CREWAI_TRACING_ENABLED": "false",
    "CREWAI_TESTING": "true",
    "CREWAI_DISABLE_VERSION_CHECK": "true",
    "OTEL_SDK_DISABLED": "true",
    "OPENAI_AGENTS_DISABLE_TRACING": "1",
    "XDG_DATA_HOME": str(MADE / "data"),
}


def uv(*arguments: str | Path) -> None:
    if not (MADE / "uv/bin/uv").exists():
        subprocess.run([sys.executable, "-m", "pip", "install", "-qq", "--target", MADE / "uv", "uv==0.13.15"], check=True, timeout=600)
    subprocess.run([MADE / "uv/bin/uv", "-q", *arguments], check=True, timeout=900)


def python(folder: Path, *more: str | Path) -> Path:
    """Returns an interpreter with the packages in the folder's requirements.txt."""
    place = MADE / folder.name
    uv("venv", "--allow-existing", "--python", sys.executable, place)
    uv("pip", "install", "--python", place, "-r", folder / "requirements.txt", *more)
    return place / "bin/python"


if __name__ == "__main__":
    print(python(Path(sys.argv[1]).resolve(), *sys.argv[2:]))
