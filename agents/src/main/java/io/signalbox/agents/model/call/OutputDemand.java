package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.IntNode;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The output that a request can cause. Unknown fields reach the provider unchanged, so the fields
 * of compatible servers such as llama.cpp and vLLM count too, in every API and in any case. A
 * server may honour or ignore each of them, so they can raise the demand but never lower it.
 */
record OutputDemand(ClientRequest request) {
  private static final Set<String> LIMITS =
      Set.of(
          "max_tokens",
          "max_completion_tokens",
          "max_output_tokens",
          "max_new_tokens",
          "n_predict",
          "num_predict");
  private static final Set<String> REPLY_COUNTS =
      Set.of("n", "best_of", "n_cmpl", "num_return_sequences");
  private static final Set<String> GEMINI_CONFIGS = Set.of("generationconfig", "generation_config");

  /** Some servers grant these reasoning tokens in addition to the output limit. */
  private static final Set<String> ADDITIONS = Set.of("thinking_budget");

  /** Larger than any budget in practice, and small enough for sums of costs not to overflow. */
  private static final double MAX_TOTAL_TOKENS = 1e12;

  /** Returns the limit of one reply that every server keeps, or empty if there is none. */
  Optional<Integer> limit() {
    return limitFields().anyMatch(this::isUnlimited)
        ? Optional.empty()
        : standardLimit().map(it -> Math.max(it, largestLimit()));
  }

  /** Returns the largest value of any limit field, or zero. */
  int largestLimit() {
    return limitFields().mapToInt(this::number).reduce(0, Math::max);
  }

  /** Returns the request with no limit above the given one. Lower limits stay as they are. */
  ClientRequest limitedTo(int tokens) {
    RawJson body = request.body();
    if (standardLimit().filter(it -> it <= tokens).isEmpty()) {
      body =
          request.api() == ModelApi.COMPLETIONS
              ? body.with("max_tokens", IntNode.valueOf(tokens))
              : ClientCodecs.of(request.api()).withMaxOutputTokens(body, tokens);
    }
    for (String name : limitFields().toList()) {
      if (isUnlimited(name) || number(name) > tokens) {
        body = body.with(name, IntNode.valueOf(tokens));
      }
    }
    return request.withBody(body);
  }

  /** Returns the tokens of all replies that the provider generates if each has this limit. */
  long totalTokens(int limit) {
    var configs = fields(GEMINI_CONFIGS).map(request.body()::field);
    double replies =
        Stream.concat(
                fields(REPLY_COUNTS).map(request.body()::field),
                configs.flatMap(
                    it -> Stream.of(it.path("candidateCount"), it.path("candidate_count"))))
            .mapToDouble(it -> (int) Math.ceil(it.asDouble()))
            .reduce(1, Math::max);
    double added = fields(ADDITIONS).mapToInt(this::number).reduce(0, Math::max);
    return (long) Math.min((limit + added) * replies * prompts(), MAX_TOTAL_TOKENS);
  }

  /** A completion may have several prompts, unless the list is one prompt in token numbers. */
  private int prompts() {
    List<RawJson.Span> prompts = request.body().elements("prompt");
    return prompts.isEmpty() || request.body().parse(prompts.getFirst()).isNumber()
        ? 1
        : prompts.size();
  }

  private Optional<Integer> standardLimit() {
    if (request.api() == ModelApi.COMPLETIONS) {
      return Optional.of(number("max_tokens")).filter(it -> it > 0);
    }
    return ClientCodecs.of(request.api()).maxOutputTokens(request.body());
  }

  /** Anthropic's own field is left to its codec, because zero is a real limit there. */
  private Stream<String> limitFields() {
    return fields(LIMITS)
        .filter(it -> !(request.api() == ModelApi.ANTHROPIC && it.equals("max_tokens")));
  }

  /** Servers read values such as -1 as the absence of a limit. */
  private boolean isUnlimited(String name) {
    return number(name) < 1;
  }

  private int number(String name) {
    return (int) Math.ceil(request.body().field(name).asDouble());
  }

  private Stream<String> fields(Set<String> names) {
    return request.body().names().stream()
        .filter(it -> names.contains(it.toLowerCase(Locale.ROOT)))
        .filter(it -> !request.body().field(it).isNull());
  }
}
