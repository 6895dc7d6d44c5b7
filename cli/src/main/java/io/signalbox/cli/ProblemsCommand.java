package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code problems} command, which lists, shows, mutes, resolves and repairs problems. */
@CommandLine.Command(
    name = "problems",
    description = "List problems, open ones first, or show one.",
    subcommands = {
      ProblemsCommand.ShowCommand.class,
      ProblemsCommand.MuteCommand.class,
      ProblemsCommand.CloseCommand.class,
      ProblemsCommand.DismissCommand.class,
      RepairCommand.class
    })
final class ProblemsCommand extends PageCommand {
  @Parameters(arity = "0..1", paramLabel = "ID", description = "The problem to show.")
  private String id = "list";

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = "Filter by open, watching, muted or resolved.")
  private Optional<String> state = Optional.empty();

  @Option(names = "--unfinished", description = "List only problems that have runs to repair.")
  private boolean unfinished;

  @Option(
      names = "--overview",
      description = "Also show each problem's error, customers and recipients.")
  private boolean overview;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (!id.equals("list")) {
      JsonNode problem = client.get(path(id));
      return show(problem, () -> print(problem, out));
    }
    QueryString query =
        QueryString.empty()
            .with("state", state)
            .with("unfinished", Optional.of("true").filter(_ -> unfinished))
            .with("overview", Optional.of("true").filter(_ -> overview));
    // Scripts read the columns, so only the new option adds one.
    String[] columns =
        unfinished
            ? new String[] {"id", "state", "team", "runs", "unfinishedRuns", "title"}
            : new String[] {"id", "state", "team", "runs", "title"};
    return showPage(
        getPage(client, "/v1/problems", query),
        "No problems were found.",
        it -> {
          if (overview) {
            it.forEach(problem -> print(problem, out));
          } else {
            printItems(it.valueStream().toList(), "", columns);
          }
        });
  }

  static String path(String id) {
    return "/v1/problems/" + CliPathEncoder.encode(id);
  }

  private static void print(JsonNode problem, TerminalWriter out) {
    out.printFields(problem, "{id}  {state}  {title}");
    out.printFields(problem, "{summary}");
    out.printFields(problem, "runs      {runs:count} from {since:time} to {lastAt:time}");
    if (problem.has("error")) {
      out.printFields(problem, "error     {error/text}");
    }
    if (problem.has("lostCache")) {
      out.printFields(
          problem.path("lostCache"),
          "cause     lost cache hits, from {usualPercent} to {currentPercent} percent of the input");
    }
    if (problem.path("customerCount").asLong() > 0) {
      out.printFields(problem, "customers {customerCount:count}");
    }
    if (problem.has("told") && problem.path("told").isEmpty()) {
      out.println("told      nobody, because the team had no channel");
    }
    for (JsonNode it : problem.path("told")) {
      String person = it.has("person") ? "{person} through " : "";
      out.printFields(it, "told      " + person + "{channel} ({delivery})");
    }
    if (problem.path("unfinishedRuns").asLong() > 0) {
      out.printFields(
          problem,
          "to repair {unfinishedRuns:count}, listed by signalbox problems repair {id} --dry-run");
    }
    if (problem.path("dismissedRuns").asLong() > 0) {
      out.printFields(problem, "dismissed {dismissedRuns:count}");
    }
    if (problem.path("closedRuns").asLong() > 0) {
      out.printFields(
          problem,
          "closed    {closedRuns:count} unfinished, which a repair still sends unless you add --dismiss");
    }
    for (JsonNode it : problem.path("diff")) {
      out.printFields(it, "changed   {pointer}: %s -> %s", it.path("from"), it.path("to"));
    }
    problem
        .at("/customers/items")
        .forEach(it -> out.printFields(it, "customer  {endUser}, last in run {lastRun}"));
    if (problem.has("failedRun")) {
      out.printFields(problem, "example   signalbox runs why {failedRun}");
    }
  }

  @CommandLine.Command(name = "show", description = "Show a problem's cause and customers.")
  static class ShowCommand extends ServerCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The ID of the problem.")
    private String id = "";

    JsonNode send(GatewayClient client, String path) throws CliException {
      return client.get(path);
    }

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode problem = send(client, path(id));
      return show(problem, () -> print(problem, out));
    }
  }

  @CommandLine.Command(name = "mute", description = "Stop the notices of a problem.")
  static final class MuteCommand extends ShowCommand {
    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      return client.patch(path, CliJson.object().put("state", "muted"));
    }
  }

  @CommandLine.Command(name = "resolve", description = "Close a problem until it returns.")
  static final class CloseCommand extends ShowCommand {
    @Option(names = "--dismiss", description = "Also give up its unfinished runs.")
    private boolean dismiss;

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      ObjectNode body = CliJson.object().put("state", "resolved");
      return client.patch(path, dismiss ? body.put("dismissAll", true) : body);
    }
  }

  @CommandLine.Command(name = "dismiss", description = "Give up unfinished runs of a problem.")
  static final class DismissCommand extends ShowCommand {
    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "RUN",
        description = "The runs that need no repair.")
    private List<String> runs = List.of();

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      ObjectNode body = CliJson.object();
      runs.forEach(body.putArray("dismiss")::add);
      JsonNode problem = client.patch(path, body);
      if (problem.path("dismissedRuns").asInt() == 0) {
        TerminalWriter.standardError()
            .println("None of these runs is an unfinished run of the problem.");
      }
      return problem;
    }
  }
}
