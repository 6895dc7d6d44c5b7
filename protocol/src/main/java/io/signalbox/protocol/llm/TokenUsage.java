package io.signalbox.protocol.llm;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What one model call consumed: the totals of its tokens, and the details that its cost needs.
 *
 * @param input all input tokens, including those read from or written to the prompt cache
 * @param cachedInput the input tokens that were read from the cache
 * @param cacheWrite the input tokens that were written to the cache
 * @param cacheWriteLong the part of {@code cacheWrite} that is kept for an hour or longer
 * @param output all output tokens, including reasoning
 * @param reasoning the output tokens that were spent on reasoning
 * @param options the options under which the provider served the call
 * @param details the parts of the totals that have a modality or a model of their own or are
 *     assumed, and everything that is billed besides tokens
 * @param model the model that the response names
 */
public record TokenUsage(
    long input,
    long cachedInput,
    long cacheWrite,
    long cacheWriteLong,
    long output,
    long reasoning,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<PriceOption> options,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Quantity> details,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> model) {
  public static final TokenUsage NONE = of(0, 0);

  /** No call has more tokens. The limit keeps a faulty report from overflowing any sum. */
  private static final long MAX_TOKENS = 1_000_000_000;

  /** Limits each part to its whole, so that a faulty report never yields a negative cost. */
  @JsonCreator
  public TokenUsage {
    input = Math.clamp(input, 0, MAX_TOKENS);
    cachedInput = Math.clamp(cachedInput, 0, input);
    cacheWrite = Math.clamp(cacheWrite, 0, input - cachedInput);
    cacheWriteLong = Math.clamp(cacheWriteLong, 0, cacheWrite);
    output = Math.clamp(output, 0, MAX_TOKENS);
    reasoning = Math.clamp(reasoning, 0, output);
    options = Sets.immutableEnumSet(Objects.requireNonNullElse(options, Set.<PriceOption>of()));
    details = List.copyOf(Objects.requireNonNullElse(details, List.of()));
    model = Objects.requireNonNullElse(model, Optional.empty());
  }

  /** Creates the usage of a call without options. */
  public TokenUsage(
      long input,
      long cachedInput,
      long cacheWrite,
      long cacheWriteLong,
      long output,
      long reasoning) {
    this(
        input,
        cachedInput,
        cacheWrite,
        cacheWriteLong,
        output,
        reasoning,
        Set.of(),
        List.of(),
        Optional.empty());
  }

  /** Returns the same tokens, served under these options. */
  public TokenUsage withOptions(Set<PriceOption> served) {
    return new TokenUsage(
        input, cachedInput, cacheWrite, cacheWriteLong, output, reasoning, served, details, model);
  }

  /** Returns the same totals with other details. */
  public TokenUsage withDetails(List<Quantity> other) {
    return new TokenUsage(
        input, cachedInput, cacheWrite, cacheWriteLong, output, reasoning, options, other, model);
  }

  /** Returns the same usage, as that of a response which names this model. */
  public TokenUsage withModel(Optional<String> other) {
    return new TokenUsage(
        input, cachedInput, cacheWrite, cacheWriteLong, output, reasoning, options, details, other);
  }

  /** Returns everything that the call consumed. Each token is in exactly one quantity. */
  public List<Quantity> quantities() {
    double[] left = {
      (double) uncachedInput(),
      (double) cachedInput,
      (double) (cacheWrite - cacheWriteLong),
      (double) cacheWriteLong,
      (double) (output - reasoning),
      (double) reasoning
    };
    List<Quantity> all = new ArrayList<>();
    for (Quantity detail : details) {
      int kind = Quantity.TOKENS.indexOf(detail.kind());
      all.add(kind < 0 ? detail : detail.withCount(Math.min(detail.count(), left[kind])));
      if (kind >= 0) {
        left[kind] -= all.getLast().count();
      }
    }
    for (int kind = 0; kind < left.length; kind++) {
      all.add(Quantity.of(Quantity.TOKENS.get(kind), left[kind]));
    }
    all.removeIf(it -> it.count() == 0 && !it.name().equals(Quantity.REPORTED_COST));
    return all;
  }

  /** Returns whether the gateway estimated the count of this kind. */
  public boolean assumes(String kind) {
    return details.stream().anyMatch(it -> it.assumed() && it.kind().equals(kind));
  }

  /** Returns the usage with an estimate of the input, of which a part was read from the cache. */
  public TokenUsage assumingInput(long all, long cached) {
    return new TokenUsage(all, cached, 0, 0, output, reasoning, options, details, model)
        .assuming(Quantity.INPUT, all - cached)
        .assuming(Quantity.CACHED_INPUT, cached);
  }

  /** Returns the usage with an estimate of the output, unless the provider has reported more. */
  public TokenUsage assumingOutput(long all) {
    if (all <= output) {
      return this;
    }
    return new TokenUsage(
            input, cachedInput, cacheWrite, cacheWriteLong, all, reasoning, options, details, model)
        .assuming(Quantity.OUTPUT, all - reasoning);
  }

  private TokenUsage assuming(String name, long count) {
    List<Quantity> all = new ArrayList<>(details);
    all.removeIf(
        it -> it.name().equals(name) && (it.model().isEmpty() || it.model().equals(model)));
    all.add(Quantity.of(name, (double) count).asAssumed());
    return withDetails(all);
  }

  /** Returns a usage without caching or reasoning. */
  public static TokenUsage of(long input, long output) {
    return new TokenUsage(input, 0, 0, 0, output, 0);
  }

  /** Returns the input tokens that were neither read from nor written to the cache. */
  public long uncachedInput() {
    return input - cachedInput - cacheWrite;
  }
}
