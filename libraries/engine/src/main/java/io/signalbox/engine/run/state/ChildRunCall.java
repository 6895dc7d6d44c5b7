package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The arguments of a call that runs another workflow.
 *
 * @param run the child's id; absent until the workflow's version is pinned
 * @param digest the digest of the pinned definition
 */
public record ChildRunCall(
    WorkflowRef workflow,
    JsonNode input,
    boolean awaited,
    boolean returnsNothing,
    Optional<String> run,
    String digest) {

  /** The maximum length of a run id that can be stored. */
  private static final int MAX_ID_LENGTH = 120;

  /** The argument that names the earlier children whose writes the child takes over. */
  public static final String REPAIRS = "repairs";

  /** Reads the arguments. Erased ones give a call that is not pinned. */
  public static ChildRunCall read(JsonNode arguments) {
    return new ChildRunCall(
        new WorkflowRef(
            arguments.path("namespace").asText(),
            arguments.path("name").asText(),
            arguments.path("version").asText()),
        arguments.has("input") ? arguments.get("input") : Json.object(),
        arguments.path("await").asBoolean(true),
        arguments.path("return").asText().equals("none"),
        Optional.ofNullable(arguments.get("run")).map(JsonNode::asText),
        arguments.path("digest").asText());
  }

  static JsonNode pinned(JsonNode arguments, RunEvent.ChildPinned child) {
    return arguments
        .<ObjectNode>deepCopy()
        .put("run", child.run())
        .put("version", child.workflow().version())
        .put("digest", child.digest());
  }

  /** Returns the arguments without their child run, so that the call starts a new one. */
  public static JsonNode unpinned(JsonNode arguments) {
    return arguments.<ObjectNode>deepCopy().remove(List.of("run", "digest"));
  }

  /** A restored run gives its child the id that the original gave it, and so the same keys. */
  public static String childRunId(RunState state, TaskState.Calling call) {
    return call.attempt() == 1
        ? toRunId(RestoreState.sentKey(state, call.key()))
        : laterRunId(call);
  }

  /** A child that replaces one that cannot continue needs a new id. */
  private static String laterRunId(TaskState.Calling call) {
    return toRunId(call.key() + "." + call.attempt());
  }

  private static String toRunId(String key) {
    return key.length() <= MAX_ID_LENGTH
        ? key
        : "run-" + JsonHashes.of(TextNode.valueOf(key)).substring(7, 47);
  }

  /** Returns whether an earlier attempt of the call has started its child. */
  public static boolean continuesChild(TaskState.Calling call) {
    return call.attempt() != 1
        && read(call.arguments()).run().filter(it -> !it.equals(laterRunId(call))).isPresent();
  }

  /** Returns the child run that the parent waits for. */
  Optional<String> awaitedRun() {
    return run.filter(_ -> awaited);
  }

  /**
   * Returns the arguments of a child that takes over the writes of these earlier ones.
   *
   * @param call the key of their call, if the new child has the same input
   */
  public static JsonNode replacing(JsonNode arguments, List<String> runs, Optional<String> call) {
    ObjectNode copy = Json.object().setAll((ObjectNode) arguments);
    ObjectNode repairs = copy.putObject(REPAIRS);
    runs.stream().limit(ReplacedChildRuns.MAX_RUNS).forEach(repairs.putArray("runs")::add);
    call.ifPresent(it -> repairs.put("call", it));
    return copy;
  }

  /** Returns the children whose writes this call's child takes over, newest first. */
  public static List<String> repairedRuns(JsonNode arguments) {
    return arguments.path(REPAIRS).path("runs").valueStream().map(JsonNode::asText).toList();
  }

  /** Returns the call's own child, if it is pinned, and then its {@link #repairedRuns}. */
  public static List<String> allRuns(JsonNode arguments) {
    return Stream.concat(read(arguments).run().stream(), repairedRuns(arguments).stream()).toList();
  }

  /** Returns the key of the earlier call for which this one stands. */
  public static Optional<String> takenOverCall(JsonNode arguments) {
    return Optional.ofNullable(arguments.path(REPAIRS).get("call")).map(JsonNode::asText);
  }
}
