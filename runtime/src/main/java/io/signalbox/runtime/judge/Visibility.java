package io.signalbox.runtime.judge;

import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the tool exists for the requester. An agent sees the tools granted to it, and a
 * workflow sees all tools.
 */
final class Visibility implements Step {
  @Override
  public Opinion judge(Question question) {
    return switch (question.asker()) {
      case Question.Asker.Workflow _ -> known(question, "workflow-definition");
      case Question.Asker.Agent(String name) -> {
        AgentDefinition agent = question.rules().agents().get(name);
        if (agent == null) {
          yield new Opinion.Refuse("agent-known", "there is no agent named " + name);
        }
        yield granted(agent, question)
            ? known(question, "agent-tools")
            : new Opinion.Refuse(
                "agent-tools", "agent " + name + " has no grant for tool " + question.tool());
      }
    };
  }

  private static Opinion known(Question question, String rule) {
    return question.definition().isPresent()
        ? new Opinion.Allow(rule)
        : new Opinion.Refuse("tool-known", "there is no tool named " + question.tool());
  }

  /**
   * The run checks a message's receiver and a memory scope, because only the run knows the crew.
   */
  private static boolean granted(AgentDefinition agent, Question question) {
    Optional<ToolDefinition> own = question.definition().filter(OwnTools::is);
    if (own.isEmpty()) {
      return agent.has(question.tool());
    }
    return question.tool().startsWith(OwnTools.CREW)
        ? agent.tools().contains(question.tool())
        : OwnTools.carries(own.get())
            || Set.of(OwnTools.SEARCH, OwnTools.ADD).contains(question.tool());
  }
}
