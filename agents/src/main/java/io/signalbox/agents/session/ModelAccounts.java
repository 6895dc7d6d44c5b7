package io.signalbox.agents.session;

import io.signalbox.agents.hands.quota.Accounts;
import io.signalbox.agents.hands.quota.CurbsDoor;
import io.signalbox.agents.model.Load;
import io.signalbox.agents.model.Model;
import io.signalbox.agents.model.ModelRequest;
import io.signalbox.agents.model.Prices;
import io.signalbox.agents.model.Utterance;
import io.signalbox.agents.route.Routing;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.agent.SessionFact.MessageReceived;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.Amounts;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.Curbs;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Calls a model only if no freeze applies and its budgets cover the maximum cost, and settles the
 * actual usage afterwards. It may block, so call it on a virtual thread.
 *
 * @param longest the maximum duration of one call
 */
public record ModelAccounts(
    CurbsDoor curbs,
    Accounts accounts,
    Prices prices,
    EstimateSettings estimate,
    Duration longest,
    Routing routing,
    InstantSource clock) {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(500);
  private static final Duration READING = Duration.ofSeconds(10);

  /** Returns the model's answer, or a failure that states why the model was not called. */
  ModelAnswer within(String key, MessageReceived message, ModelRequest request, Model model) {
    String tenant = message.run().tenant();
    Curbs held;
    try {
      held = curbs.of(tenant).toCompletableFuture().get(READING.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException | TimeoutException e) {
      return new ModelAnswer.Failed(
              503,
              "The model was not called because the tenant's budgets cannot be read: "
                  + e.getMessage())
          .withCode(ErrorCode.UNAVAILABLE);
    }
    Optional<Freeze> freeze = freeze(held, message);
    if (freeze.isPresent()) {
      return frozen(freeze.get());
    }
    if (!request.agent().model().startsWith(ModelRoute.PREFIX)) {
      return counted(held, key, message, request, () -> model.ask(request));
    }
    ModelRoute route = held.routes().get(request.model());
    if (route == null) {
      return new ModelAnswer.Failed(
              422,
              "There is no route of models named "
                  + request.model()
                  + ". Create the route or name a model.")
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    Load load = new Load(EstimateSettings.size(request), !request.tools().isEmpty(), false);
    return routing.travel(
        new Routing.Trip(
            tenant,
            message.origin().map(Origin::startedBy).orElse(""),
            route,
            load,
            clock.instant().plus(longest)),
        attempt -> {
          ModelRequest one = request.to(attempt.leg(), attempt.pace());
          one.live().ifPresent(Utterance::clear);
          return counted(held, key + "/" + attempt.number(), message, one, () -> model.ask(one));
        });
  }

  private ModelAnswer counted(
      Curbs held,
      String key,
      MessageReceived message,
      ModelRequest request,
      Supplier<ModelAnswer> model) {
    if (held.budgets().isEmpty()) {
      return model.get();
    }
    String tenant = message.run().tenant();
    Bill bill =
        message
            .origin()
            .map(it -> bill(tenant, key, message, request).under(it.namespaces(), it.root()))
            .orElseGet(() -> bill(tenant, key, message, request));
    if (!held.counts(bill)) {
      return model.get();
    }
    Optional<Outcome.Failed> no = accounts.reserve(bill, clock.instant().plus(longest));
    if (no.isPresent()) {
      Outcome.Failed why = no.get();
      return new ModelAnswer.Failed(why.status(), why.detail(), why.retryAfter(), why.limited())
          .withCode(why.errorCode());
    }
    return settled(bill, model);
  }

  private ModelAnswer settled(Bill bill, Supplier<ModelAnswer> model) {
    long began = clock.millis();
    // The usage is unknown until the model answers, and it stays unknown if the call is cancelled.
    End end = End.UNKNOWN;
    Optional<Amounts> drawn = Optional.empty();
    try {
      ModelAnswer answer = model.get();
      end = end(answer);
      drawn = Optional.of(drawn(bill.most(), answer, clock.millis() - began));
      return answer;
    } finally {
      accounts.settle(bill, end, drawn);
    }
  }

  private static ModelAnswer frozen(Freeze it) {
    return new ModelAnswer.Failed(
        503,
        it.scope() + " is frozen: " + it.reason(),
        Optional.of(LOOK_AGAIN),
        Optional.of(new Limited(it.rule(), OnLimit.WAIT)));
  }

  private static Optional<Freeze> freeze(Curbs curbs, MessageReceived message) {
    return curbs
        .freeze(Freeze.AGENT, message.agent().name())
        .or(
            () ->
                message.origin().stream()
                    .flatMap(it -> it.namespaces().stream())
                    .flatMap(it -> curbs.freeze(Freeze.NAMESPACE, it).stream())
                    .findFirst());
  }

  private Bill bill(String tenant, String key, MessageReceived message, ModelRequest request) {
    return new Bill(tenant, key, path(message, request), most(request));
  }

  private static Map<String, String> path(MessageReceived message, ModelRequest request) {
    Map<String, String> path = new HashMap<>();
    path.put(Budget.RUN, message.run().id());
    path.put(Budget.AGENT, message.agent().name());
    path.put(Budget.MODEL, request.agent().model());
    message
        .origin()
        .ifPresent(
            it -> {
              path.put(Budget.KEY, it.startedBy());
              it.namespaces().stream().findFirst().ifPresent(n -> path.put(Budget.NAMESPACE, n));
            });
    return path;
  }

  private Amounts most(ModelRequest request) {
    String model = request.agent().model();
    if (model.startsWith("scripted/") || model.startsWith("a2a/")) {
      return new Amounts(1, 0, 0, longest.toMillis());
    }
    var usage = estimate.of(request);
    return new Amounts(
        1,
        usage.inputTokens() + usage.outputTokens(),
        prices.of(model).of(usage).costMicros(),
        longest.toMillis());
  }

  /** If a provider reports no usage, the whole reservation is charged. */
  private static Amounts drawn(Amounts most, ModelAnswer answer, long took) {
    var usage = answer.usage();
    long tokens = usage.inputTokens() + usage.outputTokens();
    return tokens == 0
        ? new Amounts(1, most.tokens(), most.costMicros(), took)
        : new Amounts(1, tokens, usage.costMicros(), took);
  }

  /** A rejected call used nothing. The usage of an interrupted call is unknown. */
  private static End end(ModelAnswer answer) {
    return switch (answer) {
      case ModelAnswer.Text _, ModelAnswer.ToolCalls _ -> End.DONE;
      case ModelAnswer.Failed it when it.drew().isPresent() -> End.DONE;
      case ModelAnswer.Failed it ->
          switch (it.status()) {
            case 408, 500, 502, 504 -> End.UNKNOWN;
            default -> End.FAILED;
          };
    };
  }
}
