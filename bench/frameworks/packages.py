"""Creates virtual environments in target/python. As a script, prints the interpreter for a folder's requirements.txt."""

import os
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


def uv(*arguments: str | Path, **environment: str) -> None:
    if not (MADE / "uv/bin/uv").exists():
        subprocess.run([sys.executable, "-m", "pip", "install", "-qq", "--target", MADE / "uv", "uv==0.14.1"], check=True, timeout=600)
    subprocess.run([MADE / "uv/bin/uv", "-q", *arguments], env={**os.environ, **environment}, check=True, timeout=900)


def _create_environment(folder: Path, place: Path) -> None:
    """Uses the running Python, unless the folder's packages need another one, which its .python-version names."""
    pin = folder / ".python-version"
    if not pin.exists():
        uv("venv", "--allow-existing", "--python", sys.executable, place)
        return
    version = pin.read_text().strip()
    try:
        # pyenv offers only the version that is selected.
        uv("venv", "--allow-existing", "--python", version, place, PYENV_VERSION=version)
    except subprocess.CalledProcessError as error:
        raise RuntimeError(f"The packages of {folder} need Python {version}. Install it, and put python{version} on the PATH.") from error


def python(folder: Path, *more: str | Path) -> Path:
    """Returns an interpreter with the packages in the folder's requirements.txt."""
    place = MADE / folder.name
    _create_environment(folder, place)
    uv("pip", "install", "--python", place, "-r", folder / "requirements.txt", *more)
    return place / "bin/python"


if __name__ == "__main__":
    print(python(Path(sys.argv[1]).resolve(), *sys.argv[2:]))
