package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.formats.AttachmentMedia;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.formats.chat.ChatProviderCodec;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentModelOptions;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.EncodedTextCache;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes an agent's prompt in a provider's API, and leaves out the optional features that the
 * provider refuses. An instance serves one attempt on one thread.
 */
final class AgentRequester implements ProviderRequester {
  private final ProviderEndpoint provider;
  private final ModelRequest request;
  private final ToolNameMapping names;
  private final RefusedFileCache refusedFiles;
  private final Deployment deployment;
  private final RefusalCache.Refusals refusals;
  private TranslationLosses losses = new TranslationLosses();
  private AgentPromptFeatures features;
  private long requestBytes;

  AgentRequester(
      ProviderEndpoint provider,
      ModelRequest request,
      RefusedFileCache refusedFiles,
      RefusalCache refusalCache) {
    this.deployment = request.findDeployment();
    this.refusals =
        refusalCache.find(
            request.tenant(), deployment, provider, Optional.empty(), !request.tools().isEmpty());
    this.refusedFiles = refusedFiles;
    this.features = AgentPromptFeatures.without(refusedFiles.find(request));
    this.provider = provider;
    this.request = request;
    this.names = ToolNameMapping.of(request.tools().stream().map(ToolDefinition::name).toList());
  }

  ProviderResult<ModelAnswer> execute() {
    ModelApi api = provider.config().apiForAgents(request.model());
    boolean streams =
        request.live().isPresent()
            || ProviderInvocation.needsStream(
                api, Optional.of(request.agent().limits().maxOutputTokens()));
    Set<Attachment> known = features.refused();
    while (true) {
      ProviderConnection connection = new ProviderConnection(provider, request.timeouts());
      try {
        ReceivedResponse response =
            new ProviderInvocation(connection, this, refusals)
                .execute(ProviderOperation.generate(api, request.model(), streams));
        if (!features.leftOut(request).equals(known)) {
          refusedFiles.put(request, features.leftOut(request));
        }
        var answer = new AgentAnswerReader(provider, request, names, losses).read(response);
        var tokens = UsageEstimator.ofReply(response.reply(), this::inputTokens);
        var consumption = provider.price(request.model(), tokens);
        return AgentResults.of(answer, response.reply(), consumption, connection.contact());
      } catch (ProviderCallException e) {
        ProviderResult.Failed<ModelAnswer> result =
            provider.toResult(request.model(), withAssumedUsage(e), connection.contact());
        // A failure with usage is never retried, but a response that broke off is worth a retry.
        ModelAnswer.Failed failure = e.isBrokenOff() ? e.failure() : result.failure();
        if (AgentAnswerReader.MALFORMED_CALL.matcher(e.errorText()).find()) {
          return result.failedWith(failure.asMalformedCall());
        }
        if (ContextOverflow.matches(e)) {
          return result.failedWith(
              AgentAnswerReader.overflow(failure.status(), failure.detail(), failure.drew()));
        }
        Optional<AgentPromptFeatures> fewer = features.after(e, request);
        if (fewer.isEmpty()) {
          return result.failedWith(ContextOverflow.withHint(failure, e, inputTokens()));
        }
        features = fewer.get();
      }
    }
  }

  /** A session repeats a call whose response was unreadable, so each such attempt is charged. */
  private ProviderCallException withAssumedUsage(ProviderCallException e) {
    return e.isBrokenOff() && e.failure().status() == 502 && e.tokens().isEmpty()
        ? new ProviderCallException(e.failure(), TokenUsage.NONE.assumingInput(inputTokens(), 0))
        : e;
  }

  @Override
  public RawJson body(ProviderOperation operation) {
    losses = new TranslationLosses();
    if (!features.leftOut(request).isEmpty()) {
      losses.report(Attachment.FIELD);
    }
    boolean schemaAllowsTools =
        AgentOutputFormat.allowsTools(provider, operation.api(), request.model());
    boolean joins =
        operation.api() == ModelApi.OLLAMA
            || ((operation.api() == ModelApi.CHAT || operation.api() == ModelApi.RESPONSES)
                && !isOfOpenAi(provider, request.model()));
    var prompts =
        new AgentPrompts(request, names, operation.api(), schemaAllowsTools, joins, features);
    Prompt prompt = deployment.parameters().addTo(prompts.build());
    RawJson body =
        RawJson.of(provider.translate(prompt, operation, losses), EncodedTextCache.SHARED);
    requestBytes =
        request.attachments().findAny().isEmpty()
            ? body.bytes().length
            : PromptProfile.of(body).bytes();
    return deployment.parameters().addProviderFields(body);
  }

