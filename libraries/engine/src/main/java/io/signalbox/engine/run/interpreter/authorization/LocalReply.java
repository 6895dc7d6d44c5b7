package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.LocalToolCheck;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.LocalCallHolds;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The decisions on the local calls of one reply, with what the run needs to decide them again. They
 * are stored in the result of the model call.
 *
 * @param version the version of the tenant's rules at the first decision
 */
record LocalReply(long version, List<Entry> entries) {
  private static final String FIELD = LocalCallHolds.CHECKS_FIELD;
  private static final long NEVER_DECIDED = -1;

  LocalReply {
    entries = List.copyOf(entries);
  }

  /**
   * One call.
   *
   * @param call the call with its current arguments; absent if its denial is final
   * @param granted the rules whose approval it has
   * @param edited whether an approver changed the arguments
   * @param votes what the granted rules rely on, if people have approved the call
   */
  record Entry(
      LocalCallDecision decision,
      Optional<LocalToolCall> call,
      Set<String> granted,
      boolean edited,
      Optional<CallApprovals> votes) {
    Entry(
        LocalCallDecision decision,
        Optional<LocalToolCall> call,
        Set<String> granted,
        boolean edited) {
      this(decision, call, granted, edited, Optional.empty());
    }

    Entry asDeclined() {
      return new Entry(decision.asDeclined(), call, granted, edited);
    }

    /** Returns a copy that says whether a person has approved the call. */
    Entry withApproved(boolean isApproved, Optional<CallApprovals> given) {
      return new Entry(decision.withApproved(isApproved), call, granted, edited, given);
    }
  }

  /**
   * The stored form of an entry.
   *
   * @param slot the tool call in the result that has the same arguments, which are then left out
   */
  record StoredCheck(
      Optional<LocalToolCall> call,
      Optional<Integer> slot,
      Optional<List<String>> granted,
      Optional<Boolean> edited,
      Optional<CallApprovals> votes) {}

  /** The stored form of the reply, without its decisions. */
  record StoredChecks(long version, List<StoredCheck> calls) {}

  /** Returns a copy with another entry at this position. */
  LocalReply with(int index, Entry entry) {
    List<Entry> changed = new ArrayList<>(entries);
    changed.set(index, entry);
    return new LocalReply(version, changed);
  }

  /**
   * Returns a copy of the result that has the decisions in place of the report.
   *
   * @param mayChange whether the calls may be decided again
   */
  JsonNode storeIn(JsonNode result, boolean mayChange) {
    ObjectNode copy = Json.object().setAll((ObjectNode) result);
    copy.remove(List.of(LocalCallReport.FIELD, FIELD));
    if (entries.isEmpty()) {
      return copy;
    }
    copy.set(LocalCallDecisions.FIELD, Json.tree(entries.stream().map(Entry::decision).toList()));
    if (mayChange) {
      List<ModelToolCall> written = writtenCalls(result);
      List<StoredCheck> checks =
          IntStream.range(0, entries.size())
              .mapToObj(i -> toStored(entries.get(i), i, written))
              .toList();
      copy.set(FIELD, Json.tree(new StoredChecks(version, checks)));
    }
    return copy;
  }

  private static StoredCheck toStored(Entry entry, int index, List<ModelToolCall> written) {
    Optional<Integer> slot =
        entry
            .call()
            .filter(it -> index < written.size())
            .filter(it -> it.arguments().equals(written.get(index).arguments()))
            .map(_ -> index);
    return new StoredCheck(
        entry.call().map(it -> slot.isPresent() ? it.withArguments(Json.object()) : it),
        slot,
        Optional.of(entry.granted().stream().sorted().toList()).filter(it -> !it.isEmpty()),
        entry.edited() ? Optional.of(true) : Optional.empty(),
        entry.votes());
  }

  /** Returns the result of a model call that has returned with a stored response. */
  static Optional<JsonNode> result(TaskExecution execution) {
    return execution.work() instanceof TaskState.Returned(Outcome.Succeeded ok)
        ? Optional.of(ok.result()).filter(it -> it.has(ModelCallReference.RESPONSE_FIELD))
        : Optional.empty();
  }

  /** Returns whether a person has approved a call like this one in the result. */
  static boolean hasApproved(JsonNode result, LocalToolCall call) {
    return LocalCallDecisions.find(result).filter(LocalCallDecisions::hasApproval).isPresent()
        && read(result).stream()
            .flatMap(it -> it.entries().stream())
            .filter(it -> it.decision().allowed() && it.decision().approved())
            .flatMap(it -> it.call().stream())
            .anyMatch(
                it -> it.name().equals(call.name()) && it.arguments().equals(call.arguments()));
  }

  /** Returns the calls of a result, if they can be decided again. */
  static Optional<LocalReply> read(JsonNode result) {
    if (!result.path(FIELD).isObject()) {
      return Optional.empty();
    }
    StoredChecks checks = Json.fromTree(result.get(FIELD), StoredChecks.class);
    List<LocalCallDecision> decisions = LocalCallDecisions.find(result).orElseThrow();
    List<ModelToolCall> written = writtenCalls(result);
    List<Entry> entries = new ArrayList<>();
    for (StoredCheck check : checks.calls()) {
      Optional<JsonNode> arguments = check.slot().map(it -> written.get(it).arguments());
      var call = check.call().map(it -> arguments.map(it::withArguments).orElse(it));
      Set<String> granted = Set.copyOf(check.granted().orElse(List.of()));
      boolean edited = check.edited().orElse(false);
      entries.add(new Entry(decisions.get(entries.size()), call, granted, edited, check.votes()));
    }
    return Optional.of(new LocalReply(checks.version(), entries));
  }

  /** Returns the calls of a job's reply that an earlier version journalled without decisions. */
  static Optional<LocalReply> readUndecided(JsonNode result) {
    if (result.has(LocalCallDecisions.FIELD) || !result.has(ModelCallReference.RESPONSE_FIELD)) {
      return Optional.empty();
    }
    List<Entry> entries = new ArrayList<>();
    for (JsonNode it : result.at(ChatFormat.MESSAGE_POINTER).path("tool_calls")) {
      LocalToolCall call =
          LocalToolCall.parse(
              it.path("id").asText(),
              it.at("/function/name").asText(),
              it.at("/function/arguments").asText());
      var allowed = LocalCallDecision.allow(call.id(), LocalToolCheck.RULE);
      entries.add(new Entry(allowed, Optional.of(call), Set.of(), false));
    }
    return Optional.of(new LocalReply(NEVER_DECIDED, entries)).filter(_ -> !entries.isEmpty());
  }

  private static List<ModelToolCall> writtenCalls(JsonNode result) {
    return ModelToolCall.fromMessage(result.at(ChatFormat.MESSAGE_POINTER));
  }
}
