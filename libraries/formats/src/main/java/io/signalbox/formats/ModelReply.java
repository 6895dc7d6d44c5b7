package io.signalbox.formats;

import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A model's complete reply, independent of any API.
 *
 * @param id the provider's id of the reply, or an empty string
 * @param model the model as the provider names it, or an empty string
 */
public record ModelReply(
    String id,
    String model,
    List<ContentBlock> blocks,
    Finish finish,
    TokenUsage usage,
    List<Citation> citations) {
  public ModelReply {
    blocks = List.copyOf(blocks);
    citations = List.copyOf(citations);
  }

  public ModelReply(
      String id, String model, List<ContentBlock> blocks, Finish finish, TokenUsage usage) {
    this(id, model, blocks, finish, usage, List.of());
  }

  /** Returns the reply to a request that yields no message, such as one for embeddings. */
  public static ModelReply withoutContent(String model, TokenUsage usage) {
    return new ModelReply("", model, List.of(), new Finish(FinishReason.STOP, ""), usage);
  }

  /** Returns a copy with these citations. */
  public ModelReply withCitations(List<Citation> sources) {
    return new ModelReply(id, model, blocks, finish, usage, sources);
  }

  /** Returns a copy with this usage. */
  public ModelReply withUsage(TokenUsage tokens) {
    return new ModelReply(id, model, blocks, finish, tokens, citations);
  }

  /** Returns the citations of web pages. */
  public List<Citation> urlCitations() {
    return citations.stream().filter(Citation::hasUrl).toList();
  }

  /** Reports the citations that only the provider's own API can express. */
  public void reportOtherCitations(TranslationLosses losses) {
    if (!citations.stream().allMatch(Citation::hasUrl)) {
      losses.report(Citation.LOSS);
    }
  }

  /** Why a model stopped. */
  public enum FinishReason {
    STOP,
    TOOL_CALLS,
    /** The output limit or the context window was reached. */
    LENGTH,
    CONTENT_FILTER,
    REFUSAL,
    /** The provider paused a long turn, and the client is to send the reply back to continue. */
    PAUSED,
    /** The provider reported a failure or an unknown reason, so the reply may be incomplete. */
    ERROR
  }

  /**
   * How the reply ended.
   *
   * @param providerReason the provider's own word for the reason, or an empty string
   * @param stopSequence the stop sequence that ended the reply, if the provider names it
   */
  public record Finish(FinishReason reason, String providerReason, Optional<String> stopSequence) {
    public Finish(FinishReason reason, String providerReason) {
      this(reason, providerReason, Optional.empty());
    }
  }

  /** Returns the text blocks joined, without reasoning. */
  public String text() {
    return blocksOf(ContentBlock.Text.class)
        .map(ContentBlock.Text::text)
        .collect(Collectors.joining());
  }

  /** Returns the tool calls in order. */
  public List<ContentBlock.ToolCall> toolCalls() {
    return blocksOf(ContentBlock.ToolCall.class).toList();
  }

  /** Returns the blocks of one type in order. */
  public <T extends ContentBlock> Stream<T> blocksOf(Class<T> type) {
    return blocks.stream().filter(type::isInstance).map(type::cast);
  }
}