  private static boolean isOfOpenAi(ProviderEndpoint provider, String model) {
    return provider.codec(ModelApi.CHAT, model) instanceof ChatProviderCodec chat
        && (chat.dialect() == ChatDialect.OPENAI || chat.dialect() == ChatDialect.AZURE);
  }

  @Override
  public TranslationLosses losses() {
    return losses;
  }

  @Override
  public Optional<ObjectNode> adjust(ModelApi api, ObjectNode rejected, String errorText) {
    return ProviderRequester.adjustTranslation(api, rejected, errorText, losses);
  }

  @Override
  public StreamRelay relay(ModelApi api) {
    return request
        .live()
        .<StreamRelay>map(it -> new AgentOutputRelay(it, request.separatesReasoning()))
        .orElse(StreamRelay.NONE);
  }

  @Override
  public Optional<Integer> maxOutputTokens() {
    return Optional.of(request.agent().limits().maxOutputTokens());
  }

  @Override
  public long inputTokens() {
    return PromptProfile.tokens(requestBytes);
  }

  /**
   * Passes one streamed response on to an agent's listeners, with a leading {@link ThinkBlock} as
   * reasoning. It holds back only characters that may be the beginning of a tag.
   */
  static final class AgentOutputRelay implements StreamRelay {
    private enum Phase {
      BEFORE_BLOCK,
      IN_BLOCK,
      TEXT
    }

    private final StreamedOutput output;
    private Phase phase;
    private String held = "";
    private boolean skipsSpace;

    AgentOutputRelay(StreamedOutput output, boolean separatesReasoning) {
      this.output = output;
      this.phase = separatesReasoning ? Phase.BEFORE_BLOCK : Phase.TEXT;
    }

    @Override
    public void onText(String delta) {
      String text = skipsSpace ? delta.stripLeading() : held + delta;
      skipsSpace &= text.isEmpty();
      held = "";
      switch (phase) {
        case BEFORE_BLOCK -> findOpeningTag(text);
        case IN_BLOCK -> findClosingTag(text);
        case TEXT -> output.add(text, "");
      }
    }

    private void findOpeningTag(String text) {
      String start = text.stripLeading();
      if (start.startsWith(ThinkBlock.OPEN)) {
        begin(Phase.IN_BLOCK, start.substring(ThinkBlock.OPEN.length()));
      } else if (ThinkBlock.OPEN.startsWith(start) && text.length() < 100) {
        held = text;
      } else {
        phase = Phase.TEXT;
        output.add(text, "");
      }
    }

    private void findClosingTag(String text) {
      int end = text.indexOf(ThinkBlock.CLOSE);
      if (end >= 0) {
        output.add("", text.substring(0, end));
        begin(Phase.TEXT, text.substring(end + ThinkBlock.CLOSE.length()));
        return;
      }
      int tag = text.lastIndexOf('<');
      held =
          tag >= 0 && ThinkBlock.CLOSE.startsWith(text.substring(tag)) ? text.substring(tag) : "";
      output.add("", text.substring(0, text.length() - held.length()));
    }

    private void begin(Phase next, String rest) {
      phase = next;
      skipsSpace = true;
      onText(rest);
    }

    @Override
    public void onReasoning(String delta) {
      output.add("", delta);
    }
  }

