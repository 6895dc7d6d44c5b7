package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The kinds of task that the interpreter executes (Serverless Workflow DSL 1.0). */
public sealed interface WorkflowTask {
  /** Runs subtasks in sequence. */
  record Do(StepList body) implements WorkflowTask {}

  /**
   * Runs the body once per item of {@code in}. {@code each} and {@code at} name the item and index
   * variables.
   */
  record For(String each, String at, String in, Optional<String> whilst, StepList body)
      implements WorkflowTask {}

  /** Runs all branches concurrently. If they compete, the first to finish provides the output. */
  record Fork(boolean compete, List<WorkflowStep> branches) implements WorkflowTask {
    public Fork {
      branches = List.copyOf(branches);
    }
  }

  /** Runs the body and handles its errors. */
  record Try(StepList body, CatchClause caught) implements WorkflowTask {}

  /** Produces a new output from a template. */
  record Set(JsonNode value) implements WorkflowTask {}

  /**
   * Follows the directive of the first matching case. A case without a condition is the default.
   */
  record Switch(List<Case> cases) implements WorkflowTask {
    public Switch {
      cases = List.copyOf(cases);
    }
  }

  /** One case of a switch. */
  record Case(String name, Optional<String> when, FlowDirective then) {}

  /** Raises an error built from the template. */
  record Raise(JsonNode error) implements WorkflowTask {}

  /** Waits for a duration (an object, an ISO 8601 string or an expression). */
  record Wait(JsonNode duration) implements WorkflowTask {}

  /** Publishes a CloudEvent built from the template. */
  record Emit(JsonNode event) implements WorkflowTask {}

  /**
   * Waits until the required events have arrived and the {@code foreach} tasks have run for each.
   */
  record Listen(EventConsumption to, EventReadMode read, Optional<SubscriptionIterator> foreach)
      implements WorkflowTask {}

  /**
   * Runs the body concurrently for the items of {@code in} ({@code call: map}).
   *
   * @param concurrency the maximum number of items in progress; defaults to the gateway's setting
   * @param onFailure how a failed item is handled
   * @param tolerate how many items may fail without failing the map: a count, or a fraction if
   *     below 1; if absent, any number may fail unless the first failure fails the map
   */
  record Mapping(
      String each,
      String at,
      String in,
      Optional<Integer> concurrency,
      OnFailure onFailure,
      Optional<Double> tolerate,
      StepList body)
      implements WorkflowTask {}

  /** How a map handles a failed item. */
  enum OnFailure {
    /** The map fails. */
    FAIL,
    /** The output contains the result or the error of each item. */
    COLLECT,
    /** The output omits the item. */
    SKIP
  }

  /** Undoes the completed work of the enclosing {@code try}, or of the run if there is none. */
  record Compensate() implements WorkflowTask {}

  /** Calls an external system, an agent or a person. */
  record Call(CallKind kind, JsonNode with) implements WorkflowTask {}
}
