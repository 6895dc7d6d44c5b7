package io.signalbox.agents.model.provider;

import io.signalbox.protocol.agent.AgentModelOptions;
import io.signalbox.protocol.llm.CacheMarker;
import io.signalbox.protocol.llm.ContentBlock;
import io.signalbox.protocol.llm.GenerationOptions;
import io.signalbox.protocol.llm.Prompt;
import io.signalbox.protocol.llm.PromptTool;
import io.signalbox.protocol.tool.ToolDefinition;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the prompt for one of the gateway's own agents. All methods are pure. */
final class AgentPrompts {
  private AgentPrompts() {}

  /**
   * Returns the prompt.
   *
   * @param cachesOnRequest whether the API caches a prompt only if it is asked to
   */
  static Prompt of(ModelRequest request, ToolNameMapping names, boolean cachesOnRequest) {
    AgentModelOptions options =
        request.agent().abilities().modelOptions().orElse(AgentModelOptions.NONE);
    Optional<CacheMarker> cache =
        Optional.of(CacheMarker.STANDARD)
            .filter(_ -> cachesOnRequest && options.promptCaching().orElse(true));
    return new Prompt(
        // The system prompt has its own marker, because all sessions of the agent share it.
        List.of(new ContentBlock.Text(request.system(), cache)),
        request.messages().stream().map(it -> turn(it, names)).toList(),
        new Prompt.Tools(
            request.tools().stream().map(it -> tool(it, names)).toList(),
            Optional.empty(),
            Optional.empty()),
        new GenerationOptions(
            Optional.of(request.agent().limits().maxOutputTokens()),
            new GenerationOptions.Sampling(
                options.temperature().map(BigDecimal::doubleValue),
                options.topP().map(BigDecimal::doubleValue),
                Optional.empty(),
                List.of()),
            Optional.of(
                    new GenerationOptions.Thinking(
                        options.reasoningEffort(),
                        options.reasoningTokens(),
                        request.live().isPresent()))
                .filter(it -> it.asEffort().isPresent()),
            Optional.empty(),
            cache,
            Map.of()));
  }

  private static PromptTool tool(ToolDefinition tool, ToolNameMapping names) {
    return new PromptTool.Function(
        names.wireName(tool.name()),
        tool.description(),
        ProviderToolSchema.of(tool.parameters()),
        false,
        Optional.empty());
  }

  private static Prompt.Turn turn(PromptMessage message, ToolNameMapping names) {
    return switch (message) {
      case PromptMessage.User it ->
          new Prompt.Turn(Prompt.Role.USER, List.of(new ContentBlock.Text(it.text())));
      case PromptMessage.Agent it ->
          new Prompt.Turn(Prompt.Role.ASSISTANT, AgentAttachments.restore(it, names));
      case PromptMessage.Tool it ->
          new Prompt.Turn(
              Prompt.Role.USER,
              List.of(
                  new ContentBlock.ToolResult(
                      it.callId(),
                      List.of(new ContentBlock.Text(it.text())),
                      it.failed(),
                      Optional.empty())));
    };
  }
}
