package io.signalbox.journey;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One way of reaching a target: a request, followed by definitions that each call the next one.
 *
 * @param hops the definitions between the request and the target, outermost first
 * @param accountable the index of the hop whose author needs the target's permission, or {@link
 *     #CALLER}
 */
record MatrixRow(Way way, Target target, MatrixEntrance entrance, List<Hop> hops, int accountable) {

  static final int CALLER = -1;

  enum Way {
    DIRECT,
    WORKFLOW,
    CHILD,
    CREW,
    AGENT,
    JOB,
    MCP,
    A2A
  }

  /** What a row reaches. A crew is a workflow, and searches and documents belong to memory. */
  enum Target {
    TOOL,
    MODEL,
    AGENT,
    WORKFLOW,
    MEMORY,
    CREW,
    MEMORY_SEARCH,
    KNOWLEDGE;

    Target family() {
      return switch (this) {
        case TOOL, MODEL, AGENT, WORKFLOW, MEMORY -> this;
        case CREW -> WORKFLOW;
        case MEMORY_SEARCH, KNOWLEDGE -> MEMORY;
      };
    }
  }

  enum Hop {
    WORKFLOW,
    /** A workflow that makes its call by running call-tool, ask-model or ask-agent as a child. */
    BUILT_IN_CHILD,
    CREW,
    AGENT
  }

  enum Control {
    ROLE,
    SCOPE,
    NAMESPACE,
    BUDGET,
    FREEZE,
    GUARDRAIL,
    ERASURE
  }

  /** Returns this row with the author of its last hop as the one who needs the permission. */
  MatrixRow byAuthor() {
    return new MatrixRow(way, target, entrance, hops, hops.size() - 1);
  }

  /** Returns this row with the author of its first hop as the one who needs the permission. */
  MatrixRow byFirstAuthor() {
    return new MatrixRow(way, target, entrance, hops, 0);
  }

  /** Returns the endpoints that this row covers. A job has its own copy of each. */
  List<String> endpoints() {
    return entrance.endpoints().stream()
        .map(it -> way == Way.JOB ? it.replace(" ", " /jobs/{job}") : it)
        .toList();
  }

  static String words(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  @Override
  public String toString() {
    return "%s: %s > %s%s (%s)"
        .formatted(
            words(way),
            words(entrance),
            hops.stream().map(it -> words(it) + " > ").collect(Collectors.joining()),
            words(target),
            accountable == CALLER ? "caller" : "author of hop " + (accountable + 1));
  }
}
