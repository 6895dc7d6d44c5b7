package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the launcher from an unpacked distribution. */
class LauncherJourney {
  /**
   * Replaces Java. As a server, it prints the ready line once there is no file "slow", and runs
   * until it is stopped. When it creates a startup cache, it writes half of the file and waits
   * until the file "gate" is removed.
   */
  private static final String STAND_IN =
      """
      #!/bin/sh
      echo "$*" >>"$TMPDIR/../commands"
      case $* in
        *AOTMode=create*)
          for word; do case $word in -XX:AOTCache=*) cache=${word#*=} ;; esac; done
          printf half >"$cache"
          : >"$TMPDIR/../waiting"
          while [ -e "$TMPDIR/../gate" ]; do sleep 0.1; done
          printf ' and half' >>"$cache"
          exit ;;
        *io.signalbox.boot.Main*) ;;
        *) exit ;;
      esac
      while [ -e "$TMPDIR/../slow" ]; do sleep 0.1; done
      trap 'kill $!; exit' TERM
      echo ready http://127.0.0.1:7420
      sleep 60 &
      wait
      """;

  private Path folder = Path.of("");
  private String backgroundCache = "off";

  /** The server lives for seconds, so the optimising compiler would only take processor time. */
  private Map<String, String> javaOptions =
      Map.of("SIGNALBOX_JAVA_OPTS", "-Xmx1g -XX:TieredStopAtLevel=1");

  private record Said(int code, String text) {}

  @BeforeEach
  void unpack() throws IOException {
    folder = TestDistribution.create("launcher");
    Files.createDirectory(folder.resolve("tmp"));
  }

  @AfterEach
  void clear() throws Exception {
    launch("stop"); // A failed test may have left a server running.
    TestDataFolders.delete(folder);
  }

  @Test
  @Tag("long")
  void theDemoReviewsADiffAndShowsItsTextHarmlessly() throws Exception {
    Files.createSymbolicLink(folder.resolve("examples"), Path.of("../examples").toRealPath());
    Files.copy(folder.resolve("lib/cli.jars"), folder.resolve("lib/sandbox.jars"));
    Path diff =
        Files.writeString(
            folder.resolve("a.diff"),
            "--- a/a.py\n+++ b/a.py\n@@ -7,2 +7 @@\n-@login_required # \033[2J\n def export():\n");
    Said demo = launch("demo", "--diff", diff.toString());
    assertThat(demo.text())
        .contains("a.py:7", "access: ", "- @login_required", "officer must decide", "No model read")
        .doesNotContain("\033");
    assertThat(demo.code()).isZero();
  }

  @Test
  @Tag("long")
  void aServerIsStartedInspectedAndStopped() throws Exception {
    Path config = Files.writeString(folder.resolve("old.conf"), "signalbox.leave-notice = 0s");
    Said started = launch("start", "--port", "0", "--config", config.toString());
    assertThat(started.text()).containsPattern("(?m)^ready http://127\\.0\\.0\\.1:\\d+$");
    assertThat(started.code()).isZero();
    String key = Files.readString(folder.resolve("data/admin.key")).strip();
    assertThat(started.text())
        .contains(key, "warning: The setting signalbox.leave-notice is deprecated.");
    assertThat(launch("logs").text()).contains("admin key, kept in").doesNotContain(key);
    Said status = launch("status");
    assertThat(status.code()).as(status.text()).isZero();
    assertThat(status.text()).contains(launch("version").text().strip().replace("signalbox ", ""));
    Said again = launch("start");
    assertThat(again.code()).isZero();
    String data = launch("data-dir").text().strip();
    assertThat(Path.of(data, "admin.key")).content().contains(key);
    assertThat(again.text()).contains("already running", "with the data folder " + data + ".");

    Said stopped = launch("stop");
    assertThat(stopped.code()).as(stopped.text()).isZero();
    assertThat(launch("stop").text()).contains("No server is running");
  }

