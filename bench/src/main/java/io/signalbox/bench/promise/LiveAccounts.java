package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.promise.ClusterAccess.Persistence;
import io.signalbox.bench.promise.HistoryResources.Definition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The definitions and keys of one history on real nodes. */
final class LiveAccounts {
  /** The manual gives every change of access two seconds to reach all nodes. */
  private static final Duration SPREAD = Duration.ofMillis(2500);

  /** A node that cannot read its rules uses the old ones for up to ten seconds. */
  static final Duration GRACE = Duration.ofMillis(10_500);

  private static final int LOOKS_AT_SERVER = 60;

  private final ClusterAccess cluster;
  private final HistoryResources resources;
  private final List<Key> askingKeys = new ArrayList<>();
  private final List<Key> readingKeys = new ArrayList<>();
  private final List<String> created = new ArrayList<>();

  private final Instant began = Instant.now();

  private boolean isSeparated;
  private Optional<Key> serviceKey = Optional.empty();

  /** An API key. */
  record Key(String id, String secret) {}

  LiveAccounts(ClusterAccess cluster, HistoryResources resources) {
    this.cluster = cluster;
    this.resources = resources;
  }

  void create(boolean hasNotes) throws IOException {
    String id = resources.id();
    isSeparated =
        cluster
            .require("GET /v1/access-settings", Map.of())
            .path("separation")
            .asText()
            .equals("teams");
    List<String> permissions =
        List.of(
            "run:*",
            "mcp:*",
            "agent:read",
            "agent:" + id + "-*:message",
            "incident:search",
            "workflow:*",
            "event:write",
            "thread:read");
    put("/v1/roles/" + id, Map.of("permissions", permissions));
    for (Definition definition : resources.definitions()) {
      store(definition);
    }
    for (int caller = 0; caller < resources.setup().callers().size(); caller++) {
      askingKeys.add(createKey(resources.principal(caller)));
      readingKeys.add(createKey(resources.principal(caller)));
    }
    ClusterAccess.pause(SPREAD);
    if (hasNotes && isSeparated) {
      serviceKey = Optional.of(createKey(resources.service()));
      created.add("/v1/workflows/" + id + "/" + HistoryResources.NOTES);
      cluster.require(
          key(HistorySetup.LEAD), "POST /v1/workflows", resources.notesWorkflow().spec());
      ClusterAccess.pause(SPREAD);
    }
  }

  private void store(Definition definition) throws IOException {
    if (definition.kind().equals("workflow")) {
      created.add("/v1/workflows/" + resources.id() + "/" + definition.name());
      cluster.require("POST /v1/workflows", definition.spec());
      return;
    }
    String plural = definition.kind().equals("policy") ? "policies" : definition.kind() + "s";
    String path = "/v1/" + plural + "/" + definition.name();
    put(path, definition.spec());
    for (int look = 0; definition.kind().equals("mcp-server"); look++) {
      ClusterAccess.pause(Duration.ofSeconds(1));
      JsonNode server = cluster.require("GET " + path, Map.of());
      if (server.path("health").asText().equals("up")) {
        return;
      }
      if (look == LOOKS_AT_SERVER) {
        throw new IOException(
            "The gateway does not reach the stand-in at %s. Check its egress rules: %s"
                .formatted(resources.serviceUrl(), server));
      }
    }
  }

  private void put(String path, Object body) throws IOException {
    created.add(path);
    cluster.require("PUT " + path, body);
  }

  private Key createKey(String principal) throws IOException {
    // A key whose answer was lost cannot be deleted, so every key expires.
    JsonNode key =
        cluster.require(
            "POST /v1/keys",
            Map.of(
                "principal", principal,
                "roles", List.of(resources.id()),
                "expires", Instant.now().plus(Duration.ofDays(2)).toString()));
    created.add("/v1/keys/" + key.path("id").asText());
    return new Key(key.path("id").asText(), key.path("secret").asText());
  }

  void delete() {
    for (String path : created.reversed()) {
      boolean needsConfirmation = path.startsWith("/v1/teams/") || path.startsWith("/v1/roles/");
      String line = "DELETE " + path + (needsConfirmation ? "?confirm=true" : "");
      var answer = cluster.send(Persistence.BRIEF, cluster.adminKey(), line, Map.of());
      if (!answer.isOk() && answer.code() != 404) {
        ProgressLog.print("%s got %d: %s".formatted(line, answer.code(), answer.text()));
      }
    }
    created.clear();
  }

  ClusterAccess cluster() {
    return cluster;
  }

  HistoryResources resources() {
    return resources;
  }

  /** Returns the key with which the caller asks, and which a step may revoke. */
  Key askingKey(int caller) {
    return askingKeys.get(caller);
  }

  /** Returns the secret of the caller's other key. */
  String key(int caller) {
    return readingKeys.get(caller).secret();
  }

  /** Returns the key of the service of team 0, if the history has notes and teams are separated. */
  Optional<Key> serviceKey() {
    return serviceKey;
  }

  /** Returns whether the tenant keeps the runs of one person from the others. */
  boolean isSeparated() {
    return isSeparated;
  }

  /**
   * Returns the start of lists and searches, which allows for wrong clocks. Without separation they
   * cover the whole tenant, so the margin is small.
   */
  Instant since() {
    return began.minus(isSeparated ? Duration.ofHours(12) : Duration.ofSeconds(30));
  }

  /** Returns the path of the caller's chat. All callers give their chats the same name. */
  String chat(int caller) {
    HistorySetup.Entrance entrance = resources.setup().callers().get(caller);
    return "/v1/%s/%s/sessions/chat"
        .formatted(
            entrance == HistorySetup.Entrance.CREW ? "crews" : "agents",
            resources.target(entrance));
  }
}
