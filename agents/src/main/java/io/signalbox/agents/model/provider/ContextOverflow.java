package io.signalbox.agents.model.provider;

import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.ModelAnswer;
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
              + ".{0,24}too.(long|large)|maximum (prompt|model|(allowed )?input) length"
              + "|(input|prompt) token count.{0,30} (exceeds|only supports)|max_model_len"
              + "|n_keep.{0,20}>= n_ctx|input tokens exceed|too many (input )?tokens"
              + "|too large for model|reduce the length of the messages|max_prompt_tokens"
              + "|exceeded model token limit|range of input length|too many total text bytes"
              + "|`inputs`.{0,40}(must be <=|must have less)|token.?limit.?(exceeded|reached)"
              + "|string_above_max_length|current length is \\d+ while limit is"
              + "|\\b(prompt|input|messages?|conversation)( length| size| tokens?)?"
              + "( \\(?[\\d,]+( tokens)?\\)?)? exceed(s|ed)? (the )?(model's )?(max|token)"
              + "|model max length exceeded");

  private static final Pattern STATED_LIMIT =
      Pattern.compile(
          "(?i)(?:max(?:imum)? (?:context|prompt|model|(?:allowed )?input) length"
              + "|context (?:size|length|window)|n_ctx|supports up to|\\(TPM\\): Limit"
              + "|tokens allowed|token limit|limit of|while limit|must be <=)(?: is| of| only|[ :(])*"
              + "(\\d[\\d,]{2,9})|(?:>|with) (\\d{3,8})(?: maximum|\\b,)");

  /** The request alone exceeds an account's tokens per minute, so waiting cannot help. */
  private static final Pattern ABOVE_RATE =
      Pattern.compile("(?i)request too large for.{0,200}tokens per min");

  /** Proxies and streams report throttling with other statuses than 429 too. */
  private static final Pattern THROTTLING = Pattern.compile("(?i)throttl|rate.limit|please wait");

  private static final Pattern OUTPUT_LIMIT =
      Pattern.compile("(?i)maximum tokens you requested|max.?(output|completion)?.?tokens\\b");

  private static final Set<String> OTHER_CAUSES =
      Set.of("content_filter", ProviderErrorCodes.NO_CREDIT);

  private ContextOverflow() {}

  /** Returns whether the error says that the prompt does not fit. */
  static boolean matches(ProviderCallException error) {
    int status = error.failure().status();
    // The limits of an account are worded much like those of a model.
    return status == 413
        || ABOVE_RATE.matcher(error.errorText()).find()
        || error.providerCode().filter("context_length_exceeded"::equals).isPresent()
        || (!Set.of(401, 402, 403, 429).contains(status)
            && !THROTTLING.matcher(error.errorText()).find()
            && WORDING.matcher(error.errorText()).find());
  }

  /**
   * Adds a remedy to the refusal of an output limit, or to that of a long prompt, which may be an
   * overflow in an unknown wording.
   *
   * @param tokens the estimated size of the prompt
   */
  static ModelAnswer.Failed withHint(
      ModelAnswer.Failed failure, ProviderCallException error, long tokens) {
    boolean isAboutOutput = OUTPUT_LIMIT.matcher(failure.detail()).find();
    if ((tokens <= AgentCapabilities.Window.MIN_TOKENS && !isAboutOutput)
        || !error.isRejection(Set.of(400, 422))
        || error.providerCode().filter(OTHER_CAUSES::contains).isPresent()) {
      return failure;
    }
    String detail =
        isAboutOutput
            ? failure.detail() + " (Check the agent's limits.maxOutputTokens.)"
            : "%s (The prompt had about %d tokens. If the model takes fewer, set the agent's window.tokens below the model's limit.)"
                .formatted(failure.detail(), tokens);
    var wait = failure.retryAfter();
    return new ModelAnswer.Failed(
        failure.status(), detail, wait, failure.limited(), failure.drew(), failure.code());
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
