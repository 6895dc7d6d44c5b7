package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Marks a run as part of a replay. It is journalled with the run's start, and every child run and
 * fork inherits it.
 *
 * @param id the id of the replay's first run, under which its recording is stored
 * @param model {@link #LIVE}, {@link #RECORDED}, or the model that replaces every requested one
 * @param tools the recording's tools, which count as registered unless the tenant has its own
 * @param agents the definitions that replace the tenant's agents of the same names
 * @param histories the conversations that the recorded run continued; absent if there are none
 * @param crews the digests of the workflows that replace nested crews, by name; absent if none does
 * @param date the day that agents are told; absent if the recording has none
 * @param confirmed whether a job sends the recorded calls of a chat, whose recorded results stand
 *     for the end user's confirmations
 */
public record ReplayMode(
    String id,
    String model,
    boolean liveReads,
    List<ToolDefinition> tools,
    List<JsonNode> agents,
    Optional<List<History>> histories,
    Optional<Map<String, String>> crews,
    Optional<LocalDate> date,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirmed) {
  /** The model that each request names answers it. */
  public static final String LIVE = "live";

  /** The recording answers every model request. */
  public static final String RECORDED = "recorded";

  /** The label of every run of a replay. Its value is the replay's id. */
  public static final String LABEL = "signalbox.replay";

  /** The kind of a tool that only the recording defines. No executor handles it. */
  public static final String TOOL_KIND = "recorded";

  /** A call that needs an approval is dispatched as cleared by this prefix and the rule. */
  public static final String APPROVAL_PREFIX = "replay:";

  /** The rule that denies a local call which needs an approval. */
  public static final String LOCAL_APPROVAL_RULE = "replay-local-approval";

  @JsonCreator
  public ReplayMode {
    tools = List.copyOf(tools);
    agents = List.copyOf(agents);
    histories = histories.filter(it -> !it.isEmpty()).map(List::copyOf);
    crews = crews.filter(it -> !it.isEmpty()).map(Map::copyOf);
  }

  /** Returns a copy in which the workflows with these digests replace the crews of their names. */
  public ReplayMode withCrews(Map<String, String> digests) {
    return new ReplayMode(
        id, model, liveReads, tools, agents, histories, Optional.of(digests), date, confirmed);
  }

  /** Returns a copy in which calls count as {@link #confirmed}. */
  public ReplayMode asConfirmed() {
    return new ReplayMode(id, model, liveReads, tools, agents, histories, crews, date, true);
  }

  /**
   * The replay's copy of this session begins as the session was before the given message. If the
   * session is the replay's own, it begins with the history in the recording.
   */
  public record History(SessionId session, String beforeKey) {}

  /** What the executor of a model call needs to know about the replay. */
  public record ModelTarget(String replay, String model) {
    public boolean usesRecording() {
      return model.equals(RECORDED);
    }

    /** Returns the model that replaces the requested one, if there is one. */
    public Optional<String> otherModel() {
      return Optional.of(model).filter(it -> !usesRecording() && !it.equals(LIVE));
    }
  }

  public ModelTarget modelTarget() {
    return new ModelTarget(id, model);
  }
}
