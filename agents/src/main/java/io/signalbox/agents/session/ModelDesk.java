package io.signalbox.agents.session;

import io.signalbox.agents.model.Model;
import io.signalbox.agents.model.ModelRequest;
import io.signalbox.protocol.Backoff;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.agent.SessionFact.MessageReceived;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.trace.Traces;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls models for sessions on virtual threads with a timeout, and computes the delays between
 * retries.
 */
record ModelDesk(Model model, ModelAccounts accounts, SessionSettings settings) {
  private static final Logger LOG = LoggerFactory.getLogger(ModelDesk.class);

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

  /**
   * Starts a model call. The result completes within the timeout, and cancelling it stops the
   * thread.
   *
   * @param key the unique key under which the call is counted
   */
  CompletableFuture<ModelAnswer> ask(
      String key, MessageReceived message, Supplier<ModelRequest> prompt) {
    CompletableFuture<ModelAnswer> said = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual().name("model").start(() -> answer(key, message, prompt, said));
    var _ =
        said.orTimeout(settings.modelTimeout().toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((_, _) -> thread.interrupt());
    return said;
  }

  private void answer(
      String key,
      MessageReceived message,
      Supplier<ModelRequest> prompt,
      CompletableFuture<ModelAnswer> said) {
    try {
      ModelRequest request = prompt.get();
      var parent =
          message.origin().flatMap(Origin::trace).map(Traces::parent).orElseGet(Kamon::currentSpan);
      said.complete(
          accounts.within(
              key, message, request, it -> Kamon.runWithSpan(parent, false, () -> model.ask(it))));
    } catch (CancellationException e) {
      said.cancel(false);
    } catch (Refusing e) {
      said.completeExceptionally(e);
    } catch (RuntimeException | Error e) {
      LOG.error("The call of model {} failed unexpectedly.", message.agent().model(), e);
      said.completeExceptionally(e);
    }
  }

  /** Converts the exception of a call that ended without an answer to a failure. */
  ModelAnswer.Failed failure(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Refusing no) {
      return new ModelAnswer.Failed(
              no.refusal() instanceof Refusal.NotAllowed ? 403 : 503, no.refusal().detail())
          .withCode(no.refusal().code().flatMap(ErrorCode::parse).orElse(ErrorCode.MODEL_FAILED));
    }
    return cause instanceof TimeoutException
        ? new ModelAnswer.Failed(
                504, "There was no answer from the model within " + settings.modelTimeout() + ".")
            .withCode(ErrorCode.TIMEOUT)
        : new ModelAnswer.Failed(500, "The model call failed unexpectedly: " + cause)
            .withCode(ErrorCode.INTERNAL_ERROR);
  }

  /** Returns how long to wait if a budget or a freeze requires the call to wait. */
  static Optional<Duration> held(ModelAnswer answer) {
    return answer instanceof ModelAnswer.Failed failed
            && failed.limited().filter(Limited::waits).isPresent()
        ? failed.retryAfter().map(it -> it.compareTo(LOOK_AGAIN) < 0 ? it : LOOK_AGAIN)
        : Optional.empty();
  }

  boolean triesAgain(ModelAnswer answer, int tries) {
    return answer instanceof ModelAnswer.Failed failed
        && failed.limited().isEmpty()
        && failed.passing()
        && tries <= settings.retries()
        && failed.retryAfter().map(wait -> wait.compareTo(settings.retryMax()) <= 0).orElse(true);
  }

  /**
   * Returns a delay that doubles with every attempt. Jitter keeps many sessions from retrying at
   * the same time.
   */
  Duration pause(ModelAnswer answer, int tries) {

    Duration asked =
        answer instanceof ModelAnswer.Failed failed
            ? failed.retryAfter().orElse(Duration.ZERO)
            : Duration.ZERO;
    return asked.plus(new Backoff(settings.retryBase(), settings.retryMax()).after(tries));
  }
}
