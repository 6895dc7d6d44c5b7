package io.signalbox.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.http.admission.AdmissionSettings;
import io.signalbox.http.browser.BrowserLimits;
import io.signalbox.http.connector.ConnectorEndpointSettings;
import io.signalbox.http.homecluster.HomeClusters;
import io.signalbox.http.hooks.WebhookSettings;
import io.signalbox.http.mcp.McpHttpSettings;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The validated settings of the HTTP module, read once from {@code signalbox.http}.
 *
 * @param openMetrics whether metrics are served without authentication
 * @param openMetricsWithoutApi the same for a node without the API, which cannot verify credentials
 * @param publicUrl the gateway's public URL, if one is configured
 */
public record HttpSettings(
    String host,
    int port,
    boolean credentialsConfigured,
    boolean openMetrics,
    boolean openMetricsWithoutApi,
    @ByteSize long bodyLimit,
    @ByteSize long bodyBudget,
    @ByteSize long targetLimit,
    Duration bodyTimeout,
    int connections,
    Duration askTimeout,
    Duration waitLimit,
    Duration callTimeout,
    Duration heartbeat,
    Duration minPollInterval,
    Duration maxPollInterval,
    @ByteSize long maxInlineBytes,
    Map<String, WebhookSettings> hooks,
    McpHttpSettings mcp,
    Optional<ConnectorEndpointSettings> connectors,
    AdmissionSettings admission,
    BrowserLimits browser,
    HomeClusters homeClusters,
    Optional<String> publicUrl) {
  private static final String PATH = "signalbox.http";

  /** The public URL, which both the links in notifications and the console use. */
  private static final String PUBLIC_URL_KEY = "signalbox.runtime.notifications.public-url";

  public HttpSettings {
    hooks = Map.copyOf(hooks);
    require(port >= 0 && port <= 65_535, "port must be from 0 to 65535");
    require(bodyLimit > 0 && targetLimit > 0, "body-limit and target-limit must be positive");
    require(bodyBudget >= bodyLimit, "body-budget must not be less than body-limit");
    require(maxInlineBytes >= 0, "max-inline-bytes must not be negative");
    require(connections > 0, "connections must be positive");
    for (Duration duration :
        new Duration[] {
          bodyTimeout,
          askTimeout,
          waitLimit,
          callTimeout,
          heartbeat,
          minPollInterval,
          maxPollInterval
        }) {
      require(duration.isPositive(), "every duration must be positive");
    }
    List<String> misplaced = findMisplacedHooks(hooks, homeClusters);
    require(misplaced.isEmpty(), String.join("; ", misplaced));
    require(
        minPollInterval.compareTo(maxPollInterval) <= 0,
        "min-poll-interval must not be longer than max-poll-interval");
    require(
        credentialsConfigured || isLoopback(host),
        "host is "
            + host
            + ", which other machines can reach. Set up credentials and set credentials ="
            + " configured, or listen on 127.0.0.1.");
  }

  /**
   * Reads {@code signalbox.http} from the given configuration.
   *
   * @throws IllegalArgumentException if a key is unknown or invalid; the message names the key
   */
  public static HttpSettings from(Config root) {
    Config config = root.getConfig(PATH);
    SettingsBinder.requireKnownKeys(config, PATH);
    String credentials = config.getString("credentials");
    require(
        credentials.equals("local") || credentials.equals("configured"),
        "credentials must be local or configured");
    Optional<String> publicUrl =
        root.hasPath(PUBLIC_URL_KEY)
            ? Optional.of(root.getString(PUBLIC_URL_KEY).replaceAll("/+$", ""))
            : Optional.empty();
    boolean followsCredentials = config.getString("open-metrics").equals("local");
    boolean isOpen = followsCredentials || config.getBoolean("open-metrics");
    return new SettingsBinder(config)
        .with("credentialsConfigured", credentials.equals("configured"))
        .with("openMetrics", followsCredentials ? credentials.equals("local") : isOpen)
        .with("openMetricsWithoutApi", isOpen)
        .with("hooks", WebhookSettings.readAll(config.getConfig("hooks")))
        .with("mcp", McpHttpSettings.from(config.getConfig("mcp"), publicUrl))
        .with("connectors", ConnectorEndpointSettings.from(config.getConfig("connectors")))
        .with("admission", AdmissionSettings.from(config.getConfig("admission")))
        .with("browser", BrowserLimits.from(config.getConfig("browser")))
        .with("homeClusters", HomeClusters.from(config.getConfig("home-clusters")))
        .with("publicUrl", publicUrl)
        .bind(HttpSettings.class);
  }

  /** Returns the longest time that a request can take before this module responds by itself. */
  Duration maxRequestDuration() {
    return (waitLimit.compareTo(callTimeout) > 0 ? waitLimit : callTimeout)
        .plus(bodyTimeout)
        .plus(askTimeout);
  }

  /**
   * Returns the number of connections that one tenant's streams and long polls may hold in total.
   */
  int maxLongLivedConnections() {
    return (int) Math.ceil(connections * admission.longRequestShare());
  }

  /**
   * Webhook deliveries are signed for one address, so they must arrive at the tenant's home
   * cluster.
   */
  private static List<String> findMisplacedHooks(
      Map<String, WebhookSettings> hooks, HomeClusters homeClusters) {
    List<String> errors = new ArrayList<>();
    for (WebhookSettings hook : hooks.values()) {
      var home = homeClusters.findRemoteHome(hook.tenant());
      home.ifPresent(
          it ->
              errors.add(
                  "hooks.%s belongs to tenant %s, whose home cluster is %s. Configure the hook there."
                      .formatted(hook.name(), hook.tenant(), it.name())));
    }
    return errors.stream().sorted().toList();
  }

  private static void require(boolean condition, String message) {
    checkArgument(condition, "%s: %s", PATH, message);
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(PATH + ": host " + host + " cannot be resolved.", e);
    }
  }

  /** Returns the size limit of a request to a model endpoint. */
  public long modelBodyLimit() {
    return Math.min(2 * bodyLimit, bodyBudget);
  }
}
