package io.signalbox.formats.codec;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The options that a route sets for one of its models, unless a request sets them itself. Options
 * of the Chat Completions API are mapped to the provider's API. All other fields are the provider's
 * own and are sent as they are. The output limit is left to the caller, who reserves budgets for
 * it.
 */
public record DeploymentParameters(Map<String, JsonNode> values) {
  private static final Set<String> LIMITS = Set.of("max_tokens", "max_completion_tokens");
  private static final Set<String> THINKING = Set.of("reasoning_effort", "reasoning", "thinking");
  private static final String PARALLEL = "parallel_tool_calls";

  /** The options that the Responses API has under the same names. */
  private static final Set<String> OPENAI_OPTIONS =
      Set.of(
          "temperature",
          "top_p",
          "top_logprobs",
          "user",
          "safety_identifier",
          "service_tier",
          "store",
          "metadata",
          "prompt_cache_key",
          "prompt_cache_retention",
          "reasoning",
          PARALLEL);

  private static final Set<String> CHAT_OPTIONS =
      Set.of(
          "top_k",
          "stop",
          "seed",
          "frequency_penalty",
          "presence_penalty",
          "logit_bias",
          "logprobs",
          "response_format",
          "verbosity",
          "reasoning_effort",
          "thinking");

  /** Where the other APIs have an option, with a dot before each nested name. */
  private static final Map<ModelApi, Map<String, String>> PLACES =
      Map.of(
          ModelApi.RESPONSES,
              Map.of("reasoning_effort", "reasoning.effort", "verbosity", "text.verbosity"),
          ModelApi.ANTHROPIC,
              Map.of(
                  "temperature",
                  "temperature",
                  "top_p",
                  "top_p",
                  "top_k",
                  "top_k",
                  "stop",
                  "stop_sequences",
                  "thinking",
                  "thinking",
                  "reasoning_effort",
                  "output_config.effort",
                  "user",
                  "metadata.user_id"),
          ModelApi.GEMINI,
              Map.of(
                  "temperature",
                  "generationConfig.temperature",
                  "top_p",
                  "generationConfig.topP",
                  "top_k",
                  "generationConfig.topK",
                  "stop",
                  "generationConfig.stopSequences",
                  "seed",
                  "generationConfig.seed",
                  "frequency_penalty",
                  "generationConfig.frequencyPenalty",
                  "presence_penalty",
                  "generationConfig.presencePenalty",
                  "reasoning_effort",
                  "generationConfig.thinkingConfig.thinkingLevel"));

  private static boolean isOption(String name) {
    return OPENAI_OPTIONS.contains(name) || CHAT_OPTIONS.contains(name);
  }

  private ObjectNode select(Predicate<String> names) {
    ObjectNode selected = Json.object();
    for (var entry : values.entrySet()) {
      if (names.test(entry.getKey())) {
        selected.set(entry.getKey(), entry.getValue().deepCopy());
      }
    }
    return selected;
  }

  /**
   * Returns the options in the neutral model.
   *
   * @throws RefusalException if an option has an invalid value
   */
  public GenerationOptions options() {
    ObjectNode request = select(it -> isOption(it) || LIMITS.contains(it));
    request.putArray("messages").addObject().put("role", "user").put("content", ".");
    var translation = ClientCodecs.of(ModelApi.CHAT).translate(request, new TranslationLosses());
    return translation.prompt().options();
  }

  /** Adds the options to a prompt that is about to be translated. */
  public Prompt addTo(Prompt prompt) {
    if (values.isEmpty()) {
      return prompt;
    }
    GenerationOptions own = prompt.options();
    GenerationOptions preset = options();
    GenerationOptions.Sampling sampling = own.sampling();
    Map<String, JsonNode> extras = new HashMap<>(preset.extras());
    extras.putAll(own.extras());
    Prompt.Tools tools = prompt.tools();
    var configured =
        Optional.ofNullable(values.get(PARALLEL)).filter(_ -> !tools.offered().isEmpty());
    Optional<Boolean> parallel = configured.map(JsonNode::asBoolean);
    boolean lacksStops = sampling.stopSequences().isEmpty();
    var stops = lacksStops ? preset.sampling().stopSequences() : sampling.stopSequences();
    var temperature = sampling.temperature().or(preset.sampling()::temperature);
    var topP = sampling.topP().or(preset.sampling()::topP);
    var topK = sampling.topK().or(preset.sampling()::topK);
    var merged = new GenerationOptions.Sampling(temperature, topP, topK, stops);
    var thinking = own.thinking().or(preset::thinking);
    var format = own.format().or(preset::format);
    var generation =
        new GenerationOptions(own.maxOutputTokens(), merged, thinking, format, own.cache(), extras);
    var offered =
        new Prompt.Tools(tools.offered(), tools.choice(), tools.parallel().or(() -> parallel));
    return new Prompt(prompt.system(), prompt.turns(), offered, generation);
  }

