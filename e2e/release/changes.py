"""Names the changes after which the result of an earlier commit says too little about a later one."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from fnmatch import fnmatchcase

from repository import Commit


@dataclass(frozen=True)
class Watch:
    """Files, or a part of each, that must be the same as in the commit whose result is accepted."""

    subject: str
    #: A star also matches slashes.
    patterns: tuple[str, ...]
    #: Reduces the text of a file to what matters. An absent file is empty.
    part: Callable[[str], str] = str

    def covers(self, path: str) -> bool:
        return any(fnmatchcase(path, it) or fnmatchcase(path, f"*/{it}") for it in self.patterns)

    def find_change(self, earlier: Commit, later: Commit) -> str | None:
        paths = filter(self.covers, later.differences(earlier))
        return next((it for it in paths if self.part(earlier.read(it)) != self.part(later.read(it))), None)


def only(pattern: str) -> Callable[[str], str]:
    return lambda text: "\n".join(re.findall(pattern, text, re.MULTILINE))


def without(pattern: str) -> Callable[[str], str]:
    """Drops the matches, apart from their group `kept`, and all white space."""
    return lambda text: "".join(re.sub(pattern, lambda it: it.groupdict().get("kept") or "", text, flags=re.MULTILINE).split())


OWN_MAVEN_VERSION = r"(?P<kept><groupId>io\.signalbox</groupId>\s*<artifactId>[^<]*</artifactId>)\s*<version>[^<]*</version>"
FORMAT_LEVEL = Watch("The format level", ("FormatLevel.java",), only(r"\bint (?:OLDEST|PREVIOUS|NEWEST) = (.*);"))
#: These apply to every stage. Each release changes the project's own version, which is no dependency.
FOUNDATIONS = (
    Watch("A migration", ("db/migration/*",)),
    Watch("A dependency", ("pom.xml",), without(rf"<!--[\s\S]*?-->|{OWN_MAVEN_VERSION}")),
    Watch("A dependency", ("package-lock.json",), without(r'"name": "signalbox[\w-]*",\s*"version": "[^"]*"')),
    Watch("A dependency", ("requirements.txt", "pyproject.toml"), without(r"^#.*|^version = .*")),
    Watch("A dependency", ("scripts/download",), only(r"^\w+_VERSION=.*")),
    FORMAT_LEVEL,
)
