package io.signalbox.runtime.audit.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Derives audit entries from journal rows. It is pure, so the search view can be compared with the
 * journal at any time.
 */
public final class AuditEntryExtractor {
  private static final int MAX_TEXT_LENGTH = 300;

  /** Events that are audited although they name no actor. */
  private static final Set<String> AUDITED_WITHOUT_ACTOR =
      Set.of(
          "callUnknown",
          "approvalRequested",
          "approvalExpired",
          "runFaulted",
          "replayStarted",
          "callReplayed");

  /** Events that are never audited. They make up most of a journal. */
  static final Set<Class<? extends RunEvent>> NEVER_AUDITED =
      Set.of(
          RunEvent.TaskStarted.class,
          RunEvent.TaskEntered.class,
          RunEvent.TaskReturned.class,
          RunEvent.TaskCompleted.class,
          RunEvent.IterationStarted.class,
          RunEvent.ItemStarted.class,
          RunEvent.ItemCompleted.class,
          RunEvent.RunCompleted.class);

  private AuditEntryExtractor() {}

  /**
   * Returns the entries of a run's row.
   *
   * @param id the persistence id, which consists of the kind, the tenant and the rest
   * @param startedBy the principal that started the run
   */
  public static List<AuditEntry> ofRun(String id, long seq, RunEventBatch batch, String startedBy) {
    if (batch.copiedFrom().isPresent()) {
      return List.of();
    }
    String[] parts = id.split("\\|", 3);
    List<AuditEntry> entries = new ArrayList<>();
    int place = 0;
    for (RunEvent event : batch.facts()) {
      Position position = new Position(parts[1], truncateToMicros(batch.at()), id, seq, place++);
      ofRun(position, parts[2], event, startedBy).ifPresent(entries::add);
    }
    return entries;
  }

  /**
   * Returns the entries of any other row: audit log events and all other events that name an actor.
   * For sessions these are people's actions on them. A session's requests are in its run's journal.
   */
  public static List<AuditEntry> ofOther(String id, long seq, JsonNode batch) {
    String[] parts = id.split("\\|", 3);
    Optional<Instant> at = parseTime(batch.path("at").asText());
    if (parts.length < 2 || at.isEmpty()) {
      return List.of();
    }
    List<AuditEntry> entries = new ArrayList<>();
    int place = 0;
    for (JsonNode event : batch.path("facts")) {
      fromActorEvent(new Position(parts[1], at.get(), id, seq, place++), event)
          .ifPresent(entries::add);
    }
    return entries;
  }

  /**
   * Returns whether a session's row has entries. The view and its verification must agree on this
   * with every release that may have written the view, so the set of events cannot grow.
   */
  public static boolean isAudited(SessionEventBatch batch) {
    return batch.facts().stream()
        .anyMatch(
            it ->
                it instanceof SessionEvent.Steered
                    || it instanceof SessionEvent.SessionErased
                    || (it instanceof SessionEvent.Continued part && !part.more()));
  }

  private record Position(String tenant, Instant at, String source, long seq, int place) {
    AuditEntry entry(String actor, String action, String target, String result, String rule) {
      return entryForRun("", actor, action, target, result, rule);
    }

    AuditEntry entryForRun(
        String run, String actor, String action, String target, String result, String rule) {
      return new AuditEntry(
          tenant,
          at,
          source,
          seq,
          place,
          run,
          truncate(actor),
          truncate(action),
          truncate(target),
          result,
          truncate(rule));
    }
  }

  /** Decides most run events by type, without converting them to JSON. */
  private static Optional<AuditEntry> ofRun(
      Position at, String run, RunEvent event, String startedBy) {
    if (NEVER_AUDITED.contains(event.getClass())
        || (event instanceof RunEvent.CallSettled settled
            && !(settled.outcome() instanceof Outcome.Failed))) {
      return Optional.empty();
    }
    if (event instanceof RunEvent.RunStarted start) {
      String target = start.workflow().namespace() + "/" + start.workflow().name();
      return Optional.of(at.entry(start.startedBy(), "run.start", target, "done", ""));
    }
    if (event instanceof RunEvent.CallDispatched dispatched) {
      return Optional.of(
          at.entry(startedBy, dispatched.kind().text() + ".call", dispatched.target(), "done", ""));
    }
    return fromEventJson(at, run, Json.tree(event), startedBy);
  }

