package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.view.Diagnosis.Difference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Compares a run with a successful run of the same workflow. */
final class Comparison {
  private static final int MOST = 20;

  private Comparison() {}

  /**
   * Returns the differences.
   *
   * @param task the task whose duration is compared
   */
  static List<Difference> of(Past past, Landmarks good, String task) {
    List<Difference> all = new ArrayList<>();
    if (past.started.isPresent() && good.started().isPresent()) {
      workflow(good.started().get(), past.started.get(), all);
      values("", good.started().get().input(), past.started.get().input(), all);
    }
    past.tools.forEach(
        (name, tool) ->
            Optional.ofNullable(good.tools().get(name)).ifPresent(was -> tool(was, tool, all)));
    time(good, past, task).ifPresent(all::add);
    return all.subList(0, Math.min(MOST, all.size()));
  }

  private static void workflow(Fact.RunStarted was, Fact.RunStarted is, List<Difference> all) {
    if (!was.digest().equals(is.digest())) {
      all.add(new Difference("definition", was.workflow().version(), is.workflow().version()));
    }
  }

  private static void values(String at, JsonNode was, JsonNode is, List<Difference> all) {
    TreeSet<String> names = new TreeSet<>();
    was.fieldNames().forEachRemaining(names::add);
    is.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      String then = type(was.path(name));
      String now = type(is.path(name));
      if (!then.equals(now)) {
        all.add(new Difference("input " + at + "." + name, then, now));
      } else if (was.path(name).isObject() && all.size() < MOST) {
        values(at + "." + name, was.path(name), is.path(name), all);
      }
    }
  }

  private static String type(JsonNode value) {
    return value.isPojo() ? "large" : value.getNodeType().name().toLowerCase(java.util.Locale.ROOT);
  }

  private static void tool(ToolDefinition was, ToolDefinition is, List<Difference> all) {
    if (!was.equals(is)) {
      JsonNode then = Json.tree(was);
      for (var field : Json.tree(is).properties()) {
        if (!field.getValue().equals(then.path(field.getKey()))) {
          all.add(
              new Difference(
                  "tool " + is.name() + " " + field.getKey(),
                  shortened(then.path(field.getKey())),
                  shortened(field.getValue())));
        }
      }
    }
  }

  private static String shortened(JsonNode value) {
    String text = value.isTextual() ? value.textValue() : value.toString();
    return text.length() <= 80 ? text : text.substring(0, 80) + "…";
  }

  /** Reports a task that took more than three times as long, and longer than a second. */
  private static Optional<Difference> time(Landmarks good, Past past, String task) {
    Optional<Duration> then = good.took();
    Optional<Duration> now = took(past, task);
    return then.isPresent()
            && now.isPresent()
            && now.get().compareTo(Duration.ofSeconds(1)) > 0
            && now.get().compareTo(then.get().multipliedBy(3)) > 0
        ? Optional.of(
            new Difference("time of " + task, then.get().toString(), now.get().toString()))
        : Optional.empty();
  }

  private static Optional<Duration> took(Past past, String task) {
    Optional<Duration> found = Optional.empty();
    for (Doing it : past.doings()) {
      if (it.task.equals(task) && !task.isEmpty() && it.ended.isPresent()) {
        found = it.ended.map(end -> Duration.between(it.began, end));
      }
    }
    return found;
  }
}
