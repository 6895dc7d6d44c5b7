package io.signalbox.agents.model.provider;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the errors with which providers refuse a long prompt. All methods are pure. */
public final class ContextOverflow {
  private static final int MIN_STATED_LIMIT = 256;

  private static final Pattern WORDING =
      Pattern.compile(
          "(?i)context.(length|window|size|limit)|(prompt|input|request|conversation|history)"
              + ".{0,12}too.(long|large)|maximum (prompt|model|input) length|max_model_len"
              + "|input token count.{0,30} exceeds|input tokens exceed|too many (input )?tokens"
              + "|too large for model|reduce the length of the messages|max_prompt_tokens"
              + "|exceeded model token limit|range of input length|too many total text bytes"
              + "|`inputs`.{0,40}(must be <=|must have less)|token.?limit.?(exceeded|reached)"
              + "|string_above_max_length");

  private static final Pattern STATED_LIMIT =
      Pattern.compile(
          "(?i)(?:maximum (?:context|prompt|model|input) length|context (?:size|length|window)"
              + "|tokens allowed|token limit|limit of|must be <=)(?: is| of| only|[ :(])*"
              + "(\\d[\\d,]{2,9})|(?:>|with) (\\d{3,8})(?: maximum|\\b,)");

  private ContextOverflow() {}

  /** Returns whether the error says that the prompt does not fit. */
  static boolean matches(ProviderCallException error) {
    int status = error.failure().status();
    // The limits of an account are worded much like those of a model.
    return status == 413
        || error.providerCode().filter("context_length_exceeded"::equals).isPresent()
        || (!Set.of(401, 402, 403, 429).contains(status)
            && WORDING.matcher(error.errorText()).find());
  }

  /** Returns the model's limit in tokens, if the error's message states it. */
  public static Optional<Integer> statedLimit(String message) {
    return STATED_LIMIT
        .matcher(message)
        .results()
        .map(it -> Objects.requireNonNullElse(it.group(1), it.group(2)).replace(",", ""))
        .map(it -> (int) Math.min(Integer.MAX_VALUE, Long.parseLong(it)))
        .filter(it -> it >= MIN_STATED_LIMIT)
        .findFirst();
  }
}
