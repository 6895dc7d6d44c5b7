"""Reads commits from Git, and keeps the copy in which the stages run."""

import hashlib
import shutil
import subprocess
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
#: Names the commit whose behaviour this build must keep, and to which an upgrade must be able to return.
LAST_RELEASE_FILE = "e2e/release/last-release.txt"
LAST_RELEASE = (HOME / LAST_RELEASE_FILE).read_text().strip()
#: The attempts that travel with the repository. Commits that differ only in this file count as the same.
SAVED_RECORD = "e2e/release/record.jsonl"


class CheckError(Exception):
    """A check cannot go on. The message is meant for the user."""


def git(folder: Path, *arguments: str | Path) -> str:
    done = subprocess.run(["git", "-C", folder, *arguments], capture_output=True, text=True, errors="replace", timeout=600)
    if done.returncode:
        raise CheckError(f"git {arguments[0]} failed in {folder}: {done.stderr.strip()}")
    return done.stdout


def digest(*parts: str) -> str:
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()


#: Runs a command whose output depends only on the commits that it names.
_query = cache(git)


@dataclass(frozen=True)
class Commit:
    """A commit, which a clone may lack if the saved record names it."""

    repository: Path
    id: str

    @staticmethod
    def head(repository: Path) -> Commit:
        return Commit(repository, git(repository, "rev-parse", "HEAD").strip())

    @property
    def files(self) -> dict[str, str]:
        """Maps each path, except that of the saved record, to its mode and content hash."""
        return _list_files(self)

    @cached_property
    def content(self) -> str:
        return digest(*(f"{entry} {path}" for path, entry in self.files.items()))

    def read(self, path: str) -> str:
        return _query(self.repository, "cat-file", "blob", f"{self.id}:{path}") if path in self.files else ""

    def differences(self, other: Commit) -> list[str]:
        paths = _query(self.repository, "diff-tree", "-r", "-z", "--name-only", other.id, self.id).split("\0")
        return [it for it in paths if it not in ("", SAVED_RECORD)]

    def is_same(self, other: Commit) -> bool:
        """Returns whether both have the same files, apart from the saved record."""
        return self == other or (self._exists() and other._exists() and not self.differences(other))

    def _exists(self) -> bool:
        return bool(_query(self.repository, "rev-list", "--ignore-missing", "--max-count=1", self.id))

    def descends_from(self, other: Commit) -> bool:
        return other.id in _query(self.repository, "rev-list", self.id)

    def commits_since(self, ancestor: Commit) -> dict[str, str]:
        """Maps the commits that the ancestor lacks to their subjects, oldest first."""
        lines = _query(self.repository, "rev-list", "--reverse", "--no-commit-header", "--format=%H %s", f"{ancestor.id}..{self.id}")
        return {name: subject for name, _, subject in (it.partition(" ") for it in lines.split("\n") if it)}

    def time(self) -> int:
        return int(_query(self.repository, "rev-list", "--max-count=1", "--timestamp", self.id).split()[0])

    def containing(self, text: str, *patterns: str) -> list[Path]:
        found = git(self.repository, "grep", "-lF", text, self.id, "--", *patterns)
        return [Path(it.partition(":")[2]) for it in found.splitlines()]

    def check_out(self, copy: Path) -> None:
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
        if earlier.get("pom.xml") != self.files.get("pom.xml") or earlier.keys() - self.files.keys():
            git(copy, "clean", "-xdffq")
        git(copy, "checkout", "--quiet", "--force", "--detach", self.id)
        git(copy, "clean", "-dffq")
        # The check of release 0.7 hid pages in its copy.
        git(copy, "sparse-checkout", "disable")


@cache
def _list_files(commit: Commit) -> dict[str, str]:
    entries = (it.partition("\t") for it in git(commit.repository, "ls-tree", "-rz", commit.id).split("\0") if it)
    return {path: entry for entry, _, path in entries if path != SAVED_RECORD}
