package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/**
 * One execution of a task.
 *
 * @param id the history number of the event that started it; 1 for the root
 * @param parent the enclosing execution; 0 for the root
 * @param task the task's JSON pointer; empty for the root
 * @param input the task's transformed input
 * @param children the child executions, oldest first
 * @param raw the raw input, if {@code input.from} changed it
 * @param extensions the extensions that apply to the task
 * @param asked present if an agent requested it as a tool call
 * @param unsettled the open calls of abandoned subtasks, by the position of those tasks
 */
public record Activation(
    long id,
    long parent,
    String task,
    JsonNode input,
    Instant startedAt,
    Optional<Instant> deadline,
    SortedSet<Long> children,
    Optional<Asked> asked,
    Work work,
    Optional<JsonNode> raw,
    Optional<List<String>> extensions,
    Optional<Map<String, Unsettled>> unsettled) {
  public Activation {
    children = persistent(children);
    extensions = extensions.map(List::copyOf);
    unsettled = unsettled.filter(it -> !it.isEmpty()).map(Activation::persistent);
  }

  /** Creates an execution without children whose input was not transformed. */
  static Activation fresh(
      long id,
      long parent,
      String task,
      JsonNode input,
      Instant startedAt,
      Optional<Instant> deadline,
      Optional<Asked> asked,
      Work work) {
    return new Activation(
        id,
        parent,
        task,
        input,
        startedAt,
        deadline,
        Collections.emptySortedSet(),
        asked,
        work,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static PMap<String, Unsettled> persistent(Map<String, Unsettled> open) {
    return open instanceof PMap<String, Unsettled> map ? map : HashTreePMap.from(open);
  }

  private static TreePSet<Long> persistent(SortedSet<Long> children) {
    return children instanceof TreePSet<Long> set
        ? set
        : TreePSet.from(Comparator.naturalOrder(), children);
  }

  /** Returns the task's input before {@code input.from}. */
  JsonNode rawInput() {
    return raw.orElse(input);
  }

  /**
   * The agent's session and the model's id of the tool call. In a job, it holds the call's identity
   * and the processes that received its result.
   */
  public record Asked(
      SessionId session, String callId, String tool, JsonNode arguments, Optional<Told> told) {

    Asked(SessionId session, String callId, String tool, JsonNode arguments) {
      this(session, callId, tool, arguments, Optional.empty());
    }
  }

  Activation told(Told now) {
    return new Activation(
        id,
        parent,
        task,
        input,
        startedAt,
        deadline,
        children,
        asked.map(
            it ->
                new Asked(it.session(), it.callId(), it.tool(), it.arguments(), Optional.of(now))),
        work,
        raw,
        extensions,
        unsettled);
  }

  /** Returns the calls that abandoned subtasks left open. */
  PMap<String, Unsettled> open() {
    return unsettled.isEmpty() ? HashTreePMap.empty() : persistent(unsettled.get());
  }

  Activation opening(PMap<String, Unsettled> open) {
    return new Activation(
        id,
        parent,
        task,
        input,
        startedAt,
        deadline,
        children,
        asked,
        work,
        raw,
        extensions,
        Optional.of(open));
  }

  public Activation with(Work next) {
    return copy(children, next, extensions);
  }

  Activation extended(List<String> by, Work next) {
    return copy(children, next, Optional.of(by));
  }

  /** Returns a copy with another parent and deadline. */
  Activation moved(long above, Optional<Instant> due, Work doing) {
    return new Activation(
        id, above, task, input, startedAt, due, children, asked, doing, raw, extensions, unsettled);
  }

  /** Returns a copy with another input. */
  Activation taking(JsonNode other, Work doing) {
    return new Activation(
        id,
        parent,
        task,
        other,
        startedAt,
        deadline,
        children,
        asked,
        doing,
        Optional.empty(),
        extensions,
        unsettled);
  }

  Activation adopt(long child) {
    return copy(persistent(children).plus(child), work, extensions);
  }

  Activation lose(long child) {
    return copy(persistent(children).minus(child), work, extensions);
  }

  private Activation copy(SortedSet<Long> below, Work doing, Optional<List<String>> by) {
    return new Activation(
        id, parent, task, input, startedAt, deadline, below, asked, doing, raw, by, unsettled);
  }
}