  /** Adds the options to a request that its provider gets untranslated, and reports the others. */
  public RawJson addTo(ModelApi api, RawJson request, TranslationLosses losses) {
    if (values.isEmpty()) {
      return request;
    }
    boolean thinks = setsThinking(request);
    boolean hasTools = !request.elements(ModelApi.TOOLS_FIELD).isEmpty();
    Predicate<String> applies =
        it -> !(thinks && THINKING.contains(it)) && (hasTools || !it.equals(PARALLEL));
    ObjectNode options = select(it -> isOption(it) && applies.test(it));
    return addMissing(request, api == ModelApi.CHAT ? options : toApi(api, options, losses));
  }

  private static boolean setsThinking(RawJson request) {
    JsonNode gemini = request.field(spelling(request.names(), "generationConfig"));
    return Stream.of(
            request.field("reasoning_effort"),
            request.field("thinking"),
            request.field("reasoning").path("effort"),
            request.field("reasoning").path("max_tokens"),
            request.field("output_config").path("effort"),
            gemini.path("thinkingConfig"),
            gemini.path("thinking_config"))
        .anyMatch(DeploymentParameters::isSet);
  }

  private static ObjectNode toApi(ModelApi api, ObjectNode options, TranslationLosses losses) {
    ObjectNode mapped = Json.object();
    if (options.path("stop").isTextual()) {
      options.set("stop", options.arrayNode().add(options.get("stop")));
    }
    if (api == ModelApi.ANTHROPIC && options.has("reasoning_effort") && !options.has("thinking")) {
      boolean isOff = options.get("reasoning_effort").asText().equals("none");
      options.putObject("thinking").put("type", isOff ? "disabled" : "adaptive");
      if (isOff) {
        options.remove("reasoning_effort");
      }
    }
    for (Map.Entry<String, JsonNode> it : options.properties()) {
      String name = it.getKey();
      boolean keepsName = api == ModelApi.RESPONSES && OPENAI_OPTIONS.contains(name);
      String place = keepsName ? name : PLACES.getOrDefault(api, Map.of()).get(name);
      if (place == null) {
        losses.report(name);
      } else {
        JsonPointer pointer = JsonPointer.compile("/" + place.replace('.', '/'));
        mapped.withObject(pointer.head()).set(pointer.last().getMatchingProperty(), it.getValue());
      }
    }
    return mapped;
  }

  /** Adds the provider's own fields to the body that it is about to get. */
  public RawJson addProviderFields(RawJson body) {
    return values.isEmpty()
        ? body
        : addMissing(body, select(it -> !isOption(it) && !LIMITS.contains(it)));
  }

  /** Adds all fields to a request that is passed through, whose names need no mapping. */
  public RawJson addAll(RawJson body) {
    return addMissing(body, select(it -> !LIMITS.contains(it)));
  }

  private static RawJson addMissing(RawJson request, ObjectNode presets) {
    RawJson result = request;
    for (Map.Entry<String, JsonNode> it : presets.properties()) {
      String name = spelling(request.names(), it.getKey());
      JsonNode merged = merge(request.field(name), it.getValue());
      result = merged.equals(request.field(name)) ? result : result.with(name, merged);
    }
    return result;
  }

  /** An object with a type is one choice, whose fields do not mix with those of another. */
  private static JsonNode merge(JsonNode own, JsonNode preset) {
    if (!(own instanceof ObjectNode object) || own.has("type")) {
      return isSet(own) ? own : preset;
    }
    for (Map.Entry<String, JsonNode> it : preset.properties()) {
      String name = spelling(object.propertyStream().map(Map.Entry::getKey).toList(), it.getKey());
      object.set(name, merge(object.path(name), it.getValue()));
    }
    return object;
  }

  /** Gemini takes a name in camelCase or snake_case, and some servers take it in any case. */
  private static String spelling(Collection<String> written, String name) {
    Predicate<String> isSpelling =
        it -> it.replace("_", "").equalsIgnoreCase(name.replace("_", ""));
    return written.stream().filter(isSpelling).findFirst().orElse(name);
  }

  private static boolean isSet(JsonNode value) {
    return !value.isMissingNode() && !value.isNull();
  }
}
