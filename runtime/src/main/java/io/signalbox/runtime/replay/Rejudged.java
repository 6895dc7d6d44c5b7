package io.signalbox.runtime.replay;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.judge.Judge;
import io.signalbox.runtime.judge.Question;
import io.signalbox.runtime.judge.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Evaluates one past call under the current rules. The content that an agent had read is no longer
 * known. A call therefore stays held or refused if taint caused that, or any other rule that is
 * neither a policy nor a permission. All methods are pure.
 */
final class Rejudged {
  private static final List<String> STRICTNESS = List.of("allow", "ask", "deny");

  private Rejudged() {}

  /** Returns the difference, if the decision would change. */
  static Optional<ObjectNode> difference(PastCalls.Call call, Rulebook rules) {
    Verdict verdict =
        Judge.judge(
            new Question(
                rules,
                call.agent()
                    .<Question.Asker>map(Question.Asker.Agent::new)
                    .orElseGet(Question.Asker.Workflow::new),
                call.run(),
                call.tool(),
                call.arguments(),
                Set.of(),
                call.at()));
    String would = word(verdict);
    if (would.equals(call.was()) || (stays(call) && weaker(would, call.was()))) {
      return Optional.empty();
    }
    ObjectNode told = Json.object().put("run", call.run().id()).put("task", call.task());
    told.put("at", call.at().toString()).put("tool", call.tool());
    told.put("namespace", call.run().workflow().namespace());
    told.put("workflow", call.run().workflow().name());
    call.agent().ifPresent(it -> told.put("agent", it));
    told.set("arguments", call.arguments());
    ObjectNode was = told.putObject("was").put("decision", call.was());
    was.set("rules", Json.tree(call.rules()));
    ObjectNode then = told.putObject("would").put("decision", would);
    then.set("rules", Json.tree(rules(verdict)));
    if (verdict instanceof Verdict.Refused no) {
      then.put("reason", no.why());
    }
    return Optional.of(told);
  }

  private static boolean stays(PastCalls.Call call) {
    return call.rules().stream()
        .anyMatch(it -> !it.startsWith("policy:") && !it.startsWith("permission:"));
  }

  private static boolean weaker(String would, String was) {
    return STRICTNESS.indexOf(would) < STRICTNESS.indexOf(was);
  }

  private static List<String> rules(Verdict verdict) {
    return verdict instanceof Verdict.Held held
        ? held.asks().stream().map(it -> it.rule()).toList()
        : List.of(verdict.rule());
  }

  private static String word(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Allowed _ -> "allow";
      case Verdict.Held _ -> "ask";
      case Verdict.Refused _ -> "deny";
    };
  }
}
