package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code approvals} command, which lists approval requests or shows one in full. */
@CommandLine.Command(
    name = "approvals",
    description = "List approval requests, or show one with its arguments.")
final class Approvals extends Command {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ID",
      description = "The ID of the approval to show.")
  private Optional<String> id = Optional.empty();

  @Option(
      names = "--status",
      paramLabel = "STATUS",
      description =
          "Filter by status: open (default), approved, rejected, expired, withdrawn or all.")
  private String status = "open";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The page size (default 50, at most 500).")
  private Optional<String> limit = Optional.empty();

  @Option(names = "--cursor", paramLabel = "TEXT", description = "The cursor of the next page.")
  private Optional<String> cursor = Optional.empty();

  @Override
  int carryOut(Gateway gateway) throws Trouble {
    if (id.isPresent()) {
      JsonNode one = gateway.get("/v1/approvals/" + Names.segment(id.get()));
      if (forMachines()) {
        show(one);
      } else {
        print(one);
      }
      return 0;
    }
    Optional<String> wanted = status.equals("all") ? Optional.empty() : Optional.of(status);
    Query query = Query.none().with("status", wanted).with("limit", limit).with("cursor", cursor);
    JsonNode page = gateway.get("/v1/approvals" + query.text());
    if (forMachines()) {
      show(page);
      return 0;
    }
    if (page.path("items").isEmpty()) {
      out.println(
          status.equals("open")
              ? "No approvals are waiting for a decision."
              : "No approvals were found.");
      return 0;
    }
    Table table = new Table("APPROVAL", "STATUS", "ASKED", "EXPIRES", "ASKS", "TITLE");
    for (JsonNode it : page.path("items")) {
      String state = it.path("status").asText();
      table.row(
          Table.Cell.of(it.path("id").asText()),
          new Table.Cell(state, Ink.ofStatus(state)),
          Table.Cell.of(Words.day(it.path("requestedAt").asText())),
          Table.Cell.of(
              it.hasNonNull("expires") ? Words.day(it.path("expires").asText()) : "never"),
          Table.Cell.of(String.join(", ", Words.texts(it.path("approvers")))),
          Table.Cell.of(Words.shortened(it.path("title").asText(), 60)));
    }
    table.print(out);
    if (page.hasNonNull("nextCursor")) {
      out.println(Ink.DIM.on("Next page: --cursor " + page.path("nextCursor").asText()));
    }
    return 0;
  }

  private void print(JsonNode approval) {
    String state = approval.path("status").asText();
    out.println(
        Ink.BOLD.on(approval.path("title").asText()) + "  " + Ink.ofStatus(state).on(state));
    line("asked", Words.day(approval.path("requestedAt").asText()));
    if (approval.hasNonNull("expires")) {
      line("expires", Words.day(approval.path("expires").asText()));
    }
    line("asks", String.join(", ", Words.texts(approval.path("approvers"))));
    for (String more : List.of("tool", "risk", "run", "requestedBy", "rule")) {
      if (approval.path(more).isValueNode() && approval.hasNonNull(more)) {
        line(more, approval.path(more).asText());
      }
    }
    for (String more : List.of("details", "arguments")) {
      if (approval.hasNonNull(more)) {
        line(more, Json.pretty(approval.path(more)));
      }
    }
    for (JsonNode decision : approval.path("decisions")) {
      line(decision.path("decision").asText(), decision.path("by").asText());
    }
  }

  private void line(String name, String value) {
    out.println("%-12s %s".formatted(name, value));
  }
}
