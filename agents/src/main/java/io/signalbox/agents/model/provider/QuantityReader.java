package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.anthropic.AnthropicProviderCodec;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads what a response says about its bill beyond the totals of its tokens, under the names of all
 * model APIs. An instance serves one response.
 */
public final class QuantityReader {
  private static final String WEB_SEARCH = "web-search";

  /** The fields of {@code usage} that are a count, with the name of their quantity. */
  private static final List<Count> COUNTS =
      List.of(
          new Count("prompt_tokens_details", "audio_tokens", "input/audio"),
          new Count("prompt_tokens_details", "image_tokens", "input/image"),
          new Count("prompt_tokens_details", "video_tokens", "input/video"),
          new Count("completion_tokens_details", "audio_tokens", "output/audio"),
          new Count("completion_tokens_details", "image_tokens", "output/image"),
          new Count("input_tokens_details", "text_tokens", "input/text"),
          new Count("input_tokens_details", "image_tokens", "input/image"),
          new Count("input_token_details", "text_tokens", "input/text"),
          new Count("input_token_details", "audio_tokens", "input/audio"),
          new Count("output_tokens_details", "text_tokens", "output/text"),
          new Count("server_tool_use", "web_search_requests", WEB_SEARCH),
          new Count("server_tool_use_details", "web_search_requests", WEB_SEARCH));

  /** The types of the tools that the client runs, or that cost only their tokens. */
  private static final Pattern WITHOUT_FEE =
      Pattern.compile(
          "function|custom_tool|computer|local_shell|apply_patch|mcp|tool_search.*|web_fetch|advisor");

  private static final Pattern MODEL = Pattern.compile("[!-~]{1,200}");
  private static final double TICKS_PER_DOLLAR = 1e10;

  /** A faulty response must not fill the call log. No real one has so many. */
  private static final int MAX_QUANTITIES = 64;

  /** The counts by their quantity, whose own count is zero. */
  private final Map<Quantity, Double> counts = new LinkedHashMap<>();

  private final RawJson request;
  private final JsonNode response;
  private final JsonNode usage;

  private record Count(String group, String field, String name) {}

  private QuantityReader(RawJson request, JsonNode response) {
    this.request = request;
    this.response = response;
    this.usage = response.path("usage");
  }

  /** Adds to the totals of a response its quantities and the options under which it was served. */
  public static TokenUsage read(TokenUsage totals, RawJson request, JsonNode response) {
    QuantityReader reader = new QuantityReader(request, response);
    for (Count it : COUNTS) {
      reader.add(Quantity.of(it.name(), reader.usage.path(it.group()).path(it.field()).asDouble()));
    }
    reader.readChat();
    reader.readItems();
    reader.readClaude();
    reader.readGemini();
    List<Quantity> details = new ArrayList<>();
    reader.counts.forEach((it, count) -> details.add(it.withCount(count)));
    findCost(response).ifPresent(details::add);
    details.addAll(totals.details());
    return totals
        .withDetails(details)
        .withOptions(PriceOptionReader.served(request, response))
        .withModel(findModel(response));
  }

  private void add(Quantity quantity) {
    if (quantity.count() > 0 && counts.size() < MAX_QUANTITIES) {
      counts.merge(quantity.withCount(0), quantity.count(), Double::sum);
    }
  }

  /** Returns the cost as OpenRouter, Perplexity or xAI report it. */
  private static Optional<Quantity> findCost(JsonNode response) {
    JsonNode usage = response.path("usage");
    JsonNode cost = usage.path("cost");
    Optional<Double> dollars =
        amount(cost)
            .or(() -> amount(cost.path("total_cost")))
            .or(() -> amount(usage.path("cost_in_usd_ticks")).map(it -> it / TICKS_PER_DOLLAR));
    // With the customer's own key, OpenRouter reports its fee, and the vendor bills the rest.
    boolean usesOwnKey = usage.path("is_byok").asBoolean();
    Optional<Double> upstream =
        usesOwnKey ? amount(usage.at("/cost_details/upstream_inference_cost")) : Optional.of(0.0);
    return dollars.flatMap(
        it -> upstream.map(more -> Quantity.of(Quantity.REPORTED_COST, it + more)));
  }

