package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;

/** Formats a history event as one line of text. */
public final class HistoryEventFormatter {
  private static final int MAX_DETAIL_LENGTH = 120;

  private HistoryEventFormatter() {}

  /**
   * Returns whether the event is shown in text output. Task creation is hidden because the task
   * starts at the same moment.
   */
  public static boolean isVisible(CliHistoryEvent event) {
    return !event.type().equals("task.created");
  }

  public static List<StyledText> format(CliHistoryEvent event) {
    String details = details(event);
    return List.of(
        AnsiStyle.DIM.apply(DisplayFormat.timeOfDay(event.time())),
        AnsiStyle.DIM.apply(String.format(Locale.ROOT, " %4d  ", event.seq())),
        colorOf(event.type()).apply(String.format(Locale.ROOT, "%-19s ", event.type())),
        AnsiStyle.BOLD.apply(DisplayFormat.taskName(event.task())),
        StyledText.plain(details.isEmpty() ? "" : "  " + details));
  }

  private static AnsiStyle colorOf(String type) {
    return switch (type) {
      case "workflow.completed", "tool.returned" -> AnsiStyle.GREEN;
      case "workflow.faulted", "task.faulted", "tool.failed", "tool.refused" -> AnsiStyle.RED;
      case "tool.unknown", "tool.probed", "approval.requested", "approval.escalated" ->
          AnsiStyle.YELLOW;
      case "approval.decided", "message.sent", "tool.called", "tool.requested" -> AnsiStyle.CYAN;
      default -> AnsiStyle.DIM;
    };
  }

  /** Returns the event's details other than its type and task. */
  public static String details(CliHistoryEvent event) {
    JsonNode data = event.data();
    if (data.has("local") && event.type().startsWith("tool.")) {
      return DisplayFormat.truncate(localCallDetails(event.type(), data), MAX_DETAIL_LENGTH);
    }
    String details =
        switch (event.type()) {
          case "workflow.started" -> "by " + data.path("startedBy").asText();
          case "workflow.faulted", "task.faulted", "error.caught" -> errorDetails(data);
          case "retry.scheduled" ->
              "retry at %s: %s"
                  .formatted(DisplayFormat.timeOfDay(data.path("at").asText()), errorDetails(data));
          case "tool.called", "message.sent" -> callDetails(data);
          case "tool.requested" -> JsonText.fill(data, "{tool}, allowed by {rule}");
          case "tool.refused" -> JsonText.fill(data, "{tool}: {why}");
          case "tool.unknown" ->
              data.has("outcome") ? outcomeDetails(data) : unknownOutcomeDetails(data);
          case "tool.probed" -> "checking whether the call took effect, key " + shortKey(data);
          case "tool.returned", "tool.failed" -> outcomeDetails(data);
          case "tool.resolved" -> JsonText.fill(data, "{outcome} by {by}");
          case "approval.requested" -> JsonText.fill(data, "{title} (approvers: {approvers:list})");
          case "approval.escalated" -> "escalated to " + DisplayFormat.list(data.path("to"));
          case "approval.decided" -> voteDetails(data.path("vote"));
          case "wait.started" -> "until " + DisplayFormat.timeOfDay(data.path("until").asText());
          case "event.received", "event.emitted" -> data.at("/event/type").asText();
          default -> "";
        };
    return DisplayFormat.truncate(details, MAX_DETAIL_LENGTH);
  }

  private static String localCallDetails(String type, JsonNode data) {
    String rule = " by " + data.path("rule").asText();
    String status =
        switch (type) {
          case "tool.reported" ->
              (data.path("isError").asBoolean() ? "error" : "result") + " reported by the client";
          case "tool.requested" -> "held" + rule;
          case "tool.refused" -> "denied" + rule + ": " + data.path("why").asText();
          default -> data.path("verdict").asText() + rule;
        };
    return "local " + data.path("tool").asText() + ", " + status;
  }

  private static String unknownOutcomeDetails(JsonNode data) {
    return isRestored(data)
        ? JsonText.fill(data, "the original may have made it before the restore; policy {policy}")
        : JsonText.fill(data, "{why}; policy {policy}, key %s", shortKey(data));
  }

  /** The original of a restored database may have used another key, so none is shown. */
  private static boolean isRestored(JsonNode data) {
    return data.path("code").asText().equals("restored");
  }

  /**
   * Shortens an idempotency key to its number. The rest of the key is the run ID, which the reader
   * already knows.
   */
  private static String shortKey(JsonNode data) {
    String key = data.path("idempotencyKey").asText(data.path("key").asText());
    return "…" + key.substring(Math.max(0, key.lastIndexOf('-')));
  }

  private static String callDetails(JsonNode data) {
    if (isRestored(data)) {
      return "→ " + data.path("target").asText() + ", not sent after the restore";
    }
    int attempt = data.path("attempt").asInt(1);
    String retryNote = attempt > 1 ? ", attempt " + attempt + ": " + data.path("why").asText() : "";
    return "→ " + data.path("target").asText() + ", key " + shortKey(data) + retryNote;
  }

  private static String outcomeDetails(JsonNode data) {
    JsonNode outcome = data.path("outcome");
    String settledBy = data.path("settledBy").asText();
    String prefix =
        settledBy.equals("answer") || settledBy.isEmpty() ? "" : "settled by " + settledBy + ", ";
    if (outcome.path("outcome").asText().equals("failed")) {
      return prefix + outcome.path("status").asText() + " " + outcome.path("detail").asText();
    }
    return prefix + outcome.path("outcome").asText();
  }

  private static String voteDetails(JsonNode vote) {
    String reason = vote.path("reason").asText("");
    return JsonText.fill(vote, "{decision} by {by}")
        + (reason.isEmpty() || reason.equals("null") ? "" : ": " + reason);
  }

  private static String errorDetails(JsonNode data) {
    return JsonText.fill(data.path("error"), "{status} {title}: {detail}");
  }
}
