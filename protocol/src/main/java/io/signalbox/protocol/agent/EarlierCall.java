package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A tool call from a turn that has ended, in the form in which an agent is reminded of it.
 *
 * @param key the key of the message that the agent was answering
 * @param arguments the arguments that were used
 * @param edited whether an approver changed the arguments that the agent had requested
 */
public record EarlierCall(
    String key,
    String tool,
    JsonNode arguments,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean edited,
    Outcome outcome) {
  private static final JsonNode LEFT_OUT = TextNode.valueOf("(left out)");
  private static final int MIN_LENGTH = 60;

  /**
   * Returns the calls without the content that a guardrail may have blocked. Long values are
   * shortened, so that all values together take about {@code maxLength} characters.
   */
  public static List<EarlierCall> excerpts(List<EarlierCall> calls, int maxLength) {
    List<EarlierCall> allowed = calls.stream().map(EarlierCall::withoutBlockedContent).toList();
    int[] lengths =
        allowed.stream()
            .flatMapToInt(it -> IntStream.of(it.arguments.toString().length(), it.outcomeLength()))
            .sorted()
            .toArray();
    // Short values stay whole, and the long ones share the rest equally.
    int remaining = maxLength;
    for (int i = 0; i < lengths.length; i++) {
      int share = Math.max(MIN_LENGTH, remaining / (lengths.length - i));
      if (lengths[i] > share) {
        return allowed.stream().map(it -> it.shortened(share)).toList();
      }
      remaining -= lengths[i];
    }
    return allowed;
  }

  private int outcomeLength() {
    return switch (outcome) {
      case Outcome.Succeeded it -> it.result().toString().length();
      case Outcome.Failed it -> it.detail().length();
      case Outcome.Unknown it -> it.detail().length();
      case Outcome.Absent _ -> 0;
    };
  }

  /** A handoff or finish call contains the agent's reply, which output guardrails check later. */
  private EarlierCall withoutBlockedContent() {
    boolean reply = tool.equals(InternalTools.HANDOFF) || tool.equals(InternalTools.FINISH);
    boolean blocked =
        outcome instanceof Outcome.Failed failed
            && failed.error().flatMap(WorkflowError::rule).orElse("").startsWith("guardrail");
    JsonNode recipient =
        arguments.has("to") && reply ? Json.object().set("to", arguments.get("to")) : LEFT_OUT;
    Outcome reduced =
        switch (outcome) {
          case Outcome.Succeeded it ->
              new Outcome.Succeeded(reply ? LEFT_OUT : it.result(), Usage.NONE);
          case Outcome.Failed it ->
              new Outcome.Failed(it.kind(), it.status(), it.detail(), Optional.empty());
          case Outcome.Unknown it -> new Outcome.Unknown(it.detail());
          case Outcome.Absent it -> it;
        };
    return new EarlierCall(key, tool, reply || blocked ? recipient : arguments, edited, reduced);
  }

  private EarlierCall shortened(int maxLength) {
    Outcome brief =
        outcome instanceof Outcome.Succeeded it
            ? new Outcome.Succeeded(shortened(it.result(), maxLength), Usage.NONE)
            : outcome.mapMessages(it -> shortened(it, maxLength));
    return new EarlierCall(key, tool, shortened(arguments, maxLength), edited, brief);
  }

  private static JsonNode shortened(JsonNode value, int maxLength) {
    String text = value.toString();
    return text.length() <= maxLength ? value : TextNode.valueOf(shortened(text, maxLength));
  }

  private static String shortened(String text, int maxLength) {
    if (text.length() <= maxLength) {
      return text;
    }
    int end = Character.isLowSurrogate(text.charAt(maxLength)) ? maxLength - 1 : maxLength;
    return text.substring(0, end) + "… [shortened]";
  }
}
