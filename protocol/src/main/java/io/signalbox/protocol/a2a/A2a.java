package io.signalbox.protocol.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunStatus;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Agent2Agent 1.0 over JSON-RPC (its specification, sections 4 and 9), which is the form that the
 * gateway works in.
 */
public final class A2a {
  public static final String HEADER = "A2A-Version";
  public static final String VERSION = "1.0";
  public static final String CARD = "/.well-known/agent-card.json";
  public static final String STATE = "TASK_STATE_";
  public static final String WORKING = STATE + "WORKING";

  private A2a() {}

  /** Of the task that a run is. */
  public static String state(RunStatus status, boolean asks) {
    return STATE
        + switch (status) {
          case PENDING, RUNNING, WAITING, SUSPENDED -> asks ? "INPUT_REQUIRED" : "WORKING";
          case COMPLETED -> "COMPLETED";
          case FAULTED -> "FAILED";
          case CANCELLED -> "CANCELED";
        };
  }

  /** Whether a task, or news of one, says that it goes on by itself. */
  public static boolean works(JsonNode task) {
    return Set.of(WORKING, STATE + "SUBMITTED").contains(task.at("/status/state").asText());
  }

  /** A message of one text; {@code role} is {@code USER} or {@code AGENT}. */
  public static ObjectNode message(String role, String id, String text) {
    ObjectNode message = Json.object().put("messageId", id).put("role", "ROLE_" + role);
    message.putArray("parts").addObject().put("text", text);
    return message;
  }

  /** The texts among parts, a line apart. */
  public static String text(JsonNode parts) {
    return parts
        .valueStream()
        .filter(it -> it.has("text"))
        .map(it -> it.get("text").asText())
        .collect(Collectors.joining("\n"));
  }

  /** The members of all objects among parts. */
  public static ObjectNode data(JsonNode parts) {
    ObjectNode all = Json.object();
    parts
        .valueStream()
        .filter(it -> it.has("data"))
        .map(it -> it.get("data"))
        .forEach(
            it ->
                all.setAll(
                    it instanceof ObjectNode object
                        ? object
                        : Json.object().<ObjectNode>set("value", it)));
    return all;
  }

  /** Whether a method, by either of its names, changes something. */
  public static boolean acts(String method) {
    return Stream.of("Get", "List", "Subscribe")
        .noneMatch(Older.METHODS.getOrDefault(method, method)::startsWith);
  }
}
