package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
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
import java.util.function.Function;

/**
 * Makes the planning calls for outside agents, and keeps their outcomes on this node so that each
 * message of a user is planned once. A planning call is part of the agent's model call: it has the
 * same run, caller and budgets. It is safe for concurrent use.
 */
final class PlanningCallCache {
  /** This also limits how long erased content stays in a node's memory. */
  private static final Duration MAX_IDLE = Duration.ofMinutes(30);

  /** A failure is kept briefly, so that not every reply waits for a model that is down. */
  private static final Duration FAILURE_LIFETIME = Duration.ofMinutes(1);

  private static final long MAX_CHARACTERS = 8 << 20;

  private record Key(String tenant, Owner owner, String model, HashCode request) {}

  private record Entry(Outcome outcome, Instant at) {}

  private final Cache<Key, Entry> entries =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CHARACTERS)
          .<Key, Entry>weigher((_, it) -> it.outcome().toString().length())
          .expireAfterAccess(MAX_IDLE)
          .build();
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
    return (model, request) -> {
      HashCode digest = HashCode.fromBytes(Sha256.of(request.toString()));
      var key = new Key(parent.tenant(), parent.origin().owner(), model, digest);
      Entry known = entries.getIfPresent(key);
      if (known != null && !hasExpired(known)) {
        return known.outcome();
      }
      Outcome outcome = executor.apply(call(parent, number.incrementAndGet(), model, request));
      entries.put(key, new Entry(outcome, clock.instant()));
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
