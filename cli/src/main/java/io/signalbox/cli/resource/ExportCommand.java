package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code export} command, which writes a gateway's configuration to a folder. */
@CommandLine.Command(
    name = "export",
    description = {
      "Write the configuration to a folder, as one YAML file for each resource.",
      "The files of resources that no longer exist are removed."
    })
public final class ExportCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "DIR", description = "The folder. It is created if needed.")
  private Path folder = Path.of(".");

  @Override
  protected int execute(GatewayClient client) throws CliException {
    GatewayKinds kinds = GatewayKinds.load(client);
    List<JsonNode> documents = new ArrayList<>();
    List<String> leftOut = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (GatewayKinds.Kind kind : kinds.all()) {
      if (!kind.isConfiguration() || kind.hidden()) {
        String reason = kind.isConfiguration() ? "This key may not read them." : kind.note();
        notes.add(kind.plural() + ": " + reason);
        continue;
      }
      Map<String, Integer> reasons = new TreeMap<>();
      int earlier = documents.size();
      for (JsonNode item : new ResourceReader(client).list(kind)) {
        if (item.has("leftOut")) {
          reasons.merge(item.path("leftOut").asText(), 1, Integer::sum);
        } else {
          documents.add(item);
        }
      }
      reasons.forEach(
          (why, count) -> leftOut.add("%s: %d %s".formatted(kind.plural(), count, why)));
      if (documents.size() > earlier && !kind.note().isEmpty()) {
        leftOut.add(kind.plural() + ": " + kind.note());
      }
    }
    leftOut.addAll(notes);
    JsonNode schema = client.get("/v1/resources/schema");
    report(new ExportFolder(folder, kinds).write(documents, schema), leftOut);
    return 0;
  }

  private void report(ExportFolder.ExportResult result, List<String> leftOut) {
    if (isJsonOutput()) {
      ObjectNode json = CliJson.object();
      result.written().forEach(json.putArray("written")::add);
      result.unchanged().forEach(json.putArray("unchanged")::add);
      result.removed().forEach(json.putArray("removed")::add);
      result.elsewhere().forEach(json.putArray("definedElsewhere")::add);
      leftOut.forEach(json.putArray("leftOut")::add);
      printJson(json);
      return;
    }
    result.written().forEach(it -> out.println(AnsiStyle.GREEN.apply("wrote"), " ", it));
    result.removed().forEach(it -> out.println(AnsiStyle.RED.apply("removed"), " ", it));
    for (String other : result.elsewhere()) {
      out.println(AnsiStyle.YELLOW.apply("skipped"), " ", other, ", which export does not change");
    }
    int unchanged = result.unchanged().size();
    out.println(
        "Exported to %s: %d written, %d unchanged, %d removed."
            .formatted(folder, result.written().size(), unchanged, result.removed().size()));
    out.println(AnsiStyle.DIM.apply("Left out:"));
    leftOut.forEach(it -> out.println(AnsiStyle.DIM.apply("  " + it)));
  }
}
