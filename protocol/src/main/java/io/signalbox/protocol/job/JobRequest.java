package io.signalbox.protocol.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** A request from an external agent to its job (decision 28). */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "wish")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "model", value = JobRequest.Model.class),
  @JsonSubTypes.Type(name = "tool", value = JobRequest.Tool.class),
  @JsonSubTypes.Type(name = "end", value = JobRequest.End.class),
})
public sealed interface JobRequest {
  /**
   * The name of the built-in workflow whose runs are jobs, and of the label that holds a job's
   * name.
   */
  String JOB = "job";

  /**
   * The beginning of the response to a call that has no result yet. It must not change, because the
   * gateway recognizes it in the transcripts that agents send back.
   */
  String NOT_YET = "Not done yet: call again with the same arguments; nothing is done twice.";

  /**
   * The prefix of a name that a process chose for itself. Names without it identify MCP sessions.
   */
  String PROCESS = "process:";

  /**
   * Requests a model response.
   *
   * @param print the request's fingerprint: a digest that is equal for identical requests, and the
   *     name of the call in the job
   * @param with the arguments of {@code call: model}, or of {@code run: workflow} if an agent is to
   *     answer
   * @param shown the last tool calls in the request's transcript, which tell the job which results
   *     the model has seen
   * @param formerPrint the fingerprint under which an earlier release recorded the same request, if
   *     it differs
   */
  record Model(
      String model,
      String print,
      JsonNode with,
      List<TranscriptCall> shown,
      Optional<String> formerPrint)
      implements JobRequest {
    @JsonCreator
    public Model {
      shown = List.copyOf(shown);
    }

    /** Creates a request whose fingerprint is the same in all releases. */
    public Model(String model, String print, JsonNode with, List<TranscriptCall> shown) {
      this(model, print, with, shown, Optional.empty());
    }
  }

  /**
   * Requests a tool result.
   *
   * @param tool the tool's name in the catalog
   * @param called the name by which the client called the tool; it is matched against the tool
   *     calls in model responses
   * @param child the arguments of {@code run: workflow} if the tool is an agent or a workflow
   * @param key the caller's key, which distinguishes otherwise identical calls
   */
  record Tool(
      String tool,
      String called,
      JsonNode arguments,
      Optional<JsonNode> child,
      Optional<String> key)
      implements JobRequest {}

  /** Ends the job. */
  record End() implements JobRequest {}

  /**
   * A tool call in a transcript.
   *
   * @param id the id that the transcript gives the call
   * @param print the call's fingerprint, which is {@link ModelToolCall#digest}
   * @param shows the kind of result that the transcript holds for the call
   */
  record TranscriptCall(String id, String print, TranscriptResult shows) {}

  /** The kind of content that a transcript holds as a call's result. */
  enum TranscriptResult {
    /** A result of the tool. */
    RESULT,
    /** An error message. The client may have written it after it stopped waiting. */
    FAILURE,
    /** No result, or only the {@link JobRequest#NOT_YET} response. */
    NOTHING
  }
}
