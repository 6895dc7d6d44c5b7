package io.signalbox.formats.anthropic;

import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.TranslationLosses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Collects the cache markers of one request in the order tools, system prompt, messages, and writes
 * those that a provider accepts: at most four, and none with a longer lifetime than an earlier one.
 */
public final class CacheBreakpoints {
  private static final int MAX_MARKERS = 4;
  private static final Optional<String> HOUR = Optional.of("1h");
  private static final Optional<String> FIVE_MINUTES = Optional.of("5m");

  private final List<Breakpoint> breakpoints = new ArrayList<>();

  private record Breakpoint(CacheMarker marker, Consumer<CacheMarker> writer) {}

  /** Returns the marker of a block, or the last marker inside a tool result. */
  public static Optional<CacheMarker> markerOf(ContentBlock block) {
    return switch (block) {
      case ContentBlock.Text it -> it.cache();
      case ContentBlock.Media it -> it.cache();
      case ContentBlock.ToolCall it -> it.cache();
      case ContentBlock.ToolResult it -> {
        var inner = it.content().reversed().stream().flatMap(part -> markerOf(part).stream());
        yield it.cache().or(inner::findFirst);
      }
      case ContentBlock.Reasoning _, ContentBlock.Refusal _, ContentBlock.Native _ ->
          Optional.empty();
    };
  }

  /** Adds a marker, if there is one, with the function that writes it into the request. */
  public void add(Optional<CacheMarker> marker, Consumer<CacheMarker> writer) {
    marker.ifPresent(it -> breakpoints.add(new Breakpoint(it, writer)));
  }

  /**
   * Writes the markers from last to first, so that a writer may insert at a position that it noted.
   * Of too many, the first is kept for other conversations and the last ones for this one.
   */
  public void write(boolean takesHour, TranslationLosses losses) {
    if (breakpoints.size() > MAX_MARKERS) {
      breakpoints.subList(1, breakpoints.size() - MAX_MARKERS + 1).clear();
      losses.report("cache_control");
    }
    boolean hour = false;
    for (Breakpoint it : breakpoints.reversed()) {
      Optional<String> ttl = it.marker().ttl();
      boolean wantsHour = ttl.orElse("").endsWith("h");
      if (ttl.isPresent() && !ttl.equals(FIVE_MINUTES) && !(takesHour && ttl.equals(HOUR))) {
        losses.report("cache_control.ttl");
      }
      hour |= wantsHour && takesHour;
      it.writer().accept(hour ? new CacheMarker(HOUR) : CacheMarker.STANDARD);
    }
  }
}
