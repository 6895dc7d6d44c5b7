package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code people erase} command. An erasure is permanent, so it is a dry run until it is
 * confirmed.
 */
@CommandLine.Command(
    name = "erase",
    description = "List a person's own content, or erase it permanently with --yes.")
final class ErasePersonCommand extends ServerCommand {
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
    JsonNode result =
        client.post(
            "/v1/audit/erasures",
            CliJson.object().put("person", person).put("reason", reason).put("dryRun", !confirmed));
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
