package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code suites save} command. It exits with 1 if a source could not be saved. */
@CommandLine.Command(
    name = "save",
    description = "Save jobs, threads, sessions or the results of a search as cases.")
final class SaveCasesCommand extends ServerCommand {

  @Parameters(paramLabel = "SUITE", description = "The suite. It is created if necessary.")
  private String suite = "";

  @Option(names = "--job", paramLabel = "JOB", description = "A job. Repeatable.")
  private List<String> jobs = List.of();

  @Option(names = "--thread", paramLabel = "THREAD", description = "A thread. Repeatable.")
  private List<String> threads = List.of();

  @Option(
      names = "--session",
      paramLabel = "AGENT/SESSION",
      description = "An agent's session. Repeatable.")
  private List<String> sessions = List.of();

  @Option(names = "--run", paramLabel = "RUN", description = "A run of a crew. Repeatable.")
  private List<String> runs = List.of();

  @Option(
      names = "--search",
      paramLabel = "FIELD=VALUE",
      description =
          "A filter: q, label, status, from, to, agent, crew, caller or limit. Repeatable.")
  private Map<String, String> search = Map.of();

  @Option(
      names = "--owner",
      paramLabel = "PRINCIPAL",
      description = "The owner of the sessions or jobs.")
  private String owner = "";

  @Option(
      names = "--on-behalf-of",
      paramLabel = "END_USER",
      description = "The customer whose sessions are meant.")
  private String endUser = "";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String query =
        "?owner=%s&onBehalfOf=%s"
            .formatted(CliPathEncoder.encode(owner), CliPathEncoder.encode(endUser));
    JsonNode saved = client.post(SuitesCommand.path(suite) + "/cases" + query, request());
    if (isJsonOutput()) {
      printJson(saved);
    } else {
      out.println(
          "Saved " + SuitesCommand.cases(saved.path("added").size()) + " in " + suite + ".");
      for (JsonNode it : saved.path("warnings")) {
        out.println(AnsiStyle.YELLOW.apply("warning"), JsonText.fill(it, " {case}: {detail}"));
      }
      for (JsonNode it : saved.path("skipped")) {
        out.println(
            AnsiStyle.YELLOW.apply("skipped"),
            JsonText.fill(it, " {source/kind} {source/id}: {detail}"));
      }
    }
    return saved.path("skipped").isEmpty() ? 0 : 1;
  }

  private ObjectNode request() {
    ObjectNode request = CliJson.object();
    jobs.forEach(it -> request.withArrayProperty("jobs").add(it));
    threads.forEach(it -> request.withArrayProperty("threads").add(it));
    sessions.forEach(it -> request.withArrayProperty("sessions").add(it));
    runs.forEach(it -> request.withArrayProperty("runs").add(it));
    search.forEach(
        (field, value) -> {
          ObjectNode filters = request.withObjectProperty("search");
          if (field.equals("limit") && value.matches("\\d{1,9}")) {
            filters.put(field, Integer.parseInt(value));
          } else {
            filters.put(field, value);
          }
        });
    if (request.isEmpty()) {
      throw usage("Specify --job, --thread, --session, --run or --search.");
    }
    return request;
  }
}
