package io.signalbox.agents.model.provider;

import io.signalbox.formats.AttachmentMedia;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.protocol.agent.AgentModelOptions;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.tool.ToolDefinition;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the prompt for one of the gateway's own agents in one API. This class is pure.
 *
 * @param schemaAllowsTools whether the model can call tools while its output schema is enforced
 */
record AgentPrompts(
    ModelRequest request,
    ToolNameMapping names,
    ModelApi api,
    boolean schemaAllowsTools,
    AgentPromptFeatures features) {
  private static final int MAX_NAME_LENGTH = 40;

  Prompt build() {
    boolean cachesOnRequest = api == ModelApi.ANTHROPIC || api == ModelApi.BEDROCK;
    Optional<GenerationOptions.OutputFormat> format = format();
    AgentModelOptions options =
        request.agent().abilities().modelOptions().orElse(AgentModelOptions.NONE);
    Optional<CacheMarker> cache =
        Optional.of(CacheMarker.STANDARD)
            .filter(_ -> cachesOnRequest && options.promptCaching().orElse(true));
    Set<Attachment> files = features.sentFiles(request);
    return new Prompt(
        // The system prompt has its own marker, because all sessions of the agent share it.
        List.of(new ContentBlock.Text(request.system(), cache)),
        request.messages().stream().map(it -> turn(it, files)).toList(),
        tools(
            request.toolUse() == ModelRequest.ToolUse.FORBIDDEN
                || (format.isPresent() && !schemaAllowsTools),
            format.isPresent()),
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
            format,
            cache,
            Map.of()));
  }

  private Optional<GenerationOptions.OutputFormat> format() {
    boolean needsTools =
        request.toolUse() == ModelRequest.ToolUse.ALLOWED && !request.tools().isEmpty();
    return request
        .agent()
        .outputSchema()
        .filter(_ -> features.schema() && (schemaAllowsTools || !needsTools))
        .flatMap(it -> AgentOutputFormat.of(it, api));
  }

  /**
   * Some compatible servers ignore the tool choice, so forbidden tools are not sent to them. Claude
   * needs the tools of earlier calls in any API. Gemini 2 refuses a schema beside any tool.
   */
  private Prompt.Tools tools(boolean forbidden, boolean hasSchema) {
    boolean omits =
        api == ModelApi.GEMINI
            ? hasSchema && !schemaAllowsTools
            : forbidden && api == ModelApi.CHAT && !request.model().contains("claude");
    List<PromptTool> offered =
        omits ? List.of() : request.tools().stream().map(this::tool).toList();
    return new Prompt.Tools(
        offered,
        forbidden && !offered.isEmpty()
            ? Optional.of(new Prompt.ToolChoice.None())
            : Optional.empty(),
        Optional.empty());
  }

  private PromptTool tool(ToolDefinition tool) {
    return new PromptTool.Function(
        names.wireName(tool.name()),
        tool.description(),
        ProviderToolSchema.of(tool.parameters()),
        false,
        Optional.empty());
  }

  private Prompt.Turn turn(PromptMessage message, Set<Attachment> files) {
    return switch (message) {
      case PromptMessage.User it ->
          new Prompt.Turn(Prompt.Role.USER, content(it.text(), it.attachments(), files));
      case PromptMessage.Agent it ->
          new Prompt.Turn(
              Prompt.Role.ASSISTANT,
              AgentAttachments.restore(
                  features.reasoning() ? it : new PromptMessage.Agent(it.text(), it.calls()),
                  names));
      case PromptMessage.Tool it -> new Prompt.Turn(Prompt.Role.USER, result(it, files));
    };
  }

  /** Bedrock gets results as quoted text if no tool may be called, so a notice must follow them. */
  private List<ContentBlock> result(PromptMessage.Tool message, Set<Attachment> files) {
    boolean follows = api == ModelApi.BEDROCK && !message.notice().isEmpty();
    var result =
        new ContentBlock.ToolResult(
            message.callId(),
            content(
                follows ? message.text() : message.textWithNotice(), message.attachments(), files),
            message.failed(),
            Optional.empty());
    return follows ? List.of(result, new ContentBlock.Text(message.notice())) : List.of(result);
  }

  /** The notice is outside the delimiters of untrusted text, so a name must not form a sentence. */
  private static String safeName(Attachment file) {
    String name = file.name().orElse(file.mediaType()).replaceAll("[^\\p{L}\\p{N}./-]", "_");
    return name.codePoints()
        .limit(MAX_NAME_LENGTH)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private static List<ContentBlock> content(
      String text, List<Attachment> attachments, Set<Attachment> files) {
    List<ContentBlock> media =
        attachments.stream()
            .filter(files::contains)
            .<ContentBlock>map(AttachmentMedia::toMedia)
            .toList();
    List<Attachment> refused = attachments.stream().filter(it -> !files.contains(it)).toList();
    String notice =
        refused.isEmpty()
            ? ""
            : "\n[These files are left out, because the model does not accept them: %s]"
                .formatted(
                    refused.stream().map(AgentPrompts::safeName).collect(Collectors.joining(", ")));
    return Stream.concat(Stream.of(new ContentBlock.Text(text + notice)), media.stream()).toList();
  }
}
