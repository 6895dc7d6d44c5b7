package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code approvals} command, which lists approval requests or shows one in full. */
@CommandLine.Command(
    name = "approvals",
    description = {
      "Alone, it lists the requests, or shows ID.",
      "If teams are separated, the list withholds another person's arguments unless you are asked to approve them. A warning in a title marks a call that may repeat one from before a restart."
    })
final class ApprovalsCommand extends PageCommand {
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

  @Override
  protected int execute(GatewayClient client) throws CliException {
    var ids = new ShortIdResolver(client);
    if (id.isPresent() && !ids.isListVerb("/v1/approvals/", id.get())) {
      String fullId = ids.approval(id.get());
      JsonNode approval = client.get("/v1/approvals/" + CliPathEncoder.encode(fullId));
      if (isJsonOutput()) {
        printJson(approval);
      } else {
        print(approval);
        printFailoverWarning(client, approval);
      }
      return 0;
    }
    Optional<String> statusFilter = status.equals("all") ? Optional.empty() : Optional.of(status);
    QueryString query = QueryString.empty().with("status", statusFilter);
    String whenEmpty =
        status.equals("open")
            ? "No approvals are waiting for a decision."
            : "No approvals were found.";
    return showPage(getPage(client, "/v1/approvals", query), whenEmpty, this::printTable);
  }

  private void printTable(JsonNode approvals) {
    TextTable table =
        new TextTable(
            "APPROVAL",
            "STATUS",
            "REQUESTED",
            "EXPIRES",
            "APPROVERS",
            "REQUESTER",
            "TITLE",
            "ARGUMENTS");
    for (JsonNode it : approvals) {
      table.row(
          it.path("id").asText(),
          AnsiStyle.ofStatus(it.path("status").asText()),
          DisplayFormat.dateTime(it.path("requestedAt").asText()),
          it.hasNonNull("expires") ? DisplayFormat.dateTime(it.path("expires").asText()) : "never",
          DisplayFormat.list(it.path("approvers")),
          requester(it),
          listedTitle(it),
          DisplayFormat.truncate(LocalCallLines.summary(it), 60));
    }
    table.print(out);
  }

  /** Marks a request from before a restore, and a call that a restarted agent may have made. */
  private static StyledText listedTitle(JsonNode approval) {
    String title = DisplayFormat.truncate(approval.path("title").asText(), 60);
    if (approval.has("predatesRestore")) {
      return AnsiStyle.YELLOW.apply(title + " (warning: may have been decided before a restore)");
    }
    var rules = approval.at("/terms/rules").valueStream().map(JsonNode::asText);
    return rules.anyMatch("job-changed-effect"::equals)
        ? AnsiStyle.YELLOW.apply(title + " (warning: may repeat an earlier call)")
        : StyledText.plain(title);
  }

