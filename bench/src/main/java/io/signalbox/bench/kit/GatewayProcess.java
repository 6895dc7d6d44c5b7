package io.signalbox.bench.kit;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A gateway in a separate process, with the launcher's JVM flags and startup cache, and a large
 * young generation.
 */
public final class GatewayProcess implements AutoCloseable {
  /** The class path of the build that contains this benchmark. */
  public static final String CURRENT_CLASS_PATH = System.getProperty("java.class.path", "");

  // The launcher creates this cache. The JVM ignores it if it does not match, as with another
  // build.
  private static final String STARTUP_CACHE = System.getProperty("signalbox.cache", "");

  private static final String LAUNCHER = System.getProperty("signalbox.launcher", "");

  private static final String MAIN_CLASS = "io.signalbox.boot.Main";

  // This exceeds the gateway's default stop timeout.
  private static final int STOP_SECONDS = 180;

  private final Process process;
  private final URI address;
  private final String key;

  private GatewayProcess(Process process, URI address, String key) {
    this.process = process;
    this.address = address;
    this.key = key;
  }

  /**
   * Starts the gateway and waits until it is ready.
   *
   * @param flags JVM flags, such as {@code -Xmx1g}
   * @param arguments gateway arguments other than the data directory and the database
   */
  public static GatewayProcess start(
      Path data, BenchPostgres.DatabaseHandle database, List<String> flags, String... arguments)
      throws IOException {
    return start(CURRENT_CLASS_PATH, data, database, flags, arguments);
  }

  /**
   * Returns the class path of the build in a directory. A value that is not a build directory is
   * returned unchanged.
   */
  public static String classPath(String build) {
    Path target = Path.of(build, "cluster-config", "target");
    return Files.isDirectory(target) ? target + "/*:" + target.resolve("lib") + "/*" : build;
  }

  /** Starts the gateway from another build. */
  public static GatewayProcess start(
      String classPath,
      Path data,
      BenchPostgres.DatabaseHandle database,
      List<String> flags,
      String... arguments)
      throws IOException {
    List<String> command = javaCommand(classPath, flags, MAIN_CLASS);
    command.addAll(List.of("--db-url", database.gatewayUrl()));
    return launch(new ProcessBuilder(command), data, arguments);
  }

  /** Returns a modifiable command that runs a class with the JVM options of a gateway. */
  public static List<String> javaCommand(String classPath, List<String> flags, String mainClass) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dfile.encoding=UTF-8"));
    // The launcher names a server's defaults. The servers of tests are small and live briefly.
    String heap = System.getProperty("signalbox.heap", "-XX:+UseSerialGC -Xmx1g -Xms1g -Xmn640m");
    command.addAll(List.of(heap.strip().split(" +", -1)));
    Stream.of(System.getProperty("signalbox.flags", "").split(" "))
        .filter(it -> !it.isEmpty())
        .forEach(command::add);
    if (!STARTUP_CACHE.isEmpty()) {
      command.add("-XX:AOTCache=" + STARTUP_CACHE);
    }
    command.addAll(flags);
    if (flags.contains("-XX:+UseG1GC")) {
      command.remove("-XX:+UseSerialGC");
    }
    if (!command.contains("-XX:+UseSerialGC")) { // G1 sizes its young generation itself.
      command.removeIf(it -> it.startsWith("-Xmn"));
    }
    command.addAll(List.of("-cp", classPath, mainClass));
    return command;
  }

  /**
   * Starts the gateway with {@code ./signalbox server start}, so that it has a user's JVM options,
   * the embedded database and encryption at rest. If the launcher did not start this benchmark, as
   * in a test, the gateway gets the JVM options of the other benchmarks.
   *
   * @param flags JVM flags in addition to the launcher's
   */
  public static GatewayProcess startAsUser(Path data, List<String> flags, String... arguments)
      throws IOException {
    if (LAUNCHER.isEmpty()) {
      return startEmbedded(CURRENT_CLASS_PATH, data, flags, arguments);
    }
    ProcessBuilder builder = new ProcessBuilder(LAUNCHER, "start", "--foreground");
    if (!flags.isEmpty()) {
      builder
          .environment()
          .compute(
              "SIGNALBOX_JAVA_OPTS",
              (_, own) -> (own == null ? "-Xms512m -Xmx2g" : own) + " " + String.join(" ", flags));
    }
    return launch(builder, data, arguments);
  }

  /** Starts the gateway of any build with its embedded database. */
  public static GatewayProcess startEmbedded(
      String classPath, Path data, List<String> flags, String... arguments) throws IOException {
    return launch(new ProcessBuilder(javaCommand(classPath, flags, MAIN_CLASS)), data, arguments);
  }

  /** Runs a command of the CLI against this gateway, as its administrator. */
  public void runCommand(List<String> arguments) throws IOException, InterruptedException {
    List<String> command =
        LAUNCHER.isEmpty()
            ? javaCommand(
                CURRENT_CLASS_PATH, List.of("-XX:TieredStopAtLevel=1"), "io.signalbox.cli.Main")
            : new ArrayList<>(List.of(LAUNCHER));
    command.addAll(arguments);
    var environment = Map.of("SIGNALBOX_URL", address.toString(), "SIGNALBOX_KEY", key);
    ExternalCommand.run(Path.of("."), Duration.ofMinutes(5), environment, command);
  }

  private static GatewayProcess launch(ProcessBuilder builder, Path data, String... arguments)
      throws IOException {
    Files.createDirectories(data);
    List<String> command = new ArrayList<>(builder.command());
    command.addAll(List.of("--data", data.toString()));

    if (!List.of(arguments).contains("--port")) {
      command.addAll(List.of("--port", "0"));
    }
    command.addAll(List.of(arguments));
    Path errors = data.resolve("errors");
    Process process =
        builder
            .command(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    String address;
    try {
      address = ServerProcess.awaitReady(process);
    } catch (IOException e) {
      throw new IOException("The server did not start: " + Files.readString(errors), e);
    }
    String key = Files.readString(data.resolve("admin.key")).strip();
    return new GatewayProcess(process, URI.create(address), key);
  }

  /** Returns the JVM flags for a flight recording to the file, if one is given. */
  public static List<String> flightRecorderFlags(Optional<Path> file) {
    return flightRecorderFlags(file, "");
  }

  /** Returns the flight recording flags with additional settings, each preceded by a comma. */
  public static List<String> flightRecorderFlags(Optional<Path> file, String extraSettings) {
    return file.map(
            it ->
                List.of(
                    "-XX:StartFlightRecording=settings=profile,jdk.CPUTimeSample#enabled=true,"
                        + "jdk.CPUTimeSample#throttle=10ms,filename="
                        + it
                        + extraSettings))
        .orElse(List.of());
  }

  public URI address() {
    return address;
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the CPU time that the process has used so far. */
  public Duration cpuTime() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Returns the administrator's API key. */
  public String key() {
    return key;
  }

  /** Opens a connection that is authenticated as the administrator. */
  public BenchHttpConnection connect() throws IOException {
    return BenchHttpConnection.open(address, "Authorization: Bearer " + key + "\r\n");
  }

  /** Whether the process runs. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Sends a signal by its name, such as {@code STOP}. */
  public void signal(String name) throws IOException, InterruptedException {
    ExternalCommand.run(
        Path.of("/"),
        Duration.ofSeconds(10),
        Map.of(),
        List.of("sh", "-c", "kill -" + name + " " + pid()));
  }

  /** Kills the process with SIGKILL. */
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        kill();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while waiting for a server to stop.");
    }
  }
}
