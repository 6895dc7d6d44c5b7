package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import java.time.Duration;
import java.util.Optional;

/**
 * A job's tool request, held open until the call ends or the client would time out. Only one thread
 * may use an instance at a time.
 */
final class HeldCall {
  private final Jobs jobs;
  private final Call call;
  private final JobWish wish;
  private final boolean raw;
  private final long end;
  private Optional<RunReply.IsCall> stand = Optional.empty();
  private String why = "It is still running.";
  private boolean over;

  /**
   * Creates a pending call. {@code raw} means that the result is already in MCP format. {@code end}
   * is a {@link System#nanoTime} value.
   */
  HeldCall(Jobs jobs, Call call, JobWish wish, boolean raw, long end) {
    this.jobs = jobs;
    this.call = call;
    this.wish = wish;
    this.raw = raw;
    this.end = end;
  }

  boolean isOver() {
    return over;
  }

  String why() {
    return why;
  }

  /** Waits up to the given time and returns the response, or empty if the request is still held. */
  Optional<JsonNode> within(Duration time) {
    long until = Math.min(end, System.nanoTime() + time.toNanos());
    do {
      look(Duration.ofNanos(Math.max(1_000_000, until - System.nanoTime())));
    } while (outcome().isEmpty() && System.nanoTime() < until);
    over = outcome().isPresent() || until == end;
    return over
        ? Optional.of(outcome().map(this::result).orElseGet(this::notYet))
        : Optional.empty();
  }

  private Optional<Outcome> outcome() {
    return stand.flatMap(RunReply.IsCall::outcome);
  }

  private void look(Duration left) {
    try {
      RunReply.IsCall now =
          stand
              .map(
                  was ->
                      jobs.rooms()
                          .runs()
                          .call(
                              Jobs.run(call),
                              left,
                              to ->
                                  new RunCommand.Follow(
                                      was.call(), 0, was.waitsFor().isPresent(), to))
                          .orElse(was))
              .orElseGet(() -> jobs.ask(call, wish, left));
      stand = Optional.of(now);
      now.waitsFor()
          .ifPresent(
              it -> why = "It is waiting for %s %s.".formatted(it.kind(), it.id().orElse("")));
    } catch (Problem | Refusing e) {
      if (Problems.of(e).status() != 503) {
        throw e;
      }
      why = "It is waiting: " + e.getMessage();
      Patiently.pause(Duration.ofMillis(200));
    }
  }

  private JsonNode notYet() {
    ObjectNode result = McpResults.failure(JobWish.NOT_YET + " " + why).put("isError", false);
    result
        .putObject("_meta")
        .set(
            "io.signalbox/pending",
            stand.flatMap(RunReply.IsCall::waitsFor).map(Json::tree).orElseGet(Json::object));
    return result;
  }

  private JsonNode result(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded it ->
          raw && it.result().has("content") ? it.result() : McpResults.told(it.result());
      case Outcome.Failed it ->
          McpResults.failureWithCode("Error: " + it.detail(), it.errorCode().id());
      case Outcome.Unknown it ->
          McpResults.failureWithCode(
              "It may have taken effect: " + it.detail(), it.errorCode().id());
      case Outcome.Absent _ -> McpResults.failure("Error: nothing was sent");
    };
  }
}
