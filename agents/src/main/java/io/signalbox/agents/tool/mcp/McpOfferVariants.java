package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpToolMetadata;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a server offers to different clients. Pins refer to its offer to a client without
 * capabilities, and the items that only capable clients get are added to that offer.
 *
 * @param capable the pinned items of the offer to a client with all capabilities
 * @param plain those for a client with none
 * @param lacking those for a client that lacks one capability; empty if the first two are equal
 */
record McpOfferVariants(
    Map<String, JsonNode> capable,
    Map<String, JsonNode> plain,
    Map<String, Map<String, JsonNode>> lacking) {
  private static final List<String> CAPABILITIES =
      List.of("sampling", "elicitation", "roots", McpToolMetadata.APPS);

  /** Lists the server in short sessions with fewer capabilities. It blocks. */
  static McpOfferVariants probe(McpConnectionPool pool, McpConnectionKey key, JsonNode offer) {
    Map<String, JsonNode> capable = McpPins.items(offer);
    Map<String, JsonNode> plain = list(pool, key, CAPABILITIES);
    return new McpOfferVariants(
        capable,
        plain,
        plain.equals(capable)
            ? Map.of()
            : Maps.toMap(CAPABILITIES, it -> list(pool, key, List.of(it))));
  }

  private static Map<String, JsonNode> list(
      McpConnectionPool pool, McpConnectionKey key, List<String> lacking) {
    try (McpConnection connection =
        pool.connect(key.withOwner(new McpSessionOwner.OfGateway(lacking)))) {
      return McpPins.items(key.mask(connection.listCatalog()));
    } catch (CallException e) {
      throw new UncheckedCallException(e);
    }
  }

  /** Returns whether the offer to a capable client is still the one that was probed. */
  boolean describes(JsonNode offer) {
    return capable.equals(McpPins.items(offer));
  }

  /** Returns the offer to all clients, with the resources and metadata of the given one. */
  JsonNode mergeInto(JsonNode offer) {
    if (lacking.isEmpty()) {
      return offer;
    }
    ObjectNode merged = offer.<ObjectNode>deepCopy().remove(List.of("tools", "prompts"));
    Map<String, JsonNode> items = new TreeMap<>(capable);
    items.putAll(plain);
    items.forEach(
        (key, item) -> {
          if (key.equals("instructions")) {
            merged.set(key, item);
          } else if (item instanceof ObjectNode fields) {
            String kind = key.substring(0, key.indexOf('/'));
            JsonNode metadata = McpToolMetadata.find(offer, kind, item.path("name").asText());
            merged
                .withArrayProperty(kind)
                .add(
                    metadata.isObject()
                        ? fields.deepCopy().<JsonNode>set("_meta", metadata)
                        : item);
            if (kind.equals("tools")) {
              addDifferences(merged, key, item);
            }
          }
        });
    return merged;
  }

  private void addDifferences(ObjectNode merged, String key, JsonNode tool) {
    String name = tool.path("name").asText();
    lacking.forEach(
        (capability, items) -> {
          if (!plain.containsKey(key) && !items.containsKey(key)) {
            merged
                .withObjectProperty(McpToolMetadata.NEEDS)
                .withArrayProperty(name)
                .add(capability);
          }
        });
    Stream.concat(Stream.of(capable), lacking.values().stream())
        .map(it -> it.getOrDefault(key, tool))
        .filter(it -> !it.equals(tool))
        .map(McpPins::digest)
        .distinct()
        .forEach(
            it ->
                merged
                    .withObjectProperty(McpToolMetadata.VARIANTS)
                    .withArrayProperty(name)
                    .add(it));
  }
}
