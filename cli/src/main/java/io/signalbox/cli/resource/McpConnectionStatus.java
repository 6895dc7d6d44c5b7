package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.PollDelay;
import io.signalbox.cli.TerminalWriter;
import java.time.Duration;
import java.util.List;

/**
 * Whether the gateway is connected to an MCP server.
 *
 * @param health {@code up}, {@code down}, {@code unknown} before the first attempt has ended, or
 *     {@code unreadable} if the gateway did not return the status
 * @param trouble the reason for {@code down} or {@code unreadable}
 * @param warnings the overrides that do not fit the tools which the server has listed
 */
record McpConnectionStatus(String name, String health, String trouble, JsonNode warnings) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Returns the status of those resources that are MCP servers. */
  static List<McpConnectionStatus> read(GatewayClient client, List<KindAndName> resources) {
    var servers = resources.stream().filter(it -> it.kind().equals("mcp-server"));
    return servers.map(it -> read(client, it.name())).toList();
  }

  private static McpConnectionStatus read(GatewayClient client, String name) {
    try {
      JsonNode server = client.get("/v1/mcp-servers/" + CliPathEncoder.encode(name));
      return new McpConnectionStatus(
          name,
          server.path("health").asText(),
          server.path("trouble").asText(),
          server.path("warnings"));
    } catch (CliException e) {
      return new McpConnectionStatus(name, "unreadable", e.summary(), CliJson.object());
    }
  }

  /** Returns the status as soon as every first attempt has ended, or after five seconds. */
  static List<McpConnectionStatus> await(GatewayClient client, List<KindAndName> resources) {
    long deadline = System.nanoTime() + MAX_WAIT.toNanos();
    List<McpConnectionStatus> statuses = read(client, resources);
    while (statuses.stream().anyMatch(it -> it.health.equals("unknown"))
        && deadline - System.nanoTime() > 0) {
      PollDelay.sleep(POLL_INTERVAL);
      statuses = read(client, resources);
    }
    return statuses;
  }

  /**
   * With the safe defaults, fails if a server has an override for a tool that it does not offer.
   */
  static void requireMatchingOverrides(GatewayClient client, List<McpConnectionStatus> servers)
      throws CliException {
    for (McpConnectionStatus server : servers) {
      if (server.warnings.findValuesAsText("pointer").stream()
              .anyMatch(it -> it.matches("/tools/[^/]+"))
          && client.getOrEmpty("/v1/access-settings").has("defaults")) {
        throw CliException.local(
            "The MCP server %s has settings for a tool that it does not offer. If they are safeguards, its other tools are withheld."
                .formatted(server.name),
            "Correct the names under tools, and apply the file again.");
      }
    }
  }

  void print(TerminalWriter out) {
    String server = " mcp-server " + name;
    switch (health) {
      case "up" -> out.println(AnsiStyle.GREEN.apply("connected"), server);
      case "down" -> out.println(AnsiStyle.RED.apply("not connected"), server, ": ", trouble);
      case "unknown" ->
          out.println(
              AnsiStyle.YELLOW.apply("still connecting"),
              server,
              "; `signalbox list mcp-servers` shows the result later");
      default -> out.println(AnsiStyle.YELLOW.apply("no status"), " for", server, ": ", trouble);
    }
    warnings.forEach(
        it ->
            out.println(
                AnsiStyle.YELLOW.apply("warning"),
                server,
                JsonText.fill(it, ": {pointer} {message}")));
  }

  JsonNode toJson() {
    var json = CliJson.object().put("name", name).put("health", health);
    warnings.forEach(it -> json.withArrayProperty("warnings").add(it));
    return health.equals("up") || health.equals("unknown") ? json : json.put("trouble", trouble);
  }
}
