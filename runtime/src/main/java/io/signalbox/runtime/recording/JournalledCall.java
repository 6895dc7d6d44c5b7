package io.signalbox.runtime.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequestFacts;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.ReplayedCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What a run's journal says about one call. It is filled in while the journal is read. */
final class JournalledCall {
  /** The run that made the call, which for the copied part of a fork is its source. */
  final RunId run;

  final long id;
  final Instant startedAt;
  Instant endedAt;
  CallKind kind = CallKind.TOOL;
  String target = "";
  String key = "";

  /** The arguments as they were first asked for. */
  JsonNode arguments = Json.object();

  boolean isEffect = true;
  Optional<String> agent = Optional.empty();

  /** Identifies the tool call in the reply of one of the gateway's agents. */
  Optional<String> askedAs = Optional.empty();

  /** The tool call in a reply to a job's model request. */
  Optional<JobRequestFacts.Slot> slot = Optional.empty();

  boolean isOfJob;
  Optional<String> refusedBy = Optional.empty();
  Optional<RecordedApproval> approval = Optional.empty();
  Optional<Outcome> outcome = Optional.empty();
  Optional<ReplayMatch> match = Optional.empty();
  Optional<RunId> child = Optional.empty();

  /** The decisions on the local calls of a model's reply, by their ids. */
  final Map<String, JournalledCall> localCalls = new HashMap<>();

  JournalledCall(RunId run, long id, Instant at) {
    this.run = run;
    this.id = id;
    this.startedAt = at;
    this.endedAt = at;
  }

  long latencyMs() {
    return Duration.between(startedAt, endedAt).toMillis();
  }

  void end(Outcome result, Instant at) {
    if (outcome.isEmpty()) {
      outcome = Optional.of(result);
      endedAt = at;
    }
  }

  void requireApproval(String decision, List<String> rules) {
    approval =
        Optional.of(
            new RecordedApproval(
                decision,
                Stream.concat(approval.stream().flatMap(it -> it.rules().stream()), rules.stream())
                    .distinct()
                    .toList(),
                approval.flatMap(RecordedApproval::edited)));
  }

  void decide(String decision, Optional<JsonNode> edited) {
    approval =
        approval.map(it -> new RecordedApproval(decision, it.rules(), edited.or(it::edited)));
  }

  /** Returns the session of a message to an agent. */
  SessionId session() {
    String name = arguments.path("session").asText("");
    return new SessionId(run.tenant(), target, name.isEmpty() ? run.id() + "-" + id : name);
  }

  RecordedStep.ToolStep toStep(Optional<Integer> askedBy, long startMs) {
    return new RecordedStep.ToolStep(
        ReplayedCall.name(kind, target),
        agent,
        ReplayedCall.arguments(kind, target, arguments),
        isEffect,
        false,
        refusedBy,
        approval,
        outcome,
        askedBy,
        latencyMs(),
        match,
        Optional.of(startMs));
  }
}