  private void print(JsonNode approval) {
    var title = AnsiStyle.BOLD.apply(approval.path("title").asText());
    out.println(title, "  ", AnsiStyle.ofStatus(approval.path("status").asText()));
    if (approval.has("predatesRestore")) {
      printField("warning", ApprovalText.RESTORE_WARNING);
    }
    approval.optional("request").ifPresent(it -> printField("request", it.asText()));
    printField("asked", DisplayFormat.dateTime(approval.path("requestedAt").asText()));
    if (approval.hasNonNull("expires")) {
      printField("expires", DisplayFormat.dateTime(approval.path("expires").asText()));
    }
    printField("asks", DisplayFormat.list(approval.path("approvers")));
    for (String field : List.of("tool", "risk", "run", "requestedBy", "rule")) {
      if (approval.path(field).isValueNode() && approval.hasNonNull(field)) {
        printField(
            field,
            field.equals("requestedBy") ? requester(approval) : approval.path(field).asText());
      }
    }
    if (approval.hasNonNull("argumentsHash")) {
      printField("hash", approval.path("argumentsHash").asText());
    }
    if (approval.hasNonNull("tool") && approval.path("details") instanceof ObjectNode details) {
      LocalCallLines.userRequest(details).forEach(out::println);
      details.remove(List.of("userRequest", "userRequestUntrusted"));
    }
    JsonNode items =
        approval.at("/terms/items").isInt()
                && approval.path("details") instanceof ObjectNode details
            ? details.remove("items")
            : MissingNode.getInstance();
    if (approval.path("details") instanceof ObjectNode details) {
      details.remove(DisplayFormat.texts(approval.at("/preview/hiddenDetails")));
    }
    boolean isLocal = approval.path("local").asBoolean();
    for (String field : isLocal ? List.of("details") : List.of("details", "arguments", "schema")) {
      if (approval.hasNonNull(field)) {
        out.printJson(label(field), approval.path(field));
      }
    }
    if (Stream.of("/arguments", "/details", "/preview/data")
        .map(it -> approval.at(it).toString())
        .anyMatch(Pattern.compile(ApprovalText.DIVIDED_MASK_REGEX).asPredicate())) {
      printField("warning", ApprovalText.MASK_WARNING);
    }
    printItems(items, approval.path("decisions"));
    if (approval.path("preview").has("data")) {
      out.printJson(label("data"), approval.at("/preview/data"));
    }
    if (approval.has("preview") && !isLocal && approval.path("status").asText().equals("open")) {
      printField("if approved", approval.at("/preview/ifApproved").asText());
      printField("if rejected", approval.at("/preview/ifRejected").asText());
    }
    if (isLocal) {
      printField(
          "delivery",
          "If it is approved, the client gets this call while it waits, or when it repeats its request.");
      approval.at("/details/folders").forEach(it -> printField("--folder", it.asText()));
      LocalCallLines.arguments(approval.path("arguments")).forEach(out::println);
    }
    LocalCallLines.passages(approval.path("details")).forEach(out::println);
    if (approval.hasNonNull("tool")) {
      approval.at("/details/reasons").findValues("advice").stream()
          .findFirst()
          .ifPresent(it -> printField("advice", it.path("text").asText()));
      if (approval.path("status").asText().equals("open")
          && approval.path("details").has(ApprovalView.EARLIER_CALLS_FIELD)) {
        printField("advice", ApprovalText.REPEAT_ADVICE);
      }
    }
    if (!approval.path("relatedActions").isEmpty()) {
      out.println("Related actions:");
      ActionsCommand.table(approval.path("relatedActions")).print(out);
      for (JsonNode action : approval.path("relatedActions")) {
        if (action.has("arguments")) {
          out.println(
              "Arguments of %s: %s".formatted(action.path("id").asText(), action.get("arguments")));
        }
      }
    } else if (approval.has("relatedActionsUnavailable")) {
      printField("warning", "The related actions could not be read.");
    }
    for (var it : approval.path("hiddenRelatedActions").properties()) {
      printField("warning", "Hidden related actions: " + it.getValue() + " " + it.getKey());
    }
    for (JsonNode decision : approval.path("decisions")) {
      printField(decision.path("decision").asText(), decision.path("by").asText());
    }
    describeEdit(approval).ifPresent(it -> printField("edit", it));
  }

  /** Each line of a value is marked, so that none can pass for another item. */
  private void printItems(JsonNode items, JsonNode decisions) {
    for (int i = 0; i < items.size(); i++) {
      JsonNode item = items.get(i);
      String severity = item.has("severity") ? item.path("severity").asText() + ": " : "";
      printField("item " + (i + 1), severity + item.path("title").asText().replace('\n', ' '));
      for (String field : List.of("text", "code", "link")) {
        item.path(field).asText().lines().forEach(it -> printField("", "| " + it));
      }
      for (JsonNode vote : decisions) {
        JsonNode answer = vote.path("items").path(i);
        String reason = answer.has("reason") ? ": " + answer.get("reason") : "";
        printField(
            "", answer.path("decision").asText() + " by " + vote.path("by").asText() + reason);
      }
    }
  }

  static Optional<String> describeEdit(JsonNode approval) {
    return approval
        .path("details")
        .optional("lastEdit")
        .filter(_ -> approval.hasNonNull("tool"))
        .map(
            it ->
                "%s changed the arguments from %s to %s."
                    .formatted(
                        it.path("by").asText(), it.get("before"), approval.get("arguments")));
  }

  /** A workflow writes the details of its own step, so only those of a call are read. */
  static String requester(JsonNode approval) {
    JsonNode details =
        approval.hasNonNull("tool") ? approval.path("details") : MissingNode.getInstance();
    return approval.path("requestedBy").asText()
        + (details.has("endUser") ? " for " + details.get("endUser") : "")
        + (details.path("confirmed").asBoolean() ? " (confirmed)" : "");
  }

  /** Warns if a database failover has reopened the request, which then looks like a new one. */
  private void printFailoverWarning(GatewayClient client, JsonNode approval) {
    if (!approval.path("status").asText().equals("open") || !approval.hasNonNull("run")) {
      return;
    }
    JsonNode diagnosis;
    try {
      String run = CliPathEncoder.encode(approval.path("run").asText());
      diagnosis = client.get("/v1/runs/" + run + "/diagnosis");
    } catch (CliException e) {
      // An approver does not need the permission to read the run.
      if (e.status() != 403 && e.status() != 404) {
        printField("warning", "The run's diagnosis could not be read: " + e.summary());
      }
      return;
    }
    // The outage of a data source has the same kind, but it belongs to an event of the run.
    JsonNode cause = diagnosis.path("causes").path(0);
    if (cause.path("kind").asText().equals("lostDatabase") && cause.path("seq").asLong() == 0) {
      printField(
          "warning", "This request may have been decided before. " + cause.path("why").asText());
    }
  }

  private void printField(String name, String value) {
    out.println(label(name), value);
  }

  private static String label(String name) {
    return "%-12s ".formatted(name);
  }
}
