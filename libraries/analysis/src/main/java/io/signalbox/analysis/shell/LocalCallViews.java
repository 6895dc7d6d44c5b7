package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.AbstractMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of the condition variables {@code shell} and {@code edit} for one tool call. Each is
 * computed when a condition first reads it, and has all of its fields for every tool.
 */
public record LocalCallViews(Map<String, Object> shell, Map<String, Object> edit) {
  private static final int MAX_OFFERS = 12;

  /**
   * Returns the views of a call.
   *
   * @param workingDirectory the workspace; without it, every absolute path is outside
   */
  public static LocalCallViews of(
      String name, JsonNode arguments, Optional<String> workingDirectory) {
    return of(name, arguments, workingDirectory, List.of());
  }

  /** Returns the views of a call whose workspace has further folders. */
  public static LocalCallViews of(
      String name, JsonNode arguments, Optional<String> workingDirectory, List<String> folders) {
    String tool = name.toLowerCase(Locale.ROOT);
    Supplier<AgentWorkspace> workspace = () -> AgentWorkspace.of(workingDirectory, folders);
    return new LocalCallViews(
        new LazyView(() -> ShellToolView.of(tool, arguments, workspace.get())),
        new LazyView(() -> FileToolView.of(tool, arguments, workspace.get())));
  }

  /** Returns the outside folders that an approver could add for the paths that a call changes. */
  public static List<String> foldersToAdd(LocalToolCall call) {
    LocalCallViews views = of(call.name(), call.arguments(), call.workingDirectory());
    JsonNode shell = Json.tree(views.shell());
    Stream<JsonNode> changed =
        Stream.of(shell, Json.tree(views.edit()))
            .flatMap(it -> it.path("files").valueStream())
            .filter(it -> CommandEffect.isChanged(it) && CommandEffect.isOutside(it))
            .map(it -> it.path("path"));
    AgentWorkspace workspace = AgentWorkspace.of(call.workingDirectory(), List.of());
    return Stream.concat(changed, shell.path("mayWriteOutside").valueStream())
        .flatMap(it -> workspace.foldersToAdd(it.asText()))
        .distinct()
        .limit(MAX_OFFERS)
        .toList();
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