  /** Reads a provider's response as the answer that an agent's session journals. */
  private record AgentAnswerReader(
      ProviderEndpoint provider,
      ModelRequest request,
      ToolNameMapping names,
      TranslationLosses losses) {
    /** What an API cannot carry of a session's history, which an agent's author cannot change. */
    private static final Set<String> EXPECTED_LOSSES =
        Set.of(
            "cache_control",
            "filename",
            "input.reasoning",
            "is_error",
            "reasoning",
            "reasoning.signature",
            "tool_choice.none");

    /** How Gemini, Bedrock and Groq report a tool call that they could not parse. */
    static final Pattern MALFORMED_CALL =
        Pattern.compile(
            "(?i)malformed_(function_call|tool_use)|unexpected_tool_call|tool_use_failed"
                + "|invalid sequence as part of ToolUse");

    /** An overflow may arrive with a status that invites a retry, but repeating it cannot help. */
    static ModelAnswer.Failed overflow(int status, String detail, Optional<Usage> billed) {
      int reported = status >= 500 || status == 429 ? 400 : status;
      return new ModelAnswer.Failed(reported, detail, Optional.empty(), Optional.empty(), billed)
          .withCode(ErrorCode.CONTEXT_LENGTH_EXCEEDED);
    }

    /** A truncated or empty reply is a failure, but its usage is still charged. */
    ModelAnswer read(ReceivedResponse response) {
      ModelReply reply = response.reply();
      ProviderResult.Consumption consumed = provider.price(request.model(), reply.usage());
      Usage usage = consumed.toUsage();
      ObjectNode metadata = metadata(reply, consumed);
      var refusals = reply.blocksOf(ContentBlock.Refusal.class).map(ContentBlock.Refusal::text);
      String refusal = refusals.collect(Collectors.joining());
      if (!refusal.isBlank() || reply.finish().reason() == ModelReply.FinishReason.REFUSAL) {
        return new ModelAnswer.Text(
            refusal.isBlank() ? reply.text() : refusal, metadata.put("declined", true), usage);
      }
      Optional<ModelAnswer.Failed> incomplete = incomplete(reply.finish(), usage);
      if (incomplete.isPresent()) {
        return MALFORMED_CALL.matcher(reply.finish().providerReason()).find()
            ? incomplete.get().asMalformedCall()
            : incomplete.get();
      }
      List<ModelAnswer.Call> calls = reply.toolCalls().stream().map(this::toCall).toList();
      // A block that is the whole reply stays its text, because a reply must not be empty.
      Optional<ThinkBlock> block =
          ThinkBlock.find(reply.text())
              .filter(
                  it -> request.separatesReasoning() && !(it.text().isEmpty() && calls.isEmpty()));
      String text = block.map(ThinkBlock::text).orElse(reply.text());
      var thoughts = block.map(ThinkBlock::reasoning).filter(it -> !it.isEmpty());
      thoughts.ifPresent(it -> metadata.put("thoughts", it));
      if (!calls.isEmpty()) {
        block.ifPresent(_ -> metadata.put(ThinkBlock.MARKER, true));
        return new ModelAnswer.ToolCalls(
            text, calls, metadata, usage, AgentAttachments.extract(response));
      }
      var media = reply.blocksOf(ContentBlock.Media.class);
      List<Attachment> files = media.flatMap(it -> AttachmentMedia.of(it).stream()).toList();
      if (reply.text().isBlank() && files.isEmpty()) {
        return new ModelAnswer.Failed(
                502, provider.name() + " responded with neither text nor tool calls", usage)
            .asEmptyReply();
      }
      // A final reply is sent back to the model only if it must be repaired to match the schema.
      var attached =
          request.agent().outputSchema().flatMap(_ -> AgentAttachments.extract(response));
      var produced = Optional.<JsonNode>of(Attachment.toJson(files)).filter(it -> !it.isEmpty());
      return new ModelAnswer.Text(text, metadata, usage, attached, produced);
    }

    private ModelAnswer.Call toCall(ContentBlock.ToolCall call) {
      JsonNode arguments = ChatFormat.arguments(TextNode.valueOf(call.arguments()));
      return new ModelAnswer.Call("", names.toolName(call.name()), arguments);
    }

    private Optional<ModelAnswer.Failed> incomplete(ModelReply.Finish finish, Usage usage) {
      String name = provider.name();
      if (finish.providerReason().equals("model_context_window_exceeded")) {
        var detail = name + " ran out of context before the end of its answer.";
        return Optional.of(overflow(422, detail, Optional.of(usage)));
      }
      String problem =
          switch (finish.reason()) {
            case STOP, TOOL_CALLS, REFUSAL -> "";
            case LENGTH, PAUSED ->
                " was cut off before the end of its answer. It may write %d tokens (limits.maxOutputTokens of the agent)."
                    .formatted(request.agent().limits().maxOutputTokens());
            case CONTENT_FILTER -> " withheld the answer because of its content filter.";
            case ERROR ->
                " did not finish its answer. Its finish reason was \"%s\"."
                    .formatted(ProviderError.extractMessage(finish.providerReason()));
          };
      int status = finish.reason() == ModelReply.FinishReason.ERROR ? 502 : 422;
      return problem.isEmpty()
          ? Optional.empty()
          : Optional.of(new ModelAnswer.Failed(status, name + problem, usage));
    }

    private ObjectNode metadata(ModelReply reply, ProviderResult.Consumption consumed) {
      ObjectNode metadata =
          Json.object()
              .put("provider", provider.name())
              .put("scripted", false)
              .put("model", reply.model().isEmpty() ? request.model() : reply.model());
      var reasoning = request.live().map(StreamedOutput::reasoning);
      reasoning.filter(it -> !it.isEmpty()).ifPresent(it -> metadata.put("thoughts", it));
      ModelReply.FinishReason reason = reply.finish().reason();
      // Stored answers and their readers know the reason for tool calls by this name.
      metadata.put(
          "finishReason",
          reason == ModelReply.FinishReason.TOOL_CALLS ? "TOOL_EXECUTION" : reason.name());
      if (!reply.id().isEmpty()) {
        metadata.put("responseId", reply.id());
      }
      metadata.set("tokens", Json.tree(consumed.tokens()));
      consumed.annotate(metadata);
      List<String> dropped =
          losses.names().stream()
              .filter(it -> !EXPECTED_LOSSES.contains(it) && !it.startsWith("response_format"))
              .toList();
      return dropped.isEmpty() ? metadata : metadata.put("dropped", String.join(", ", dropped));
    }
  }

