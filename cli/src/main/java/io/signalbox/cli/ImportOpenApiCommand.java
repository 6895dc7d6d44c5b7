package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code import-openapi} command, which turns the operations of an OpenAPI document into tools.
 * For a stored service it keeps every setting that no option replaces.
 */
@CommandLine.Command(
    name = "import-openapi",
    description = {
      "Import the operations of an OpenAPI document as tools.",
      "An existing service keeps every setting that no option replaces.",
      "See docs/guides/openapi.md."
    })
final class ImportOpenApiCommand extends ServerCommand {
  private static final String PATH = "/v1/openapi-services/";

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the service.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE|URL",
      description =
          "The document in JSON or YAML, or - for standard input. The server downloads a URL.")
  private String source = "";

  @Option(
      names = "--operations",
      split = ",",
      paramLabel = "OPERATION",
      description =
          "Ids, patterns such as 'list*', or the risks read, write and destructive. By default, a new service gets all supported operations.")
  private List<String> operations = new ArrayList<>();

  @Option(
      names = "--base-url",
      paramLabel = "URL",
      description = "The address of the service. The default is the document's first server.")
  private Optional<String> baseUrl = Optional.empty();

  @Option(names = "--secret", paramLabel = "NAME", description = "The secret for the calls.")
  private Optional<String> secret = Optional.empty();

  @Option(
      names = "--scheme",
      paramLabel = "SCHEME",
      description =
          "How to send the secret: bearer, basic, header:NAME or query:NAME. The default comes from the document.")
  private Optional<String> scheme = Optional.empty();

  @Option(
      names = "--require-approval",
      split = ",",
      paramLabel = "OPERATION",
      description = "The operations whose calls need approval, written as for --operations.")
  private List<String> guarded = new ArrayList<>();

  @Option(
      names = "--approvers",
      split = ",",
      paramLabel = "APPROVER",
      description = "The approvers as role:NAME or user:ID. The default is role:admin.")
  private List<String> approvers = new ArrayList<>();

  @Option(
      names = "--trusted",
      split = ",",
      paramLabel = "OPERATION",
      description =
          "The operations to whose results outsiders cannot write, written as for --operations.")
  private List<String> trusted = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show the operations and changes, and store nothing.")
  private boolean dryRun;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (guarded.isEmpty() && !approvers.isEmpty()) {
      throw CliException.local(
          "--approvers has no effect without --require-approval.",
          "Name the operations, for example --require-approval write,destructive.");
    }
    String path = PATH + CliPathEncoder.encode(name);
    Optional<JsonNode> stored = client.getUnless(404, path);
    ObjectNode service = settings((ObjectNode) stored.orElseGet(CliJson::object));
    ObjectNode preview = (ObjectNode) client.post(PATH + "preview", service);
    List<ApprovalInheritance.Note> notes =
        choose(service, new OpenApiSelection(preview), stored.isPresent());
    service.set("documentDigest", preview.get("documentDigest"));
    JsonNode saved = dryRun ? CliJson.object() : client.put(path, service);
    if (isJsonOutput()) {
      preview.put("saved", !dryRun);
      notes.stream()
          .map(ApprovalInheritance.Note::text)
          .forEach(preview.putArray("approvalNotes")::add);
      printJson(dryRun ? preview : preview.set("service", saved));
    } else {
      printOperations(preview);
      printChanges(preview.path("changes"));
      notes.forEach(it -> printNote(it.label(), it.text()));
      service
          .path("tools")
          .propertyStream()
          .filter(it -> it.getValue().at("/taint/results").asText().equals("trusted"))
          .forEach(it -> printNote("trusted", it.getKey()));
      printResult(service, preview, saved);
      if (!dryRun) {
        printExampleCall(client, preview);
        if (service
            .path("operations")
            .valueStream()
            .anyMatch(it -> !service.path("tools").path(it.asText()).has("taint"))) {
          TrustDeclarations.printQuestion("these tools");
        }
      }
    }
    return 0;
  }

  private ObjectNode settings(ObjectNode service) throws CliException {
    service.put("name", name).remove(List.of("document", "url", "documentDigest"));
    if (source.matches("https?://.*")) {
      service.put("url", source);
    } else {
      service.put("document", InputReader.readFile(source));
    }
    baseUrl.ifPresent(it -> service.put("baseUrl", it));
    secret.ifPresent(it -> service.put("secret", it));
    if (scheme.isPresent()) {
      String[] parts = scheme.get().split(":", 2);
      service.put("scheme", parts[0]).remove("keyName");
      if (parts.length > 1) {
        service.put("keyName", parts[1]);
      }
    }
    return service;
  }

  /**
   * Writes the chosen operations and their approvers to the service and to the preview, and returns
   * notes on the approval of new tools.
   */
  private List<ApprovalInheritance.Note> choose(
      ObjectNode service, OpenApiSelection selection, boolean isStored) throws CliException {
    List<String> chosen = selection.operations(operations, isStored);
    chosen.forEach(service.putArray("operations")::add);
    JsonNode storedRules = service.path("tools").deepCopy();
    ObjectNode rules = service.withObjectProperty("tools").retain(chosen);
    for (String id : selection.needingApproval(guarded, chosen)) {
      ObjectNode rule = rules.withObjectProperty(id);
      if (!approvers.isEmpty() || rule.path("approvers").isEmpty()) {
        (approvers.isEmpty() ? List.of("role:admin") : approvers)
            .forEach(rule.putArray("approvers")::add);
      }
    }
    for (String id :
        selection.select(trusted, "--trusted", it -> chosen.contains(OpenApiSelection.id(it)))) {
      TrustDeclarations.declareIn(rules.withObjectProperty(id), true);
    }
    List<JsonNode> all = selection.preview().path("operations").valueStream().toList();
    List<JsonNode> existing = all.stream().filter(it -> it.path("chosen").asBoolean()).toList();
    List<JsonNode> tools =
        all.stream().filter(it -> chosen.contains(OpenApiSelection.id(it))).toList();
    List<ApprovalInheritance.Note> notes =
        isStored ? new ApprovalInheritance(existing).apply(tools, storedRules, rules) : List.of();
    for (JsonNode operation : all) {
      String id = OpenApiSelection.id(operation);
      ((ObjectNode) operation).put("chosen", chosen.contains(id));
      if (!rules.path(id).path("approvers").isEmpty()) {
        ((ObjectNode) operation).set("approvers", rules.path(id).get("approvers"));
      }
    }
    return notes;
  }

  private void printOperations(JsonNode preview) {
    TextTable table = new TextTable("OPERATION", "REQUEST", "RISK", "TOOL", "APPROVERS");
    for (JsonNode it : preview.path("operations")) {
      boolean isChosen = it.path("chosen").asBoolean();
      if (isChosen || (dryRun && !it.has("unsupported"))) {
        String route = it.path("method").asText() + " " + it.path("path").asText();
        String tool = isChosen ? it.path("tool").asText() : "(not chosen)";
        var approvers = DisplayFormat.list(it.path("approvers"));
        table.row(it.path("id").asText(), route, it.path("risk").asText(), tool, approvers);
      }
    }
    table.print(out);
    for (JsonNode it : preview.path("operations")) {
      if (it.has("unsupported")) {
        printNote("unsupported", it.path("id").asText() + ": " + it.path("unsupported").asText());
      }
    }
  }

  private void printChanges(JsonNode changes) {
    changes.path("added").forEach(it -> printNote("new in the document", it.asText()));
    changes.path("removed").forEach(it -> printNote("removed from the document", it.asText()));
    for (JsonNode it : changes.path("changed")) {
      it.path("details")
          .forEach(detail -> printNote("changed", it.path("id").asText() + ": " + detail.asText()));
    }
  }

  private void printResult(JsonNode service, JsonNode preview, JsonNode saved) {
    saved.path("warnings").forEach(it -> printNote("warning", it.path("message").asText()));
    if (!guarded.isEmpty() && preview.path("operations").findValues("approvers").isEmpty()) {
      printNote("warning", "No imported operation has that risk, so no call needs approval.");
    }
    Predicate<JsonNode> needsSecret = it -> it.path("chosen").asBoolean() && it.has("security");
    if (!service.has("secret") && preview.path("operations").valueStream().anyMatch(needsSecret)) {
      printNote("warning", "The document requires a credential. Name one with --secret.");
    }
    int count = service.path("operations").size();
    String address = preview.path("baseUrl").asText("an unknown address; set --base-url");
    String summary =
        "%s with %d %s for %s".formatted(name, count, count == 1 ? "tool" : "tools", address);
    out.println(dryRun ? "would import" : AnsiStyle.GREEN.apply("imported"), " ", summary);
  }

  /** Prefers a tool that writes, because callers do not expect the argument {@code body}. */
  private void printExampleCall(GatewayClient client, JsonNode preview) {
    var chosen =
        preview.path("operations").valueStream().filter(it -> it.path("chosen").asBoolean());
    Comparator<JsonNode> writesFirst =
        Comparator.comparing(it -> !it.path("risk").asText().equals("write"));
    Optional<String> tool = chosen.min(writesFirst).map(it -> it.path("tool").asText());
    if (tool.isEmpty()) {
      return;
    }
    try {
      JsonNode schema =
          client.get("/v1/tools/" + CliPathEncoder.encode(tool.get())).path("parameters");
      out.println(
          "Call a tool like this, with your own values: ", ExampleCall.of(tool.get(), schema));
    } catch (CliException e) {
      printNote("warning", "The arguments of " + tool.get() + " cannot be shown: " + e.summary());
    }
  }

  private void printNote(String label, String text) {
    out.println(AnsiStyle.YELLOW.apply(label), " ", text);
  }

  /** Writes a {@code call} command that shows the shape of a tool's arguments. */
  static final class ExampleCall {
    private static final int MAX_DEPTH = 3;
    private static final int MAX_FIELDS = 8;

    /** Returns the command, quoted for a shell. */
    static String of(String tool, JsonNode schema) {
      return "signalbox call " + quote(tool) + " " + quote(object(schema, schema, 0).toString());
    }

    private static String quote(String word) {
      return word.matches("[\\w.-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Shows the required fields and the request body, or the first fields if none is required. */
    private static ObjectNode object(JsonNode root, JsonNode schema, int depth) {
      List<String> required = DisplayFormat.texts(schema.path("required"));
      ObjectNode example = CliJson.object();
      Predicate<String> isShown =
          it -> required.isEmpty() || required.contains(it) || it.equals("body");
      var shown =
          schema.path("properties").propertyStream().filter(it -> isShown.test(it.getKey()));
      shown
          .limit(depth < MAX_DEPTH ? MAX_FIELDS : 0)
          .forEach(it -> example.set(it.getKey(), value(root, it.getValue(), depth + 1)));
      return example;
    }

    private static JsonNode value(JsonNode root, JsonNode declared, int depth) {
      String reference = declared.path("$ref").asText();
      JsonNode schema = reference.startsWith("#/") ? root.at(reference.substring(1)) : declared;
      return switch (schema.path("type").asText(schema.has("properties") ? "object" : "")) {
        case "object" -> object(root, schema, depth);
        case "array" -> CliJson.object().arrayNode();
        case "integer", "number" -> IntNode.valueOf(0);
        case "boolean" -> BooleanNode.FALSE;
        default -> TextNode.valueOf("...");
      };
    }
  }
}
