package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.HashCode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.transcript.PlannerModel;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Makes the planning calls for outside agents, and keeps their outcomes on this node so that each
 * message of a user is planned once. A planning call is part of the agent's model call: it has the
 * same run, caller and budgets. The outcomes are kept in {@link AnalysisCache}, from which an
 * erasure drops them on every node. It is safe for concurrent use.
 */
final class PlanningCallCache {
  /** A failure is kept briefly, so that not every reply waits for a model that is down. */
  private static final Duration FAILURE_LIFETIME = Duration.ofMinutes(1);

  /** The characters for which an outcome counts. */
  private static final long NOMINAL_LENGTH = 2_000;

  private record Key(PlanningCallCache planner, Owner owner, String model, HashCode request) {}

  private record Entry(Outcome outcome, Instant at) {}

  private final InstantSource clock;
  private final Function<Perform, Outcome> executor;

  /** Creates a cache whose calls the executor makes. The executor must not throw. */
  PlanningCallCache(InstantSource clock, Function<Perform, Outcome> executor) {
    this.clock = clock;
    this.executor = executor;
  }

  /** Returns the planner for the reply to this call. */
  PlannerModel plannerFor(ModelCallContext parent) {
    AtomicInteger number = new AtomicInteger();
    Owner owner = parent.origin().owner();
    AnalysisCache cache = AnalysisCache.scopedTo(parent.tenant(), owner.principal());
    return (model, request) -> {
      HashCode digest = HashCode.fromBytes(Sha256.of(request.toString()));
      AtomicReference<Optional<Entry>> slot =
          cache.get(
              new Key(this, owner, model, digest),
              _ -> NOMINAL_LENGTH,
              () -> new AtomicReference<>(Optional.<Entry>empty()));
      Optional<Entry> known = slot.get().filter(it -> !hasExpired(it));
      if (known.isPresent()) {
        return known.get().outcome();
      }
      Outcome outcome = executor.apply(call(parent, number.incrementAndGet(), model, request));
      slot.set(Optional.of(new Entry(outcome, clock.instant())));
      return outcome;
    };
  }

  private boolean hasExpired(Entry entry) {
    return !(entry.outcome() instanceof Outcome.Succeeded)
        && entry.at().plus(FAILURE_LIFETIME).isBefore(clock.instant());
  }

  /** The request is made from the parent's, which the guardrails have checked already. */
  private Perform call(ModelCallContext parent, int number, String model, ObjectNode request) {
    ObjectNode arguments = Json.object().put("model", model).set("request", request);
    return new Perform(
        parent.call().run(),
        parent.call().key() + ".plan" + number,
        parent.call().attempt(),
        Perform.Mode.SEND,
        CallKind.MODEL,
        arguments.set("origin", Json.tree(parent.origin())),
        Optional.empty(),
        clock.instant().plus(PlannerModel.LEASE));
  }
}
