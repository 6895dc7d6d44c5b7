package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the {@code edit} variable for the tools that read, write, patch or search files. */
final class FileToolView {
  private static final List<String> PATH_FIELDS =
      List.of(
          "file_path",
          "filePath",
          "notebook_path",
          "absolute_path",
          "path",
          "paths",
          "dir_path",
          "filename",
          "source",
          "source_path",
          "destination",
          "destination_path");
  private static final List<String> FILTER_FIELDS = List.of("glob", "include", "include_pattern");
  private static final List<String> PATCH_FIELDS = List.of("input", "patch", "patchText");
  private static final List<String> BY_SEVERITY =
      List.of(FileAccess.DELETE, FileAccess.WRITE, FileAccess.READ, FileAccess.USE);
  private static final Pattern DELETES = Pattern.compile("delete|remove");
  private static final Pattern WRITES =
      Pattern.compile("write|edit|replace|create|insert|patch|move|copy|append");
  private static final Pattern READS = Pattern.compile("read|view|grep|search");
  private static final Pattern LISTS = Pattern.compile("glob|list|^ls$");

  /** Returns whether the {@code command} argument names an operation of a text editor tool. */
  static boolean isEditor(JsonNode arguments) {
    return arguments.has("path")
        && arguments.path("command").asText().matches("view|create|str_replace|insert|undo_edit");
  }

  static Map<String, Object> of(String tool, JsonNode arguments, AgentWorkspace workspace) {
    List<FileAccess> files =
        ScriptToolCalls.isScript(tool, arguments)
            ? filesOfScript(arguments, workspace)
            : files(tool, arguments, workspace);
    return Map.of(
        "paths", files.stream().map(it -> ShellValue.display(it.path())).distinct().toList(),
        "files", files.stream().map(FileAccess::view).toList(),
        "operation",
            BY_SEVERITY.stream()
                .filter(it -> files.stream().anyMatch(file -> file.operation().equals(it)))
                .findFirst()
                .orElse(""),
        "outside", files.stream().anyMatch(FileAccess::outside));
  }

  private static List<FileAccess> filesOfScript(JsonNode arguments, AgentWorkspace workspace) {
    try {
      return ScriptToolCalls.of(arguments).stream()
          .flatMap(it -> files(it.tool(), it.argument(), workspace).stream())
          .toList();
    } catch (ShellSyntaxException _) {
      // The shell's view of this call is opaque.
      return List.of();
    }
  }

  private static List<FileAccess> files(String tool, JsonNode arguments, AgentWorkspace workspace) {
    List<PatchFiles.NamedFile> named = new ArrayList<>();
    if (tool.contains("patch")) {
      texts(arguments, PATCH_FIELDS).forEach(it -> named.addAll(PatchFiles.parse(it)));
    }
    // The Responses API's patch tool describes one operation in an object.
    JsonNode fields =
        arguments.path("operation").isObject() ? arguments.path("operation") : arguments;
    String verb = isEditor(arguments) ? arguments.path("command").asText() : tool;
    String operation =
        operation(tool.contains("patch") ? verb + " " + fields.path("type").asText() : verb);
    List<String> paths = texts(fields, PATH_FIELDS);
    if (!operation.isEmpty()) {
      paths.forEach(it -> named.add(new PatchFiles.NamedFile(it, operation)));
    }
    if (tool.contains("move")) {
      texts(fields, List.of("source", "source_path"))
          .forEach(it -> named.add(new PatchFiles.NamedFile(it, FileAccess.DELETE)));
    }
    if (operation.equals(FileAccess.READ)) {
      String base = workspace.resolve(workspace.root(), paths.isEmpty() ? "." : paths.getFirst());
      texts(fields, FILTER_FIELDS)
          .forEach(
              it -> named.add(new PatchFiles.NamedFile(workspace.resolve(base, it), operation)));
    }
    List<FileAccess> files = new ArrayList<>();
    for (PatchFiles.NamedFile it : named) {
      FileAccess file =
          workspace.access(workspace.resolve(workspace.root(), it.name()), it.operation());
      // Like an empty redirection in a shell, this only destroys what the file held.
      if (file.outside()
          && it.operation().equals(FileAccess.WRITE)
          && fields.path("content").isTextual()
          && fields.path("content").asText().isBlank()) {
        files.add(workspace.access(file.path(), FileAccess.DELETE));
      }
      boolean searches = tool.contains("grep") || tool.contains("many");
      files.add(
          searches && CredentialPaths.containedIn(file.path(), workspace)
              ? file.asCredential()
              : file);
    }
    return files;
  }

  private static String operation(String verb) {
    if (DELETES.matcher(verb).find()) {
      return FileAccess.DELETE;
    } else if (WRITES.matcher(verb).find()) {
      return FileAccess.WRITE;
    } else if (READS.matcher(verb).find()) {
      return FileAccess.READ;
    }
    return LISTS.matcher(verb).find() ? FileAccess.USE : "";
  }

  private static List<String> texts(JsonNode arguments, List<String> fields) {
    return fields.stream()
        .map(arguments::path)
        .flatMap(it -> it.isArray() ? it.valueStream() : Stream.of(it))
        .filter(JsonNode::isTextual)
        .map(JsonNode::asText)
        .toList();
  }
}
