"""Reads commits from Git, and keeps the copy in which the stages run."""

import hashlib
import re
import shutil
import subprocess
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
#: The commit whose behaviour this build must keep, and to which an upgrade must be able to return.
LAST_RELEASE = "9a3c54c17"
TEST_FILE = re.compile(r".*/src/test/java/.*/\w+(Test|Journey)\.java|sdk/tests/test_\w+\.py")
TEST_NAME = r"[A-Z]\w*(Test|Journey)|test_\w+"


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

    def hash(self, docs: tuple[str, ...], tests: tuple[str, ...] | None) -> str:
        """Covers the code, these pages, and these tests with all that they use. None stands for every test."""
        left_out = self.hidden(docs) | (set() if tests is None else self._unused_tests(tests))
        return digest(*(f"{content} {path}" for path, content in self.files.items() if path not in left_out))

    def _unused_tests(self, tests: tuple[str, ...]) -> set[str]:
        """A test file counts as used if any other used file contains its name."""
        used = list({*tests, *self._mentions.get("", ())})
        for name in used:
            used += self._mentions.get(name, set()) - set(used)
        return {path for path, name in self._test_files.items() if name not in used}

    @cached_property
    def _test_files(self) -> dict[str, str]:
        return {it: Path(it).stem for it in self.files if TEST_FILE.fullmatch(it)}

    @cached_property
    def _mentions(self) -> dict[str, set[str]]:
        """Maps a test to the tests that its file names. The empty key has those that other Java and Python files name."""
        names, mentions = set(self._test_files.values()), dict[str, set[str]]()
        found = git(self.repository, "grep", "-owE", TEST_NAME, self.id, "--", "*.java", "sdk/*.py") if names else ""
        for _, path, name in (it.split(":") for it in found.splitlines()):
            if name in names:
                mentions.setdefault(self._test_files.get(path, ""), set()).add(name)
        return mentions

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
