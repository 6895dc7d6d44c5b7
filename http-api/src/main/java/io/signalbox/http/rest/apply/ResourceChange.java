package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.rest.reference.ReferenceChecker;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.Slip;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of checking one resource.
 *
 * @param before the stored spec
 * @param after the spec with its defaults, or as it was sent if it is refused
 * @param requests the requests that make the change
 * @param problem the problem document with which the change would be refused
 */
record ResourceChange(
    String kind,
    String name,
    Action action,
    Optional<ObjectNode> before,
    Optional<ObjectNode> after,
    List<InternalApi.Target> requests,
    JsonNode warnings,
    Optional<JsonNode> problem) {
  ResourceChange {
    requests = List.copyOf(requests);
  }

  /** What applying the files would do to a resource. */
  enum Action {
    CREATE,
    UPDATE,
    UNCHANGED,
    DELETE
  }

  static JsonNode toProblem(RuntimeException failure) {
    ProblemException problem = ProblemMapper.toProblem(failure);
    if (problem.status() >= 500) {
      throw problem; // The gateway has failed, which says nothing about the resource.
    }
    return problem.toResponse(ResourceFileRoutes.CHECK).body().orElseThrow();
  }

  /** Returns the id under which references name the resource. */
  ResourceId id() {
    return new ResourceId(kind, name);
  }

  /**
   * Refuses a rule that names what neither the gateway nor the files have. Any other rule is still
   * written before its tools, so that they are never without it.
   */
  ResourceChange underSafeDefaults(List<ValidationError> findings) {
    if (!ReferenceChecker.RULE_KINDS.contains(kind) || action == Action.DELETE) {
      return this;
    }
    try {
      Slip.refuse(ReferenceChecker.slipsOf(kind, after.orElseThrow(), findings));
    } catch (RefusalException refusal) {
      return new ResourceChange(
          kind, name, action, before, after, List.of(), warnings, Optional.of(toProblem(refusal)));
    }
    var early =
        requests.stream()
            .map(
                it ->
                    new InternalApi.Target(
                        it.method(), it.segments(), Map.of(ReferenceChecker.ALLOW_MISSING, "true")))
            .toList();
    return new ResourceChange(kind, name, action, before, after, early, warnings, problem);
  }

  ObjectNode toJson(List<ValidationError> unknownReferences) {
    ObjectNode json = Json.object().put("kind", kind).put("name", name);
    json.put("action", action.name().toLowerCase(Locale.ROOT));
    if (action != Action.UNCHANGED) {
      before.ifPresent(it -> json.set("before", it));
      after.ifPresent(it -> json.set("after", it));
      json.putArray("requests").addAll(requests.stream().map(InternalApi.Target::toJson).toList());
    }
    Stream.concat(warnings.valueStream(), unknownReferences.stream().map(Json::tree))
        .forEach(it -> json.withArrayProperty("warnings").add(it));
    problem.ifPresent(it -> json.set("problem", it));
    return json;
  }
}
