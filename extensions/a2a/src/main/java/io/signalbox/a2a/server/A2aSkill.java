package io.signalbox.a2a.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.a2a.wire.A2a;
import io.signalbox.formats.file.A2aFiles;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An A2A skill: an agent by its name, a crew as {@code crew.NAME}, or a workflow as {@code
 * workflow.NAMESPACE.NAME}. A skill that the caller may not use is reported as not found.
 */
record A2aSkill(CatalogResource resource) {
  private static final String WORKFLOW_PREFIX = "workflow.";
  private static final String INTERACTIVE_VERSION = "1.0.0-interactive";

  /** The field of a run's input that holds the initial message. */
  static final String MESSAGE = "a2a";

  static List<A2aSkill> listVisible(ModuleClients modules, ApiCall call) {
    return Stream.of("agent", "workflow")
        .flatMap(kind -> new CatalogLister(modules, call).listAll(kind).stream())
        .map(A2aSkill::new)
        .filter(it -> it.isVisibleTo(call))
        .toList();
  }

  static A2aSkill find(ModuleClients modules, ApiCall call, String id) {
    String[] parts =
        id.replaceFirst("^crew\\.", WORKFLOW_PREFIX + InternalTools.CREWS + ".").split("\\.", 3);
    Catalog catalog = modules.catalogFor(call);
    var lookup =
        parts.length == 3 && parts[0].equals("workflow")
            ? catalog.workflows().get(call.tenant(), parts[1], parts[2], Optional.empty())
            : catalog.get(call.tenant(), "agent", id);
    return Blocking.await(ProblemException.emptyIfNotFound(lookup))
        .map(it -> new A2aSkill(it.resource()))
        .filter(it -> it.isVisibleTo(call))
        .orElseThrow(() -> ProblemException.notFound("There is no such skill."));
  }

  private boolean isAgent() {
    return resource.kind().equals("agent");
  }

  private boolean isCrew() {
    return resource.namespace().equals(InternalTools.CREWS);
  }

  private boolean isVisibleTo(ApiCall call) {
    return isAgent()
        ? call.caller().rights().allowsInAnyNamespace("agent:" + resource.name() + ":message")
        : !resource.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
            && call.caller().rights().allowsIn(resource.namespace(), "run:start");
  }

  /**
   * Returns whether this is a workflow without an input schema, which receives the whole message
   * including files.
   */
  private boolean acceptsWholeMessage() {
    return !isAgent() && !isCrew() && resource.body().at("/input/schema").isMissingNode();
  }

  boolean acceptsFiles() {
    return isAgent() || isCrew() || acceptsWholeMessage();
  }

  boolean returnsAttachments() {
    return isAgent() || isCrew();
  }

  String id() {
    return (isAgent()
            ? ""
            : isCrew() ? InternalTools.CREW : WORKFLOW_PREFIX + resource.namespace() + ".")
        + resource.name();
  }

  ObjectNode toJson() {
    String kind = isCrew() ? "crew" : resource.kind();
    Stream<String> pointers = Stream.of("/goal", "/role", "/document/summary", "/document/title");
    var texts = pointers.map(it -> resource.body().at(it).asText()).filter(it -> !it.isBlank());
    String description = texts.findFirst().orElse("The " + kind + " " + resource.name());
    var skill = Json.object().put("id", id()).put("name", resource.name());
    return skill.put("description", description).set("tags", Json.tree(List.of(kind)));
  }

  /**
   * Builds the request that starts a run for the message. A workflow with an input schema receives
   * only the message's data.
   */
  RunStarter.StartRequest toStartRequest(
      ApiCall call, JsonNode message, String context, Map<String, String> labels) {
    JsonNode parts = message.path("parts");
    if (!acceptsFiles() && parts.valueStream().anyMatch(A2aFiles::isFile)) {
      throw A2aException.Kind.CONTENT_TYPE_NOT_SUPPORTED.withMessage(
          "This skill accepts text and data, but no files.");
    }
    ObjectNode input =
        isAgent() || isCrew() ? Json.object().set("data", A2a.data(parts)) : A2a.data(parts);
    if (isAgent() || isCrew()) {
      Optional<List<Attachment>> files =
          Optional.of(attachments(parts)).filter(it -> !it.isEmpty());
      files.ifPresent(it -> input.set(Attachment.FIELD, Attachment.toJson(it)));
    }
    if (isAgent() || acceptsWholeMessage()) {
      input
          .<ObjectNode>set(MESSAGE, message)
          .putIfAbsent("message", TextNode.valueOf(A2a.text(parts)));
    }
    if (isAgent()) {
      // A context is private to its caller, even if another caller uses the same context ID.
      String sessionKey = call.caller().id() + "|" + context;
      input.put("agent", resource.name()).put("session", "a2a-" + RunIds.derive(sessionKey));
      boolean mayAsk = AgentDefinition.mayRelayQuestions(resource.body());
      var version = Optional.of(INTERACTIVE_VERSION).filter(_ -> mayAsk);
      String namespace = MessageOrigin.SYSTEM_NAMESPACE;
      return new RunStarter.StartRequest(
          namespace, "ask-agent", version, input, labels, Optional.empty(), false);
    }
    String namespace = resource.namespace();
    JsonNode given = isCrew() ? input.put("topic", A2a.text(parts)) : input;
    return new RunStarter.StartRequest(
        namespace, resource.name(), Optional.empty(), given, labels, Optional.empty(), false);
  }

  private static List<Attachment> attachments(JsonNode parts) {
    List<JsonNode> files = parts.valueStream().filter(A2aFiles::isFile).toList();
    List<Attachment> valid =
        files.stream().flatMap(it -> A2aFiles.toAttachment(it).stream()).toList();
    if (valid.size() < files.size() || files.size() > Attachment.MAX_COUNT) {
      throw A2aException.invalid(
          "A message may have at most "
              + Attachment.MAX_COUNT
              + " files, and each needs bytes in Base64 or an absolute URL.");
    }
    return valid;
  }
}