  /**
   * Builds the prompt for one of the gateway's own agents in one API. This class is pure.
   *
   * @param schemaAllowsTools whether the model can call tools while its output schema is enforced
   * @param joinsUserMessages whether the server's chat template may refuse two of them in a row
   */
  record AgentPrompts(
      ModelRequest request,
      ToolNameMapping names,
      ModelApi api,
      boolean schemaAllowsTools,
      boolean joinsUserMessages,
      AgentPromptFeatures features) {
    private static final int MAX_NAME_LENGTH = 40;

    Prompt build() {
      boolean cachesOnRequest = api == ModelApi.ANTHROPIC || api == ModelApi.BEDROCK;
      AgentModelOptions options =
          request.agent().abilities().modelOptions().orElse(AgentModelOptions.NONE);
      Optional<CacheMarker> cache =
          Optional.of(CacheMarker.STANDARD)
              .filter(_ -> cachesOnRequest && options.promptCaching().orElse(true));
      Optional<GenerationOptions.OutputFormat> format =
          format().filter(_ -> cache.isEmpty() || !isFirstTryOfChoice());
      var thinking =
          new GenerationOptions.Thinking(
              options.reasoningEffort(), options.reasoningTokens(), request.live().isPresent());
      boolean forbidsTools =
          request.toolUse() == ModelRequest.ToolUse.FORBIDDEN
              || (format.isPresent() && !schemaAllowsTools);
      var temperature = options.temperature().map(BigDecimal::doubleValue);
      var topP = options.topP().map(BigDecimal::doubleValue);
      var sampling = new GenerationOptions.Sampling(temperature, topP, Optional.empty(), List.of());
      var maxTokens = Optional.of(request.agent().limits().maxOutputTokens());
      var effort = Optional.of(thinking).filter(it -> it.asEffort().isPresent());
      var generation = new GenerationOptions(maxTokens, sampling, effort, format, cache, Map.of());
      return new Prompt(
          // The system prompt has its own marker, because all sessions of the agent share it.
          List.of(new ContentBlock.Text(request.system(), cache)),
          turns(cache),
          tools(forbidsTools, format.isPresent()),
          generation);
    }

    /**
     * Claude's cache is lost when the enforced schema changes, as a manager's does. A crew reads a
     * choice leniently, so its schema is not enforced in a first try that can be repaired.
     */
    private boolean isFirstTryOfChoice() {
      return !request.cachePoints().isEmpty()
          && request.model().contains("claude")
          && request.toolUse() == ModelRequest.ToolUse.ALLOWED
          && request.agent().limits().repairs().orElse(1) > 0
          && request.agent().outputSchema().stream()
              .anyMatch(it -> it.path("title").asText().equals(ModelRequest.CHOICE_TITLE));
    }

    private List<Prompt.Turn> turns(Optional<CacheMarker> cache) {
      Set<Attachment> files = features.sentFiles(request);
      List<Prompt.Turn> turns = new ArrayList<>();
      List<PromptMessage> messages = joinsUserMessages ? joined() : request.messages();
      for (PromptMessage message : messages) {
        Prompt.Turn turn = turn(message, files);
        boolean isMarked = cache.isPresent() && request.cachePoints().contains(turns.size());
        turns.add(isMarked ? mark(turn, cache) : turn);
      }
      return turns;
    }

    /** A message of a conversation ends with its text or with a file. */
    private static Prompt.Turn mark(Prompt.Turn turn, Optional<CacheMarker> cache) {
      List<ContentBlock> blocks = new ArrayList<>(turn.blocks());
      ContentBlock last = blocks.removeLast();
      blocks.add(
          last instanceof ContentBlock.Media it
              ? new ContentBlock.Media(
                  it.mediaType(), it.source(), it.filename(), it.detail(), cache)
              : new ContentBlock.Text(((ContentBlock.Text) last).text(), cache));
      return new Prompt.Turn(turn.role(), blocks);
    }

    private List<PromptMessage> joined() {
      List<PromptMessage> joined = new ArrayList<>();
      for (PromptMessage message : request.messages()) {
        if (message instanceof PromptMessage.User next
            && !joined.isEmpty()
            && joined.getLast() instanceof PromptMessage.User last) {
          var files = Stream.concat(last.attachments().stream(), next.attachments().stream());
          joined.set(
              joined.size() - 1,
              new PromptMessage.User(last.text() + "\n\n" + next.text(), files.toList()));
        } else {
          joined.add(message);
        }
      }
      return joined;
    }

    private Optional<GenerationOptions.OutputFormat> format() {
      boolean needsTools =
          request.toolUse() == ModelRequest.ToolUse.ALLOWED && !request.tools().isEmpty();
      var schema = request.agent().outputSchema();
      return schema
          .filter(_ -> features.schema() && (schemaAllowsTools || !needsTools))
          .flatMap(it -> AgentOutputFormat.of(it, api));
    }

    /**
     * Some compatible servers ignore the tool choice, so forbidden tools are not sent to them.
     * Claude needs the tools of earlier calls in any API. Gemini 2 refuses a schema beside any
     * tool.
     */
    private Prompt.Tools tools(boolean forbidden, boolean hasSchema) {
      boolean omits =
          api == ModelApi.GEMINI
              ? hasSchema && !schemaAllowsTools
              : forbidden && api == ModelApi.CHAT && !request.model().contains("claude");
      List<PromptTool> offered =
          omits ? List.of() : request.tools().stream().map(this::tool).toList();
      boolean forbidsAll = forbidden && !offered.isEmpty();
      return new Prompt.Tools(
          offered,
          forbidsAll ? Optional.of(new Prompt.ToolChoice.None()) : Optional.empty(),
          Optional.empty());
    }

    private PromptTool tool(ToolDefinition tool) {
      var schema = ProviderToolSchema.of(tool.parameters());
      return new PromptTool.Function(
          names.wireName(tool.name()), tool.description(), schema, false, Optional.empty());
    }

    private Prompt.Turn turn(PromptMessage message, Set<Attachment> files) {
      return switch (message) {
        case PromptMessage.User it ->
            new Prompt.Turn(Prompt.Role.USER, content(it.text(), it.attachments(), files));
        case PromptMessage.Agent it ->
            new Prompt.Turn(Prompt.Role.ASSISTANT, AgentAttachments.restore(it, names));
        case PromptMessage.Tool it -> new Prompt.Turn(Prompt.Role.USER, result(it, files));
      };
    }

    /**
     * Bedrock gets results as quoted text if no tool may be called, so a notice must follow them.
     */
    private List<ContentBlock> result(PromptMessage.Tool message, Set<Attachment> files) {
      boolean follows = api == ModelApi.BEDROCK && !message.notice().isEmpty();
      String text = follows ? message.text() : message.textWithNotice();
      var blocks = content(text, message.attachments(), files);
      var result =
          new ContentBlock.ToolResult(message.callId(), blocks, message.failed(), Optional.empty());
      return follows ? List.of(result, new ContentBlock.Text(message.notice())) : List.of(result);
    }

    /**
     * The notice is outside the delimiters of untrusted text, so a name must not form a sentence.
     */
    private static String safeName(Attachment file) {
      String name = file.name().orElse(file.mediaType()).replaceAll("[^\\p{L}\\p{N}./-]", "_");
      return name.codePoints()
          .limit(MAX_NAME_LENGTH)
          .mapToObj(Character::toString)
          .collect(Collectors.joining());
    }

    private static List<ContentBlock> content(
        String text, List<Attachment> attachments, Set<Attachment> files) {
      List<ContentBlock> blocks = new ArrayList<>();
      String opening = "\n[These files are left out, because the model does not accept them: ";
      StringJoiner notice = new StringJoiner(", ", opening, "]").setEmptyValue("");
      for (Attachment file : attachments) {
        if (files.contains(file)) {
          blocks.add(AttachmentMedia.toMedia(file));
        } else {
          notice.add(safeName(file));
        }
      }
      blocks.addFirst(new ContentBlock.Text(text.concat(notice.toString())));
      return blocks;
    }
  }

