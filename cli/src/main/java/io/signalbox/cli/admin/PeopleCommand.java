package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code people} command, which lists people. Its subcommands end or restore their access. */
@CommandLine.Command(
    name = "people",
    description = "List, show, offboard or enable people, or erase their content.",
    subcommands = {
      PeopleCommand.ShowPersonCommand.class,
      PeopleCommand.OffboardCommand.class,
      PeopleCommand.AdoptWorkCommand.class,
      PeopleCommand.EnablePersonCommand.class,
      PeopleCommand.ErasePersonCommand.class
    })
public final class PeopleCommand extends ServerCommand {
  private static final String[] COLUMNS = {"id", "displayName", "status", "teams", "lastSignInAt"};

  @Option(names = "--team", paramLabel = "NAME", description = "Only this team's people.")
  private Optional<String> team = Optional.empty();

  @Option(
      names = "--status",
      paramLabel = "STATUS",
      description = "Only active or only disabled people.")
  private Optional<String> status = Optional.empty();

  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "A part of the ID, name or e-mail address.")
  private Optional<String> search = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    QueryString query =
        QueryString.empty().with("team", team).with("status", status).with("q", search);
    return printItems(client.getAll("/v1/people" + query.text()), "No person matches.", COLUMNS);
  }

  /** Completes a name without a kind to that of a person. */
  static String principal(String name) {
    return name.contains(":") ? name : "user:" + name;
  }

  private static String path(String person) {
    return "/v1/people/" + CliPathEncoder.encode(principal(person));
  }

  private static int print(JsonNode person, ServerCommand command) {
    if (command.isJsonOutput()) {
      command.printJson(person);
      return 0;
    }
    command.printItems(List.of(person), "", COLUMNS);
    if (person.has("notice")) {
      command.out.println(person.path("notice").asText());
    }
    JsonNode owned = person.path("owned");
    if (owned.valueStream().allMatch(JsonNode::isEmpty)) {
      return 0;
    }
    String revoked = person.has("disabledAt") ? "revoked" : "";
    TextTable table = new TextTable("OWNS", "NAME", "STATUS");
    for (JsonNode key : owned.path("keys")) {
      table.row("key", JsonText.fill(key, "{id} {name}").strip(), revoked);
    }
    for (String kind : List.of("connection", "loan")) {
      table.rows(owned.path(kind + "s"), kind, "{name}", person.has("disabledAt") ? "ended" : "");
    }
    table.rows(owned.path("definitions"), "{kind}", "{name}", "");
    for (JsonNode it : owned.path("schedules")) {
      table.row("schedule", it.path("id").asText(), it.path("status").asText("active"));
    }
    table.rows(owned.path("issuedKeys"), "issued key", "{id} {name}", "valid");
    table.rows(owned.path("runs"), "run", "{id}", "{status}");
    command.out.println("");
    table.print(command.out);
    if (person.has("disabledAt") && !owned.path("schedules").isEmpty()) {
      command.out.println(
          owned
                  .path("schedules")
                  .valueStream()
                  .allMatch(it -> it.path("status").asText().equals("paused"))
              ? "A lead continues a paused schedule with `signalbox workflows schedules adopt NAMESPACE/NAME`."
              : "The active schedules still start runs. To pause them, offboard the person with --schedules pause.");
    }
    if (owned.path("truncated").asBoolean()) {
      command.out.println("The person owns more than this list can show.");
    }
    return 0;
  }

  @CommandLine.Command(name = "show", description = "Show a person and what they own.")
  static final class ShowPersonCommand extends ServerCommand {
    @Parameters(paramLabel = "PERSON", description = "A person, such as user:carol.")
    private String person = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      return print(client.get(path(person)), this);
    }
  }

  @CommandLine.Command(
      name = "offboard",
      description = "End all of a person's keys, tokens and sessions, and list what they owned.")
  static final class OffboardCommand extends ServerCommand {
    @Parameters(paramLabel = "PERSON", description = "A person, such as user:carol.")
    private String person = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason for the audit log.")
    private Optional<String> reason = Optional.empty();

    @Option(
        names = "--schedules",
        paramLabel = "pause|keep",
        description = "Whether their schedules pause until a lead adopts them.")
    private Optional<String> schedules = Optional.empty();

    @Option(
        names = "--issued-keys",
        paramLabel = "revoke|keep",
        description = "Whether the service keys that they issued end too. The default is keep.")
    private Optional<String> issuedKeys = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      QueryString query =
          QueryString.empty()
              .with("reason", reason)
              .with("schedules", schedules)
              .with("issuedKeys", issuedKeys);
      return print(client.delete(path(person) + query.text()), this);
    }
  }

  @CommandLine.Command(
      name = "adopt",
      description = "Let the paused jobs, chats and single calls of an offboarded person continue.")
  static final class AdoptWorkCommand extends ServerCommand {
    @Parameters(paramLabel = "PERSON", description = "A person, such as user:carol.")
    private String person = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      return print(client.post(path(person) + "/adopt", CliJson.object()), this);
    }
  }

  @CommandLine.Command(
      name = "enable",
      description = "Let a person sign in again. Earlier keys and tokens stay invalid.")
  static final class EnablePersonCommand extends ServerCommand {
    @Parameters(paramLabel = "PERSON", description = "A person, such as user:carol.")
    private String person = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      return print(client.post(path(person) + "/enable", CliJson.object()), this);
    }
  }

  /**
   * The {@code people erase} command. An erasure is permanent, so it is a dry run until it is
   * confirmed.
   */
  @CommandLine.Command(
      name = "erase",
      description = {
        "List a person's own content, or erase it permanently with --yes.",
        "After erasing, the exit code is 1 if any content remains."
      })
  static final class ErasePersonCommand extends ServerCommand {
    @Parameters(paramLabel = "PERSON", description = "A person, such as user:carol.")
    private String person = "";

    @Option(
        names = "--reason",
        required = true,
        paramLabel = "TEXT",
        description = "The reason for the audit log.")
    private String reason = "";

    @Option(names = "--yes", description = "Erase the content instead of listing it.")
    private boolean confirmed;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      var request =
          CliJson.object().put("person", person).put("reason", reason).put("dryRun", !confirmed);
      JsonNode result = client.post("/v1/audit/erasures", request);
      show(result, () -> print(result));
      return confirmed && (result.path("more").asBoolean() || !result.path("refused").isEmpty())
          ? 1
          : 0;
    }

    private void print(JsonNode result) {
      TextTable table = new TextTable("KIND", "NAME", "RESULT");
      for (String list : List.of("selected", "erased", "deleted", "refused")) {
        for (JsonNode item : result.path(list)) {
          // The first member of an item says what it is.
          var subject = item.properties().iterator().next();
          table.row(subject.getKey(), subject.getValue().asText(), item.path("why").asText(list));
        }
      }
      table.print(out);
      if (result.path("more").asBoolean()) {
        out.println(
            confirmed
                ? "Some content remains. Repeat the command."
                : "The person has more content than this list shows.");
      }
      if (!confirmed) {
        out.println("Nothing was erased. Add --yes to erase this content permanently.");
      }
    }
  }
}
