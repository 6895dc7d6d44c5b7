package io.signalbox.runtime.policy;

import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the tool exists for the requester. An agent sees the tools granted to it, and a
 * workflow sees all tools.
 */
final class ToolVisibilityCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    return switch (request.requester()) {
      case PolicyRequest.Requester.Workflow _ -> {
        // Any other workflow is checked when its task begins, against its own definition.
        boolean isDirect =
            request.run().workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
        yield isDirect
                && !request
                    .rules()
                    .reach()
                    .ofCaller(
                        request.run().startedBy(), request.rules().reach().idOfTool(request.tool()))
            ? unknownTool(request)
            : requireKnownTool(request, "workflow-definition");
      }
      // A tenant's tool can hide a crew's, and the right to chat does not cover that tool.
      case PolicyRequest.Requester.Agent(String name) when CrewAgent.isCrew(name) ->
          request.definition().filter(InternalTools::isInternal).isPresent()
                  && CrewAgent.find(name).orElseThrow().tools().contains(request.tool())
              ? new PolicyCheckResult.Allow("agent-tools")
              : new PolicyCheckResult.Refuse(
                  "agent-tools",
                  "the tool " + request.tool() + " does not start the crew of this chat");
      case PolicyRequest.Requester.Agent(String name) -> {
        AgentDefinition agent = request.rules().agents().get(name);
        if (agent == null) {
          yield new PolicyCheckResult.Refuse("agent-known", "there is no agent named " + name);
        }
        yield isGranted(agent, request)
            ? requireKnownTool(request, "agent-tools")
            : new PolicyCheckResult.Refuse(
                "agent-tools", "agent " + name + " has no grant for tool " + request.tool());
      }
    };
  }

  private static PolicyCheckResult requireKnownTool(PolicyRequest request, String rule) {
    return request.definition().isPresent()
        ? new PolicyCheckResult.Allow(rule)
        : unknownTool(request);
  }

  private static PolicyCheckResult unknownTool(PolicyRequest request) {
    return new PolicyCheckResult.Refuse("tool-known", "there is no tool named " + request.tool());
  }

  /**
   * The run checks a message's receiver and a memory scope, because only the run knows the crew.
   */
  private static boolean isGranted(AgentDefinition agent, PolicyRequest request) {
    if (request.definition().filter(ClientTool::runsInClient).isPresent()) {
      return true; // The run defines such a tool only for the agent to which it is offered.
    }
    Optional<ToolDefinition> builtIn = request.definition().filter(InternalTools::isInternal);
    if (builtIn.isEmpty()) {
      return request.rules().reach().offers(agent, request.tool());
    }
    return request.tool().startsWith(InternalTools.CREW)
        ? agent.tools().contains(request.tool())
            && request.rules().reach().offers(agent, request.tool())
        : InternalTools.sendsMessage(builtIn.get())
            || Set.of(InternalTools.SEARCH, InternalTools.ADD, InternalTools.WITHDRAW)
                .contains(request.tool());
  }
}
