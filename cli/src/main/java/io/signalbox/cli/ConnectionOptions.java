package io.signalbox.cli;

import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.protocol.support.net.ProxyBypassList;
import io.signalbox.protocol.support.net.ProxyServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/**
 * Resolves the server URL and API key from the options, the environment or the local data
 * directory, in that order.
 */
public final class ConnectionOptions {
  private static final String DEFAULT_URL = "http://127.0.0.1:7420";
  private static final String CA_FILE = "SIGNALBOX_OUTBOUND_CA_FILE";

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "The server URL. Defaults to SIGNALBOX_URL, then to the local server. The API key is SIGNALBOX_KEY, then your login, then the local admin.key.")
  private Optional<String> url = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory of the local server. Defaults to SIGNALBOX_DATA.")
  private Optional<Path> data = Optional.empty();

  GatewayClient open() throws CliException {
    String address = address();
    try {
      URI uri = URI.create(address);
      if (uri.getHost() == null) {
        throw new IllegalArgumentException("The URL has no host.");
      }
      installNetwork(uri);
      return new GatewayClient(uri, ownKey(address).or(this::adminKey));
    } catch (IllegalArgumentException e) {
      String message = "\"" + address + "\" is not a valid server URL: " + e.getMessage();
      throw CliException.local(message, "Use a URL such as " + DEFAULT_URL + ".");
    }
  }

  /** Makes the clients that are created from now on use the proxy and authorities of a server. */
  public static void installNetwork(URI gateway) throws CliException {
    try {
      network(
              gateway,
              System.getenv(),
              it -> TerminalWriter.standardError().println("warning: " + it))
          .install(Optional.empty());
    } catch (IOException | IllegalArgumentException e) {
      String message = "The proxy or the authorities cannot be set up: " + e.getMessage();
      throw CliException.local(message, "Correct or unset the variable.");
    }
  }

  /** Reads only the variables that apply to the gateway, so that no other one fails a command. */
  static OutboundNetwork network(
      URI gateway, Map<String, String> environment, Consumer<String> warnings) {
    boolean isTls = "https".equalsIgnoreCase(gateway.getScheme());
    String name = isTls ? "HTTPS_PROXY" : "HTTP_PROXY";
    boolean isLocal = ProxyBypassList.parse("", "NO_PROXY").contains(gateway);
    String address = isLocal ? "" : read(environment, name);
    String exempt = address.isBlank() ? "" : read(environment, "NO_PROXY");
    var noProxy = ProxyBypassList.parse(exempt, "NO_PROXY");
    String usable =
        noProxy.contains(gateway) ? "" : ProxyServer.keepUsable(address, name, warnings);
    var proxy = ProxyServer.parseIfSet(usable, name);
    var trusted = OutboundNetwork.readAuthorities(isTls ? read(environment, CA_FILE) : "", CA_FILE);
    return new OutboundNetwork(proxy, proxy, noProxy, trusted);
  }

  /** Reads a variable like the server, which also takes its setting's name and lower case. */
  private static String read(Map<String, String> environment, String name) {
    String lowerCase = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "");
    return environment.getOrDefault(
        "SIGNALBOX_OUTBOUND_" + name, environment.getOrDefault(name, lowerCase));
  }

  String address() throws CliException {
    return url.or(() -> environmentVariable("SIGNALBOX_URL"))
        .or(() -> readFile(dataDirectory().resolve("url")))
        .or(() -> StoredLogin.read(dataDirectory()).map(StoredLogin::url))
        .orElse(DEFAULT_URL);
  }

  Path dataDirectory() {
    return data.or(() -> environmentVariable("SIGNALBOX_DATA").map(Path::of))
        .orElseGet(() -> home().resolve(".signalbox"));
  }

  /**
   * Returns the option with which a later command finds the same data directory, if it needs one.
   */
  String dataOption() {
    return data.map(it -> " --data " + CodingAgentSettings.quote(it.toAbsolutePath().toString()))
        .orElse("");
  }

  /** Returns the directory that contains the launcher. */
  public static Path home() {
    return Path.of(System.getProperty("signalbox.home", "."));
  }

  /** Returns whether the local administrator's key is used because the user has given none. */
  boolean fallsBackToAdminKey() throws CliException {
    return ownKey(address()).isEmpty() && adminKey().isPresent();
  }

  private Optional<String> ownKey(String address) {
    Supplier<Optional<StoredLogin>> login = () -> StoredLogin.read(dataDirectory());
    return environmentVariable("SIGNALBOX_KEY")
        .or(() -> login.get().filter(it -> it.isFor(address)).map(StoredLogin::key));
  }

  private Optional<String> adminKey() {
    return readFile(dataDirectory().resolve("admin.key"));
  }

  private static Optional<String> environmentVariable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  static Optional<String> readFile(Path file) {
    try {
      return Files.isReadable(file)
          ? Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty())
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
