package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.SimilarNames;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.mcp.McpToolNames;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.openapi.OpenApiToolRule;
import io.signalbox.protocol.tool.CredentialPlacement;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One request to preview or store a service. Its methods download and read documents, so they
 * block.
 *
 * @param request the request's fields, of which only document and documentDigest are read
 * @param pinned the stored version of the service, if there is one
 */
record OpenApiImport(
    OpenApiDocumentImporter importer,
    String tenant,
    OpenApiService service,
    JsonNode request,
    Optional<Catalog.PinnedService> pinned) {

  /** The longest tool name that all model providers accept. */
  private static final int MAX_NAME_LENGTH = 64;

  /** Everything that is stored for a service. */
  record Prepared(ObjectNode body, JsonNode document, List<ToolDefinition> tools) {
    Prepared {
      tools = List.copyOf(tools);
    }
  }

  Prepared prepare() {
    Optional<String> wanted = Optional.ofNullable(request.path("documentDigest").textValue());
    boolean keepsPinned =
        service.url().equals(stored("url"))
            && (wanted.isEmpty() || wanted.equals(stored("documentDigest")));
    JsonNode document = document(keepsPinned);
    String digest = digest(document);
    if (!request.has("document") && wanted.filter(it -> !it.equals(digest)).isPresent()) {
      throw ProblemException.conflict(
          "The document has the digest %s, not %s. Preview it again, and save it with the new documentDigest."
              .formatted(digest, wanted.get()));
    }
    ImportedDocument imported = read(document);
    String missing = "is required, because the document has no absolute server URL";
    String baseUrl = baseUrl(imported).orElseThrow(() -> invalid("baseUrl", missing));
    return new Prepared(
        service.toJson(baseUrl, digest), document, tools(service, baseUrl, imported));
  }

  ObjectNode preview() {
    JsonNode document = document(service.url().isEmpty());
    ImportedDocument imported = read(document);
    String digest = digest(document);
    ObjectNode json =
        Json.object()
            .put("title", imported.title())
            .put("version", imported.version())
            .put("documentDigest", digest);
    baseUrl(imported).ifPresent(it -> json.put("baseUrl", it));
    imported.baseUrl().ifPresent(it -> json.put("serverUrl", it));
    Set<String> chosen = new HashSet<>(service.operations());
    if (chosen.isEmpty() && pinned.isPresent()) {
      pinned.get().resource().body().path("operations").forEach(id -> chosen.add(id.asText()));
    }
    ArrayNode operations = json.putArray("operations");
    imported.operations().forEach(it -> operations.add(toJson(it, chosen.contains(it.id()))));
    if (pinned.isPresent()) {
      boolean isSame = stored("documentDigest").equals(Optional.of(digest));
      ImportedDocument before = isSame ? imported : read(pinned.get().document());
      json.set("changes", Json.tree(OpenApiChanges.between(before, imported)));
    }
    return json;
  }

  private ObjectNode toJson(ImportedOperation operation, boolean chosen) {
    ObjectNode json =
        Json.object()
            .put("id", operation.id())
            .put("tool", toolName(service, operation.id()))
            .put("method", operation.method())
            .put("path", operation.path())
            .put("summary", operation.description().lines().findFirst().orElse(""))
            .put("deprecated", operation.deprecated())
            .put("chosen", chosen);
    json.set("risk", Json.tree(service.rule(operation.id()).risk().orElse(operation.risk())));
    switch (operation.support()) {
      case ImportedOperation.Supported it ->
          it.placement()
              .filter(_ -> it.secured())
              .ifPresent(placement -> json.set("security", Json.tree(placement)));
      case ImportedOperation.Unsupported(String reason) -> json.put("unsupported", reason);
    }
    return json;
  }

  private JsonNode document(boolean prefersPinned) {
    if (request.has("document")) {
      return request.get("document");
    }
    if (pinned.isPresent() && (prefersPinned || service.url().isEmpty())) {
      return pinned.get().document();
    }
    String url = service.url().orElseThrow(() -> invalid("document", "or url is required"));
    URI address = URI.create(url);
    // A document is often published elsewhere, and that host must not get the service's token.
    var origin =
        service.baseUrl().or(() -> stored("baseUrl")).map(URI::create).map(SecretOrigins::of);
    boolean isOwn = origin.equals(Optional.of(SecretOrigins.of(address)));
    var access = isOwn ? service.access() : UpstreamAccess.NONE;
    try {
      return TextNode.valueOf(importer.download(address, tenant, access));
    } catch (RefusalException e) {
      String hint = "is required to download with authentication or tls. " + e.getMessage();
      throw origin.isEmpty() && !service.access().secrets().isEmpty()
          ? invalid("baseUrl", hint)
          : e;
    }
  }

  private ImportedDocument read(JsonNode document) {
    // The authentication decides where the credential goes, whatever the document says.
    var policy = service.access().authentication();
    var ofUser = policy.flatMap(UserAuthentication::of).map(UserAuthentication::placement);
    var placement = policy.map(_ -> ofUser.orElse(CredentialPlacement.BEARER));
    return importer.read(
        text(document), service.url().map(URI::create), placement.or(service::placement));
  }

  /** A stored base URL stays, so that a changed document cannot send the secret elsewhere. */
  private Optional<String> baseUrl(ImportedDocument document) {
    Optional<String> given = service.baseUrl().or(() -> stored("baseUrl"));
    return given.or(() -> document.baseUrl().filter(OpenApiServiceKind::isBaseUrl));
  }

  private Optional<String> stored(String field) {
    return pinned.map(it -> it.resource().body().path(field).textValue());
  }

  private static String text(JsonNode document) {
    return document.isTextual() ? document.textValue() : document.toString();
  }

  private static String digest(JsonNode document) {
    return "sha256:" + Sha256.hex(text(document));
  }

  /** Returns the name of an operation's tool. It does not depend on the other operations. */
  static String toolName(OpenApiService service, String operation) {
    boolean isRequestLine = operation.matches("[A-Z]+ /.*");
    String words =
        isRequestLine ? operation.toLowerCase(Locale.ROOT).replace("{", "by_") : operation;
    String slug = words.replaceAll("[^A-Za-z0-9_-]+", "_").replaceAll("^[_-]+|_+$", "");
    Optional<String> chosen = service.rule(operation).name();
    String name = service.prefix() + chosen.orElse(slug);
    boolean losesLetters =
        chosen.isEmpty() && (slug.isEmpty() || operation.chars().anyMatch(it -> it > 127));
    if (name.length() <= MAX_NAME_LENGTH && !losesLetters) {
      return name;
    }
    String suffix = (slug.isEmpty() ? "" : "-") + McpToolNames.shortDigest(operation);
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH - suffix.length())) + suffix;
  }

  /** Returns the tools, or throws a refusal that lists every operation that cannot be one. */
  static List<ToolDefinition> tools(
      OpenApiService service, String baseUrl, ImportedDocument document) {
    List<ValidationError> errors = new ArrayList<>();
    List<ToolDefinition> tools = new ArrayList<>();
    Map<String, String> operationsByTool = new HashMap<>();
    for (int i = 0; i < service.operations().size(); i++) {
      String id = service.operations().get(i);
      String pointer = "/operations/" + i;
      Optional<ImportedOperation> found = document.find(id);
      String other = operationsByTool.put(toolName(service, id), id);
      if (found.isEmpty()) {
        errors.add(new ValidationError(pointer, describeMissing(id, document)));
      } else if (other != null) {
        String clash =
            "'%s' and '%s' would both be the tool %s; give one of them a name under tools"
                .formatted(other, id, toolName(service, id));
        errors.add(new ValidationError(pointer, clash));
      } else {
        switch (found.get().support()) {
          case ImportedOperation.Supported it -> tools.add(tool(service, baseUrl, found.get(), it));
          case ImportedOperation.Unsupported(String reason) ->
              errors.add(new ValidationError(pointer, "'" + id + "' is not supported. " + reason));
        }
      }
    }
    if (!errors.isEmpty()) {
      throw new RefusalException(
          new Refusal.Invalid("Some of the chosen operations cannot become tools.", errors));
    }
    return tools;
  }

  private static String describeMissing(String id, ImportedDocument document) {
    var ids = document.operations().stream().map(ImportedOperation::id).toList();
    var suggestion = SimilarNames.closest(id, ids, 2).map(it -> "did you mean '" + it + "'?");
    return "'%s' is not an operation of the document; %s"
        .formatted(id, suggestion.orElse("remove it from the list"));
  }

  /** A tool holds everything that its calls need, so a call never reads the document. */
  private static ToolDefinition tool(
      OpenApiService service,
      String baseUrl,
      ImportedOperation operation,
      ImportedOperation.Supported support) {
    OpenApiToolRule rule = service.rule(operation.id());
    ToolRisk risk = rule.risk().orElse(operation.risk());
    ObjectNode config =
        Json.object()
            .put("service", service.name())
            .put("operation", operation.id())
            .put("method", operation.method())
            .put("baseUrl", baseUrl)
            .put("path", operation.path());
    config.set("request", support.request());
    var credential =
        service.secret().flatMap(secret -> support.placement().map(it -> it.forSecret(secret)));
    credential.ifPresent(it -> config.set("credential", it));
    service.access().addTo(config);
    return new ToolDefinition(
            toolName(service, operation.id()),
            OpenApiService.TOOL_KIND,
            rule.description().orElse(operation.description()),
            support.parameters(),
            support.result(),
            risk,
            rule.onUnknownOutcome()
                .orElse(risk == ToolRisk.READ ? OnUnknownOutcome.IDEMPOTENT : OnUnknownOutcome.ASK),
            rule.timeout().orElse(service.timeout()),
            rule.approvers(),
            config)
        .withApproval(rule.approval())
        .withConfirm(rule.confirm())
        .withAction(rule.action())
        .withTaint(rule.taint())
        .withFailsWhen(rule.failsWhen());
  }

  private static ProblemException invalid(String field, String message) {
    return ProblemException.invalid(
        "/" + field + " " + message, List.of(new ValidationError("/" + field, message)));
  }

  /** The differences between two versions of a document, as far as they affect tools. */
  public record OpenApiChanges(List<String> added, List<String> removed, List<Changed> changed) {
    public OpenApiChanges {
      added = List.copyOf(added);
      removed = List.copyOf(removed);
      changed = List.copyOf(changed);
    }

    /** An operation that both versions have, with a sentence for each difference. */
    public record Changed(String id, List<String> details) {
      public Changed {
        details = List.copyOf(details);
      }
    }

    /** Compares the pinned version of a document with the next one. */
    public static OpenApiChanges between(ImportedDocument pinned, ImportedDocument next) {
      List<Changed> changed = new ArrayList<>();
      for (var it : next.operations()) {
        pinned.find(it.id()).ifPresent(old -> changed.add(new Changed(it.id(), compare(old, it))));
      }
      changed.removeIf(it -> it.details().isEmpty());
      return new OpenApiChanges(onlyIn(next, pinned), onlyIn(pinned, next), changed);
    }

    private static List<String> onlyIn(ImportedDocument one, ImportedDocument other) {
      var ids = one.operations().stream().map(ImportedOperation::id);
      return ids.filter(it -> other.find(it).isEmpty()).toList();
    }

    private static List<String> compare(ImportedOperation old, ImportedOperation next) {
      List<String> details = new ArrayList<>();
      if (!old.method().equals(next.method()) || !old.path().equals(next.path())) {
        details.add(
            "It is now %s %s instead of %s %s."
                .formatted(next.method(), next.path(), old.method(), old.path()));
      }
      if (!old.description().equals(next.description())) {
        details.add("The description is now: " + next.description());
      }
      if (next.deprecated() && !old.deprecated()) {
        details.add("It is now deprecated.");
      }
      if (old.support() instanceof ImportedOperation.Supported before) {
        switch (next.support()) {
          case ImportedOperation.Supported after -> compare(before, after, details);
          case ImportedOperation.Unsupported(String reason) ->
              details.add("It is no longer supported. " + reason);
        }
      } else if (next.support() instanceof ImportedOperation.Supported) {
        details.add("It is now supported.");
      }
      return details;
    }

    private static void compare(
        ImportedOperation.Supported old, ImportedOperation.Supported next, List<String> details) {
      JsonNode before = old.parameters().path("properties");
      JsonNode after = next.parameters().path("properties");
      Set<String> names = new LinkedHashSet<>();
      before.fieldNames().forEachRemaining(names::add);
      after.fieldNames().forEachRemaining(names::add);
      int earlierDetails = details.size();
      for (String name : names) {
        String need = isRequired(next, name) ? "required" : "optional";
        if (!after.has(name)) {
          details.add("The argument " + name + " was removed.");
        } else if (!before.has(name)) {
          details.add("The " + need + " argument " + name + " was added.");
        } else if (isRequired(old, name) != isRequired(next, name)) {
          details.add("The argument " + name + " is now " + need + ".");
        } else if (!before.get(name).equals(after.get(name))) {
          details.add("The schema of the argument " + name + " changed.");
        }
      }
      if (details.size() == earlierDetails && !old.request().equals(next.request())) {
        details.add("The encoding of the request changed.");
      }
      if (!old.result().equals(next.result())) {
        details.add("The schema of the result changed.");
      }
      if (!old.placement().equals(next.placement())) {
        details.add("The security scheme changed.");
      }
    }

    private static boolean isRequired(ImportedOperation.Supported operation, String name) {
      var required = operation.parameters().path("required").valueStream();
      return required.anyMatch(it -> it.asText().equals(name));
    }
  }
}
