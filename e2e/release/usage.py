"""Finds the test files that a stage can use. A test file is used if the stage lists it, or if a used file names it."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from pathlib import PurePosixPath

JAVA_TESTS = "/src/test/java/"
#: Only the stages that use one of these files depend on it. Every other file counts as used by every stage.
#: The Java examples are projects of their own, in which Maven runs all tests without naming them.
TEST_FILE = re.compile(
    rf"(?!examples/java/).*{JAVA_TESTS}.*\.java|(sdk/tests|e2e/release)/(.*/)?test_\w+\.py|http-api/console/journeys/[^/]+\.mjs|"
    r"bench/planted-faults/.*\.patch|e2e/release/excused-tests\.txt|bench/simulate|bench/planted-faults/run|e2e/record-release"
)
#: Product code cannot use a test. The release check names tests only to list them in its stages.
USES_NO_TEST = re.compile(r".*/src/main/java/.*|e2e/release/.*")
SCRIPT = re.compile(r"(.*/)?[^./]+|.*\.(sh|py|[cm]?[jt]sx?)|(.*/)?pom\.xml")
#: Test runners find these by their simple names.
RUNNABLE = re.compile(r"\w+(Test|Journey)|test_\w+")
#: A test that contains one of these texts may search a folder, so it uses every test file whose path contains the value.
SEARCHES = {
    **{it: it for it in ("planted-faults", "e2e/release", "console/journeys")},
    **dict.fromkeys(("src/test/java", "test-classes", "ClassFileImporter", "AnalyzeClasses", "ClassGraph"), JAVA_TESTS),
    **dict.fromkeys(("getCodeSource", "selectPackage", "SelectPackages", "selectClasspathRoots"), JAVA_TESTS),
}
JAVA_LITERAL_OR_COMMENT = re.compile(r'''"""(?:[^\\]|\\.)*?"""|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|//[^\n]*|/\*.*?\*/''', re.DOTALL)
#: The formatter indents every nested type.
TOP_LEVEL_TYPE = re.compile(r"\n(?:[@a-z]\S* )*(?:class|record|enum|@?interface) (\w+)")
#: Code with such a string can put a qualified name together, as in "io.signalbox." + program.
PACKAGE_PREFIX = re.compile(r'"(io\.signalbox[a-z0-9.]*)["%]')
#: Splitting at these is several times faster than a regular expression.
SEPARATORS = bytes(it if re.match(rb"\w", bytes([it])) else ord(" ") for it in range(256))


class UsageGraph:
    """Knows which test files each file names. It may find a use that does not exist, but must not miss one."""

    def __init__(self, sources: Mapping[str, str]) -> None:
        self._sources = sources
        # A test class with the name of a product class replaces it without being named.
        product = {it.partition("/src/main/java/")[2] for it in sources} - {""}
        self.tests = {it for it in sources if TEST_FILE.fullmatch(it) and it.partition(JAVA_TESTS)[2] not in product}
        self._by_word = defaultdict[str, set[str]](set)
        self._named: dict[str, set[str]] = {}
        for path in self.tests:
            stem = PurePosixPath(path).stem
            for word in {max(re.split(r"\W", stem), key=len), *(TOP_LEVEL_TYPE.findall(sources[path]) if JAVA_TESTS in path else ())}:
                self._by_word[word].add(path)

    def find(self, names: Iterable[str]) -> set[str]:
        """Returns the test files with these class names, module names or paths, and those in these folders."""
        found = set[str]()
        for name in names:
            if name.endswith("/"):
                found |= {it for it in self.tests if it.startswith(name)}
            else:
                found |= self._by_word.get(name, self.tests & {name})
        return found

    def with_used(self, paths: Collection[str]) -> set[str]:
        """Returns these files and the test files that they use, directly or not."""
        found, unread = set(paths), list(paths)
        while unread:
            if (path := unread.pop()) not in self._named:
                self._named[path] = self.named_in(path, self._sources[path])
            unread += self._named[path] - found
            found |= self._named[path]
        return found

    @cached_property
    def shared(self) -> set[str]:
        """The test files that every stage uses, because a resource, a POM or a script names them."""
        return self.with_used(self._sources.keys() - self.tests) & self.tests

    def named_in(self, path: str, source: str) -> set[str]:
        """Returns the test files that a file with this path and content names. A comment names none."""
        if USES_NO_TEST.fullmatch(path):
            return set()
        is_java, is_script = path.endswith(".java"), bool(SCRIPT.fullmatch(path))
        if is_java:
            source = JAVA_LITERAL_OR_COMMENT.sub(lambda it: " " if it[0][0] == "/" else it[0], source)
        elif is_script:
            source = re.sub(r"\n[ \t]*(#|//) .*", "\n", source)
        own_package = _package(path) if JAVA_TESTS in path else None
        prefixes = tuple(PACKAGE_PREFIX.findall(source))

        def names(word: str, test: str) -> bool:
            if RUNNABLE.fullmatch(word) and (is_java or is_script):
                return True
            if JAVA_TESTS not in test:
                file = PurePosixPath(test).name
                return (is_java or is_script) and (file if "." in file else test) in source
            package = _package(test)
            spellings = f"{package}.{word}", f"{package.replace('.', '/')}/{word}", f"{package}.*"
            return package == own_package or f"{package}.".startswith(prefixes) or any(it in source for it in spellings)

        # Each class uses the package-info.java of its own package, and no other.
        words = (_words(source) & self._by_word.keys()) - {"package"}
        found = {test for word in words for test in self._by_word[word] if names(word, test)}
        found |= {it for it in self._by_word.get("package", ()) if _package(it) == own_package}
        if is_java or path.startswith("sdk/tests/"):
            for folder in {folder for text, folder in SEARCHES.items() if text in source}:
                found |= {it for it in self.tests if folder in it}
        return found


def _words(text: str) -> set[str]:
    return set(text.encode().translate(SEPARATORS).decode().split())


def _package(path: str) -> str:
    return path.partition(JAVA_TESTS)[2].rpartition("/")[0].replace("/", ".")
