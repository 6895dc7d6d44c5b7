package io.signalbox.client.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.client.ClientJson;
import io.signalbox.client.SignalboxClient;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a real gateway with an empty database for one test class. Register it in a static field with
 * {@code @RegisterExtension}. The gateway is a process of its own, which inherits neither settings
 * nor credentials, so a test does not reach a real database or service by accident.
 */
public final class SignalboxExtension implements BeforeAllCallback, AfterAllCallback {
  /** The launcher needs these variables to find or fetch Java, and to build a checkout. */
  private static final Pattern INHERITED =
      Pattern.compile(
          "(?i)PATH|HOME|JAVA_HOME|TMPDIR|LANG|(LC|XDG|MAVEN|MVNW|NPM_CONFIG)_.*|.*_PROXY"
              + "|SIGNALBOX_(DOWNLOADS|MVN)");

  private static final Pattern READY = Pattern.compile("(?m)^ready (\\S+)\\n");

  /** The first start of a checkout includes its build. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

  private record Gateway(Process process, Path data, String url, String key) {}

  private final String launcher;
  private final Map<String, String> environment = new HashMap<>();
  private final List<HttpServer> toolServers = new CopyOnWriteArrayList<>();
  private String config = "";
  private int openClasses;
  private volatile @Nullable Gateway gateway;

  /** Uses the installation in SIGNALBOX_HOME, or else the command {@code signalbox} on the path. */
  public SignalboxExtension() {
    this(Path.of(System.getenv().getOrDefault("SIGNALBOX_HOME", "")));
  }

  /** Uses this checkout or unpacked archive. */
  public SignalboxExtension(Path home) {
    launcher = home.resolve("signalbox").toString();
    environment.put("SIGNALBOX_JAVA_OPTS", "-Xmx1g -XX:TieredStopAtLevel=1");
  }

  /** Adds settings in the format of the gateway's configuration file. */
  public SignalboxExtension withConfig(String settings) {
    config += settings + "\n";
    return this;
  }

  /** Gives the gateway an environment variable, such as a provider's key. */
  public SignalboxExtension withEnvironment(String name, String value) {
    environment.put(name, value);
    return this;
  }

  public String url() {
    return running().url();
  }

  /** Returns the administrator's key, which may also decide every approval. */
  public String key() {
    return running().key();
  }

  /** Returns a client with the administrator's key. */
  public SignalboxClient client() {
    return new SignalboxClient(url(), key());
  }

  /** Serves a method on loopback as a tool that writes. An exception makes the call fail. */
  public <T> void tool(String name, Class<T> arguments, Function<T, ?> method) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    toolServers.add(server);
    server.setExecutor(task -> new Thread(task, "signalbox-tool-" + name).start());
    server.createContext("/", exchange -> invoke(exchange, arguments, method));
    server.start();
    var http = Map.of("method", "post", "url", "http://127.0.0.1:" + server.getAddress().getPort());
    var tool = Map.of("kind", "http", "description", name, "risk", "write", "config", http);
    client().request("PUT", "/v1/tools/" + name, tool);
  }

  private static <T> void invoke(HttpExchange exchange, Class<T> arguments, Function<T, ?> method)
      throws IOException {
    try (exchange) {
      String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      int status = 200;
      String response;
      try {
        T input = ClientJson.parse(request.isEmpty() ? "{}" : request, arguments);
        response = ClientJson.write(method.apply(input));
      } catch (RuntimeException | AssertionError e) {
        status = 422;
        response = ClientJson.write(Map.of("error", e.toString()));
      }
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(response.getBytes(UTF_8));
    }
  }

  /** Kills the gateway without warning, and returns when it is ready again at the same address. */
  public synchronized void crashAndRestart() throws IOException, InterruptedException {
    Gateway crashed = running();
    crashed.process().destroyForcibly().waitFor();
    gateway = start(crashed.data(), URI.create(crashed.url()).getPort());
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context)
      throws IOException, InterruptedException {
    // Nested test classes share the gateway of their outer class.
    if (openClasses++ == 0) {
      Path data = Files.createTempDirectory("signalbox-junit");
      // The database may run as another user, who must be able to traverse the folder.
      Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
      gateway = start(data, 0);
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context)
      throws IOException, InterruptedException {
    Gateway last = gateway;
    if (--openClasses > 0 || last == null) {
      return;
    }
    gateway = null;
    toolServers.forEach(it -> it.stop(0));
    toolServers.clear();
    last.process().destroy();
    if (!last.process().waitFor(3, TimeUnit.MINUTES)) {
      last.process().destroyForcibly();
    }
    try (Stream<Path> files = Files.walk(last.data())) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
  }

  private Gateway start(Path data, int port) throws IOException, InterruptedException {
    Path settings = Files.writeString(data.resolve("test.conf"), config);
    Path log = data.resolve("output.log");
    var builder = new ProcessBuilder(launcher, "start", "--foreground", "--port=" + port);
    builder.command().addAll(List.of("--data=" + data, "--config=" + settings));
    builder.environment().keySet().removeIf(INHERITED.asMatchPredicate().negate());
    builder.environment().putAll(environment);
    Process process;
    try {
      process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    } catch (IOException e) {
      throw new IOException(launcher + " cannot be run. Set SIGNALBOX_HOME to its folder.", e);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!process.waitFor(100, TimeUnit.MILLISECONDS) && System.nanoTime() - deadline < 0) {
      Matcher ready = READY.matcher(new String(Files.readAllBytes(log), UTF_8));
      if (ready.find()) {
        String key = Files.readString(data.resolve("admin.key")).strip();
        return new Gateway(process, data, ready.group(1), key);
      }
    }
    process.destroy();
    throw new IOException("The gateway in " + data + " did not start:\n" + Files.readString(log));
  }

  private Gateway running() {
    return Objects.requireNonNull(
        gateway, "The gateway is not running. Put @RegisterExtension on a static field.");
  }
}
