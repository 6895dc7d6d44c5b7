package io.signalbox.formats.codec;

import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.anthropic.CacheBreakpoints;
import io.signalbox.formats.anthropic.ClaudeModel;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks Claude to cache the conversation of a client whose own vendor caches without being asked.
 * Writing the cache costs extra, so a single question gets no marker. All methods are pure.
 */
public final class AutomaticCacheMarkers {
  /** Claude caches no prompt of fewer than about a thousand tokens. */
  private static final int MIN_REQUEST_BYTES = 4_096;

  private static final Optional<CacheMarker> MARKER = Optional.of(CacheMarker.STANDARD);

  private AutomaticCacheMarkers() {}

  /**
   * Returns whether the prompt continues a conversation whose client left caching to the provider.
   */
  public static boolean areNeeded(
      ClientRequest request, Prompt prompt, ModelApi providerApi, String model) {
    return request.api() != ModelApi.ANTHROPIC
        && (providerApi == ModelApi.ANTHROPIC
            || (providerApi == ModelApi.BEDROCK && ClaudeModel.of(model).isClaude()))
        && request.body().bytes().length >= MIN_REQUEST_BYTES
        && !request.body().field("prompt_cache_options").path("mode").asText().equals("explicit")
        && prompt.turns().stream().anyMatch(it -> it.role() == Prompt.Role.ASSISTANT)
        && !hasMarker(prompt);
  }

  private static boolean hasMarker(Prompt prompt) {
    return prompt.options().cache().isPresent()
        || prompt.tools().offered().stream()
            .anyMatch(it -> it instanceof PromptTool.Function tool && tool.cache().isPresent())
        || Stream.concat(
                prompt.system().stream(),
                prompt.turns().stream().flatMap(it -> it.blocks().stream()))
            .anyMatch(it -> CacheBreakpoints.markerOf(it).isPresent());
  }

  /** Marks the end of the prompt, and the system prompt, which other conversations share. */
  public static Prompt addTo(Prompt prompt) {
    List<ContentBlock.Text> system = new ArrayList<>(prompt.system());
    if (!system.isEmpty()) {
      system.add(new ContentBlock.Text(system.removeLast().text(), MARKER));
    }
    GenerationOptions it = prompt.options();
    var marked =
        new GenerationOptions(
            it.maxOutputTokens(), it.sampling(), it.thinking(), it.format(), MARKER, it.extras());
    return new Prompt(system, prompt.turns(), prompt.tools(), marked);
  }
}
