package io.signalbox.analysis.shell;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Looks at code in another language than the shell's. The code is not parsed: its string literals
 * count as paths, and words that start programs, delete files or execute text make it opaque.
 */
final class InlineCode {
  private static final Pattern EFFECTS = ProgramTable.pattern("codeEffects");
  private static final Pattern ENVIRONMENT = ProgramTable.pattern("codeEnvironment");
  private static final Pattern READS_VARIABLE = Pattern.compile("environ|getenv|\\.env\\b|ENV\\b");
  private static final Pattern LITERAL =
      Pattern.compile("'([^'\\n]{1,200}+)'|\"([^\"\\n]{1,200}+)\"");

  /** The path of a module is left out, because its name may be all that shows its effect. */
  private static final Pattern QUOTED_PATH =
      Pattern.compile(
          "(?<!(?:require|import|from)[\\s(]{0,9})(['\"])[\\w.~@-]{0,200}+/[\\w.~@/*-]{1,400}+\\1");

  private static final Pattern UPPER_NAME = Pattern.compile("\\b[A-Z][A-Z_]{4,60}+\\b");

  private static final Pattern WRITES = Pattern.compile("write|append|copy|['\"][wa]b?\\+?['\"]");

  static void inspect(
      ShellCommand command, ShellValue code, ShellScope scope, ShellAnalysis analysis) {
    String text = code.text();
    analysis.spend(8L * text.length());
    // In these languages, nothing between the quotes of a path could call a function.
    boolean skipsPaths = command.program().matches("python|node");
    Matcher effect =
        EFFECTS.matcher(skipsPaths ? QUOTED_PATH.matcher(text).replaceAll("''") : text);
    List<String> deleted = InlineDeletions.paths(text);
    if (code.has(ShellValue.DOWNLOADED)) {
      command.addAction(CommandActions.RUN_DOWNLOAD);
    } else if (!deleted.isEmpty()) {
      for (String name : deleted) {
        FileOperands.add(command, ShellValue.of(scope.resolve(name)), FileAccess.DELETE, analysis);
      }
    } else if (effect.find()) {
      analysis.opaque(
          "The code for %s uses \"%s\", whose effect is not analyzed."
              .formatted(command.program(), effect.group().strip()));
    } else if (command.program().matches("perl|ruby|php") && text.contains("`")) {
      analysis.opaque("The code for " + command.program() + " starts other commands.");
    } else if (!code.known()
        && (code.has(ShellValue.DECODED) || text.replace(ShellValue.GAP, "").isBlank())) {
      analysis.opaqueAtRunTime("The code that " + command.program() + " executes");
    }
    if (ENVIRONMENT.matcher(text).find()
        || (READS_VARIABLE.matcher(text).find()
            && UPPER_NAME
                .matcher(text)
                .results()
                .anyMatch(it -> CommandActions.namesSecret(it.group())))) {
      command.addAction(CommandActions.READ_CREDENTIALS);
    }
    DataLoss.inspectCode(command, text);
    boolean writes = WRITES.matcher(text).find();
    String previous = "";
    for (Matcher literal = LITERAL.matcher(text); literal.find(); ) {
      String name = text.substring(literal.start() + 1, literal.end() - 1);
      // A path is often assembled from the home directory and one or two names.
      for (String candidate : List.of(name, previous + name, previous + "/" + name)) {
        boolean hidden = candidate.startsWith(".") && text.contains("home");
        String path = scope.resolve((hidden ? "~/" : "") + candidate.replaceFirst("^<", ""));
        FileAccess file = analysis.workspace().access(path, FileAccess.READ);
        if (writes && file.category().equals(FileCategories.CONTROL)) {
          command.addFile(analysis.workspace().access(path, FileAccess.WRITE));
        }
        if (file.credential()) {
          command.addFile(file);
          break;
        }
      }
      previous = name;
    }
  }
}
