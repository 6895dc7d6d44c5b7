package io.signalbox.analysis.shell;

import io.signalbox.analysis.shell.syntax.ShellNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The expanded redirections of one command. */
final class ShellRedirections {
  private static final Pattern STARTUP_FILE = ProgramTable.pattern("startupFiles");

  private final List<Redirection> all = new ArrayList<>();
  private final ShellAnalysis analysis;

  /** The path is empty for a here-document and for the copy of a descriptor. */
  private record Redirection(String descriptor, String operator, ShellValue target, String path) {
    boolean reads() {
      return operator.startsWith("<");
    }

    boolean isSocket() {
      return path.startsWith("/dev/tcp/") || path.startsWith("/dev/udp/");
    }
  }

  ShellRedirections(
      List<ShellNode.Redirect> redirects,
      ShellWordExpander expander,
      ShellScope scope,
      ShellAnalysis analysis) {
    this.analysis = analysis;
    for (ShellNode.Redirect redirect : redirects) {
      String operator = redirect.operator();
      boolean document = operator.startsWith("<<");
      ShellValue target =
          document
              ? expander.single(redirect.target())
              : ShellValue.join(expander.fields(List.of(redirect.target())), " ");
      boolean copies = operator.endsWith("&") && target.text().matches("[\\d-]+");
      String path = document || copies ? "" : scope.resolve(target.text());
      all.add(new Redirection(redirect.descriptor(), operator, target, path));
    }
  }

  /** Returns the standard input of the command. */
  ShellValue input(ShellValue piped) {
    ShellValue input = piped;
    for (Redirection it : all) {
      if (it.isSocket()) {
        return ShellValue.UNKNOWN.from(ShellValue.DOWNLOADED);
      } else if (it.reads() && !it.path().equals("/dev/stdin")) {
        ShellValue read = read(it);
        boolean standard = it.descriptor().isEmpty() || it.descriptor().equals("0");
        input = standard ? read : ShellValue.join(List.of(input, read), ShellValue.GAP);
      }
    }
    return input;
  }

  private ShellValue read(Redirection it) {
    if (it.operator().startsWith("<<")) {
      return it.target();
    }
    return it.path().equals("/dev/null")
        ? ShellValue.EMPTY
        : analysis.content(it.path()).orElse(it.target().withText(ShellValue.GAP));
  }

  /** Adds the redirections to the command's facts, and returns the output that is left. */
  ShellValue apply(ShellCommand command, ShellValue output) {
    ShellValue left = output;
    for (Redirection it : all) {
      String shown = it.operator().startsWith("<<") ? "" : it.target().text();
      command.addRedirection(
          it.descriptor() + it.operator(), it.path().isEmpty() ? shown : it.path());
      if (it.isSocket()) {
        command.addHost(it.path().split("/", -1)[3]);
      } else if (it.reads() && !it.path().isEmpty()) {
        FileOperands.add(command, it.target().withText(it.path()), FileAccess.READ, analysis);
      } else if (!it.path().isEmpty() && !FileOperands.isStream(it.path())) {
        boolean standard = it.descriptor().isEmpty() || it.descriptor().equals("1");
        write(command, it, standard ? output : ShellValue.UNKNOWN);
        // The output may also have been copied to another descriptor.
        left = standard ? output.withText(output.text().isEmpty() ? "" : ShellValue.GAP) : left;
      }
    }
    return left;
  }

  private void write(ShellCommand command, Redirection it, ShellValue content) {
    boolean appends = it.operator().endsWith(">>");
    boolean erases =
        !appends
            && FileOperands.erases(it.path(), content)
            && !it.path().startsWith(ShellValue.GAP);
    String operation = erases ? FileAccess.DELETE : FileAccess.WRITE;
    FileOperands.add(command, ShellValue.of(it.path()), operation, analysis);
    ShellValue earlier =
        appends ? analysis.content(it.path()).orElse(ShellValue.EMPTY) : ShellValue.EMPTY;
    if (content.has(ShellValue.DOWNLOADED) && STARTUP_FILE.matcher(it.path()).find()) {
      command.addAction(CommandActions.RUN_DOWNLOAD);
    }
    analysis.spend(earlier.text().length());
    analysis.store(it.path(), ShellValue.join(List.of(earlier, content), ""));
  }
}
