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

/** Asks models on virtual threads, for so long and no longer, and says how long to wait between. */
record ModelDesk(Model model, ModelAccounts accounts, SessionSettings settings) {
  private static final Logger LOG = LoggerFactory.getLogger(ModelDesk.class);

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

  /**
   * Completes in time, with an answer in every case but cancellation, which stops the thread.
   *
   * @param key under which the call is counted: no other has it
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
      LOG.error("asking {} went wrong", message.agent().model(), e);
      said.completeExceptionally(e);
    }
  }

  /** What a call that ended without an answer amounts to. */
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
        ? new ModelAnswer.Failed(504, "no answer from the model within " + settings.modelTimeout())
            .withCode(ErrorCode.TIMEOUT)
        : new ModelAnswer.Failed(500, "asking the model went wrong: " + cause)
            .withCode(ErrorCode.INTERNAL_ERROR);
  }

  /** How long to wait where a budget or a freeze says that the call waits for its turn. */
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

  /** Doubles with every try; the jitter keeps many sessions from coming back at once. */
  Duration pause(ModelAnswer answer, int tries) {

    Duration asked =
        answer instanceof ModelAnswer.Failed failed
            ? failed.retryAfter().orElse(Duration.ZERO)
            : Duration.ZERO;
    return asked.plus(new Backoff(settings.retryBase(), settings.retryMax()).after(tries));
  }
}
