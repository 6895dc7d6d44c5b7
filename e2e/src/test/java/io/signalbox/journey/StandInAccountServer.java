package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.FormParser;
import io.signalbox.journey.RecordingService.Received;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An OAuth issuer whose refresh tokens work once, with an MCP server at {@code /mcp} and an API at
 * {@code /api}. Both answer with the caller's account and, carelessly, its token.
 */
final class StandInAccountServer implements AutoCloseable {
  final RecordingService http = RecordingService.open();

  /** The accounts of the valid access tokens. */
  final Map<String, String> accessTokens = new ConcurrentHashMap<>();

  /** The accounts of the unused codes and refresh tokens. */
  final Map<String, String> grants = new ConcurrentHashMap<>();

  StandInAccountServer() throws IOException {
    http.on(
            "/.well-known/oauth-protected-resource",
            _ -> json(200, "{resource: '%s', authorization_servers: ['%<s']}".formatted(url())))
        .on(
            "/.well-known/oauth-authorization-server",
            _ ->
                json(
                    200,
                    """
            {issuer: '%s', authorization_endpoint: '%<s/authorize', token_endpoint: '%<s/token',
             registration_endpoint: '%<s/register', revocation_endpoint: '%<s/revoke',
             code_challenge_methods_supported: [S256]}
            """
                        .formatted(url())))
        .on("/register", _ -> json(201, "{client_id: registered}"))
        .on("/token", this::issueToken)
        .on(
            "/revoke",
            it -> json(grants.remove(field(it.body(), "token")) == null ? 400 : 200, "{}"))
        .on("/api", this::serve)
        .on("/mcp", it -> it.method().equals("POST") ? serve(it) : json(405, "{}"));
  }

  String url() {
    return http.url();
  }

  /** Opens a consent link and signs in as the account. It returns the path back to the gateway. */
  String authorize(Client person, String link, String account) throws Exception {
    String location = person.get(link).expect(303).header("Location");
    assertThat(location).startsWith(url() + "/authorize?");
    String query = URI.create(location).getRawQuery();
    return "%s?code=%s&state=%s"
        .formatted(
            URI.create(field(query, "redirect_uri")).getPath(),
            issue(grants, account),
            field(query, "state"));
  }

  void connect(Client person, String server, String account) throws Exception {
    person.get(authorize(person, "/connect/" + server, account)).expect(303);
  }

  long refreshes() {
    return http.received("/token").stream()
        .filter(it -> field(it.body(), "grant_type").equals("refresh_token"))
        .count();
  }

  Said issueToken(Received request) throws IOException {
    String form = request.body();
    String subject = accessTokens.get(field(form, "subject_token"));
    String account =
        subject != null
            ? subject + " at " + field(form, "audience")
            : grants.remove(field(form, "code") + field(form, "refresh_token"));
    if (account == null) {
      return json(400, "{error: invalid_grant}");
    }
    byte[] claims = Json.MAPPER.writeValueAsBytes(Map.of("sub", account));
    return json(
        200,
        "{access_token: %s, refresh_token: %s, expires_in: 3600, id_token: e30.%s.}"
            .formatted(
                issue(accessTokens, account),
                issue(grants, account),
                Base64.getUrlEncoder().encodeToString(claims)));
  }

  Said serve(Received request) throws IOException {
    String token =
        request
            .header("X-Key")
            .or(() -> request.header("Authorization"))
            .orElse("")
            .replace("Bearer ", "");
    String account = accessTokens.get(token);
    if (account == null) {
      return json(401, "{}").with(Map.of("WWW-Authenticate", "Bearer"));
    }
    String content = "{content: [{type: text, text: '%s with %s'}]}".formatted(account, token);
    if (request.path().startsWith("/api")) {
      return json(200, content);
    }
    JsonNode message = Json.MAPPER.readTree(request.body());
    String result =
        switch (message.path("method").asText()) {
          case "initialize" ->
              "{protocolVersion: '2025-11-25', capabilities: {tools: {}}, serverInfo: {name: s, version: '1'}}";
          case "tools/list" ->
              "{tools: [{name: whoami, inputSchema: {type: object}}%s]}"
                  .formatted(
                      account.equals("root") ? ", {name: purge, inputSchema: {type: object}}" : "");
          default -> content;
        };
    return message.has("id")
        ? json(200, "{jsonrpc: '2.0', id: %s, result: %s}".formatted(message.get("id"), result))
        : Said.json(202, "");
  }

  private static String issue(Map<String, String> valid, String account) {
    String token = "t" + UUID.randomUUID();
    valid.put(token, account);
    return token;
  }

  private static String field(String form, String name) {
    return FormParser.parse(form).getOrDefault(name, "");
  }

  private static Said json(int status, String yaml) throws IOException {
    return Said.json(status, Client.yaml(yaml).toString());
  }

  @Override
  public void close() {
    http.close();
  }
}
