package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code why} command, which prints the diagnosis of a run. */
@CommandLine.Command(
    name = "why",
    description = "Explain why a run failed or is waiting, and suggest the next step.")
final class Why extends Command {
  @Parameters(index = "0", paramLabel = "RUN", description = "The run ID.")
  private String run = "";

  @Override
  int carryOut(Gateway gateway) throws Trouble {
    JsonNode found = gateway.get("/v1/runs/" + Names.segment(run) + "/diagnosis");
    if (forMachines()) {
      show(found);
      return 0;
    }
    String first =
        switch (found.path("state").asText()) {
          case "failed" -> "The run failed.";
          case "waiting" -> "The run is waiting.";
          case "stuck" -> "The run cannot continue without intervention.";
          default -> "The run is healthy.";
        };
    out.println(Ink.BOLD.on(first));
    JsonNode causes = found.path("causes");
    for (int i = 0; i < causes.size(); i++) {
      JsonNode it = causes.get(i);
      String where = it.path("task").asText();
      out.println(
          (i == 0 ? "" : "Also possible: ")
              + it.path("why").asText()
              + (where.isEmpty() ? "" : Ink.DIM.on("  at " + where)));
    }
    for (JsonNode it : found.path("differs")) {
      out.println(
          "Changed since the last successful run: %s was %s and is now %s."
              .formatted(
                  it.path("what").asText(), it.path("then").asText(), it.path("now").asText()));
    }
    long alike = found.at("/alike/count").asLong();
    if (alike > 0) {
      out.println(
          alike == 1
              ? "One other run failed in the same way."
              : alike + " other runs failed in the same way.");
    }
    out.println(Ink.BOLD.on("Next: ") + found.path("next").asText());
    return 0;
  }
}