  private static Optional<Double> amount(JsonNode value) {
    return Optional.of(value.doubleValue()).filter(it -> value.isNumber() && it >= 0 && it < 1e15);
  }

  /** A search model of OpenAI or Perplexity has a fee for each call. */
  private void readChat() {
    if (!response.has("choices")) {
      return;
    }
    if (usage.has("search_context_size") || response.path("model").asText().contains("-search-")) {
      String size = request.field("web_search_options").path("search_context_size").asText();
      double queries = Math.max(1, usage.path("num_search_queries").asDouble());
      add(Quantity.of(WEB_SEARCH, usage.path("search_context_size").asText(size), queries));
    }
    // Google's compatible API does not say which part of its output is the image.
    if (!response.at("/choices/0/message/images").isEmpty()
        && !usage.path("completion_tokens_details").has("image_tokens")) {
      add(Quantity.of("output/image", usage.path("completion_tokens").asDouble()).asAssumed());
    }
    add(Quantity.of("citation-token", usage.path("citation_tokens").asDouble()));
    add(Quantity.of("audio-second", usage.path("prompt_audio_seconds").asDouble()));
    add(Quantity.of("hosted-tool", response.at("/choices/0/message/executed_tools").size()));
  }

  private void readItems() {
    for (JsonNode item : response.path("output")) {
      String type = item.path("type").asText();
      if (type.endsWith("_call") && !item.path("status").asText().equals("failed")) {
        readCall(type.substring(0, type.lastIndexOf('_')), item);
      }
    }
    JsonNode billed = response.at("/tool_usage/web_search/num_requests");
    if (billed.asDouble() > 0) {
      counts.put(Quantity.of(searchFee(), 0), billed.asDouble());
    }
  }

  private void readCall(String type, JsonNode item) {
    switch (type) {
      case "web_search" -> {
        // Opening a page that a search has found is free.
        boolean searches = item.at("/action/type").asText("search").equals("search");
        add(Quantity.of(searchFee(), searches ? 1 : 0));
      }
      case "code_interpreter", "shell" -> {
        var hosts =
            Stream.concat(Stream.of(item), tools(type)).map(it -> it.at("/environment/type"));
        if (!type.equals("shell") || hosts.anyMatch(it -> it.asText().startsWith("container"))) {
          var sizes = tools(type).flatMap(it -> it.findValuesAsText("memory_limit").stream());
          String size = sizes.filter(it -> it.endsWith("g")).findFirst().orElse("");
          counts.put(Quantity.of("code-session", size, 0), 1.0);
        }
      }
      case "image_generation" -> {
        JsonNode tool = tools(type).findFirst().orElse(item);
        String quality = item.path("quality").asText(tool.path("quality").asText());
        String size = item.path("size").asText(tool.path("size").asText());
        String model = findModel(tool).orElse("gpt-image-1");
        Quantity image = Quantity.of("image", quality + "/" + size, 1).withModel(model);
        boolean isStated = Stream.of(quality, size).noneMatch(it -> it.matches("|auto|null"));
        add(isStated ? image : image.asAssumed());
      }
      default -> addFee(type);
    }
  }

  private String searchFee() {
    return tools("web_search_preview").findAny().isPresent() ? "web-search/preview" : WEB_SEARCH;
  }

  /** Returns the declarations of a tool in any of its dated versions. */
  private Stream<JsonNode> tools(String type) {
    return Stream.of(response.path("tools"), request.field("tools"))
        .flatMap(JsonNode::valueStream)
        .filter(it -> it.path("type").asText().startsWith(type));
  }

