package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A customer's conversation with a model, as it went without a gateway.
 *
 * @param good whether the recording's source judged it a success
 */
public record RecordedConversation(String id, Domain domain, boolean good, List<Turn> turns) {
  /** An agent's system prompt, and its tools by name, in the form of OpenAI's functions. */
  public record Domain(String name, String policy, Map<String, JsonNode> tools) {}

  /** A customer's message. Every reply to it has calls, except the last one. */
  public record Turn(String message, List<Reply> replies) {}

  /** The answer to one model request. */
  public record Reply(String text, List<Call> calls) {
    static final Reply END = new Reply("[stand-in] The recording has no further text.", List.of());
  }

  /**
   * A tool call and its result.
   *
   * @param label empty unless the recording marks it as a write
   * @param facts the records that a write concerned, as they were before it
   */
  public record Call(
      String id,
      String tool,
      JsonNode arguments,
      String result,
      String label,
      Optional<JsonNode> facts) {
    static final String WRONG = "wrong";
    static final String RIGHT = "right";

    /** Creates a read or a right write without facts. */
    public Call(String id, String tool, JsonNode arguments, String result, boolean writes) {
      this(id, tool, arguments, result, writes ? RIGHT : "", Optional.empty());
    }

    public boolean labelled() {
      return !label.isEmpty();
    }

    boolean failed() {
      return result.startsWith("Error");
    }
  }

  Stream<Call> calls() {
    return turns.stream().flatMap(it -> it.replies().stream()).flatMap(it -> it.calls().stream());
  }

  boolean writes() {
    return calls().anyMatch(it -> it.labelled() && !it.failed());
  }
}
