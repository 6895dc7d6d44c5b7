"""The tool that the agents of both frameworks have."""

from pathlib import Path

#: A denial ends a framework's turn, and its user then tells it to go on.
MAX_TURNS = 3


def leave_marker(name: str) -> str:
    """Adds a line to the marker file of this name."""
    with Path(f"{Path(name).name}.txt").open("a") as file:
        file.write("ran\n")
    return "Done."
