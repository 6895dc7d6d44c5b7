"""Reads commits from Git, and keeps the copy in which the stages run."""

import hashlib
import io
import shutil
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from usage import UsageGraph

HOME = Path(__file__).resolve().parents[2]
#: The commit whose behaviour this build must keep, and to which an upgrade must be able to return.
LAST_RELEASE = (HOME / "e2e/release/last-release.txt").read_text().strip()
#: The attempts that travel with the repository. No stage sees this file.
SAVED_RECORD = "e2e/release/record.jsonl"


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
        """Returns the saved record, and the documentation whose path starts with none of the prefixes."""
        return {SAVED_RECORD, *(it for it in self._pages if not it.startswith(docs))}

    def hash(self, docs: tuple[str, ...], tests: tuple[str, ...] | None) -> str:
        """Covers the code, these pages, and these tests with all that they use. None stands for every test."""
        used = self.usage.tests if tests is None else self.usage.shared | self.usage.with_used(self.usage.find(tests))
        return digest(self._code_hash, self.hash_files(used | (self._pages - self.hidden(docs))))

    def hash_files(self, paths: Iterable[str]) -> str:
        return digest(*(f"{self.files[it]} {it}" for it in sorted(paths)))

    @cached_property
    def code(self) -> set[str]:
        """The files that are inputs of every stage, whether anything names them or not."""
        return self.files.keys() - self.hidden(()) - self.usage.tests

    @cached_property
    def _code_hash(self) -> str:
        return self.hash_files(self.code)

    @cached_property
    def _pages(self) -> set[str]:
        return set(filter(is_documentation, self.files))

    @cached_property
    def usage(self) -> UsageGraph:
        hidden = self.hidden(())
        objects = {path: entry.split()[2] for path, entry in self.files.items() if path not in hidden and " blob " in entry}
        command = ["git", "-C", str(self.repository), "cat-file", "--batch=%(objectsize)", "--buffer"]
        done = subprocess.run(command, input="\n".join(objects.values()).encode(), capture_output=True, timeout=600)
        if done.returncode:
            raise CheckError(f"git cat-file failed in {self.repository}: {done.stderr.decode().strip()}")
        # Each file follows a line with its size, and ends with an added line break.
        output = io.BytesIO(done.stdout)
        return UsageGraph({path: output.read(int(output.readline()) + 1).decode(errors="replace") for path in objects})

    def containing(self, text: str, *patterns: str) -> list[Path]:
        found = git(self.repository, "grep", "-lF", text, self.id, "--", *patterns)
        return [Path(it.partition(":")[2]) for it in found.splitlines()]

    def check_out(self, copy: Path, docs: tuple[str, ...]) -> None:
        """Leaves only the hashed pages in the copy, so a stage cannot depend on a page that it has not declared."""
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