  /**
   * Decides by the event's JSON, so that new event types that name a person or rule are audited
   * too.
   */
  private static Optional<AuditEntry> fromEventJson(
      Position at, String run, JsonNode event, String startedBy) {
    String name = event.path("fact").asText();
    String session = event.path("session").asText();
    // The calls of a job and the lookups of facts have a session without an agent.
    String actor =
        session.replace("|", "").isEmpty() || session.startsWith("||") ? startedBy : agent(session);
    String rule = event.path("rule").asText();
    String tool = event.path("tool").asText();
    return switch (name) {
      case "callSettled" -> {
        String key = event.path("key").asText();
        yield event.has("by")
            ? Optional.of(at.entry(event.path("by").asText(), "call.withdraw", key, "done", rule))
            : Optional.of(at.entry(actor, "call.fail", key, "failed", rule));
      }
      case "toolRequested" -> Optional.of(at.entry(actor, "tool.allow", tool, "done", rule));
      case "toolRefused" -> Optional.of(at.entry(actor, "tool.call", tool, "refused", rule));
      case "approvalDecided" -> {
        JsonNode vote = event.path("vote");
        String action = "approval." + vote.path("decision").asText();
        String approval = event.path("approvalId").asText();
        yield Optional.of(at.entry(vote.path("by").asText(), action, approval, "done", rule));
      }
      default -> {
        boolean audited =
            event.path("by").isTextual() || !rule.isEmpty() || AUDITED_WITHOUT_ACTOR.contains(name);
        String by = event.path("by").asText(actor);
        yield audited
            ? Optional.of(at.entry(by, toActionName(name), target(event, run), result(name), rule))
            : Optional.empty();
      }
    };
  }

  private static Optional<AuditEntry> fromActorEvent(Position at, JsonNode event) {
    String actor = event.path("actor").asText(event.path("by").asText());
    if (actor.isEmpty()) {
      return Optional.empty();
    }
    String name = event.path("fact").asText();
    return Optional.of(
        at.entryForRun(
            event.path("run").asText(),
            actor,
            event.path("action").asText(toActionName(name)),
            target(event, at.source()),
            event.path("result").asText(result(name)),
            event.path("rule").asText()));
  }

  private static String target(JsonNode event, String fallback) {
    for (String key : List.of("target", "approvalId", "key", "name", "tool")) {
      if (event.path(key).isTextual()) {
        return event.path(key).textValue();
      }
    }
    return fallback;
  }

  private static String result(String name) {
    return name.endsWith("Refused") ? "refused" : name.endsWith("Faulted") ? "failed" : "done";
  }

  /** Converts a name such as {@code runCancelled} to {@code run.cancelled}. */
  private static String toActionName(String name) {
    return name.replaceFirst("(?<=[a-z])(?=[A-Z])", ".").toLowerCase(java.util.Locale.ROOT);
  }

  private static String agent(String session) {
    String[] parts = session.split("\\|", 3);
    return parts.length == 3 ? "agent:" + parts[1] : session;
  }

  /**
   * Returns the small scalar values of an event. Arguments and results stay only in the journal.
   */
  public static ObjectNode detail(JsonNode event) {
    ObjectNode detail = Json.object();
    (event.has("local") ? LocalCallFacts.flatten(event.deepCopy()) : event)
        .properties()
        .forEach(
            field -> {
              JsonNode value = field.getValue();
              if (value.isTextual()) {
                detail.put(field.getKey(), truncate(value.textValue()));
              } else if (value.isNumber() || value.isBoolean()) {
                detail.set(field.getKey(), value);
              }
            });
    // The action stays tool.allow, because the entries that earlier versions derive must verify.
    if (event.has("local") && event.path("fact").asText().equals("toolRequested")) {
      detail.put("verdict", "held");
    }
    if (event.path("fact").asText().equals("approvalDecided") && event.hasNonNull("arguments")) {
      detail.put("edited", true);
    }
    if (event.path("fact").asText().equals("callLeased")) {
      detail.put("reportedBy", "client");
    }
    for (String inner : List.of("detail", "vote", "workflow")) {
      if (event.path(inner).isObject()) {
        detail.set(inner, event.path(inner));
      }
    }
    Optional.ofNullable(event.path("caller").get("client"))
        .ifPresent(it -> detail.set("client", it));
    JsonNode config = event.at("/tool/config");
    if (config.has(ActingAccount.FIELD)) {
      detail.set(ActingAccount.FIELD, config.get(ActingAccount.FIELD));
      Optional.ofNullable(config.get("pin")).ifPresent(it -> detail.set("pin", it));
    }
    if (event.at("/outcome/detail").isTextual()) {
      detail.put("why", truncate(event.at("/outcome/detail").textValue()));
    }
    return detail;
  }

  private static Optional<Instant> parseTime(String text) {
    try {
      return Optional.of(truncateToMicros(Instant.parse(text)));
    } catch (DateTimeParseException malformed) {
      return Optional.empty();
    }
  }

  /** Truncates a time to PostgreSQL's precision. */
  private static Instant truncateToMicros(Instant at) {
    return at.truncatedTo(ChronoUnit.MICROS);
  }

  /** Returns a text as an entry stores it. */
  public static String truncate(String text) {
    String plain = text.replace('\0', '\ufffd');
    return plain.length() <= MAX_TEXT_LENGTH ? plain : plain.substring(0, MAX_TEXT_LENGTH) + "...";
  }
}