  /** A fee has the name of its tool's type, so an unknown tool makes the cost an estimate. */
  private void addFee(String type) {
    String name = type.replace('_', '-');
    if (!WITHOUT_FEE.matcher(type).matches()) {
      boolean isUsable =
          Quantity.RATE_NAME.matcher(name).matches() && !Quantity.UNITS.contains(name);
      add(Quantity.of(isUsable ? name : "hosted-tool", 1));
    }
  }

  /** Returns the model that a response or one of its parts names. */
  static Optional<String> findModel(JsonNode owner) {
    JsonNode routed = owner.path("trace").path("promptRouter").path("invokedModelId");
    String name = owner.path("model").asText(owner.path("modelVersion").asText(routed.asText()));
    return Optional.of(name).filter(MODEL.asMatchPredicate());
  }

  /** An advisor and each attempt of a fallback are in the totals, but have their models' rates. */
  private void readClaude() {
    for (JsonNode block : response.path("content")) {
      String name = block.path("name").asText();
      if (block.path("type").asText().equals("server_tool_use") && !name.equals("web_search")) {
        addFee(name.endsWith("code_execution") ? "code_execution" : name);
      }
    }
    List<JsonNode> apart =
        usage.has("iterations") ? AnthropicProviderCodec.findBilledApart(response) : List.of();
    for (JsonNode it : usage.path("iterations")) {
      Optional<String> model = findModel(it);
      boolean isFallback = it.path("type").asText().equals("fallback_message");
      if (model.isPresent() && (isFallback || apart.contains(it))) {
        double hour = it.at("/cache_creation/ephemeral_1h_input_tokens").asDouble();
        double thinking = it.at("/output_tokens_details/thinking_tokens").asDouble();
        Stream.of(
                Quantity.of(Quantity.INPUT, it.path("input_tokens").asDouble()),
                Quantity.of(Quantity.CACHED_INPUT, it.path("cache_read_input_tokens").asDouble()),
                Quantity.of(
                    Quantity.CACHE_WRITE, it.path("cache_creation_input_tokens").asDouble() - hour),
                Quantity.of(Quantity.CACHE_WRITE_LONG, hour),
                Quantity.of(Quantity.OUTPUT, it.path("output_tokens").asDouble() - thinking),
                Quantity.of(Quantity.REASONING, thinking))
            .forEach(tokens -> add(tokens.withModel(model.get())));
      }
    }
  }

  private void readGemini() {
    JsonNode metadata = response.path("usageMetadata");
    if (metadata.isMissingNode()) {
      return;
    }
    for (String modality : List.of("audio", "image", "video")) {
      double cached = tokens(metadata.path("cacheTokensDetails"), modality);
      double input =
          tokens(metadata.path("promptTokensDetails"), modality)
              + tokens(metadata.path("toolUsePromptTokensDetails"), modality);
      add(Quantity.of(Quantity.INPUT, modality, input - cached));
      add(Quantity.of(Quantity.CACHED_INPUT, modality, cached));
      var count = tokens(metadata.path("candidatesTokensDetails"), modality);
      add(Quantity.of(Quantity.OUTPUT, modality, count));
    }
    for (JsonNode candidate : response.path("candidates")) {
      JsonNode grounding = candidate.path("groundingMetadata");
      add(Quantity.of("retrieval", grounding.path("retrievalQueries").size()));
      JsonNode searches = grounding.path("webSearchQueries");
      long queries = searches.valueStream().filter(it -> !it.asText().isEmpty()).count();
      if (grounding.path("groundingChunks").valueStream().anyMatch(it -> it.has("maps"))) {
        add(Quantity.of("maps-grounding", 1));
      } else if (queries > 0) {
        // Some models have a fee for the grounded prompt, and others one for each of its queries.
        add(Quantity.of("grounding", 1));
        add(Quantity.of(WEB_SEARCH, (double) queries));
      }
    }
  }

  private static double tokens(JsonNode details, String modality) {
    return details
        .valueStream()
        .filter(it -> it.path("modality").asText().toLowerCase(Locale.ROOT).equals(modality))
        .mapToDouble(it -> it.path("tokenCount").asDouble())
        .sum();
  }
}
