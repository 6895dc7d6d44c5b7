package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;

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

  /** Returns the child run that the parent waits for. */
  Optional<String> awaitedRun() {
    return run.filter(_ -> awaited);
  }
}