  /**
   * Decides whether a provider can enforce an agent's output schema. The session validates every
   * reply, so a schema that is not enforced only makes a repair more likely. All methods are pure.
   */
  private static final class AgentOutputFormat {
    private static final Pattern EARLY_GEMINI = Pattern.compile("gemini-[12]\\b|gemma");
    private static final int MAX_STRICT_DEPTH = 10;

    /** The keywords that OpenAI's strict mode accepts for every model. */
    private static final Set<String> STRICT_KEYWORDS =
        Set.of(
            "type",
            "title",
            "description",
            "enum",
            "properties",
            "required",
            "additionalProperties",
            "items",
            "anyOf");

    /** Returns the format for the schema, unless the API refuses such a schema. */
    static Optional<GenerationOptions.OutputFormat> of(JsonNode schema, ModelApi api) {
      boolean isOpenAi = api == ModelApi.CHAT || api == ModelApi.RESPONSES;
      return isOpenAi && !schema.path("type").asText().equals("object")
          ? Optional.empty()
          : Optional.of(
              new GenerationOptions.OutputFormat(
                  "reply", Optional.of(schema), isOpenAi && isStrict(schema, 0)));
    }

    /**
     * Returns whether the model can still call tools while a schema is enforced. Other servers
     * reject the combination, or constrain every token so that no call is possible.
     */
    static boolean allowsTools(ProviderEndpoint provider, ModelApi api, String model) {
      return switch (api) {
        case ANTHROPIC, BEDROCK -> true;
        case GEMINI -> !EARLY_GEMINI.matcher(model).find();
        case CHAT, RESPONSES -> isOfOpenAi(provider, model);
        default -> false;
      };
    }

    /** Strict mode requires closed objects whose properties are all required. */
    private static boolean isStrict(JsonNode schema, int depth) {
      if (depth > MAX_STRICT_DEPTH
          || !(schema.has("type") || (depth > 0 && schema.has("anyOf")))
          || (depth == 0 && schema.has("anyOf"))
          || !schema.propertyStream().allMatch(it -> STRICT_KEYWORDS.contains(it.getKey()))) {
        return false;
      }
      String types = schema.path("type").toString();
      Set<String> required =
          schema.path("required").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
      JsonNode properties = schema.path("properties");
      boolean isClosed =
          schema.path("additionalProperties").equals(BooleanNode.FALSE)
              && properties.isObject()
              && required.size() == properties.size()
              && required.stream().allMatch(properties::has);
      return (isClosed || !types.contains("object"))
          && (!types.contains("array") || isStrict(schema.path("items"), depth + 1))
          && Stream.concat(properties.valueStream(), schema.path("anyOf").valueStream())
              .allMatch(it -> isStrict(it, depth + 1));
    }
  }
}
