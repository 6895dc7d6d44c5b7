package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import java.util.Optional;
import picocli.CommandLine;

/** The {@code knowledge} command, which lists knowledge bases, or the documents of one. */
@CommandLine.Command(
    name = "knowledge",
    description = "List knowledge bases, or the documents of one with everything that was skipped.")
public final class KnowledgeCommand extends ServerCommand {
  @CommandLine.Parameters(arity = "0..1", paramLabel = "NAME", description = "A knowledge base.")
  private Optional<String> name = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (name.isEmpty()) {
      return listBases(client);
    }
    JsonNode base;
    try {
      base = client.get("/v1/knowledge/" + CliPathEncoder.encode(name.get()));
    } catch (CliException e) {
      // The word is the verb, unless a knowledge base has it as its name.
      if (e.status() == 404 && name.get().equals("list")) {
        return listBases(client);
      }
      throw e;
    }
    if (isJsonOutput()) {
      printJson(base);
      return 0;
    }
    var documents = base.path("documents").valueStream().toList();
    String whenEmpty = "The knowledge base has no documents.";
    printItems(documents, whenEmpty, "name", "passages", "format", "encoding");
    for (JsonNode document : base.path("documents")) {
      if (document.has("trouble")) {
        note("failed", document, "{name}: {trouble}");
      }
      if (document.path("outdated").asBoolean()) {
        String outdated =
            "{name}: An earlier version read it. If it was uploaded, upload it again.";
        note("outdated", document, outdated);
      }
      if (document.path("encodingDetected").asBoolean()) {
        note("detected", document, "{name}: The encoding {encoding} was inferred from the bytes.");
      }
      String file = document.path("name").asText();
      document.path("skipped").forEach(it -> note("skipped", it, "%s, {part}: {reason}", file));
    }
    base.path("skipped").forEach(it -> note("skipped", it, "{part}: {reason}"));
    return 0;
  }

  private int listBases(GatewayClient client) throws CliException {
    var bases = client.getAll("/v1/knowledge");
    String whenEmpty = "There are no knowledge bases.";
    return printItems(bases, whenEmpty, "name", "documentCount", "passageCount", "failedCount");
  }

  private void note(String kind, JsonNode subject, String template, Object... arguments) {
    out.println(AnsiStyle.YELLOW.apply(kind), " ", JsonText.fill(subject, template, arguments));
  }
}
