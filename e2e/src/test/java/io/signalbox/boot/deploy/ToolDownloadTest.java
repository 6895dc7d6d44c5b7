package io.signalbox.boot.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the launcher of a checkout against a mirror with the makers' file names. Java, Node.js and
 * Maven are stand-in scripts, and the launcher demands a Java that no machine has.
 */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class ToolDownloadTest {
  private static final String JDK =
      "/jdk-25.0.5.1+2/OpenJDK25U-jdk_x64_linux_hotspot_25.0.5.1_2.tar.gz";
  private static final String NODE = "/v26.15.1/node-v26.15.1-linux-x64.tar.gz";
  private static final String MAVEN =
      """
      mkdir -p cluster-config/target/classes cluster-config/target/lib
      http-api/console/bundle http-api/target fast
      """;

  private final Map<String, byte[]> files = new ConcurrentHashMap<>();
  private final HttpServer mirror =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final String url = "http://user:hidden@127.0.0.1:" + mirror.getAddress().getPort() + "/";
  private final Path home;
  private String jdkChecksum = "";

  ToolDownloadTest(@TempDir Path folder) throws IOException {
    home = folder.resolve("my home");
  }

  @BeforeEach
  void prepare() throws Exception {
    mirror.createContext("/", this::serve);
    mirror.start();
    OptionalPrograms.require("curl");
    for (String file : List.of("signalbox", "http-api/console/bundle")) {
      write(
          file,
          Files.readString(Path.of("..", file)).replace("JAVA_AT_LEAST=25", "JAVA_AT_LEAST=99"));
    }
    try (var scripts = Files.list(Path.of("../scripts"))) {
      for (Path script : scripts.filter(Files::isRegularFile).toList()) {
        write("scripts/" + script.getFileName(), Files.readString(script));
      }
    }
    write("pom.xml", "");
    write("bin/mvn", MAVEN);
    write("bin/node", "echo v25.0.0");
    write("jdk/bin/java", "echo The downloaded Java runs.");
    write("jdk/lib/security/cacerts", "");
    write("node/bin/npm", "");
    write("node/bin/node", "echo v26.15.1; [ \"$1\" = --version ] || touch \"$HOME/bundled\"");
    jdkChecksum = publish("jdk", JDK);
    pinNode();
  }

  private void pinNode() throws Exception {
    // The server also stands in for the makers' sites.
    write(
        "scripts/download",
        Files.readString(Path.of("../scripts/download"))
            .replaceAll("origin=https://\\S+", "origin=" + url.replaceFirst("/$", ""))
            .replaceFirst("\\w{64}(?=  node-\\S+-linux-x64)", publish("node", NODE)));
  }

  @AfterEach
  void stop() {
    mirror.stop(0);
  }

  @Test
  void missingToolsAreDownloadedOnce() throws Exception {
    assertThat(launch(url, 0))
        .contains("Downloading Eclipse Temurin", "Downloading Node.js", "The downloaded Java runs.")
        .doesNotContain("hidden");
    assertThat(home.resolve("bundled")).exists();
    assertThat(launch("off", 0))
        .contains("The downloaded Java runs.")
        .doesNotContain("not installed", "Built");
  }

  @Test
  void theHelpOfAFreshCloneBuildsTheCliButDownloadsNoJdk() throws Exception {
    assertThat(launch("--help", url, 0))
        .contains("not built yet", "docs/reference/cli.md")
        .doesNotContain("Downloading");
    launch(url, 0);
    assertThat(launch("--help", url, 0)).contains("built first", "The downloaded Java runs.");
  }

  @Test
  void anArchiveWithoutItsPublishedChecksumIsNotKept() throws Exception {
    files.put(JDK, Files.readAllBytes(home.resolve("node.tar.gz")));
    assertThat(launch(url, 1)).contains("does not match its published checksum");
    jdkChecksum = "";
    assertThat(launch("", 1)).contains("does not match its published checksum");
    files.put(JDK + ".sha256.txt", "<html>Sign in to the proxy</html>".getBytes(UTF_8));
    assertThat(launch("", 1)).contains(".sha256.txt has no checksum");
    assertThat(home.resolve(".cache/signalbox")).isEmptyDirectory();
  }

  @Test
  void aMirrorCannotVouchForAnotherArchive() throws Exception {
    write("node/bin/extra", "");
    publish("node", NODE);
    assertThat(launch(url, 0)).contains("does not match", "The console is omitted");
    assertThat(home.resolve("bundled")).doesNotExist();
  }

  @Test
  void aNodeThatDoesNotRunIsNotKept() throws Exception {
    write("node/bin/node", "exit 127");
    pinNode();
    assertThat(launch(url, 0)).contains("does not run", "libatomic1", "The console is omitted");
    assertThat(home.resolve(".cache/signalbox")).isDirectoryNotContaining("glob:**/node-*");
  }

  @Test
  void onlyTheMakerCanSupplyAMissingChecksum() throws Exception {
    jdkChecksum = "";
    assertThat(launch(url, 1)).contains("Set SIGNALBOX_JDK_SHA256").doesNotContain("Downloading");
    assertThat(launch("", 0)).contains("read from the same site", "The downloaded Java runs.");
  }

  @Test
  void withoutADownloadTheErrorSaysWhatToInstall() throws Exception {
    assertThat(launch("off", 1)).contains("SIGNALBOX_DOWNLOADS is off", "temurin-25-jdk");
    assertThat(launch("false", 1)).contains("must be `off` or a URL").doesNotContain("Downloading");
    mirror.removeContext("/");
    mirror.createContext("/", HttpExchange::close);
    assertThat(launch(url, 1))
        .contains("could not be downloaded", "temurin-25-jdk")
        .doesNotContain("hidden");
  }

  @Test
  void installingNodeLaterAddsTheConsole() throws Exception {
    files.remove(NODE);
    assertThat(launch(url, 0)).contains("Install Node.js 26", "The console is omitted");
    assertThat(launch(url, 0)).doesNotContain("Built", "Downloading");
    assertThat(home.resolve("bundled")).doesNotExist();

    write("bin/node", Files.readString(home.resolve("node/bin/node")));
    write("bin/npm", "");
    assertThat(launch(url, 0)).contains("Built");
    assertThat(home.resolve("bundled")).exists();
    assertThat(launch(url, 0)).doesNotContain("Built");
  }

  private void write(String name, String script) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private String publish(String tool, String path) throws Exception {
    var tar = new ProcessBuilder("tar", "-czf", tool + ".tar.gz", tool).directory(home.toFile());
    assertThat(tar.start().waitFor()).isZero();
    byte[] archive = Files.readAllBytes(home.resolve(tool + ".tar.gz"));
    String digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
    String lines =
        "0".repeat(64) + "  other.tar.gz\n" + digest + "  " + Path.of(path).getFileName();
    files.put(path, archive);
    files.put(path + ".sha256.txt", lines.getBytes(UTF_8));
    return digest;
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = files.getOrDefault(exchange.getRequestURI().getPath(), new byte[0]);
      exchange.sendResponseHeaders(body.length == 0 ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private String launch(String downloads, int exitCode) throws Exception {
    return launch("serve", downloads, exitCode);
  }

  private String launch(String command, String downloads, int exitCode) throws Exception {
    var launcher = new ProcessBuilder("sh", home + "/signalbox", command).redirectErrorStream(true);
    launcher.environment().clear();
    launcher.environment().put("HOME", home.toString());
    launcher.environment().put("PATH", home + "/bin:" + System.getenv("PATH"));
    launcher.environment().put("SIGNALBOX_DOWNLOADS", downloads);
    launcher.environment().put("SIGNALBOX_JDK_SHA256", jdkChecksum);
    Process process = launcher.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
