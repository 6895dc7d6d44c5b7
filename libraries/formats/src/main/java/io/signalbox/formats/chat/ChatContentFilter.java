package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.MediaSource;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Reduces a prompt's turns to what a server takes, and refuses content that it cannot carry. */
record ChatContentFilter(ChatDialect dialect, boolean keepsCacheMarkers, TranslationLosses losses) {
  /** OpenAI refuses longer ids of tool calls. */
  private static final int MAX_ID_LENGTH = 40;

  Prompt apply(Prompt prompt) {
    List<Prompt.Turn> turns = new ArrayList<>();
    for (Prompt.Turn turn : joinReplies(prompt.turns())) {
      List<ContentBlock> blocks = filter(turn.blocks(), turn.role());
      turns.add(
          new Prompt.Turn(
              turn.role(), turn.role() == Prompt.Role.SYSTEM ? joinTexts(blocks, "\n\n") : blocks));
    }
    var joined = joinTexts(filter(prompt.system(), Prompt.Role.SYSTEM), "\n\n").stream();
    List<ContentBlock.Text> system = joined.map(ContentBlock.Text.class::cast).toList();
    return new Prompt(system, turns, prompt.tools(), prompt.options());
  }

  /** The reasoning, text and calls of one reply must be one message, which its results follow. */
  private static List<Prompt.Turn> joinReplies(List<Prompt.Turn> turns) {
    List<Prompt.Turn> joined = new ArrayList<>();
    List<ContentBlock> reply = new ArrayList<>();
    boolean hasText = false;
    boolean hasCall = false;
    for (Prompt.Turn turn : turns) {
      boolean isReply = turn.role() == Prompt.Role.ASSISTANT;
      boolean addsText = isReply && has(turn, ContentBlock.Text.class);
      if (!reply.isEmpty() && (!isReply || (hasText && addsText && !hasCall))) {
        joined.add(new Prompt.Turn(Prompt.Role.ASSISTANT, reply));
        reply.clear();
        hasText = false;
        hasCall = false;
      }
      if (isReply) {
        reply.addAll(turn.blocks());
        hasText |= addsText;
        hasCall |= has(turn, ContentBlock.ToolCall.class);
      } else {
        joined.add(turn);
      }
    }
    if (!reply.isEmpty()) {
      joined.add(new Prompt.Turn(Prompt.Role.ASSISTANT, reply));
    }
    return joined;
  }

  private static boolean has(Prompt.Turn turn, Class<? extends ContentBlock> type) {
    return turn.blocks().stream().anyMatch(type::isInstance);
  }

  /** Many servers take only a string outside user messages. */
  private static List<ContentBlock> joinTexts(List<ContentBlock> blocks, String separator) {
    if (blocks.size() < 2
        || !blocks.stream()
            .allMatch(it -> it instanceof ContentBlock.Text text && text.cache().isEmpty())) {
      return blocks;
    }
    List<String> texts = blocks.stream().map(it -> ((ContentBlock.Text) it).text()).toList();
    return List.of(new ContentBlock.Text(String.join(separator, texts)));
  }

  private List<ContentBlock> filter(List<? extends ContentBlock> blocks, Prompt.Role role) {
    List<ContentBlock> kept = new ArrayList<>();
    blocks.forEach(it -> filter(it, role).map(this::filterCache).ifPresent(kept::add));
    return kept;
  }

  private ContentBlock filterCache(ContentBlock block) {
    if (keepsCacheMarkers || ChatParts.cacheOf(block).isEmpty()) {
      return block;
    }
    losses.report(ChatParts.CACHE_CONTROL);
    return ChatParts.withCache(block, Optional.empty());
  }

