package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.TerminalWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code diff} command. As with diff(1), 1 means a difference and 2 means an error. */
@CommandLine.Command(
    name = "diff",
    exitCodeOnExecutionException = 2,
    description =
        "Compare resource files with the gateway. Exits with 1 if they differ, and with 2 for an error.")
public final class DiffCommand extends ResourceFilesCommand {
  @Option(
      names = "--ignore-extra",
      description =
          "Ignore resources that only the gateway has. With a folder, they are otherwise a difference.")
  private boolean ignoreExtra;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    GatewayKinds kinds = GatewayKinds.load(client);
    boolean showsExtra = !ignoreExtra && !folders().isEmpty();
    ChangePlan plan =
        ChangePlan.check(client, readFiles(kinds), showsExtra ? kinds.configuration() : List.of());
    List<String> errors = plan.errors(it -> !it.isBlocked());
    if (!errors.isEmpty()) {
      throw refuse(errors);
    }
    List<PlannedChange> differences = plan.differences();
    var teams = plan.changes().stream().filter(it -> it.id().kind().equals("team"));
    teams.flatMap(plan::warnings).forEach(TerminalWriter::warn);
    if (isJsonOutput()) {
      ObjectNode json = CliJson.object();
      json.putArray("changes").addAll(differences.stream().map(it -> toJson(plan, it)).toList());
      printJson(json);
    } else {
      differences.forEach(it -> print(plan, it, isProtected(kinds, it)));
    }
    return differences.isEmpty() ? 0 : 1;
  }

  private static boolean isProtected(GatewayKinds kinds, PlannedChange change) {
    return kinds.all().stream()
        .anyMatch(it -> it.isProtected() && it.name().equals(change.id().kind()));
  }

  /** Says what becomes of a resource that only the gateway has. */
  static String pruneHint(PlannedChange change, boolean isProtected) {
    return "apply leaves this alone; " + command(change, isProtected) + " deletes it.";
  }

  static String refusalLabel(PlannedChange change, boolean isProtected) {
    return command(change, isProtected) + " would refuse this: ";
  }

  /** Returns the command that attempts the change. */
  private static String command(PlannedChange change, boolean isProtected) {
    if (!change.is("delete")) {
      return "apply";
    }
    String prune = change.keptFor().isPresent() ? "apply --prune --force" : "apply --prune";
    return isProtected ? prune + " --also-prune " + change.id().kind() : prune;
  }

  private void print(ChangePlan plan, PlannedChange change, boolean isProtected) {
    String file = plan.fileOf(change).orElse("");
    String state =
        switch (change.action()) {
          case "create" -> "is only in " + file;
          case "delete" -> "is only on the gateway";
          default -> "differs: - gateway, + " + file;
        };
    out.println(AnsiStyle.BOLD.apply(change.id() + " " + state));
    for (String line : change.diff()) {
      AnsiStyle style =
          switch (line.charAt(0)) {
            case '+' -> AnsiStyle.GREEN;
            case '-' -> AnsiStyle.RED;
            case '@' -> AnsiStyle.CYAN;
            default -> AnsiStyle.PLAIN;
          };
      out.println(style.apply(line));
    }
    if (change.is("delete")) {
      out.println(pruneHint(change, isProtected));
    }
    if (change.isBlocked()) {
      var label = AnsiStyle.YELLOW.apply(refusalLabel(change, isProtected));
      out.println(label, change.problem().path("detail").asText());
    }
    out.println();
  }
}
