package io.signalbox.runtime.run.job;

import io.signalbox.runtime.run.state.JobCallRequests.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compares the MCP sessions and connections of an earlier conversation with those of a new one. A
 * restart loses both, while a client that keeps them between requests otherwise goes on using them.
 *
 * @param owner a response of the earlier conversation
 * @param first the first response of the new conversation
 * @param sender the new conversation's tool request
 */
record JobSenderEvidence(JobHistory history, JobCall owner, JobCall first, Request sender) {
  /** Common HTTP clients close a connection that has been idle for this long. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  /** Returns whether a session that served several calls has been silent since another began. */
  boolean hasLostSession() {
    // Another conversation of the new start may have used the new session before this one began.
    long since =
        history
            .requests()
            .filter(it -> it.process().equals(sender.process()))
            .mapToLong(Request::seq)
            .reduce(first.id(), Math::min);
    return sender.hasSession()
        && isLost(it -> Optional.of(it.process()).filter(name -> !name.isEmpty()), since);
  }

  /** Returns whether a connection that served several calls was replaced before it was idle. */
  boolean hasLostConnection() {
    return !sender.isNamed()
        && sender.connection().isPresent()
        && Duration.between(
                    history.latestBelow(owner).execution().startedAt(),
                    first.execution().startedAt())
                .compareTo(KEEP_ALIVE)
            < 0
        && isLost(Request::connection, first.id());
  }

  private boolean isLost(Function<Request, Optional<String>> identity, long since) {
    List<String> before =
        history
            .calls()
            .flatMap(
                call ->
                    call.received().requests().stream()
                        .filter(it -> it.seq() < since)
                        .flatMap(it -> identity.apply(it).stream())
                        .distinct())
            .toList();
    return before.stream().distinct().count() < before.size()
        && Stream.concat(Stream.of(sender), history.requests().filter(it -> it.seq() >= since))
            .flatMap(it -> identity.apply(it).stream())
            .noneMatch(before::contains);
  }
}
