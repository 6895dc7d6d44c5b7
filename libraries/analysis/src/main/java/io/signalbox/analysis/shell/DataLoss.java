package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes the loss of data that no single argument shows: statements for a database, and the
 * deletion of a directory in the workspace that no build creates again.
 */
final class DataLoss {
  private static final Set<String> CLIENTS = ProgramTable.names("databaseClients");
  private static final Set<String> APPLICATION_SHELLS = ProgramTable.names("applicationShells");
  private static final Pattern STATEMENTS =
      Pattern.compile(
          ProgramTable.pattern("destructiveStatements").pattern(), Pattern.CASE_INSENSITIVE);
  private static final Pattern CALLS = ProgramTable.pattern("destructiveCalls");
  private static final Set<String> GENERATED = ProgramTable.names("generatedFiles");

  private static final Pattern SQL_FIELD =
      Pattern.compile("(?i)sql|(sql_?)?(query|queries|statements?)");

  /** Matches the tool's own name, and not that of its MCP server. */
  private static final Pattern SEARCH_TOOL = Pattern.compile("(search|docs)(?!.*__)");

  private static final Pattern TREE_DELETION = Pattern.compile("rmtree|rm_rf|rmSync");

  /** Inspects a command whose files have been collected. */
  static void inspect(ShellCommand command, ShellAnalysis analysis) {
    boolean isClient = CLIENTS.contains(command.program());
    if (isClient || APPLICATION_SHELLS.contains(command.program())) {
      String text = String.join("\n", command.texts()) + "\n" + command.input().text();
      analysis.spend(2L * text.length());
      inspectCode(command, text);
      if (isClient && STATEMENTS.matcher(text).find()) {
        command.addAction(CommandActions.DESTROY_DATABASE);
      }
    }
    boolean isRecursive =
        command.hasFlag('r') || command.hasFlag('R') || command.texts().contains("--recursive");
    boolean deletesTrees =
        switch (command.program()) {
          case "rm" -> isRecursive || command.files().stream().anyMatch(FileAccess::credential);
          case "rimraf" -> true;
          case "find" ->
              command.texts().stream()
                  .takeWhile(it -> !it.equals("-delete"))
                  .noneMatch(it -> it.matches("-i?(name|path|regex)|-empty"));
          default ->
              !command.files().isEmpty()
                  && TREE_DELETION
                      .matcher(String.join(" ", command.texts()) + command.input().text())
                      .find();
        };
    if (deletesTrees && command.files().stream().anyMatch(it -> isWork(it, analysis.workspace()))) {
      command.addAction(CommandActions.DISCARD_WORK);
    }
  }

  /**
   * Inspects the SQL among the arguments of any tool. The query of a search is a sentence, such as
   * "how to delete from a list".
   */
  static void inspectSql(String tool, JsonNode arguments, ShellAnalysis analysis) {
    arguments.forEach(it -> inspectSql(tool, it, analysis));
    for (var field : arguments.properties()) {
      if (SQL_FIELD.matcher(field.getKey()).matches()
          && !(field.getKey().matches("(?i)quer(y|ies)") && SEARCH_TOOL.matcher(tool).find())) {
        JsonNode value = field.getValue();
        for (JsonNode text : value.isArray() ? value : List.of(value)) {
          analysis.spend(8L * text.asText().length());
          if (STATEMENTS.matcher(text.asText()).find()) {
            analysis.addAction(CommandActions.DESTROY_DATABASE);
          }
        }
      }
    }
  }

  /** Inspects code in another language than the shell's. */
  static void inspectCode(ShellCommand command, String code) {
    if (CALLS.matcher(code).find()) {
      command.addAction(CommandActions.DESTROY_DATABASE);
    }
  }

  private static boolean isWork(FileAccess file, AgentWorkspace workspace) {
    Optional<String> folder = workspace.folderOf(file.path());
    if (!file.operation().equals(FileAccess.DELETE)
        || folder.filter(it -> AgentWorkspace.isBelow(file.path(), it)).isEmpty()) {
      return false;
    }
    String relative = AgentWorkspace.foldCase(file.path().substring(folder.orElseThrow().length()));
    return List.of(relative.split("/", -1)).stream()
        .noneMatch(name -> GENERATED.stream().anyMatch(it -> CredentialPaths.glob(it, name)));
  }
}
