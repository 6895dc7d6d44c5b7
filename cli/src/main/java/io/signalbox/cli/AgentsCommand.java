package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code agents} command, which lists, compares and restores the versions of an agent. */
@CommandLine.Command(
    name = "agents",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    subcommands = {
      AgentsCommand.VersionsCommand.class,
      AgentsCommand.CompareVersionsCommand.class,
      AgentsCommand.RollbackCommand.class
    })
final class AgentsCommand {
  private static String path(String agent) {
    return "/v1/agents/" + CliPathEncoder.encode(agent);
  }

  @CommandLine.Command(
      name = "versions",
      description = "List the versions of an agent, newest first, or show one.")
  static final class VersionsCommand extends PageCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The agent.")
    private String agent = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VERSION",
        description = "The version to show.")
    private Optional<String> version = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = path(agent) + "/versions";
      if (version.isPresent()) {
        printJson(client.get(path + "/" + CliPathEncoder.encode(version.get())));
        return 0;
      }
      return showPage(
          getPage(client, path, QueryString.empty()), "No versions were found.", this::printTable);
    }

    private void printTable(JsonNode versions) {
      TextTable table = new TextTable("VERSION", "SAVED", "AUTHOR", "MODEL");
      for (JsonNode it : versions) {
        table.row(
            it.path("version").asText() + (it.path("current").asBoolean() ? " (current)" : ""),
            DisplayFormat.dateTime(it.path("createdAt").asText()),
            it.path("author").asText("unknown"),
            it.path("model").asText());
      }
      table.print(out);
    }
  }

  @CommandLine.Command(
      name = "diff",
      description = "Show what differs between two versions of an agent.")
  static final class CompareVersionsCommand extends PageCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The agent.")
    private String agent = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "FROM",
        description = "The first version. The default is the one before the newest.")
    private Optional<String> from = Optional.empty();

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "TO",
        description = "The second version. The default is the newest.")
    private Optional<String> to = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String first = CliPathEncoder.encode(from.isPresent() ? from.get() : previous(client));
      String query = QueryString.empty().with("to", to).text();
      JsonNode diff = client.get(path(agent) + "/versions/" + first + "/diff" + query);
      if (isJsonOutput()) {
        printJson(diff);
        return 0;
      }
      String versions = JsonText.fill(diff, " from version {from} to version {to} of %s.", agent);
      out.println((diff.path("changes").isEmpty() ? "Nothing differs" : "Changes"), versions);
      for (JsonNode change : diff.path("changes")) {
        out.println(AnsiStyle.BOLD.apply(change.path("pointer").asText()));
        printChange(lines(change.path("from")), lines(change.path("to")));
      }
      return 0;
    }

    private String previous(GatewayClient client) throws CliException {
      JsonNode newest = client.get(path(agent) + "/versions?limit=2").path("items");
      return newest.path(newest.size() - 1).path("version").asText();
    }

    /** Leaves out the lines with which both values begin and end. */
    private void printChange(List<String> before, List<String> after) {
      int shorter = Math.min(before.size(), after.size());
      int head = commonLength(before, after, shorter);
      int tail = commonLength(before.reversed(), after.reversed(), shorter - head);
      List<String> removed = before.subList(head, before.size() - tail);
      removed.forEach(it -> out.println(AnsiStyle.RED.apply("- " + it)));
      List<String> added = after.subList(head, after.size() - tail);
      added.forEach(it -> out.println(AnsiStyle.GREEN.apply("+ " + it)));
    }

    private static int commonLength(List<String> first, List<String> second, int max) {
      return (int)
          IntStream.range(0, max).takeWhile(i -> first.get(i).equals(second.get(i))).count();
    }

    private static List<String> lines(JsonNode value) {
      if (value.isArray()) {
        return value.valueStream().map(it -> it.isTextual() ? it.asText() : it.toString()).toList();
      }
      String text = value.isContainerNode() ? value.toString() : value.asText();
      return text.isEmpty() ? List.of() : List.of(text.split("\n", -1));
    }
  }

  @CommandLine.Command(
      name = "rollback",
      description = "Save an earlier version of an agent as its newest version.")
  static final class RollbackCommand extends ServerCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The agent.")
    private String agent = "";

    @Parameters(index = "1", paramLabel = "VERSION", description = "The version to restore.")
    private String version = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode saved =
          client.post(path(agent) + "/rollback", CliJson.object().put("version", version));
      if (isJsonOutput()) {
        printJson(saved);
        return 0;
      }
      String template = "%s is at version {version}, which has the definition of version %s.";
      out.printFields(saved, template, agent, version);
      for (JsonNode it : saved.path("warnings")) {
        out.println(AnsiStyle.YELLOW.apply("warning"), JsonText.fill(it, " {pointer} {message}"));
      }
      return 0;
    }
  }
}
