package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A workflow whose writes are separated by waits, so that a backup can fall between any two. Each
 * write names its order and an item of its own, and most can be undone.
 *
 * @param fails whether it raises an error at its end, which undoes its writes
 */
record OrderWorkflow(List<Part> parts, boolean fails) {
  /** The prefix of the items of compensations. */
  static final String UNDO = "undo-";

  /** The prefix of the items that the store declines at the first request. */
  static final String DECLINED = "declined-";

  /** What a tool declares for an unknown outcome. */
  enum Policy {
    ASK,
    IDEMPOTENT,
    PROBE,
    FAIL;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    String tool() {
      return "store-" + text();
    }
  }

  /** Where a write stands in the workflow. */
  enum Shape {
    PLAIN,
    UNDOABLE,
    APPROVED,
    LOOP,
    BRANCHES,
    CHILD,
    /** The workflow goes on although the store declines the write. */
    OPTIONAL,
    /** It is made only before or only after a moment, so a restored run can take another course. */
    EARLY,
    LATE
  }

  record Part(Shape shape, Policy policy, int waitMillis) {}

  static OrderWorkflow of(SplittableRandom random) {
    List<Part> parts =
        Stream.generate(
                () ->
                    new Part(
                        Shape.values()[Math.max(0, random.nextInt(-1, Shape.values().length))],
                        Policy.values()[random.nextInt(Policy.values().length)],
                        random.nextInt(3) * 400))
            .limit(random.nextInt(2, 5))
            .toList();
    return new OrderWorkflow(parts, random.nextInt(4) == 0);
  }

  /** Returns the workflow, followed by its children. */
  List<Definition> toDefinitions(String name, String serviceUrl) {
    List<Definition> all = new ArrayList<>();
    ArrayNode tasks = addWorkflow(all, name);
    for (int number = 0; number < parts.size(); number++) {
      Part part = parts.get(number);
      String item = "item" + number;
      pause(tasks, "before-" + item, part.waitMillis());
      switch (part.shape()) {
        case PLAIN -> write(tasks, item, part);
        case UNDOABLE ->
            write(
                write(tasks, item, part).withArray("/metadata/signalbox/compensate"),
                UNDO + item,
                part);
        case APPROVED ->
            write(tasks, item, part).withArray("/with/approval/approvers").add("role:admin");
        case LOOP -> {
          ObjectNode loop = tasks.addObject().putObject("each-" + item);
          loop.putObject("for").put("in", "${ [\"a\", \"b\"] }");
          write(loop.putArray("do"), item, part)
              .withObject("/with/arguments")
              .put("item", "${ \"%s\" + $item }".formatted(item));
        }
        case BRANCHES -> {
          ArrayNode branches = tasks.addObject().withArray("/both-" + item + "/fork/branches");
          ArrayNode slow = branches.addObject().withArray("/slow/do");
          pause(slow, "pause", 700);
          write(slow, item + "a", part);
          ArrayNode quick = branches.addObject().withArray("/quick/do");
          write(quick, item + "b", part);
          write(quick, item + "c", part);
        }
        case CHILD -> {
          ArrayNode child = addWorkflow(all, name + "-" + item);
          pause(child, "pause", 300);
          write(child, item, part);
          tasks
              .addObject()
              .withObject("/start-" + item + "/run/workflow")
              .put("namespace", MistakenWorkflow.NAMESPACE)
              .put("name", name + "-" + item)
              .put("version", "1.0.0")
              .put("input", "${ $workflow.input }");
        }
        case OPTIONAL -> {
          ObjectNode attempt = tasks.addObject().putObject("try-" + item);
          write(attempt.putArray("try"), DECLINED + item, part);
          attempt.putObject("catch");
        }
        case EARLY, LATE ->
            write(tasks, item, part)
                .put(
                    "if",
                    "${ $task.startedAt.epoch.seconds - $workflow.startedAt.epoch.seconds %s 9 }"
                        .formatted(part.shape() == Shape.EARLY ? "<" : ">"));
      }
    }
    if (fails) {
      pause(tasks, "stay", 500);
      tasks.addObject().withObject("/fail/raise/error").put("type", "https://e").put("status", 409);
    }
    Stream.of(Policy.values()).map(it -> toTool(it, serviceUrl)).forEach(all::add);
    return all;
  }

  private static Definition toTool(Policy policy, String url) {
    ObjectNode tool = Json.object().put("kind", "http").put("description", "Books an item.");
    tool.put("risk", "write").put("timeout", "PT10S").put("onUnknownOutcome", policy.text());
    tool.putObject("config").put("method", "post").put("url", url);
    if (policy == Policy.PROBE) {
      tool.withObject("/config/probe").put("url", url + "/items/{idempotencyKey}");
    }
    return new Definition("tool", policy.tool(), tool);
  }

  private static ArrayNode addWorkflow(List<Definition> all, String name) {
    ObjectNode workflow = Json.object();
    workflow
        .putObject("document")
        .put("dsl", "1.0.3")
        .put("namespace", MistakenWorkflow.NAMESPACE)
        .put("name", name)
        .put("version", "1.0.0");
    all.add(new Definition("workflow", name, workflow));
    return workflow.putArray("do");
  }

  private static void pause(ArrayNode tasks, String name, int millis) {
    if (millis > 0) {
      tasks.addObject().putObject(name).putObject("wait").put("milliseconds", millis);
    }
  }

  private static ObjectNode write(ArrayNode tasks, String item, Part part) {
    ObjectNode task = tasks.addObject().putObject(item).put("call", "tool");
    task.putObject("with")
        .put("tool", part.policy().tool())
        .putObject("arguments")
        .put("order", "${ $workflow.input.number }")
        .put("item", item);
    return task;
  }
}
