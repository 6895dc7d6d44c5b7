package io.signalbox.protocol.job;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** What an agent that runs elsewhere wants of its job (decision 28). */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "wish")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "model", value = JobWish.Model.class),
  @JsonSubTypes.Type(name = "tool", value = JobWish.Tool.class),
  @JsonSubTypes.Type(name = "end", value = JobWish.End.class),
})
public sealed interface JobWish {
  /** The built-in workflow whose runs are jobs, and the label that has a job's name. */
  String JOB = "job";

  /** How the answer to a call begins that has no result yet. */
  String NOT_YET = "Not done yet: call again with the same arguments; nothing is done twice.";

  /** Before the name that a process has given itself; other names are those of MCP sessions. */
  String PROCESS = "process:";

  /**
   * A model's reply.
   *
   * @param print the same for requests that are the same
   * @param with as of {@code call: model}, or of {@code run: workflow} where an agent is to answer
   * @param shown the last tool calls of the transcript
   */
  record Model(String model, String print, JsonNode with, List<Seen> shown) implements JobWish {
    public Model {
      shown = List.copyOf(shown);
    }
  }

  /**
   * A tool's result.
   *
   * @param called the name by which the client knows the tool
   * @param child as of {@code run: workflow}, where the tool is an agent or a workflow
   * @param key by which the caller tells calls apart that are otherwise the same
   */
  record Tool(
      String tool,
      String called,
      JsonNode arguments,
      Optional<JsonNode> child,
      Optional<String> key)
      implements JobWish {}

  /** Nothing more: the job ends. */
  record End() implements JobWish {}

  /** A tool call in a transcript; {@code print} is that of its {@link Want}. */
  record Seen(String id, String print, Showing shows) {}

  /** What a transcript has in the place of a call's result. */
  enum Showing {
    RESULT,
    /** The words of a failure, which may be the client's own: it may have given up waiting. */
    FAILURE,
    NOTHING
  }
}
