package io.signalbox.incidents.problem;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.Onset;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.activity.SuspectFinder;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LowerCaseEnum;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.policy.TaintAdvice;
import io.signalbox.protocol.quota.TeamBudgets;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.storage.Sql;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The trouble of one team that has the same subject, target and cause, as the API shows it. An
 * outage has several subjects.
 *
 * @param subjects those of the runs that the reader may list
 * @param runs the number of affected runs that the reader may list
 * @param unfinishedRuns the number of those that need a repair, and that nobody has dismissed
 * @param repaired whether it is not resolved yet, although its runs were continued and none is left
 * @param openings how often the problem has opened
 */
public record Problem(
    String id,
    State state,
    @JsonIgnore CallSeries series,
    List<ResourceId> subjects,
    @JsonUnwrapped Trouble.Reason reason,
    @JsonIgnore Evidence evidence,
    long runs,
    long unfinishedRuns,
    boolean repaired,
    Instant lastAt,
    Optional<Instant> openedAt,
    int openings) {
  /** The wording of a problem whose cause needs no statistics. */
  private record KnownCause(String predicate, String summary) {}

  private static final Map<String, KnownCause> KNOWN_CAUSES =
      Map.ofEntries(
          Map.entry(
              Trouble.Reason.UNFINISHED_JOB.code(),
              new KnownCause(
                  "has left a job unfinished",
                  "An agent went quiet with a call outstanding. Start it again with the same job name, or cancel the job's run.")),
          Map.entry(
              Trouble.Reason.UNCLAIMED_TASK.code(),
              new KnownCause(
                  "has a task without a worker",
                  "No worker has claimed a task that is ready. Start a process that serves its function, or check the webhook that should call it.")),
          Map.entry(
              Trouble.Reason.STALLED_TASK.code(),
              new KnownCause(
                  "has a task that makes no progress",
                  "A worker still runs the task's function, but no call has begun or ended for a long time. The task keeps its concurrency key meanwhile. If the function hangs, restart its worker or cancel the run. If the work is meant to take this long, mute this problem.")),
          Map.entry(
              Trouble.Reason.NO_APPROVER.code(),
              new KnownCause(
                  "waits for an approval that lacks approvers",
                  "Too few of the named approvers are able to decide. Have an administrator give a named role to another person, after creating it if its name is misspelt. Corrected approvers of a tool or policy apply at once, and those of a workflow only to new runs.")),
          Map.entry(
              Trouble.Reason.BLOCKED_SCHEDULE.code(),
              new KnownCause(
                  "blocks its schedule",
                  "The schedule starts no run until the previous one has ended, and that run has been waiting unusually long. Help it on or cancel it, and give the workflow a timeout.")),
          Map.entry(
              RefusalQueue.START_REFUSED,
              new KnownCause(
                  "was not started by its schedule",
                  "The gateway refused the start, and its log says why. Remove that cause, and check whether the run has started since.")),
          Map.entry(
              RefusalQueue.HOOK_SECRET_UNUSABLE,
              new KnownCause(
                  "cannot use its secret",
                  "Deliveries get 503, and their events are not published. The hook's page says why. Store the secret again, and have the sender deliver them again.")),
          Map.entry(
              RefusalQueue.KEY_EXPIRED,
              new KnownCause(
                  "uses an expired key",
                  "Requests with this key get 401. Create a new key, and give it to the application.")),
          Map.entry(
              RefusalQueue.KEY_REVOKED,
              new KnownCause(
                  "uses a revoked key",
                  "Requests with this key get 401. Give the application a valid key, or find out who still has the revoked one.")),
          Map.entry(
              ErrorCode.SIGNATURE_INVALID.id(),
              new KnownCause(
                  "gets deliveries with a wrong signature",
                  "Their events are not published. Store the sender's current secret, and have it deliver them again.")),
          Map.entry(
              ErrorCode.SIGNATURE_EXPIRED.id(),
              new KnownCause(
                  "gets deliveries with an expired signature",
                  "Their events are not published. Check the sender's clock, and have it deliver them again.")));

  /** Only the step from watching or resolved to open causes a notice. */
  public enum State implements LowerCaseEnum {
    OPEN,
    /** The occurrences are as rare as ordinary noise. */
    WATCHING,
    MUTED,
    RESOLVED;

    static State parse(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT));
    }
  }

  /**
   * What was known when the problem last opened. It is stored, because samples are thinned later.
   */
  public record Evidence(
      Onset onset, List<SuspectFinder.Change> suspects, List<String> used, List<String> goodRuns) {}

  static Problem read(ResultSet row) throws SQLException {
    return new Problem(
        row.getString("id"),
        State.parse(row.getString("state")),
        CallSeries.read(row),
        Sql.texts(row, "subjects").stream().map(Problem::parseId).toList(),
        new Trouble.Reason(
            ProblemKind.parse(row.getString("kind")),
            row.getString("code"),
            Sql.optionalText(row, "rule")),
        Sql.json(row, "evidence", Evidence.class),
        row.getLong("runs"),
        row.getLong("unfinished"),
        row.getBoolean("is_repaired"),
        Sql.instant(row, "last_at"),
        Sql.optionalInstant(row, "opened_at"),
        row.getInt("openings"));
  }

  @JsonProperty
  public Optional<String> team() {
    return Optional.of(series.team()).filter(it -> !it.isEmpty());
  }

  @JsonProperty
  ResourceId subject() {
    return subjects.getFirst();
  }

  @JsonProperty
  Optional<ResourceId> target() {
    return Optional.of(series.target()).filter(it -> !it.isEmpty()).map(Problem::parseId);
  }

  @JsonProperty
  Instant since() {
    return evidence.onset().since();
  }

  @JsonProperty
  Optional<SuspectFinder.Change> suspect() {
    return evidence.suspects().stream().findFirst();
  }

  /** Returns whether its runs have an error, and do not only wait or take longer. */
  boolean hasError() {
    return !KNOWN_CAUSES.containsKey(reason.code())
        && !reason.equals(Trouble.Reason.TAINT_HOLD)
        && reason.kind() != ProblemKind.FALLBACK
        && !reason.kind().isDoubling();
  }

  @JsonProperty
  String title() {
    if (KNOWN_CAUSES.containsKey(reason.code())) {
      return subject().name() + " " + KNOWN_CAUSES.get(reason.code()).predicate();
    }
    String cause = reason.rule().orElse(reason.code());
    String predicate =
        switch (reason.kind()) {
          case FAILURE ->
              "fails with "
                  + reason.code()
                  + reason
                      .rule()
                      .filter(it -> it.startsWith("status:"))
                      .map(it -> " (" + it + ")")
                      .orElse("");
          case DENIAL -> "is denied (" + cause + ")";
          case LIMIT -> "reaches a limit (" + describeLimit(cause) + ")";
          case FALLBACK -> "falls back to another model";
          case STUCK ->
              reason.equals(Trouble.Reason.TAINT_HOLD)
                  ? "waits for staff because of untrusted content"
                  : "is stuck with " + cause;
          case LATENCY -> "has become slow";
          case COST -> "costs more for each call";
        };
    String others =
        switch (subjects.size()) {
          case 1 -> "";
          case 2 -> " and " + subjects.getLast().name();
          default -> " and " + (subjects.size() - 1) + " others";
        };
    String called = target().map(it -> ": " + it.name()).orElse("");
    return subject().name() + others + called + " " + predicate;
  }

  @JsonProperty
  String summary() {
    Onset onset = evidence.onset();
    if (reason.equals(Trouble.Reason.TAINT_HOLD)) {
      String counted = "Held calls that people approved at its start: " + onset.affected() + ".";
      return state == State.WATCHING ? counted : counted + " " + adviseOnHolds();
    }
    if (KNOWN_CAUSES.containsKey(reason.code())) {
      return KNOWN_CAUSES.get(reason.code()).summary();
    }
    String extent =
        onset
            .levels()
            .map(
                it ->
                    "The median rose from %s to %s."
                        .formatted(format(it.usual()), format(it.current())))
            .orElse(
                "Affected calls at its start: %d of %d."
                    .formatted(onset.affected(), onset.calls()));
    var suspects = evidence.suspects().stream().map(SuspectFinder.Change::describe).toList();
    if (suspects.isEmpty() && reason.code().equals(ErrorCode.MODEL_NOT_FOUND.id())) {
      return extent + " " + ErrorCode.MODEL_NOT_FOUND.remedy();
    }
    return suspects.isEmpty()
        ? extent + " No change in the gateway explains it."
        : extent + " It began after " + String.join(" and ", suspects) + ".";
  }

  private static String describeLimit(String rule) {
    return Optional.of(rule)
        .filter(it -> it.startsWith("budget:"))
        .flatMap(it -> TeamBudgets.describe(it.substring("budget:".length())))
        .orElse(rule);
  }

  private String adviseOnHolds() {
    return evidence.used().isEmpty()
        ? "Each approval says what would end its hold."
        : TaintAdvice.toTrust(usedNames("tool"), usedNames("local-tool")).text();
  }

  private List<String> usedNames(String kind) {
    return evidence.used().stream()
        .map(Problem::parseId)
        .filter(it -> it.kind().equals(kind))
        .map(ResourceId::name)
        .toList();
  }

  private String format(long level) {
    return reason.kind() == ProblemKind.COST
        ? "$" + BigDecimal.valueOf(level, 6).stripTrailingZeros().toPlainString()
        : level + " ms";
  }

  private static ResourceId parseId(String text) {
    String[] parts = text.split(":", 2);
    return new ResourceId(parts[0], parts[1]);
  }
}
