package io.signalbox.agents.session;

import io.signalbox.agents.model.call.HostedModelCall;
import io.signalbox.agents.model.call.ModelCallServices;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent.MessageReceived;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.protocol.trace.Traces;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls models for sessions on virtual threads with a timeout, and computes the delays between
 * retries.
 */
record SessionModelService(
    Function<ModelRequest, ProviderResult<ModelAnswer>> model,
    ModelCallServices modelCalls,
    SessionSettings settings) {
  private static final Logger LOG = LoggerFactory.getLogger(SessionModelService.class);

  private static final Duration MAX_LIMIT_DELAY = Duration.ofSeconds(10);

  /**
   * Starts a model call. The result completes within the timeout, and cancelling it stops the
   * thread.
   *
   * @param key the unique key under which the call is counted
   * @param stop ends the request to the provider, so that the call fails with its usage so far
   * @param finish changes the answer on the same thread
   */
  CompletableFuture<ModelAnswer> callAsync(
      String key,
      MessageReceived message,
      SpanContentGate spans,
      CompletionStage<Done> stop,
      Supplier<PromptRedactor.RedactedPrompt> prompt,
      BiFunction<ModelRequest, ModelAnswer, ModelAnswer> finish) {
    CompletableFuture<ModelAnswer> result = new CompletableFuture<>();
    Runnable work =
        () -> {
          try (var _ =
              Traces.enter(message.run(), message.origin().flatMap(MessageOrigin::trace))) {
            var redacted = prompt.get();
            ModelRequest request = redacted.request();
            var call =
                new HostedModelCall(modelCalls, model, key, message, request).stoppedBy(stop);
            ModelAnswer answer = redacted.restorer().apply(spans.apply(call::execute));
            result.complete(finish.apply(request, answer));
          } catch (CancellationException e) {
            result.cancel(false);
          } catch (RefusalException e) {
            result.completeExceptionally(e);
          } catch (RuntimeException | Error e) {
            LOG.error("The call of model {} failed unexpectedly.", message.agent().model(), e);
            result.completeExceptionally(e);
          }
        };
    Thread thread = Thread.ofVirtual().name("model").start(work);
    var timed = result.orTimeout(settings.modelTimeout().toMillis(), TimeUnit.MILLISECONDS);
    var _ = timed.whenComplete((_, _) -> thread.interrupt());
    return result;
  }

  /** Converts the exception of a call that ended without an answer to a failure. */
  ModelAnswer.Failed toFailure(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    if (cause instanceof RefusalException refusal) {
      Refusal it = refusal.refusal();
      int status =
          it instanceof Refusal.NotAllowed ? 403 : it instanceof Refusal.Invalid ? 422 : 503;
      ErrorCode code = it.code().flatMap(ErrorCode::parse).orElse(ErrorCode.MODEL_FAILED);
      return new ModelAnswer.Failed(status, it.detail()).withCode(code);
    }
    // The provider may bill a call that timed out, so it counts as a call and is not retried.
    return cause instanceof TimeoutException
        ? new ModelAnswer.Failed(
                504,
                "There was no answer from the model within " + settings.modelTimeout() + ".",
                new Usage(1, 0, 0, 0))
            .withCode(ErrorCode.TIMEOUT)
        : new ModelAnswer.Failed(500, "The model call failed unexpectedly: " + cause)
            .withCode(ErrorCode.INTERNAL_ERROR);
  }

  /** Returns how long to wait if a budget or a freeze requires the call to wait. */
  static Optional<Duration> limitDelay(ModelAnswer answer) {
    return answer instanceof ModelAnswer.Failed failed
            && failed.limited().filter(LimitExceeded::waits).isPresent()
        ? failed
            .retryAfter()
            .filter(it -> it.compareTo(MAX_LIMIT_DELAY) < 0)
            .or(() -> Optional.of(MAX_LIMIT_DELAY))
        : Optional.empty();
  }

  boolean shouldRetry(ModelAnswer answer, int attempts) {
    return answer instanceof ModelAnswer.Failed failed
        && failed.limited().isEmpty()
        && failed.retryable()
        && attempts <= settings.retries()
        && failed.retryAfter().map(wait -> wait.compareTo(settings.retryMax()) <= 0).orElse(true);
  }

  /**
   * Returns a delay that doubles with every attempt. Jitter keeps many sessions from retrying at
   * the same time.
   */
  Duration retryDelay(ModelAnswer answer, int attempts) {

    Duration retryAfter =
        answer instanceof ModelAnswer.Failed failed
            ? failed.retryAfter().orElse(Duration.ZERO)
            : Duration.ZERO;
    return retryAfter.plus(
        new ExponentialBackoff(settings.retryBase(), settings.retryMax()).after(attempts));
  }
}