  private Optional<ContentBlock> filter(ContentBlock block, Prompt.Role role) {
    boolean isReply = role == Prompt.Role.ASSISTANT;
    return switch (block) {
      case ContentBlock.Text _ -> Optional.of(block);
      case ContentBlock.Refusal it -> Optional.of(new ContentBlock.Text(it.text()));
      case ContentBlock.Media it -> Optional.of(media(it, isReply));
      case ContentBlock.Reasoning _ when isReply -> Optional.of(block);
      case ContentBlock.Reasoning _ -> leaveOut("reasoning");
      case ContentBlock.ToolCall it when isReply ->
          Optional.of(new ContentBlock.ToolCall(id(it.id()), it.name(), arguments(it), it.cache()));
      case ContentBlock.ToolCall _ -> throw refusal("a tool call outside an assistant's message");
      case ContentBlock.ToolResult it when role == Prompt.Role.USER -> {
        String callId = id(it.callId());
        var content = joinTexts(filter(it.content(), role), "\n");
        yield Optional.of(new ContentBlock.ToolResult(callId, content, it.failed(), it.cache()));
      }
      case ContentBlock.ToolResult _ -> throw refusal("a tool result outside a user's message");
      case ContentBlock.Native it when it.api() == ModelApi.CHAT -> Optional.of(block);
      // The reply's text has the outcome of a tool that ran at another provider.
      case ContentBlock.Native it when isReply -> leaveOut("content." + it.type());
      case ContentBlock.Native it -> throw refusal("content of type '" + it.type() + "'");
    };
  }

  private Optional<ContentBlock> leaveOut(String name) {
    losses.report(name);
    return Optional.empty();
  }

  private String id(String id) {
    return dialect.servesOpenAiModels() ? shortId(id) : id;
  }

  /** Returns an id of a tool call that OpenAI accepts. Equal ids stay equal. */
  static String shortId(String id) {
    return id.length() > MAX_ID_LENGTH ? "call_" + JsonDigest.of(TextNode.valueOf(id)) : id;
  }

  /** Servers accept only objects as the arguments of earlier calls. */
  private static String arguments(ContentBlock.ToolCall call) {
    JsonNode parsed = ChatFormat.arguments(TextNode.valueOf(call.arguments()));
    if (!parsed.isObject()) {
      return Json.object().set("unreadable", parsed).toString();
    }
    return parsed.isEmpty() ? "{}" : call.arguments();
  }

  private ContentBlock media(ContentBlock.Media media, boolean isReply) {
    String type = media.mediaType();
    if (media.source() instanceof MediaSource.Inline it
        && (type.startsWith("text/") || type.equals("application/json"))) {
      return new ContentBlock.Text(
          media.filename().map(name -> name + ":\n").orElse("") + decode(it), media.cache());
    }
    if (isReply && !(media.isImage() && dialect == ChatDialect.COMPATIBLE)) {
      throw refusal("a file of type " + type + " in an assistant's message");
    }
    boolean isAccepted =
        switch (media.source()) {
          case MediaSource.Inline _ -> !type.startsWith("video/") || !dialect.servesOpenAiModels();
          case MediaSource.Url _ ->
              media.isImage() || !(dialect.servesOpenAiModels() || type.startsWith("audio/"));
          case MediaSource.Uploaded it ->
              !media.isImage() && (it.api() == ModelApi.CHAT || it.api() == ModelApi.RESPONSES);
        };
    if (!isAccepted) {
      throw refusal(
          switch (media.source()) {
            case MediaSource.Inline _ -> "a file of type " + type;
            case MediaSource.Url _ -> "the URL of a file of type " + type + " in place of its data";
            case MediaSource.Uploaded it ->
                "the uploaded file '" + it.fileId() + "' in place of its data";
          });
    }
    return media;
  }

  private static String decode(MediaSource.Inline source) {
    try {
      return new String(Base64.getMimeDecoder().decode(source.base64()), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw RefusalException.invalid("The data of a text file is not valid Base64.");
    }
  }

  private static RefusalException refusal(String content) {
    return RefusalException.invalid(
        "The Chat Completions API does not accept %s. Leave it out or use another model."
            .formatted(content));
  }
}
