package io.signalbox.protocol.recording;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;

/** One model call or tool call of a {@link Recording}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "model", value = RecordedStep.ModelStep.class),
  @JsonSubTypes.Type(name = "tool", value = RecordedStep.ToolStep.class),
})
public sealed interface RecordedStep {
  /** Returns the gateway's agent that made the call, if one did. */
  Optional<String> agent();

  /** Returns how the call ended. It is absent if the call had not ended. */
  Optional<Outcome> outcome();

  /** Returns how a replay answered the call. It is absent outside a replay and for a live call. */
  Optional<ReplayMatch> match();

  long latencyMs();

  /**
   * A model call. The calls of the gateway's own agents are in the Chat Completions format, and
   * their requests hold only the message that the agent was working on.
   *
   * @param outcome a success holds the response body in the same API
   */
  record ModelStep(
      ModelApi api,
      String model,
      Optional<String> agent,
      Request request,
      Optional<Outcome> outcome,
      Usage usage,
      long latencyMs,
      Optional<ReplayMatch> match)
      implements RecordedStep {
    /** Returns the response body, if the model answered. */
    public Optional<JsonNode> response() {
      return outcome.orElse(null) instanceof Outcome.Succeeded it
          ? Optional.of(it.result())
          : Optional.empty();
    }
  }

  /**
   * A request as its difference from an earlier one. {@link Recording#request} restores it.
   *
   * @param base the index of the earlier model step
   * @param shared the number of that request's first messages with which this one begins
   * @param messages the messages after those
   * @param fields the body without its messages; absent if it equals that of the earlier request
   */
  record Request(
      Optional<Integer> base, int shared, List<JsonNode> messages, Optional<JsonNode> fields) {
    public Request {
      messages = List.copyOf(messages);
    }
  }

  /**
   * A branch of a fork, or an item of a map that ran several items at once. The numbers only tell
   * the forks of one recording, and the branches of one fork, apart.
   */
  record Branch(int fork, long id) {}

  /**
   * A call of a tool. A workflow's other calls have names such as {@code call:http}, {@code
   * call:approval}, {@code run:shell} and {@code emit:TYPE}.
   *
   * @param arguments as the agent asked for them
   * @param effect false only for a tool that is known to read
   * @param local whether the agent executed the call in its own process
   * @param refusedBy the rule that denied the call without asking a person
   * @param askedBy the index of the model step whose reply asked for the call
   * @param startMs the time since the recording's first step, which shows the calls that overlapped
   * @param branches the branches in which the call was made; empty if an earlier version recorded
   *     it
   */
  record ToolStep(
      String tool,
      Optional<String> agent,
      JsonNode arguments,
      boolean effect,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean local,
      Optional<String> refusedBy,
      Optional<RecordedApproval> approval,
      Optional<Outcome> outcome,
      Optional<Integer> askedBy,
      long latencyMs,
      Optional<ReplayMatch> match,
      Optional<Long> startMs,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Branch> branches)
      implements RecordedStep {
    @JsonCreator
    public ToolStep {
      branches = branches == null ? List.of() : List.copyOf(branches);
    }

    /** Creates a step whose start is unknown. */
    public ToolStep(
        String tool,
        Optional<String> agent,
        JsonNode arguments,
        boolean effect,
        boolean local,
        Optional<String> refusedBy,
        Optional<RecordedApproval> approval,
        Optional<Outcome> outcome,
        Optional<Integer> askedBy,
        long latencyMs,
        Optional<ReplayMatch> match) {
      this(
          tool,
          agent,
          arguments,
          effect,
          local,
          refusedBy,
          approval,
          outcome,
          askedBy,
          latencyMs,
          match,
          Optional.empty(),
          List.of());
    }

    ToolStep withEffect(boolean isEffect) {
      return new ToolStep(
          tool, agent, arguments, isEffect, local, refusedBy, approval, outcome, askedBy, latencyMs,
          match, startMs, branches);
    }

    /** Returns a copy that was made in these branches. */
    public ToolStep withBranches(List<Branch> others) {
      return new ToolStep(
          tool, agent, arguments, effect, local, refusedBy, approval, outcome, askedBy, latencyMs,
          match, startMs, others);
    }

    /** Returns whether a policy or the tool's definition required a person's approval. */
    public boolean needsApproval() {
      return approval.filter(RecordedApproval::followsFromPolicy).isPresent();
    }
  }
}
