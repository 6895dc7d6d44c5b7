package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.AbstractMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of the condition variables {@code shell} and {@code edit} for one tool call. Each is
 * computed when a condition first reads it, and has all of its fields for every tool.
 */
public record LocalCallViews(Map<String, Object> shell, Map<String, Object> edit) {

  /**
   * Returns the views of a call.
   *
   * @param workingDirectory the workspace; without it, every absolute path is outside
   */
  public static LocalCallViews of(
      String name, JsonNode arguments, Optional<String> workingDirectory) {
    String tool = name.toLowerCase(Locale.ROOT);
    return new LocalCallViews(
        new LazyView(() -> ShellToolView.of(tool, arguments, AgentWorkspace.of(workingDirectory))),
        new LazyView(() -> FileToolView.of(tool, arguments, AgentWorkspace.of(workingDirectory))));
  }

  private static final class LazyView extends AbstractMap<String, Object> {
    private final Supplier<Map<String, Object>> source;
    private @Nullable Map<String, Object> computed;

    LazyView(Supplier<Map<String, Object>> source) {
      this.source = source;
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
      if (computed == null) {
        computed = source.get();
      }
      return computed.entrySet();
    }
  }
}
