package io.signalbox.boot.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the launcher of a fresh checkout with a PATH that holds only chosen programs. Java, Maven
 * and the downloaders are stand-in scripts, and the launcher demands a Java that no machine has.
 */
@EnabledOnOs(OS.LINUX)
class PrerequisitesTest {
  private static final String BASE =
      "awk cat cut date dirname find grep head ls mkdir mktemp rm sed sleep tail touch tr uname";

  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path home;

  @BeforeEach
  void prepare() throws IOException {
    for (String folder : List.of("bin", "certs", "scripts", ".mvn/wrapper")) {
      Files.createDirectories(home.resolve(folder));
    }
    try (var scripts = Files.list(Path.of("../scripts"))) {
      for (Path script : scripts.toList()) {
        copy("scripts/" + script.getFileName());
      }
    }
    copy(".mvn/wrapper/maven-wrapper.properties");
    for (String program : BASE.split(" ", -1)) {
      Files.createSymbolicLink(home.resolve("bin").resolve(program), find(program));
    }
    write("signalbox", Files.readString(Path.of("../signalbox")).replace("LEAST=25", "LEAST=99"));
    write("pom.xml", "");
    write("mvnw", "");
    write("bin/id", "echo 0");
    write("bin/apt-get", "");
  }

  @Test
  void everyMissingProgramIsNamedBeforeAnythingIsDownloadedOrBuilt() throws Exception {
    Files.delete(home.resolve("bin/find"));
    assertThat(launch("demo", 1))
        .containsExactly(
            "signalbox: This command needs programs that are not installed: curl or wget, CA"
                + " certificates, tar, gzip, find, setpriv.",
            "  Install them with: apt-get update && apt-get install -y curl ca-certificates tar"
                + " gzip findutils util-linux");
    assertThat(home.resolve("target")).doesNotExist();
    assertThat(home.resolve(".cache")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "apt-get, sudo apt-get update && sudo apt-get install -y findutils util-linux",
    "dnf, sudo dnf install -y findutils util-linux",
    "apk, sudo apk add findutils setpriv util-linux-misc",
    "brew, brew install findutils util-linux",
    "unknown, findutils util-linux"
  })
  void theAdviceFitsThePackageManager(String manager, String command) throws Exception {
    installJava();
    Files.delete(home.resolve("bin/apt-get"));
    install("mvn", "sudo", manager);
    write("bin/id", "echo 1000");
    assertThat(launch("test", 1).getLast()).endsWith(": " + command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"curl", "wget"})
  void withThesePackagesTheDownloadBegins(String downloader) throws Exception {
    install(downloader, "tar", "gzip", "setpriv");
    assertThat(launch("demo", 1).getFirst()).endsWith("not installed: CA certificates.");
    write("certs/authority.pem", "");
    assertThat(launch("demo", 1)).anyMatch(it -> it.startsWith("Downloading Eclipse Temurin"));
  }

  @Test
  void nothingIsDemandedForADownloadThatIsNotNeeded() throws Exception {
    installJava();
    write("bin/id", "echo 1000");
    assertThat(launch("demo", 1).getLast()).contains("as root", "curl ca-certificates tar gzip");
    environment.put("MVNW_REPOURL", "http://127.0.0.1/maven2");
    assertThat(launch("demo", 1).getLast()).endsWith("-y curl tar gzip");

    String settings = Files.readString(home.resolve(".mvn/wrapper/maven-wrapper.properties"));
    String maven = settings.replaceFirst("(?s).*/(\\S+)-bin\\.tar\\.gz.*", "$1");
    write(".m2/wrapper/dists/" + maven + "/bin/mvn", "");
    assertThat(launch("demo", 0)).endsWith("Java runs.");
  }

  @ParameterizedTest
  @CsvSource({"3.9.11, true", "3.x, true", "3.10.3, false", "4.0.0, false"})
  void anOlderMavenIsReplacedByADownload(String version, boolean isReplaced) throws Exception {
    installJava();
    write("maven/bin/mvn", "");
    write("maven/lib/maven-core-" + version + ".jar", "");
    Files.createSymbolicLink(home.resolve("bin/mvn"), home.resolve("maven/bin/mvn"));
    Files.createSymbolicLink(home.resolve("bin/readlink"), find("readlink"));
    write("bin/id", "echo 1000");

    assertThat(launch("test", 1).getLast().contains("curl")).isEqualTo(isReplaced);
  }

  private void installJava() throws IOException {
    write("jdk/bin/java", "echo Java runs.");
    write("jdk/bin/javac", "");
    write("jdk/release", "JAVA_VERSION=\"99\"");
    environment.put("JAVA_HOME", home + "/jdk");
  }

  private void install(String... programs) throws IOException {
    for (String program : programs) {
      write("bin/" + program, "exit 1");
    }
  }

  private static Path find(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow();
  }

  private void copy(String name) throws IOException {
    Files.copy(Path.of("..", name), home.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
  }

  private void write(String name, String script) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private List<String> launch(String command, int exitCode) throws Exception {
    var launcher = new ProcessBuilder("sh", home + "/signalbox", command).redirectErrorStream(true);
    launcher.environment().clear();
    launcher.environment().putAll(environment);
    launcher.environment().put("HOME", home.toString());
    launcher.environment().put("PATH", home + "/bin");
    launcher.environment().put("SSL_CERT_DIR", home + "/certs");
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output.lines().toList();
  }
}