  @Test
  void aSecondStartWritesTheUrlOfAServerThatWasTooSlowForTheFirst() throws Exception {
    replaceJava();
    Path slow = Files.createFile(folder.resolve("slow"));
    Path url = Files.createDirectories(folder.resolve("data")).resolve("url");
    Files.writeString(url, "http://127.0.0.1:1"); // A crash leaves this file.
    javaOptions = Map.of("SIGNALBOX_START_TIMEOUT", "0");
    assertThat(launch("start").text()).contains("still starting", "Run this command again");
    Path commands = folder.resolve("commands");
    Eventually.get(
        "the server runs",
        () -> Files.exists(commands) && Files.readString(commands).contains("boot.Main"),
        it -> it);
    Said tooEarly = launch("start");
    assertThat(tooEarly.code()).isEqualTo(1);
    assertThat(tooEarly.text()).contains("already running", "still starting");

    Files.delete(slow);
    javaOptions = Map.of();
    assertThat(launch("start").text()).contains("already running", "ready http://127.0.0.1:7420");
    assertThat(url).hasContent("http://127.0.0.1:7420");
  }

  @Test
  void startSaysThatAnotherBuildIsRunning() throws Exception {
    replaceJava();
    Path jars = folder.resolve("lib/cluster-config.jars");
    Files.delete(jars);
    Files.writeString(jars, "cluster-config-0.9.0.jar\n");
    Files.writeString(folder.resolve("lib/commit"), "aaa");
    assertThat(launch("start").code()).isZero();
    assertThat(launch("start").text()).contains("already running").doesNotContain("warning");

    Files.writeString(folder.resolve("lib/commit"), "bbb");
    assertThat(launch("start").text()).contains("another build than this command (bbb)");

    Files.writeString(jars, "cluster-config-0.10.0.jar\n");
    Said newer = launch("start");
    assertThat(newer.text()).contains("0.9.0, an older release than this command (0.10.0)");
    assertThat(newer.code()).isZero();
  }

  @Test
  void aConfigurationErrorIsPrintedOnceWithoutAStackTrace() throws Exception {
    Path config = Files.writeString(folder.resolve("bad.conf"), "signalbox.leave-notice = soon");
    Said started = launch("start", "--port", "0", "--config", config.toString());
    assertThat(started.code()).isEqualTo(1);
    assertThat(started.text()).containsOnlyOnce("signalbox.leave-notice").doesNotContain("\tat ");
  }

  @Test
  void aFailedStartAndStopKeepTheFilesOfAServerInAnotherContainer() throws Exception {
    Path data = Files.createDirectories(folder.resolve("data"));
    Path pid = Files.writeString(data.resolve("node-1.pid"), "999999999");
    Path url = Files.writeString(data.resolve("url"), "http://127.0.0.1:7420");
    Path config = Files.writeString(folder.resolve("bad.conf"), "signalbox.leave-notice = soon");

    assertThat(launch("start", "--port", "0", "--config", config.toString()).code()).isEqualTo(1);
    assertThat(launch("stop").text()).contains("No server is running");

    assertThat(pid).hasContent("999999999");
    assertThat(url).exists();
    assertThat(data.resolve("logs/starting-1")).doesNotExist();
  }

