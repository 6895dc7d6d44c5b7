package io.signalbox.protocol.tool;

import java.util.Map;
import java.util.stream.Stream;

/** The methods of Agent2Agent. A run must know which of them it may send again. */
public final class A2aMethods {
  private static final String PUSH = "tasks/pushNotificationConfig/";

  /** Maps 0.3 method names to 1.0 method names. */
  public static final Map<String, String> METHODS =
      Map.ofEntries(
          Map.entry("message/send", "SendMessage"),
          Map.entry("message/stream", "SendStreamingMessage"),
          Map.entry("tasks/get", "GetTask"),
          Map.entry("tasks/list", "ListTasks"),
          Map.entry("tasks/cancel", "CancelTask"),
          Map.entry("tasks/resubscribe", "SubscribeToTask"),
          Map.entry(PUSH + "set", "CreateTaskPushNotificationConfig"),
          Map.entry(PUSH + "get", "GetTaskPushNotificationConfig"),
          Map.entry(PUSH + "list", "ListTaskPushNotificationConfigs"),
          Map.entry(PUSH + "delete", "DeleteTaskPushNotificationConfig"),
          Map.entry("agent/getAuthenticatedExtendedCard", "GetExtendedAgentCard"));

  private A2aMethods() {}

  /** Returns the 1.0 name of a method of either version. */
  public static String currentName(String method) {
    return METHODS.getOrDefault(method, method);
  }

  /** Returns the 0.3 name of a 1.0 method. */
  public static String legacyName(String method) {
    var entry = METHODS.entrySet().stream().filter(it -> it.getValue().equals(method)).findAny();
    return entry.orElseThrow().getKey();
  }

  /** Returns whether a method, given by its 1.0 or 0.3 name, changes state. */
  public static boolean isMutating(String method) {
    return Stream.of("Get", "List", "Subscribe").noneMatch(currentName(method)::startsWith);
  }
}
