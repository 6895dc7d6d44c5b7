"""Reads commits from Git, and keeps the copy in which the stages run."""

import hashlib
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
#: The commit whose behaviour this build must keep, and to which an upgrade must be able to return.
LAST_RELEASE = "9a3c54c17"


class CheckError(Exception):
    """A check cannot go on. The message is meant for the user."""


def git(folder: Path, *arguments: str | Path, text: str = "") -> str:
    done = subprocess.run(["git", "-C", folder, *arguments], input=text, capture_output=True, text=True, timeout=600)
    if done.returncode:
        raise CheckError(f"git {arguments[0]} failed in {folder}: {done.stderr.strip()}")
    return done.stdout


def digest(*parts: str) -> str:
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()


def is_documentation(path: str) -> bool:
    """Other Markdown files are data, such as the documents of an example's knowledge base."""
    return path.startswith("docs/") or ("/" not in path and path.endswith(".md")) or (path.endswith("/README.md") and "/src/" not in path)


@dataclass(frozen=True)
class Commit:
    """A commit, with the mode and the content hash of each file."""

    repository: Path
    id: str
    files: dict[str, str]

    @staticmethod
    def head(repository: Path) -> "Commit":
        name = git(repository, "rev-parse", "HEAD").strip()
        entries = (it.partition("\t") for it in git(repository, "ls-tree", "-rz", name).split("\0") if it)
        return Commit(repository, name, {path: content for content, _, path in entries})

    def hidden(self, docs: tuple[str, ...]) -> set[str]:
        """Returns the documentation whose path starts with none of the prefixes."""
        return {it for it in self.files if is_documentation(it) and not it.startswith(docs)}

    def hash(self, docs: tuple[str, ...]) -> str:
        hidden = self.hidden(docs)
        return digest(*(f"{content} {path}" for path, content in self.files.items() if path not in hidden))

    def containing(self, text: str, *patterns: str) -> list[Path]:
        found = git(self.repository, "grep", "-lF", text, self.id, "--", *patterns)
        return [Path(it.partition(":")[2]) for it in found.splitlines()]

    def check_out(self, copy: Path, docs: tuple[str, ...]) -> None:
        """Leaves exactly the hashed files in the copy, so a stage cannot depend on a page that it has not declared."""
        if not copy.exists():
            partial = copy.with_suffix(".partial")
            shutil.rmtree(partial, ignore_errors=True)
            git(self.repository, "clone", "--quiet", ".", partial)
            partial.rename(copy)
        # Only one check uses the copy, so a lock file is left over from a Git process that was killed.
        for lock in copy.glob(".git/**/*.lock"):
            lock.unlink()
        git(copy, "fetch", "--quiet", "--no-auto-gc", self.repository, self.id)
        # Maven keeps the output of a deleted source, and the jar of an earlier version.
        earlier = Commit.head(copy).files
        if earlier.get("pom.xml") != self.files.get("pom.xml") or not all(map(is_documentation, earlier.keys() - self.files.keys())):
            git(copy, "clean", "-xdffq")
        git(copy, "checkout", "--quiet", "--force", "--detach", self.id)
        git(copy, "clean", "-dffq")
        git(copy, "sparse-checkout", "set", "--no-cone", "--stdin", text="/*\n" + "".join(f"!/{it}\n" for it in self.hidden(docs)))
