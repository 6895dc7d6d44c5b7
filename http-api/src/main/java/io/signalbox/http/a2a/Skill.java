package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.runs.Listing;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.tool.OwnTools;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An A2A skill: an agent by its name, a crew as {@code crew.NAME}, or a workflow as {@code
 * workflow.NAMESPACE.NAME}. A skill that the caller may not use is reported as not found.
 */
record Skill(Resource resource) {
  private static final String WORKFLOW = "workflow.";

  /** The field of a run's input that holds the initial message. */
  static final String MESSAGE = "a2a";

  static List<Skill> all(Rooms rooms, Call call) {
    return Stream.of("agent", "workflow")
        .flatMap(kind -> Patiently.get(new Listing(rooms, call.tenant()).all(kind)).stream())
        .map(Skill::new)
        .filter(it -> it.isFor(call))
        .toList();
  }

  static Skill named(Rooms rooms, Call call, String id) {
    String[] parts = id.replaceFirst("^crew\\.", WORKFLOW + OwnTools.CREWS + ".").split("\\.", 3);
    Problem missing = Problem.notFound("There is no such skill.");
    try {
      Skill skill =
          new Skill(
              Patiently.get(
                      rooms
                          .catalog()
                          .ask(
                              CatalogReply.Found.class,
                              to ->
                                  parts.length == 3 && parts[0].equals("workflow")
                                      ? new CatalogCommand.GetWorkflow(
                                          call.tenant(), parts[1], parts[2], Optional.empty(), to)
                                      : new CatalogCommand.Get(call.tenant(), "agent", id, to)))
                  .resource());
      return Optional.of(skill).filter(it -> it.isFor(call)).orElseThrow(() -> missing);
    } catch (Problem e) {
      throw e.status() == 404 ? missing : e;
    }
  }

  private boolean isAgent() {
    return resource.kind().equals("agent");
  }

  private boolean isCrew() {
    return resource.namespace().equals(OwnTools.CREWS);
  }

  private boolean isFor(Call call) {
    return isAgent()
        ? call.by().rights().anywhere("agent:" + resource.name() + ":message")
        : !resource.namespace().equals(Origin.DIRECT)
            && call.by().rights().within(resource.namespace(), "run:start");
  }

  /**
   * Returns whether this is a workflow without an input schema, which receives the whole message
   * including files.
   */
  boolean takesAll() {
    return !isAgent() && !isCrew() && resource.body().at("/input/schema").isMissingNode();
  }

  String id() {
    return (isAgent() ? "" : isCrew() ? OwnTools.CREW : WORKFLOW + resource.namespace() + ".")
        + resource.name();
  }

  ObjectNode shown() {
    String kind = isCrew() ? "crew" : resource.kind();
    String about =
        Stream.of("/goal", "/role", "/document/summary", "/document/title")
            .map(it -> resource.body().at(it).asText())
            .filter(it -> !it.isBlank())
            .findFirst()
            .orElse("The " + kind + " " + resource.name());
    return Json.object()
        .put("id", id())
        .put("name", resource.name())
        .put("description", about)
        .set("tags", Json.tree(List.of(kind)));
  }

  /**
   * Builds the request that starts a run for the message. A workflow with an input schema receives
   * only the message's data.
   */
  Starter.Wanted run(Call call, JsonNode message, String context, Map<String, String> labels) {
    JsonNode parts = message.path("parts");

    if (!takesAll() && parts.valueStream().anyMatch(it -> !it.has("text") && !it.has("data"))) {
      throw A2aFault.Kind.CONTENT_TYPE_NOT_SUPPORTED.because(
          "This skill accepts text and data, but no files.");
    }
    ObjectNode input =
        isAgent() || isCrew() ? Json.object().set("data", A2a.data(parts)) : A2a.data(parts);
    if (isAgent() || takesAll()) {
      input
          .<ObjectNode>set(MESSAGE, message)
          .putIfAbsent("message", TextNode.valueOf(A2a.text(parts)));
    }
    if (isAgent()) {
      // A context is private to its caller, even if another caller uses the same context ID.
      input
          .put("agent", resource.name())
          .put(
              "session",
              Reach.session(
                  call, resource.name(), "a2a-" + RunIds.derived(call.by().id() + "|" + context)));
      return new Starter.Wanted(
          Origin.DIRECT, "ask-agent", Optional.empty(), input, labels, Optional.empty(), false);
    }
    return new Starter.Wanted(
        resource.namespace(),
        resource.name(),
        Optional.empty(),
        isCrew() ? input.put("topic", A2a.text(parts)) : input,
        labels,
        Optional.empty(),
        false);
  }
}
