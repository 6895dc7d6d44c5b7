package io.signalbox.runtime.judge;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Requires approval when a restarted agent repeats an earlier side effect with different arguments,
 * unless a policy rule applies specifically because of that change.
 */
public final class ChangedEffects implements Step {
  public static final String RULE = "job-changed-effect";
  private static final int LONGEST = 300;

  @Override
  public Opinion judge(Question question) {
    return question
        .definition()
        .flatMap(tool -> asking(question, tool))
        .<Opinion>map(it -> it)
        .orElse(Opinion.NONE);
  }

  /** Decides on an agent or workflow that a job calls as a tool. */
  public static Verdict ofRun(Question question) {
    ToolDefinition tool =
        new ToolDefinition(
            question.tool(),
            "run",
            "Starts " + question.tool(),
            Json.object(),
            Optional.empty(),
            Risk.WRITE,
            OnUnknownOutcome.IDEMPOTENT,
            Duration.ZERO,
            List.of(),
            Json.object(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return question.earlier().isEmpty() || question.granted().contains(RULE)
        ? new Verdict.Allowed("job", tool, List.of())
        : new Verdict.Held(RULE, tool, List.of(ask(question, tool)), List.of());
  }

  private static Optional<Opinion.Ask> asking(Question question, ToolDefinition tool) {
    return question.earlier().isEmpty()
            || !applying(question.after(List.of())).containsAll(applying(question))
        ? Optional.empty()
        : Optional.of(ask(question, tool));
  }

  private static Opinion.Ask ask(Question question, ToolDefinition tool) {
    String why =
        "before this restart the job called %s with %s; call it with %s too?"
            .formatted(
                tool.name(), brief(question.earlier().getFirst()), brief(question.arguments()));
    List<String> who =
        tool.approvers().isEmpty()
            ? question.rules().taint().terms(tool, Origin.DIRECT, "").approvers()
            : tool.approvers();
    return new Opinion.Ask(
        RULE, who, why, Optional.of(Json.object().set("earlier", Json.tree(question.earlier()))));
  }

  private static List<String> applying(Question question) {
    return Judge.findings(question).stream()
        .filter(it -> it.applies() && it.enforced())
        .map(it -> it.named())
        .toList();
  }

  private static String brief(JsonNode arguments) {
    String text = arguments.toString();
    return text.codePointCount(0, text.length()) > LONGEST
        ? text.substring(0, text.offsetByCodePoints(0, LONGEST)) + "…"
        : text;
  }
}
