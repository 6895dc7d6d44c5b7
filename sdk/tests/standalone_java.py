"""Compiles and lints the Java projects outside the main build, whose own POMs stay free of linters."""

import os
import shutil
from pathlib import Path
from xml.etree import ElementTree

from commands import check
from packages import HOME

NAMESPACE = 'xmlns="http://maven.apache.org/POM/4.0.0"'
LINTERS = ("maven-compiler-plugin", "spotless-maven-plugin")
#: Error Prone skips the peer's workflow benchmark, which the compiler and the formatter still check.
EXCLUDED = ".*/peers/(ClosedLoop|Dbos|FiveSteps|Level|Options)[.]java"


def lint_profile() -> str:
    """Returns a profile with the compiler's checks and the formatter of the root POM."""
    root = ElementTree.fromstring((HOME / "pom.xml").read_text().replace(NAMESPACE, ""))

    def copy(*paths: str) -> str:
        found = [root.findall(path) for path in paths]
        assert all(found), f"The root POM lacks one of {paths}."
        return "".join(ElementTree.tostring(it, encoding="unicode") for elements in found for it in elements)

    lint = "profiles/profile[id='lint']"
    properties = copy("properties/errorprone.version", "properties/nullaway.version", f"{lint}/properties/*")
    plugins = copy(*(f"{lint}/build/plugins/plugin[artifactId='{it}']" for it in LINTERS))
    return f"<profile><id>standalone</id><properties>{properties}</properties><build><plugins>{plugins}</plugins></build></profile>"


def lint(projects: list[Path], scratch: Path) -> None:
    """Checks copies of the projects in one build, together with the client library that an example uses."""
    _copy_with_client(projects, scratch)
    profile = lint_profile().replace("<phase>verify</phase>", "<phase>test-compile</phase>")
    profile = profile.replace("-Xplugin:ErrorProne", f"-Xplugin:ErrorProne -XepExcludedPaths:{EXCLUDED}")
    for project in projects:
        pom = scratch / project.relative_to(HOME) / "pom.xml"
        pom.write_text(pom.read_text().replace("</project>", f"<profiles>{profile}</profiles></project>"))
    _maven(scratch, "-Pstandalone", "-Dmdep.skip", "test-compile")


def package(project: Path, scratch: Path) -> Path:
    """Builds a copy of the project with the client library, and returns its jar."""
    shutil.rmtree(scratch, ignore_errors=True)
    _copy_with_client([project], scratch)
    _maven(scratch, "-DskipTests", "package")
    return next((scratch / project.relative_to(HOME)).glob("target/*.jar"))


def _copy_with_client(projects: list[Path], scratch: Path) -> None:
    modules = ["sdk/java", *(str(it.relative_to(HOME)) for it in projects)]
    for folder in (".mvn", *modules):
        shutil.copytree(HOME / folder, scratch / folder, ignore=shutil.ignore_patterns("target"))
    shutil.rmtree(scratch / "sdk/java/src/test")
    shutil.copy(HOME / "pom.xml", scratch)
    (scratch / "standalone.xml").write_text(
        "<project><modelVersion>4.0.0</modelVersion><groupId>lint</groupId><artifactId>lint</artifactId><version>1</version>"
        f"<packaging>pom</packaging><modules>{''.join(f'<module>{it}</module>' for it in modules)}</modules></project>"
    )


def _maven(scratch: Path, *arguments: str) -> None:
    maven = os.environ.get("SIGNALBOX_MVN") or shutil.which("mvn") or HOME / "mvnw"
    # The option -q would also hide the findings, which are warnings.
    options = ("-B", "--fail-at-end", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
    check(maven, *options, "-f", "standalone.xml", "-Dfast", *arguments, folder=scratch)
