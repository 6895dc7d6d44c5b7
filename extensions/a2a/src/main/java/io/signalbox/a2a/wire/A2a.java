package io.signalbox.a2a.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Constants and functions for Agent2Agent 1.0 over JSON-RPC (sections 4 and 9 of the
 * specification). The gateway uses this version internally.
 */
public final class A2a {
  public static final String HEADER = "A2A-Version";
  public static final String VERSION = "1.0";
  public static final String CARD = "/.well-known/agent-card.json";
  public static final String STATE = "TASK_STATE_";
  public static final String WORKING = STATE + "WORKING";

  private A2a() {}

  /** Returns the A2A task state that corresponds to a run's status. */
  public static String state(RunStatus status, boolean needsInput, boolean needsConsent) {
    return STATE
        + switch (status) {
          case PENDING, RUNNING, WAITING, SUSPENDED ->
              needsInput ? "INPUT_REQUIRED" : needsConsent ? "AUTH_REQUIRED" : "WORKING";
          case COMPLETED -> "COMPLETED";
          case FAULTED -> "FAILED";
          case CANCELLED -> "CANCELED";
        };
  }

  /**
   * Returns whether a task or status update shows that the task continues without further input.
   */
  public static boolean isInProgress(JsonNode task) {
    return Set.of(WORKING, STATE + "SUBMITTED").contains(task.at("/status/state").asText());
  }

  /** Returns whether a task waits for the client to answer a question or to authenticate. */
  public static boolean isInterrupted(JsonNode task) {
    return Set.of(STATE + "INPUT_REQUIRED", STATE + "AUTH_REQUIRED")
        .contains(task.at("/status/state").asText());
  }

  /** Returns whether a task has ended and therefore accepts no further message. */
  public static boolean isTerminal(JsonNode task) {
    return Stream.of("COMPLETED", "FAILED", "CANCELED", "REJECTED")
        .anyMatch(it -> task.at("/status/state").asText().equals(STATE + it));
  }

  /** Creates a message with one text part. The {@code role} is {@code USER} or {@code AGENT}. */
  public static ObjectNode message(String role, String id, String text) {
    ObjectNode message = Json.object().put("messageId", id).put("role", "ROLE_" + role);
    message.putArray("parts").addObject().put("text", text);
    return message;
  }

  /** Joins the text parts with line breaks. */
  public static String text(JsonNode parts) {
    Stream<JsonNode> textParts = parts.valueStream().filter(it -> it.has("text"));
    return textParts.map(it -> it.get("text").asText()).collect(Collectors.joining("\n"));
  }

  /**
   * Merges the members of all data parts into one object. If one part overwrites a member of
   * another, the member {@code dataParts} lists the data of all parts, so that none is lost.
   */
  public static ObjectNode data(JsonNode parts) {
    List<JsonNode> values =
        parts.valueStream().filter(it -> it.has("data")).map(it -> it.get("data")).toList();
    ObjectNode merged = Json.object();
    boolean overwritten = false;
    for (JsonNode value : values) {
      JsonNode members = value.isObject() ? value : Json.object().set("value", value);
      for (Map.Entry<String, JsonNode> member : members.properties()) {
        JsonNode earlier = merged.replace(member.getKey(), member.getValue());
        overwritten |= earlier != null && !earlier.equals(member.getValue());
      }
    }
    if (overwritten) {
      merged.putArray("dataParts").addAll(values);
    }
    return merged;
  }
}
