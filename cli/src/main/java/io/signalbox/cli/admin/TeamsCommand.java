package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code teams} command, which lists teams. Its subcommand creates or changes one. */
@CommandLine.Command(
    name = "teams",
    description = "List teams, or create or change one.",
    subcommands = TeamsCommand.SetTeamCommand.class)
public final class TeamsCommand extends ServerCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<JsonNode> teams = client.getAll("/v1/teams");
    List<JsonNode> low = findLowBudgets(client);
    for (JsonNode team : teams) {
      ((ObjectNode) team).put("status", status(team.path("name").asText(), low));
    }
    String former = teams.stream().anyMatch(it -> it.has("formerLeads")) ? " formerLeads" : "";
    String status = low.isEmpty() ? "" : " status";
    String fields = "name leads" + former + " groups models tools budget memberBudget" + status;
    String whenEmpty = "There are no teams. Create one with `signalbox teams set NAME`.";
    return printItems(teams, whenEmpty, fields.split(" "));
  }

  /** A key's scopes may exclude budgets, and an earlier release does not know the filter. */
  private static List<JsonNode> findLowBudgets(GatewayClient client) throws CliException {
    try {
      return client.getAll("/v1/budgets?low=true");
    } catch (CliException e) {
      if (e.status() != 403 && e.status() != 422) {
        throw e;
      }
      TerminalWriter.warn("Exhausted budgets cannot be marked.");
      return List.of();
    }
  }

  /** Names the amounts of a team that are nearly or completely spent. */
  private static String status(String team, List<JsonNode> budgets) {
    List<String> states = new ArrayList<>();
    for (JsonNode budget : budgets) {
      if (budget.at("/scope/team").asText().equals(team)) {
        for (JsonNode usage : budget.path("usage")) {
          String whose = usage.path("value").asText(budget.at("/scope/key").asText("budget"));
          states.add(whose + " " + usage.path("state").asText());
        }
      }
    }
    return String.join(", ", states);
  }

  @CommandLine.Command(
      name = "set",
      description = {
        "Create a team, or change the given fields. An empty value clears a field.",
        "A list replaces the stored list."
      })
  static final class SetTeamCommand extends ServerCommand {
    @Parameters(paramLabel = "NAME", description = "The team's name.")
    private String name = "";

    @Option(names = "--description", paramLabel = "TEXT", description = "What the team does.")
    private Optional<String> description = Optional.empty();

    @Option(
        names = "--members",
        paramLabel = "A,B",
        description = "The members, such as user:carol. A name without a kind is a person.")
    private Optional<String> members = Optional.empty();

    @Option(names = "--leads", paramLabel = "A,B", description = "The people who manage the team.")
    private Optional<String> leads = Optional.empty();

    @Option(
        names = "--groups",
        paramLabel = "A,B",
        description = "The identity provider's groups whose people are members.")
    private Optional<String> groups = Optional.empty();

    @Option(
        names = "--models",
        paramLabel = "A,B",
        description = "The models that members may call, such as 'openai/*'.")
    private Optional<String> models = Optional.empty();

    @Option(
        names = "--tools",
        paramLabel = "A,B",
        description = "The tools that members may call, such as 'shop.*'.")
    private Optional<String> tools = Optional.empty();

    @Option(
        names = "--budget",
        paramLabel = "2000/month",
        description =
            "The dollars that the team may spend per day, week, month, quarter, year or in total.")
    private Optional<String> budget = Optional.empty();

    @Option(
        names = "--member-budget",
        paramLabel = "100/month",
        description = "The dollars that each person may spend.")
    private Optional<String> memberBudget = Optional.empty();

    @Option(
        names = "--allowance",
        paramLabel = "WHO=200/month",
        description = "The amount for one person, or the cap of service:TEAM/NAME.")
    private Map<String, String> allowances = new HashMap<>();

    @Option(
        names = "--forbid",
        paramLabel = "A,B",
        description = "The dearer options that calls may not ask for, such as fast,priority.")
    private Optional<String> forbidden = Optional.empty();

    @Option(
        names = "--warn",
        paramLabel = "A,B",
        description = "The channels that are warned besides the leads and the person.")
    private Optional<String> channels = Optional.empty();

    @Option(
        names = "--notify",
        paramLabel = "A,B",
        description = "The channels that hear of requests for approval whose rule names none.")
    private Optional<String> approvalChannels = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = "/v1/teams/" + CliPathEncoder.encode(name);
      ObjectNode team = (ObjectNode) client.getUnless(404, path).orElseGet(CliJson::object);
      setList(team, "members", members, PeopleCommand::principal);
      setList(team, "leads", leads, PeopleCommand::principal);
      setList(team, "groups", groups, it -> it);
      setList(team, "models", models, it -> it);
      setList(team, "tools", tools, it -> it);
      setList(team, "forbiddenOptions", forbidden, it -> it);
      setList(team, "notify", approvalChannels, it -> it);
      if (channels.isPresent()) {
        setList(team.withObjectProperty("warn"), "channels", channels, it -> it);
      }
      description.ifPresent(it -> setText(team, "description", it));
      budget.ifPresent(it -> setText(team, "budget", it));
      memberBudget.ifPresent(it -> setText(team, "memberBudget", it));
      allowances.forEach(
          (person, amount) ->
              setText(
                  team.withObjectProperty("allowances"), PeopleCommand.principal(person), amount));
      boolean isFirst =
          !isJsonOutput()
              && !team.has("version")
              && client.getOrEmpty("/v1/teams?limit=1").path("items").isEmpty();
      JsonNode saved = client.put(path, team);
      if (isJsonOutput()) {
        printJson(saved);
      } else {
        printWarnings(saved);
        out.println("Saved the team ", name, ".");
      }
      if (isFirst) {
        SeparationCommand.offer(client, out);
      }
      return 0;
    }

    private static void setList(
        ObjectNode team,
        String field,
        Optional<String> entries,
        Function<String, String> complete) {
      if (entries.isPresent()) {
        var names = Stream.of(entries.get().split(",")).map(String::strip);
        names.filter(it -> !it.isEmpty()).map(complete).forEach(team.putArray(field)::add);
      }
    }

    private static void setText(ObjectNode object, String field, String text) {
      if (text.isEmpty()) {
        object.remove(field);
      } else {
        object.put(field, text);
      }
    }
  }
}
