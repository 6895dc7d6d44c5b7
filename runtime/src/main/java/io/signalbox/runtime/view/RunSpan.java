package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A mutable span of a run's trace under construction. It is used only within one {@link
 * RunTraceBuilder}.
 */
final class RunSpan {
  private final String id;
  private final String kind;
  private final String name;
  private final String task;
  private final Instant start;
  private final ObjectNode attributes = Json.object();
  private final List<RunSpan> children = new ArrayList<>();
  private String status = "running";
  private Optional<Instant> end = Optional.empty();
  private Usage usage = Usage.NONE;
  private int attempts;

  RunSpan(String id, String kind, String name, String task, Instant start) {
    this.id = id;
    this.kind = kind;
    this.name = name;
    this.task = task;
    this.start = start;
  }

  RunSpan addChild(RunSpan span) {
    children.add(span);
    return span;
  }

  ObjectNode attributes() {
    return attributes;
  }

  void status(String newStatus) {
    status = newStatus;
  }

  void attempts(int count) {
    attempts = Math.max(attempts, count);
  }

  void addUsage(Usage added) {
    usage = usage.plus(added);
  }

  /** Ends the span and all its descendants, unless it has already ended. */
  void end(Instant at, String outcome) {
    if (end.isEmpty()) {
      end = Optional.of(at);
      status = outcome;
      children.forEach(child -> child.end(at, "abandoned"));
    }
  }

  /** Reopens the span because a faulted run continues. */
  void reopen() {
    end = Optional.empty();
    status = "running";
  }

  /** Returns the latest agent or job call among the children, under which tool calls belong. */
  RunSpan newestCall() {
    return children.reversed().stream()
        .filter(child -> child.kind.equals("agent") || child.kind.equals("job"))
        .findFirst()
        .orElse(this);
  }

  /** Returns the span under which a job's calls belong, given the span of its run. */
  RunSpan newestJob() {
    return children.isEmpty() ? this : children.getLast().newestCall();
  }

  boolean isCall() {
    return kind.equals("tool") || kind.equals("model");
  }

  /** Returns the total usage. The final usage of an agent call already includes its model calls. */
  private Usage totalUsage() {
    boolean included = !usage.equals(Usage.NONE);
    return children.stream()
        .filter(child -> !(included && child.kind.equals("model")))
        .map(RunSpan::totalUsage)
        .reduce(usage, Usage::plus);
  }

  ObjectNode toJson() {
    ObjectNode node = Json.object();
    node.put("id", id).put("kind", kind).put("name", name).put("task", task);
    node.put("status", status).put("start", start.toString());
    end.ifPresent(
        at -> {
          node.put("end", at.toString());
          node.put("duration", Duration.between(start, at).toString());
        });
    if (attempts > 0) {
      node.put("attempts", attempts);
    }
    Usage total = totalUsage();
    if (!total.equals(Usage.NONE)) {
      node.set("usage", Json.tree(total));
    }
    if (!attributes.isEmpty()) {
      node.set("attributes", attributes);
    }
    ArrayNode childNodes = node.putArray("children");
    children.stream()
        .sorted(Comparator.comparing(child -> child.start))
        .forEach(child -> childNodes.add(child.toJson()));
    return node;
  }
}
