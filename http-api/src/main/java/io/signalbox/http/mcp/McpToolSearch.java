package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.text.search.Bm25;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The two tools that replace a large list: one finds tools by words, and one calls them. Their
 * definitions change only with the list of services, so a provider's prompt cache stays valid. All
 * methods are pure.
 */
final class McpToolSearch {
  static final String FIND = "find_tools";
  static final String CALL = "call_tool";
  private static final int DEFAULT_LIMIT = 5;
  private static final int MAX_LIMIT = 25;
  private static final int MAX_QUERY_LENGTH = 1000;
  private static final int MAX_SERVICES = 50;
  private static final int NAME_WEIGHT = 3;
  private static final int STEM_LENGTH = 5;
  private static final Splitter WORDS = Splitter.onPattern("[^\\p{L}\\p{N}]+").omitEmptyStrings();
  private static final Pattern INNER_BOUNDARY =
      Pattern.compile("(?<=\\p{Ll})(?=\\p{Lu})|(?<=\\p{IsIdeographic})|(?=\\p{IsIdeographic})");

  static ArrayNode definitions(List<String> services) {
    String named =
        String.join(", ", Iterables.limit(services, MAX_SERVICES))
            + (services.size() > MAX_SERVICES ? " and others" : "");
    ArrayNode tools = Json.MAPPER.createArrayNode();
    String description =
        "Searches the available tools by keywords, and returns the name, description and input schema of the best matches. Use it whenever a task may need a tool, then use call_tool."
            + (services.isEmpty() ? "" : " The available services are: " + named + ".");
    ObjectNode find = define(tools, FIND, description, "query");
    find.putObject("annotations").put("readOnlyHint", true);
    parameter(
        find, "query", "string", "Words for the service, action and object, or a tool's name.");
    ObjectNode limit = parameter(find, "limit", "integer", "The number of tools to return.");
    limit.put("minimum", 1).put("maximum", MAX_LIMIT).put("default", DEFAULT_LIMIT);
    ObjectNode call = define(tools, CALL, "Calls a tool that find_tools has returned.", "name");
    call.putObject("execution").put("taskSupport", "optional");
    parameter(call, "name", "string", "The name of the tool.");
    parameter(call, "arguments", "object", "The arguments that its input schema describes.")
        .put("additionalProperties", true);
    return tools;
  }

  private static ObjectNode define(
      ArrayNode tools, String name, String description, String required) {
    ObjectNode tool = tools.addObject().put("name", name).put("description", description);
    tool.putObject("inputSchema").put("type", "object").putArray("required").add(required);
    return tool;
  }

  private static ObjectNode parameter(
      ObjectNode tool, String name, String type, String description) {
    ObjectNode property = tool.withObject("/inputSchema/properties").putObject(name);
    return property.put("type", type).put("description", description);
  }

  /** Returns whether the gateway answers a request from its catalog, without a run. */
  static boolean answers(ApiCall call, String method, JsonNode params) {
    return McpCatalog.callsSearchTool(call, method, params, FIND)
        || (McpCatalog.callsSearchTool(call, method, params, CALL)
            && !isWellFormedCall(params.path("arguments")));
  }

  /** Misplaced arguments are refused, because the tool would otherwise run without them. */
  private static boolean isWellFormedCall(JsonNode call) {
    return call.path("name").isTextual()
        && call.size() == (call.has("arguments") ? 2 : 1)
        && (!call.hasNonNull("arguments") || call.path("arguments").isObject());
  }

  /** Returns the parameters of the direct call that a call of {@link #CALL} stands for. */
  static ObjectNode unwrap(ObjectNode params) {
    ObjectNode direct = Json.object().setAll(params);
    return direct.setAll((ObjectNode) direct.remove("arguments"));
  }

  /** Returns the result of a request that {@link #answers} has accepted. */
  static JsonNode answer(JsonNode params, ArrayNode tools) {
    if (params.path("name").asText().equals(CALL)) {
      return McpResults.failure(
          "call_tool takes only the text 'name' and the object 'arguments'. Nothing was called.");
    }
    String query = params.at("/arguments/query").asText("").strip();
    if (query.isEmpty() || query.length() > MAX_QUERY_LENGTH) {
      return McpResults.failure("The query must have 1 to " + MAX_QUERY_LENGTH + " characters.");
    }
    var searchable = tools.valueStream().filter(it -> !McpToolMetadata.isAppOnly(it.path("_meta")));
    List<JsonNode> matches = rank(query, searchable.toList());
    ObjectNode result = Json.object().put("matches", matches.size());
    ArrayNode found = result.putArray("tools");
    // A model reads this result, so it leaves out the metadata, which has no pin.
    matches.stream()
        .limit(Math.clamp(params.at("/arguments/limit").asInt(DEFAULT_LIMIT), 1, MAX_LIMIT))
        .map(it -> it.<ObjectNode>deepCopy())
        .forEach(it -> found.add(it.retain("name", "description", "inputSchema", "annotations")));
    return McpResults.toToolResult(result);
  }

  /** Returns the tools that share a word with the query, by BM25. An exact name comes first. */
  private static List<JsonNode> rank(String query, List<JsonNode> tools) {
    List<Multiset<String>> texts = tools.stream().map(McpToolSearch::index).toList();
    float meanLength = (float) texts.stream().mapToInt(Multiset::size).average().orElse(1);
    double[] scores =
        tools.stream()
            .mapToDouble(it -> it.path("name").asText().equals(query) ? Float.MAX_VALUE : 0)
            .toArray();
    for (String stem : stems(query).distinct().toList()) {
      int matching = (int) texts.stream().filter(it -> it.contains(stem)).count();
      float rarity = Bm25.inverseDocumentFrequency(matching, tools.size());
      for (int i = 0; i < scores.length; i++) {
        float relativeLength = texts.get(i).size() / meanLength;
        scores[i] += rarity * Bm25.termFrequencyWeight(texts.get(i).count(stem), relativeLength);
      }
    }
    IntStream hits = IntStream.range(0, scores.length).filter(i -> scores[i] > 0);
    Comparator<Integer> bestFirst = Comparator.comparingDouble(i -> -scores[i]);
    return hits.boxed().sorted(bestFirst).map(tools::get).toList();
  }

  private static Multiset<String> index(JsonNode tool) {
    Multiset<String> text = HashMultiset.create();
    stems(tool.path("name").asText()).forEach(it -> text.add(it, NAME_WEIGHT));
    stems(tool.path("title").asText() + " " + tool.path("description").asText()).forEach(text::add);
    tool.at("/inputSchema/properties").forEachEntry((name, _) -> stems(name).forEach(text::add));
    return text;
  }

  /** Returns each word and its beginning, so that other forms of it match with less weight. */
  private static Stream<String> stems(String text) {
    ToIntFunction<String> stemLength =
        it -> Math.min(STEM_LENGTH, it.length() - (it.endsWith("s") ? 1 : 0));
    return WORDS
        .splitToStream(text)
        .flatMap(it -> Stream.concat(Stream.of(it), INNER_BOUNDARY.splitAsStream(it)).distinct())
        .map(it -> it.toLowerCase(Locale.ROOT))
        .flatMap(it -> Stream.of(it, it.substring(0, stemLength.applyAsInt(it)) + "*"));
  }
}
