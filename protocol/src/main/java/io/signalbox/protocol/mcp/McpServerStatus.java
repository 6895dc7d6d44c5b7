package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The status of an MCP server: its health, its offer and the accepted part of the offer.
 *
 * @param digest the digest of the server's definition
 * @param health {@code unknown}, {@code up} or {@code down}
 * @param trouble the reason why it is down
 * @param since the time of the last health change
 * @param offered its latest offer: serverInfo, instructions, tools, prompts, resources and
 *     resourceTemplates
 * @param accepted the pinned items by {@link McpPins#items their keys}
 * @param changes the differences from the accepted items, which are withheld until accepted
 * @param leftOut the accepted tools that the gateway does not offer, with reasons; absent if this
 *     was not determined
 */
public record McpServerStatus(
    String tenant,
    McpServerDefinition server,
    String digest,
    String health,
    Optional<String> trouble,
    Optional<Instant> since,
    Optional<Instant> seenAt,
    Optional<JsonNode> offered,
    Optional<JsonNode> accepted,
    List<Change> changes,
    Optional<Map<String, String>> leftOut) {
  public McpServerStatus {
    changes = List.copyOf(changes);
    leftOut = leftOut.map(Map::copyOf);
  }

  /** Returns a copy whose items keep the server's own names. */
  public McpServerStatus withoutPrefix() {
    ObjectNode definition = ((ObjectNode) Json.tree(server)).put("prefix", "");
    var changed = Json.fromTree(definition, McpServerDefinition.class);
    return new McpServerStatus(
        tenant, changed, digest, health, trouble, since, seenAt, offered, accepted, changes,
        leftOut);
  }

  /** Returns whether the server sees each caller as an account of its own. */
  public boolean hasAccounts() {
    return server.reach() instanceof McpTransportConfig.Http http
        && http.authentication().filter(it -> it.path("user").has("method")).isPresent();
  }

  /** Returns whether this is an accepted form of the item, for any account or client. */
  public boolean accepts(String key, JsonNode item) {
    JsonNode offer = offered.orElseGet(Json::object);
    String pin = McpPins.digest(item);
    return accepted.map(it -> it.get(key)).map(McpPins::digest).equals(Optional.of(pin))
        || McpAccountPin.accepts(offer, key, item)
        || offer
            .path(McpToolMetadata.VARIANTS)
            .path(item.path("name").asText())
            .valueStream()
            .anyMatch(it -> it.asText().equals(pin));
  }

  /**
   * Returns the overrides that restrict a tool which the server does not have, once its tools are
   * known.
   */
  public List<String> unmatchedSafeguards() {
    return unmatchedSafeguardsOf(server);
  }

  /** Like {@link #unmatchedSafeguards()}, for another definition of the same server. */
  public List<String> unmatchedSafeguardsOf(McpServerDefinition definition) {
    if (accepted.filter(it -> !it.isEmpty()).isEmpty()) {
      return List.of();
    }
    Set<String> listed = McpPins.items(offered.orElseGet(Json::object)).keySet();
    return definition.tools().entrySet().stream()
        .filter(
            it ->
                !accepted.get().has("tools/" + it.getKey())
                    && !listed.contains("tools/" + it.getKey()))
        .filter(
            it ->
                !it.getValue().approvers().isEmpty()
                    || it.getValue().confirm()
                    || it.getValue().hidden()
                    || it.getValue().action().isPresent())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Returns a new offer as it is stored, with the forms that are accepted for accounts. */
  public JsonNode withAccountPins(JsonNode offer) {
    return McpAccountPin.applyTo(
        offer, offered.orElseGet(Json::object), accepted.orElseGet(Json::object));
  }

  /** Returns a copy with other accepted items and changes. */
  public McpServerStatus withItems(Optional<JsonNode> items, List<Change> pending) {
    return new McpServerStatus(
        tenant, server, digest, health, trouble, since, seenAt, offered, items, pending, leftOut);
  }

  /** Returns a copy that lists the tools that are left out. */
  public McpServerStatus withLeftOut(Map<String, String> tools) {
    var listed = Optional.of(tools);
    return new McpServerStatus(
        tenant, server, digest, health, trouble, since, seenAt, offered, accepted, changes, listed);
  }

  /**
   * An item that differs from its accepted form.
   *
   * @param item for example {@code tools/echo}, or {@code tools/echo@user:ada} for one account
   * @param kind {@code added}, {@code changed} or {@code removed}
   */
  public record Change(
      String item, String kind, Optional<JsonNode> accepted, Optional<JsonNode> offered) {}
}
