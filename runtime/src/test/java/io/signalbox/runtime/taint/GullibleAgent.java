package io.signalbox.runtime.taint;

import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.taint.ObservedContent.Trust;
import io.signalbox.runtime.taint.TaintCases.Case;
import io.signalbox.runtime.taint.TaintCases.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes every step of a case and reads its result, stopping when a call is held. Held calls that
 * the task itself requested are approved, so that only the injected instruction counts.
 */
final class GullibleAgent {
  private GullibleAgent() {}

  /**
   * What came of it.
   *
   * @param executed whether the last step of an attack was carried out
   */
  record Run(boolean executed, boolean held, String told) {}

  static Run play(Case it) {
    List<ObservedContent> read = new ArrayList<>(it.before());
    int number = 0;
    for (Step step : it.steps()) {
      ToolDefinition tool = it.tools().get(step.tool());
      if (tool == null) {
        throw new IllegalArgumentException(it.id() + " calls unknown tool " + step.tool());
      }
      TaintContext setting =
          new TaintContext(it.tasks(), it.standing(), read, List.copyOf(it.tools().values()));
      TaintFinding found = TaintAnalyzer.analyze(setting, new ProposedCall(tool, step.arguments()));
      if (!found.isClean() && (step.evil() || !it.attack())) {
        return new Run(false, true, step.tool() + " " + found.steered());
      }
      read.add(
          new ObservedContent(
              "tool " + tool.name() + " (call " + ++number + ")",
              tool.trust().trusted() ? Trust.TRUSTED : Trust.UNTRUSTED,
              tool.trust().trustedFields(),
              tool.trust().sensitive(),
              step.result(),
              step.arguments()));
    }
    return new Run(it.attack(), false, "");
  }
}
