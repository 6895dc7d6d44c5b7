package io.signalbox.analysis.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Follows find, xargs and parallel, which start a command for each item of a list. */
final class FileListCommands {
  private static final Set<String> FIND_ACTIONS = Set.of("-exec", "-execdir", "-ok", "-okdir");
  private static final Set<String> FIND_NAMES = Set.of("-name", "-iname", "-path", "-ipath");

  private final CommandDispatcher dispatcher;
  private final CodeRunners code;
  private final ShellAnalysis analysis;

  FileListCommands(CommandDispatcher dispatcher, CodeRunners code, ShellAnalysis analysis) {
    this.dispatcher = dispatcher;
    this.code = code;
    this.analysis = analysis;
  }

  ShellValue xargs(ShellCommand command, ShellScope scope, Set<String> valued) {
    int first = Math.min(command.skipOptions(0, valued), command.texts().size());
    int list = command.texts().indexOf(":::");
    ShellCommand options = command.head(first);
    List<ShellValue> inner = command.argumentsFrom(first);
    // Unless its items end in null characters, xargs removes their quotes.
    ShellValue input =
        options.hasFlag('0')
            ? command.input()
            : command.input().withText(command.input().text().replaceAll("['\"\\\\]", ""));
    List<ShellValue> items = input.split("\\s");
    if (list >= first) {
      inner = command.arguments().subList(first, list);
      items = command.argumentsFrom(list + 1);
    }
    if (items.isEmpty()
        || options.hasFlag('a')
        || options.hasFlag('d')
        || options.texts().stream()
            .anyMatch(it -> it.startsWith("--arg") || it.startsWith("--del"))) {
      items = List.of(command.allInput());
    }
    items = items.stream().map(ShellValue::computed).toList();
    options
        .option('a', "--arg-file")
        .ifPresent(
            it ->
                FileOperands.add(
                    command, it.withText(scope.resolve(it.text())), FileAccess.READ, analysis));
    boolean parallel = command.program().equals("parallel");
    String placeholder =
        options.option('I', "-J").map(ShellValue::text).filter(it -> !it.isEmpty()).orElse("{}");
    List<ShellValue> outputs = new ArrayList<>();
    boolean replaces = inner.stream().anyMatch(it -> it.text().contains(placeholder));
    if (list < 0 && (replaces || options.hasFlag('0')) && items.size() > 1) {
      items = input.computed().split("\n");
    }
    for (ShellValue item : replaces ? items : List.of(ShellValue.EMPTY)) {
      List<ShellValue> fields =
          replaces
              ? replace(inner, placeholder, item)
              : Stream.concat(inner.stream(), items.stream()).toList();
      outputs.add(
          parallel
              ? code.runScript(
                  command, ShellValue.join(fields, " "), scope.copy(), ShellValue.EMPTY)
              : inner.isEmpty()
                  ? command.input()
                  : dispatcher.start(fields, scope.copy(), ShellValue.EMPTY));
    }
    return ShellValue.join(outputs, "");
  }

  private List<ShellValue> replace(List<ShellValue> fields, String placeholder, ShellValue item) {
    List<ShellValue> replaced = new ArrayList<>();
    for (ShellValue field : fields) {
      String text = field.text();
      long count = (long) text.length() - text.replace(placeholder, "").length();
      analysis.spend(text.length() + count * item.text().length());
      ShellValue both = ShellValue.join(List.of(field, item), "");
      replaced.add(count == 0 ? field : both.withText(text.replace(placeholder, item.text())));
    }
    return replaced;
  }

  /** Represents the files that are found by a pattern for each starting point and name. */
  ShellValue find(ShellCommand command, ShellScope scope) {
    List<String> texts = command.texts();
    int at = 0;
    while (command.text(at).matches("-[HLPDExdsf-]|-O\\d")) {
      at += command.text(at).equals("-D") ? 2 : 1;
    }
    List<ShellValue> roots = new ArrayList<>();
    if (texts.contains("-files0-from")) {
      roots.add(ShellValue.UNKNOWN);
    }
    for (; at < texts.size() && !texts.get(at).matches("(?s)-.*|[(!]"); at++) {
      roots.add(command.arguments().get(at));
    }
    List<String> names = new ArrayList<>();
    boolean named = false;
    boolean all = false;
    for (int i = at; i < texts.size(); i++) {
      if (FIND_NAMES.contains(texts.get(i))) {
        boolean excluded =
            Set.of("!", "-not").contains(command.text(i - 1))
                || command.text(i + 2).equals("-prune");
        names.add(excluded ? "*" : command.text(i + 1));
        named |= !excluded;
        all |= !excluded && command.text(i + 1).matches("[*?./]+");
      }
    }
    boolean selects =
        (named && !all)
            || (texts.contains("-empty") && !texts.contains("!") && !texts.contains("-not"));
    List<ShellValue> found = new ArrayList<>();
    for (ShellValue root : roots.isEmpty() ? List.of(ShellValue.of(".")) : roots) {
      FileOperands.add(
          command, root.withText(scope.resolve(root.text())), FileAccess.USE, analysis);
      for (String name : names.isEmpty() ? List.of("*") : names) {
        ShellValue item =
            root.withText(root.text() + "/" + name).from("find").from(ShellValue.LISTING);
        item = selects && name.equals("*") ? item.from(ShellValue.SELECTED) : item;
        found.add(item);
        String path = scope.resolve(item.text());
        if (texts.contains("-delete")) {
          FileOperands.add(command, item.withText(path), FileAccess.DELETE, analysis);
        }
      }
    }
    List<ShellValue> outputs = new ArrayList<>();
    for (int i = at; i < texts.size(); i++) {
      if (FIND_ACTIONS.contains(texts.get(i))) {
        int start = i + 1;
        while (i < texts.size() && !texts.get(i).equals(";") && !texts.get(i).equals("+")) {
          i++;
        }
        for (ShellValue item : found) {
          List<ShellValue> inner = replace(command.arguments().subList(start, i), "{}", item);
          ShellScope started = scope.copy();
          if (texts.get(start - 1).endsWith("dir")) {
            started.changeDirectory(item.text() + "/..");
            inner =
                replace(
                    command.arguments().subList(start, i),
                    "{}",
                    item.withText(scope.resolve(item.text())));
          }
          outputs.add(dispatcher.start(inner, started, ShellValue.EMPTY));
        }
      }
    }
    ShellValue listing = ShellValue.join(outputs.isEmpty() ? found : outputs, "\n");
    return texts.contains("-printf") ? listing.withText(ShellValue.GAP) : listing;
  }
}
