package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.jackson2.JacksonMcpJsonMapper;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.signalbox.agents.hands.auth.Authorizations;
import io.signalbox.agents.hands.auth.TokenSettings;
import io.signalbox.agents.hands.auth.Tokens;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.mcp.stdio.Leftovers;
import io.signalbox.agents.hands.mcp.stdio.Piped;
import io.signalbox.agents.hands.secrets.SecretsSettings;
import io.signalbox.agents.hands.secrets.Vault;
import io.signalbox.agents.hands.secrets.Veil;
import io.signalbox.agents.hands.web.Ask;
import io.signalbox.agents.hands.web.Authorization;
import io.signalbox.agents.hands.web.WebSettings;
import io.signalbox.agents.hands.web.Wire;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpReach;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the SDK transport for a server, with secrets resolved and limits applied. */
final class Transports implements AutoCloseable {
  static final McpJsonMapper MAPPER =
      new JacksonMcpJsonMapper(
          JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build());

  /**
   * The gateway's environment variables that a server process inherits. They locate programs and
   * identify the user.
   */
  private static final List<String> SHARED =
      List.of("HOME", "LOGNAME", "PATH", "SHELL", "TERM", "USER");

  private static final Logger LOG = LoggerFactory.getLogger(Transports.class);

  private final Leftovers leftovers = new Leftovers();
  private final McpSettings settings;
  private final Vault vault;
  private final Authorizations authorizations;
  private final Wire wire;
  private final HttpClient client;
  private final Egress egress;

  Transports(
      McpSettings settings,
      SecretsSettings secrets,
      TokenSettings tokens,
      WebSettings web,
      EgressSettings egress,
      InstantSource clock) {
    this.settings = settings;
    this.vault = new Vault(secrets, clock);
    this.authorizations = new Authorizations(new Tokens(tokens));
    this.wire = new Wire(web, egress, clock);
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(settings.connectTimeout())
            .build();
    this.egress = new Egress(egress);
  }

  /** Returns a masker for the secrets that servers receive and may send back. */
  Veil veil() throws Setback {
    return Veil.blind(vault);
  }

  McpClientTransport to(Link link) throws Setback {
    return switch (link.reach()) {
      case McpReach.Http http -> http(link, http);
      case McpReach.Stdio stdio -> stdio(stdio);
    };
  }

  private McpClientTransport http(Link link, McpReach.Http http) throws Setback {
    URI uri = URI.create(http.url());
    Map<String, String> headers = new HashMap<>(http.headers());
    for (var secret : http.secrets().entrySet()) {
      headers.put(secret.getKey(), secret(secret.getValue()));
    }
    JsonNode policy = http.authentication().orElseGet(Json::object);
    Authorization authorization =
        policy.isEmpty() ? Authorization.NONE : authorizations.of(policy, link.tenant(), veil());
    String base = uri.getScheme() + "://" + uri.getRawAuthority();
    String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    return HttpClientStreamableHttpTransport.builder(base)
        .endpoint(uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery())
        .jsonMapper(MAPPER)
        .clientBuilder(new OneClient(new Candid(client)))
        .openConnectionOnStartup(false)
        .resumableStreams(true)
        .maxResponseSize(settings.maxMessageBytes())
        .addHttpRequestCustomizer(
            (request, method, to, _, _) -> {
              allowed(to);
              headers.forEach(request::setHeader);
              sign(request, authorization, method, to);
            })
        .build();
  }

  /**
   * Runs before every request. The JVM caches the addresses that were checked here and uses them
   * when it connects.
   */
  private void allowed(URI to) {
    try {
      egress.pass(to).close();
    } catch (Setback e) {
      throw new UncheckedSetback(e);
    }
  }

  private void sign(
      HttpRequest.Builder request, Authorization authorization, String method, URI to) {
    try {
      Ask signed =
          authorization.sign(
              wire.talk(settings.connectTimeout()),
              new Ask(method, to, Map.of(), Optional.empty(), false));
      signed.headers().forEach((name, values) -> values.forEach(it -> request.setHeader(name, it)));
    } catch (Setback e) {
      throw new UncheckedSetback(e);
    }
  }

  private McpClientTransport stdio(McpReach.Stdio stdio) throws Setback {
    McpSettings.Stdio limits = settings.stdio();
    if (!limits.enabled()) {
      throw Setback.failed(
          "configuration",
          403,
          "MCP servers over stdio are switched off. Set signalbox.agents.hands.mcp.stdio.enabled to"
              + " allow them.");
    }
    if (!limits.commands().isEmpty() && !limits.commands().contains(stdio.command())) {
      throw Setback.failed(
          "configuration",
          403,
          "The command '%s' is not one of signalbox.agents.hands.mcp.stdio.commands."
              .formatted(stdio.command())
              .formatted(stdio.command()));
    }
    Map<String, String> environment = new HashMap<>();
    SHARED.forEach(
        it -> Optional.ofNullable(System.getenv(it)).ifPresent(v -> environment.put(it, v)));
    environment.putAll(stdio.env());
    for (var secret : stdio.secrets().entrySet()) {
      environment.put(secret.getKey(), secret(secret.getValue()));
    }
    try {
      return Piped.start(
          line(limits, stdio), environment, leftovers, MAPPER, settings.maxMessageBytes());
    } catch (IOException e) {
      throw Setback.failed(
          "runtime", 500, "Processes cannot be started on this node: " + e.getMessage());
    }
  }

  private static List<String> line(McpSettings.Stdio limits, McpReach.Stdio stdio) {
    List<String> line = new ArrayList<>(List.of("setsid", "prlimit", "--core=0"));
    line.add("--as=" + limits.memory());
    line.add("--nofile=" + limits.files());
    line.add("--fsize=" + limits.fileSize());
    line.addAll(List.of("setpriv", "--no-new-privs"));
    limits
        .user()
        .map(it -> it.split(":", 2))
        .ifPresent(
            it -> line.addAll(List.of("--reuid=" + it[0], "--regid=" + it[1], "--clear-groups")));
    line.add("--");
    line.add(stdio.command());
    line.addAll(stdio.args());
    return line;
  }

  /** Resolves a reference of the form {@code NAME} or {@code NAME.FIELD}. */
  private String secret(String reference) throws Setback {
    int dot = reference.indexOf('.');
    Map<String, String> fields = vault.fields(dot < 0 ? reference : reference.substring(0, dot));
    String value = fields.get(dot < 0 ? "" : reference.substring(dot + 1));
    if (value == null) {
      throw Setback.failed(
              "configuration",
              400,
              "The server's configuration refers to the secret '%s', which has no such value."
                  .formatted(reference)
                  .formatted(reference))
          .withCode(ErrorCode.SECRET_INVALID);
    }
    return value;
  }

  /**
   * The HTTP client stays open, because sessions use it to close. It stops when it is no longer
   * referenced.
   */
  @Override
  public void close() {
    wire.close();
    try {
      leftovers.close();
    } catch (IOException e) {
      LOG.debug("Could not close the process reaper: {}", e.toString());
    }
  }
}
