package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The base class of the {@code approve} and {@code reject} commands, which submit a decision on an
 * approval request.
 */
abstract class DecisionCommand extends ServerCommand {
  @CommandLine.Command(name = "approve", description = "Approve a pending approval request.")
  static final class ApproveCommand extends DecisionCommand {
    @Option(
        names = "--arguments",
        paramLabel = "JSON",
        description =
            "Replace all arguments of the tool call, or the data of the request: a JSON object, @FILE, or - for standard input.")
    private Optional<String> arguments = Optional.empty();

    @Option(
        names = "--arguments-hash",
        paramLabel = "HASH",
        description =
            "Approve only if the arguments still have the hash that `approvals ID` showed.")
    private Optional<String> argumentsHash = Optional.empty();

    @Option(
        names = "--repeats",
        description = "Also approve the same local call in the same thread for 24 hours.")
    private boolean repeats;

    @Option(
        names = "--folder",
        paramLabel = "PATH",
        description =
            "Also add one of the folders that `approvals ID` shows to this thread's workspace for 24 hours.")
    private Optional<String> folder = Optional.empty();

    @Option(
        names = "--set",
        paramLabel = "FIELD=VALUE",
        description =
            "Change one field, and keep the others. The value is JSON, unless the field is text.")
    private Map<String, String> changes = new LinkedHashMap<>();

    @Override
    void addChanges(ObjectNode body, GatewayClient client, String path) throws CliException {
      if (Boolean.getBoolean("signalbox.asks") && !body.has("request") && argumentsHash.isEmpty()) {
        refuseUnseen(read(body, client, path));
      }
      if (changes.isEmpty()) {
        return;
      }
      JsonNode approval = read(body, client, path);
      body.putIfAbsent("argumentsHash", approval.get("argumentsHash"));
      body.putIfAbsent("arguments", approval.get("arguments"));
      ObjectNode data = body.withObjectProperty("arguments");
      for (var it : changes.entrySet()) {
        JsonNode field = approval.at("/schema/properties").path(it.getKey());
        if (approval.hasNonNull("tool") && !data.has(it.getKey())) {
          field = findParameter(client, approval, it.getKey());
        }
        JsonNode type = field.path("type");
        boolean isText =
            type.isMissingNode()
                ? !data.hasNonNull(it.getKey()) || data.get(it.getKey()).isTextual()
                : type.toString().contains("string");
        String source = "The field " + it.getKey() + " does not take text, and its value";
        data.set(
            it.getKey(),
            isText ? data.textNode(it.getValue()) : InputReader.readJson(it.getValue(), source));
      }
    }

    /** A person at a terminal may have read an earlier request of the call. */
    private void refuseUnseen(JsonNode approval) throws CliException {
      Optional<String> edit = ApprovalsCommand.describeEdit(approval);
      boolean isLater = approval.path("request").asInt() > 1;
      if (approval.path("status").asText().equals("open")
          && (isLater || (edit.isPresent() && arguments.isEmpty()))) {
        throw CliException.local(
            "The call was not approved, because "
                + edit.orElse(JsonText.fill(approval, "its request {request} is open now.")),
            JsonText.fill(
                approval,
                approval.has("request")
                    ? "Read it with `signalbox approvals {id}`. If you agree, add --request {request}"
                    : "If you agree, add --arguments-hash {argumentsHash}"));
      }
    }

    /** A misspelt name would add an argument, and approve the value that was to be changed. */
    private static JsonNode findParameter(GatewayClient client, JsonNode approval, String name)
        throws CliException {
      JsonNode parameter;
      try {
        parameter =
            client
                .get("/v1/tools/" + CliPathEncoder.encode(approval.path("tool").asText()))
                .at("/parameters/properties")
                .path(name);
      } catch (CliException _) {
        parameter =
            MissingNode.getInstance(); // The tool is local, or the approver may not read it.
      }
      if (parameter.isMissingNode()
          && approval.path("editable").valueStream().noneMatch(it -> it.asText().equals(name))) {
        throw CliException.local(
            "The call has no argument " + name + ", so it was not approved.",
            "Check the name. To add an argument, pass all of them with --arguments.");
      }
      return parameter;
    }

    @Override
    ObjectNode body() throws CliException {
      ObjectNode body = CliJson.object().put("decision", "approve");
      if (repeats) {
        body.put("repeats", true);
      }
      folder.ifPresent(it -> body.put("folder", it));
      argumentsHash.ifPresent(it -> body.put("argumentsHash", it));
      if (arguments.isPresent()) {
        // The server reads null as no edit, and would approve the original call.
        if (!(InputReader.readJson(arguments.get()) instanceof ObjectNode edited)) {
          throw CliException.local(
              "The value of --arguments is not a JSON object.",
              "Pass all arguments of the call, such as {\"command\": \"ls\"}.");
        }
        body.set("arguments", edited);
      }
      return body;
    }
  }

