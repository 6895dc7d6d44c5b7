package io.signalbox.agents.model.provider;

import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.formats.codec.ReasoningRejections;
import io.signalbox.protocol.llm.ModelApi;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides how else a provider may be asked after it has refused a request without billing it. */
final class ApiFallbacks {
  private static final Set<Integer> NO_SUCH_ENDPOINT = Set.of(404, 405, 501);
  private static final Set<Integer> REFUSED = Set.of(400, 403, 404, 422);
  private static final Pattern NEEDS_RESPONSES =
      Pattern.compile("(?i)(use|only supported in) (the )?/?v1/responses");
  private static final Pattern LACKS_RESPONSES =
      Pattern.compile(
          "(?i)not supported (with|in|by) the responses api|responses api is (enabled only|not)"
              + "|does not support (the )?responses|responses operation does not work");
  private static final Pattern LACKS_MODEL =
      Pattern.compile(
          "(?i)model (id|identifier)|(unsupported|unknown) model|model .{0,200}(not|n.t) (supported|exist)");
  private static final Pattern LACKS_STREAM_PERMISSION =
      Pattern.compile("InvokeModelWithResponseStream");

  private static final Pattern NAMES_OBJECT = Pattern.compile("(?i)\\b(ids?|files?|items?)\\b");
  private static final Duration AT_ONCE = Duration.ofSeconds(3);

  /** Returns the operation to try next, if there is one. */
  static Optional<ProviderOperation> after(
      ProviderOperation refused, ProviderCallException error, List<ModelApi> apis) {
    Optional<ProviderOperation> next =
        switch (refused.api()) {
          case CHAT -> in(ModelApi.RESPONSES, refused).filter(_ -> says(error, NEEDS_RESPONSES));
          case RESPONSES ->
              in(ModelApi.CHAT, refused)
                  .filter(_ -> !lacksReasoning(error))
                  .filter(_ -> error.isRejection(NO_SUCH_ENDPOINT) || says(error, LACKS_RESPONSES));
          // Streaming needs an IAM permission of its own, and some models cannot stream with tools.
          case BEDROCK ->
              Optional.of(ProviderOperation.generate(refused.api(), refused.model(), false))
                  .filter(_ -> refused.streams() && refusesStream(error));
          case ANTHROPIC -> converseAfter(refused, error);
          default -> Optional.empty();
        };
    return next.filter(it -> apis.contains(it.api()));
  }

  /**
   * Returns the operation to try after a server closed the connection without a response. Some
   * servers treat an unknown path that way. This is assumed only if it happened at once, and only
   * where the gateway itself guessed that the server has the Responses API.
   */
  static Optional<ProviderOperation> afterSilentClose(
      ProviderOperation closed, ProviderConfig provider, Duration elapsed) {
    return in(ModelApi.CHAT, closed)
        .filter(_ -> wasGuessed(closed, provider) && elapsed.compareTo(AT_ONCE) < 0);
  }

  /**
   * Returns the chat operation that replaces this one if the server is known to be llama.cpp. Its
   * Responses API ignores a JSON schema without an error, and OpenAI's SDK fails on its events.
   */
  static Optional<ProviderOperation> forLlamaCpp(
      ProviderOperation operation, ProviderEndpoint provider) {
    return provider.isLlamaCpp().get() && wasGuessed(operation, provider.config())
        ? in(ModelApi.CHAT, operation)
        : Optional.empty();
  }

  private static boolean wasGuessed(ProviderOperation operation, ProviderConfig provider) {
    return operation.api() == ModelApi.RESPONSES
        && provider.settings().apis().isEmpty()
        && provider.adapter().chatDialect(operation.model()) == ChatDialect.COMPATIBLE;
  }

  /** Returns whether the refusal of an API will recur, unlike a 404 for an item or a file. */
  static boolean concernsModel(ProviderCallException refusal) {
    if (refusal.details().filter(it -> it.api() == ModelApi.ANTHROPIC).isPresent()
        && refusal.isRejection(Set.of(400, 422))) {
      // One request's field must not move all callers from Bedrock's Messages API to Converse.
      return says(refusal, LACKS_MODEL);
    }
    return !lacksEndpoint(refusal)
        || says(refusal, NEEDS_RESPONSES)
        || says(refusal, LACKS_RESPONSES)
        || !NAMES_OBJECT.matcher(refusal.failure().detail()).find();
  }

  /** Returns whether the server lacks reasoning that the request names by its id. */
  static boolean lacksReasoning(ProviderCallException error) {
    return error.isRejection(REFUSED) && ReasoningRejections.isMissing(error.errorText());
  }

  /** Returns whether the provider cannot use the reasoning of earlier turns. */
  static boolean refusesReasoning(ProviderCallException error) {
    return lacksReasoning(error)
        || (error.isRejection(Set.of(400, 404, 422))
            && ReasoningRejections.isUnreadable(error.errorText()));
  }

  /** Returns whether the server does not have the endpoint that was called. */
  static boolean lacksEndpoint(ProviderCallException error) {
    return error.isRejection(NO_SUCH_ENDPOINT);
  }

  /**
   * Bedrock's Messages API lacks some models and fields, which a translation to Converse covers.
   */
  private static Optional<ProviderOperation> converseAfter(
      ProviderOperation refused, ProviderCallException error) {
    boolean isTooLong = error.providerCode().filter("context_length_exceeded"::equals).isPresent();
    boolean streams = refused.streams() && !says(error, LACKS_STREAM_PERMISSION);
    return Optional.of(ProviderOperation.generate(ModelApi.BEDROCK, refused.model(), streams))
        .filter(_ -> !isTooLong && (lacksEndpoint(error) || error.isRejection(REFUSED)));
  }

  private static boolean refusesStream(ProviderCallException error) {
    return lacksEndpoint(error)
        || (error.isRejection(REFUSED)
            && error.failure().detail().toLowerCase(Locale.ROOT).contains("stream"));
  }

  private static Optional<ProviderOperation> in(ModelApi api, ProviderOperation operation) {
    return Optional.of(new ProviderOperation(api, operation.model(), operation.kind()));
  }

  private static boolean says(ProviderCallException error, Pattern words) {
    return error.isRejection(REFUSED) && words.matcher(error.failure().detail()).find();
  }
}