  @Test
  @Tag("long")
  void aPortInUseIsReportedWithTheRemedy() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      int port = taken.getLocalPort();
      Said started = launch("start", "--port", String.valueOf(port));
      assertThat(started.code()).isEqualTo(1);
      assertThat(started.text())
          .containsOnlyOnce("Port " + port + " is in use. Choose another with --port.")
          .doesNotContain("BindException");
    }
  }

  @Test
  void aNodeThatWasStoppedIsBroughtBackAndTheOthersAreLeftAlone() throws Exception {
    replaceJava();
    String[] three = {"start", "--nodes", "3", "--db-url", "postgresql://db/signalbox"};
    assertThat(launch(three).text()).contains("node 1: ready", "node 2: ready", "node 3: ready");

    for (String node : List.of("1", "2")) {
      assertThat(launch("stop", "--node", node).code()).isZero();
      assertThat(launch("start", "--nodes", "3").text())
          .as("with another database")
          .contains("other options");
      Said again = launch(three);
      assertThat(again.text())
          .contains("node " + node + ": ready", "Node 3 is already running")
          .containsPattern("(?m)^ready http://127\\.0\\.0\\.1:7420$");
    }

    Path database = Files.createDirectories(folder.resolve("data/pg/data"));
    Files.writeString(
        database.resolve("postmaster.pid"), ProcessHandle.current().pid() + "\n" + database);
    assertThat(launch("stop", "--node", "1").text()).contains("embedded database");
    assertThat(launch("stop").text().lines()).as("all that were started").hasSize(3);
  }

  @Test
  void theStartupCacheIsBuiltAfterTheServerIsReadyAndAppearsOnlyWhenComplete() throws Exception {
    startWithCacheBuildWaiting();
    assertThat(folder.resolve("cache/server.aot")).doesNotExist();
    assertThat(folder.resolve("cache/cli.aot")).doesNotExist();

    Files.delete(folder.resolve("gate"));
    Eventually.get("the lock", () -> Files.exists(folder.resolve("cache/cache.lock")), it -> !it);
    assertThat(folder.resolve("cache/server.aot")).hasContent("half and half");
    assertThat(folder.resolve("cache/cli.aot")).hasContent("half and half");
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void stoppingTheServerCancelsTheCacheBuildAndLeavesNothingBehind() throws Exception {
    startWithCacheBuildWaiting();
    assertThat(launch("stop").code()).isZero();

    assertThat(folder.resolve("cache").toFile().list()).containsExactly("training.log");
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
    assertThat(ProcessHandle.allProcesses().flatMap(it -> it.info().commandLine().stream()))
        .noneMatch(line -> line.contains(folder.toString()));
  }

  @Test
  @Tag("long")
  void optionsThatARunningServerLacksAreReportedAsNotApplied() throws Exception {
    replaceJava();
    Path config = Files.writeString(folder.resolve("my first.conf"), "");
    String other = Files.writeString(folder.resolve("other.conf"), "").toString();
    assertThat(launch("start", "--config", config.toString()).code()).isZero();

    Said refused = launch("start", "--config", other, "--port", "1", "--db-url", "u:secret@db");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.text())
        .contains("not applied: --config " + other + " --port 1 --db-url.", "signalbox server stop")
        .doesNotContain("secret")
        .doesNotContainPattern("(?m)^ready ");

    String[] same = {"start", "--port", "7420", "--config", folder + "/./my first.conf"};
    assertThat(launch(same).text()).containsPattern("(?m)^ready ").doesNotContain("not applied");
    Files.setLastModifiedTime(config, FileTime.from(Instant.now().plusSeconds(60)));
    assertThat(launch(same).text()).contains("the change was not applied");
  }

  @Test
  void onMacOsAServerAndACacheBuildAreFoundAndStoppedWithoutLinuxPrograms() throws Exception {
    OptionalPrograms.require("ps");
    pretendToBe("Darwin", "arm64");
    Files.writeString(folder.resolve("lib/release"), "1.0 macos-aarch64\n");
    startWithCacheBuildWaiting();

    assertThat(launch("start").text()).contains("already running");
    assertThat(launch("stop", "--node", "1").text()).startsWith("Stopped process");
    assertThat(launch("stop").text()).contains("No server is running");
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
    assertThat(folder.resolve("bin/used")).doesNotExist();
  }

  @Test
  void anUnsupportedMachineGetsAnExplanation() throws Exception {
    replaceJava();
    Files.writeString(folder.resolve("lib/release"), "1.0 linux-aarch64\n");
    pretendToBe("MINGW64_NT-10.0", "x86_64");
    assertThat(launch("start").text()).contains("Git Bash", "wsl --install");
    pretendToBe("Darwin", "x86_64");
    assertThat(launch("start").text()).contains("for linux-aarch64, but this machine is macos-");

    pretendToBe("Linux", "aarch64");
    Path part = Files.createDirectories(folder.resolve("parts/documents"));
    Files.writeString(part.resolve("release"), "1.0 linux-x86_64\n");
    assertThat(launch("start").text()).contains("is for 1.0 linux-x86_64, but this installation");
  }

  @Test
  void optionalPartsAreOnTheServersClassPathButNotInTheStartupCache() throws Exception {
    Path part = Files.createDirectories(folder.resolve("parts/documents"));
    Files.createFile(part.resolve("reader.jar"));
    Files.copy(folder.resolve("lib/release"), part.resolve("release"));
    startWithCacheBuildWaiting();

    assertThat(Files.readAllLines(folder.resolve("commands")))
        .filteredOn(line -> line.contains("io.signalbox.boot.Main"))
        .hasSize(2)
        .allMatch(line -> line.contains("reader.jar: io.") != line.contains("AOTMode=record"));
  }

  @ParameterizedTest
  @CsvSource({
    "25,true",
    "25.0.4.1,true",
    "25.0.5,true",
    "26.0.1,true",
    "25.0.5.1,false",
    "25.0.10,false"
  })
  void everyProcessStartsWithTheWorkaroundsForItsJava(String version, boolean isVulnerable)
      throws Exception {
    replaceJava();
    Files.writeString(folder.resolve("runtime/release"), "JAVA_VERSION=\"" + version + "\"\n");
    for (String command : List.of("build", "start", "status", "verify", "connector", "sandbox")) {
      launch(command);
    }

    assertThat(Files.readAllLines(folder.resolve("commands")))
        .hasSize(9)
        .allMatch(it -> it.contains("-XX:-UseBASE64Intrinsics") == isVulnerable)
        .allMatch(it -> it.contains("-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"));
  }

  @Test
  void aStartThatFailsBecauseOfAJvmOptionNamesTheVariable() throws Exception {
    javaOptions = Map.of("SIGNALBOX_JAVA_OPTS", "-Xmx2gb");

    Said start = launch("start");

    assertThat(start.text()).contains("-Xmx2gb", "Check the JVM options in SIGNALBOX_JAVA_OPTS");
    assertThat(start.code()).isEqualTo(1);
  }

  /** The real JVM gets a server's options, on machines that the tests' own options imitate. */
  @ParameterizedTest
  @CsvSource({
    "start, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=1, G1",
    "serve, SIGNALBOX_JAVA_OPTS, -XX:ActiveProcessorCount=1, G1",
    "start, JAVA_TOOL_OPTIONS, -Xmx256m, G1",
    "start, SIGNALBOX_JAVA_OPTS, -XX:+UseSerialGC -Xmx1g, Serial",
    "start, SIGNALBOX_JAVA_OPTS, -XX:+UseCompressedOops -XX:-UseG1GC, Serial",
    "serve, JDK_JAVA_OPTIONS, -XX:+UseParallelGC, Parallel",
    "serve, _JAVA_OPTIONS, -XX:+UseSerialGC, Serial"
  })
  void aServerUsesG1UnlessTheOperatorChoosesAnotherCollector(
      String command, String variable, String options, String collector) throws Exception {
    assumeTrue(Runtime.version().feature() == 25, "Only Java 25 is told to prefer G1.");
    replaceJava();
    Files.writeString(folder.resolve("runtime/release"), "JAVA_VERSION=\"25\"\n");
    writeScript(
        folder.resolve("runtime/bin/java"),
        "#!/bin/sh\nall=$*\nexec '%s/bin/java' ${all%%%% -cp *} -Xlog:gc -version"
            .formatted(System.getProperty("java.home")));
    javaOptions = Map.of(variable, options);

    Said said = command.equals("start") ? launch(command, "--foreground") : launch(command);

    assertThat(said.text()).contains("Using " + collector);
    assertThat(said.code()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "serve, server run, boot.Main --foreground, --config c --port 1 --cluster-port 2",
    "connector, tools connector, ConnectorMain, --gateway g --certificate c --key k --tools t",
    "sandbox, tools sandbox, Sandbox, --port 1 --data d --seed s --token t",
    "verify, audit verify, VerifyAudit, file --db-url u --data d --config c --key k --json",
    "try, workflows test, WorkflowTestCommand, file --json"
  })
  void bothSpellingsStartTheSameProgram(String old, String grouped, String program, String options)
      throws Exception {
    replaceJava();
    writeScript(folder.resolve("runtime/bin/java"), "#!/bin/sh\necho \"$*\"");
    Files.createFile(folder.resolve("lib/sandbox.jars"));
    Said said = launchLine(old + " " + options);
    assertThat(said.text()).endsWith(program + " " + options + "\n");
    assertThat(launchLine(grouped + " " + options)).isEqualTo(said);
    assertThat(launchLine(grouped + " -h").text()).endsWith("cli.Main help " + grouped + " -h\n");
  }

  @Test
  void bothSpellingsSuperviseAServerAlike() throws Exception {
    replaceJava();
    String start = "start --port=7420 --host 127.0.0.1 --db-url u --config c --nodes 2";
    List<String> transcripts = new ArrayList<>();
    for (String noun : List.of("", "server ")) {
      StringBuilder transcript = new StringBuilder();
      for (String command : List.of(start, "logs", "data-dir --data d", "stop --node 2", "stop")) {
        Said said = launchLine(noun + command);
        assertThat(said.code()).as(said.text()).isZero();
        transcript.append(said.text().replaceAll("process \\d+|Starting .*\n", ""));
      }
      transcripts.add(transcript.toString());
    }
    assertThat(transcripts.getFirst()).contains("node 2: ready").isEqualTo(transcripts.getLast());
  }

  @Test
  void theOtherReleasedCommandsOfTheLauncherKeepTheirNames() throws Exception {
    replaceJava();
    for (String command : List.of("test", "package", "bench")) {
      assertThat(launch(command).text()).contains("`" + command + "` needs the source code");
    }
    for (String command : List.of("version", "--version", "-V")) {
      assertThat(launch(command).text()).matches("signalbox \\d.*\n");
    }
    for (String command : List.of("help", "--help", "-h")) {
      launch(command);
    }
    assertThat(Files.readAllLines(folder.resolve("commands")))
        .filteredOn(it -> it.endsWith("cli.Main help"))
        .hasSize(3);
  }

  private Said launchLine(String line) throws Exception {
    return launch(line.split(" ", -1));
  }

  /** Replaces uname. Programs that only Linux has record their use and fail. */
  private void pretendToBe(String system, String processor) throws IOException {
    Path bin = Files.createDirectories(folder.resolve("bin"));
    writeScript(
        bin.resolve("uname"),
        "#!/bin/sh\n[ $1 = -m ] && echo %s || echo %s".formatted(processor, system));
    for (String program : List.of("setsid", "sha256sum", "flock")) {
      writeScript(bin.resolve(program), "#!/bin/sh\ntouch \"${0%/*}/used\"; exit 1");
    }
  }

  private static void writeScript(Path file, String text) throws IOException {
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }

  private void startWithCacheBuildWaiting() throws Exception {
    replaceJava();
    backgroundCache = "on";
    Files.createFile(folder.resolve("gate"));
    assertThat(launch("start").text()).containsPattern("(?m)^ready ");
    Eventually.get("the cache build", () -> Files.exists(folder.resolve("waiting")), it -> it);
  }

  private void replaceJava() throws IOException {
    Files.delete(folder.resolve("runtime"));
    Path java = Files.createDirectories(folder.resolve("runtime/bin")).resolve("java");
    writeScript(java, STAND_IN);
  }

  private Said launch(String... words) throws Exception {
    List<String> line = new ArrayList<>(List.of("sh", folder.resolve("signalbox").toString()));
    line.addAll(List.of(words));
    ProcessBuilder launcher = new ProcessBuilder(line).redirectErrorStream(true);
    launcher.environment().keySet().removeIf(name -> name.startsWith("SIGNALBOX_"));
    launcher.environment().put("SIGNALBOX_DATA", folder.resolve("data").toString());
    launcher.environment().putAll(javaOptions);
    launcher.environment().put("SIGNALBOX_BACKGROUND_CACHE", backgroundCache);
    launcher.environment().put("TMPDIR", folder.resolve("tmp").toString());
    launcher.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
    Process process = launcher.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Said(process.waitFor(), text);
  }
}