  @CommandLine.Command(name = "reject", description = "Reject a pending approval request.")
  static final class RejectCommand extends DecisionCommand {
    @Option(
        names = "--use-earlier",
        description = "Give the caller the result of the earlier call that this one may repeat.")
    private boolean usesEarlier;

    @Option(
        names = "--earlier-call",
        paramLabel = "NUMBER",
        description = "Use the result of this call, if the request lists several earlier ones.")
    private Optional<Long> earlierCall = Optional.empty();

    @Option(
        names = "--except",
        paramLabel = "ITEM",
        split = ",",
        description = "Approve the items with these numbers, and reject the others.")
    private List<Integer> approved = List.of();

    @Option(
        names = "--only",
        paramLabel = "ITEM",
        split = ",",
        description = "Reject the items with these numbers, and approve the others.")
    private List<Integer> rejected = List.of();

    private void addItems(ObjectNode body, JsonNode approval) throws CliException {
      int count = approval.at("/terms/items").asInt();
      if (!approved.isEmpty() && !rejected.isEmpty()) {
        throw usage("Pass either --only or --except.");
      }
      for (int number : approved.isEmpty() ? rejected : approved) {
        if (number < 1 || number > count) {
          throw CliException.local(
              "The request has no item %d, so it was not decided.".formatted(number),
              JsonText.fill(approval, "`signalbox approvals {id}` shows its items."));
        }
      }
      ArrayNode items = body.putArray("items");
      for (int number = 1; number <= count; number++) {
        boolean approves =
            approved.isEmpty() ? !rejected.contains(number) : approved.contains(number);
        items.addObject().put("decision", approves ? "approve" : "reject");
      }
    }

    @Override
    void addChanges(ObjectNode body, GatewayClient client, String path) throws CliException {
      if (!approved.isEmpty() || !rejected.isEmpty()) {
        addItems(body, client.get(path));
      }
      if (earlierCall.isPresent()) {
        body.put("earlierCall", earlierCall.get());
      } else if (usesEarlier) {
        JsonNode calls = read(body, client, path).at("/details/earlierCalls");
        if (calls.size() != 1) {
          throw CliException.local(
              "The request lists " + calls.size() + " earlier calls, so it was not decided.",
              calls.isEmpty()
                  ? "Approve or reject it without --use-earlier."
                  : "Choose one with --earlier-call NUMBER: " + calls);
        }
        body.set("earlierCall", calls.path(0).path("call"));
      }
    }

    @Override
    ObjectNode body() {
      return CliJson.object().put("decision", "reject");
    }
  }

  @Parameters(index = "0", paramLabel = "ID", description = "The approval ID.")
  private String id = "";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason for the decision, which is stored with it.")
  private Optional<String> reason = Optional.empty();

  @Option(
      names = "--request",
      paramLabel = "NUMBER",
      description =
          "Decide only if the request that `approvals ID` showed is still the open one. At a terminal, approving a later request than the first needs it.")
  private Optional<Integer> request = Optional.empty();

  /** Reads the approval, and binds the decision to that request unless the user has named one. */
  static JsonNode read(ObjectNode body, GatewayClient client, String path) throws CliException {
    JsonNode approval = client.get(path);
    approval.optional("request").ifPresent(it -> body.putIfAbsent("request", it));
    return approval;
  }

  /** Returns the request without its reason. */
  abstract ObjectNode body() throws CliException;

  /** Adds the edits that depend on the current request at this path. */
  void addChanges(ObjectNode body, GatewayClient client, String path) throws CliException {}

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode body = body();
    reason.ifPresent(text -> body.put("reason", text));
    request.ifPresent(it -> body.put("request", it));
    String wholeId = new ShortIdResolver(client).approval(id);
    String path = "/v1/approvals/" + CliPathEncoder.encode(wholeId);
    addChanges(body, client, path);
    boolean isAdministrator = connection().fallsBackToAdminKey();
    JsonNode approval = client.post(path + "/decisions", body);
    StyledText status = AnsiStyle.ofStatus(approval.path("status").asText());
    String prefix = JsonText.fill(approval, "{id} is ");
    return show(
        approval,
        () -> {
          out.println(prefix, status, JsonText.fill(approval, ": {title}"));
          ApprovalsCommand.describeEdit(approval).ifPresent(out::println);
          if (isAdministrator) {
            TerminalWriter.standardError()
                .println(
                    "note: SIGNALBOX_KEY is not set, so you decided with the local admin.key.");
          }
        });
  }
}
