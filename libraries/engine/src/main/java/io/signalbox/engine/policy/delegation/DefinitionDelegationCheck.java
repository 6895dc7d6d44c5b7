package io.signalbox.engine.policy.delegation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.eventfilter.EventMatcher;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.tool.InternalTools;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds everything that a definition reaches and its author may not use. Names that an expression
 * computes are left to the run, which checks each call with {@link CallDelegationCheck}. All
 * methods are pure.
 */
public final class DefinitionDelegationCheck {
  private static final String PUBLISH = "event:write";

  private DefinitionDelegationCheck() {}

  /** A missing permission, and the JSON pointer of the part of the definition that needs it. */
  public record Finding(String pointer, MissingPermission missing) {}

  /**
   * Returns the findings in the order of their pointers.
   *
   * @param triggered the tenant's workflows that events start
   */
  public static List<Finding> findMissing(
      WorkflowDefinition definition,
      CallDelegationCheck check,
      List<WorkflowDefinition> triggered) {
    // The steps include those of nested tasks, functions, extensions and compensations.
    Stream<Finding> ofSteps =
        definition.steps().values().stream()
            .flatMap(it -> at(it.pointer(), checkTask(it.task(), check, triggered)));
    Stream<Finding> ofSchedule =
        definition.source().has("schedule")
            ? at("/schedule", check.requireStart(definition.ref().namespace()))
            : Stream.empty();
    return Stream.of(ofSteps, ofSchedule, checkCrew(definition.source(), check))
        .flatMap(it -> it)
        .filter(it -> !it.missing().isComputed())
        .distinct()
        .sorted(Comparator.comparing(Finding::pointer))
        .toList();
  }

  /**
   * Returns the existing secrets that the definition declares and its author may not use. This also
   * applies to members. Each call checks it again, because a secret may be stored later.
   */
  public static List<Finding> findMissingSecrets(
      WorkflowDefinition definition, Permissions rights, Set<String> existing) {
    String namespace = definition.ref().namespace();
    return definition.secrets().keySet().stream()
        .filter(existing::contains)
        .sorted()
        .map(StoredSecret::permission)
        .filter(it -> !rights.allowsIn(namespace, it))
        .map(it -> new Finding("/use/secrets", new MissingPermission(it, Optional.of(namespace))))
        .toList();
  }

  private static Stream<MissingPermission> checkTask(
      WorkflowTask task, CallDelegationCheck check, List<WorkflowDefinition> triggered) {
    return switch (task) {
      case WorkflowTask.Call call -> check.findMissing(call.kind(), call.with());
      case WorkflowTask.Emit emit -> checkEvent(emit.event().path("type"), check, triggered);
      case WorkflowTask.Do _,
          WorkflowTask.For _,
          WorkflowTask.Fork _,
          WorkflowTask.Try _,
          WorkflowTask.Set _,
          WorkflowTask.Switch _,
          WorkflowTask.Raise _,
          WorkflowTask.Wait _,
          WorkflowTask.Listen _,
          WorkflowTask.Mapping _,
          WorkflowTask.Compensate _ ->
          Stream.empty();
    };
  }

  /**
   * An author who cannot publish events through the API must be allowed to start what they start.
   */
  private static Stream<MissingPermission> checkEvent(
      JsonNode type, CallDelegationCheck check, List<WorkflowDefinition> triggered) {
    if (check.rights().allowsInAllNamespaces(PUBLISH)) {
      return Stream.empty();
    }
    var started = triggered.stream().filter(it -> mayStart(type, it));
    return Stream.concat(
        check.require(PUBLISH), started.flatMap(it -> check.requireStart(it.ref().namespace())));
  }

  /** Compares only the event's type, and assumes that an expression on either side matches. */
  private static boolean mayStart(JsonNode type, WorkflowDefinition workflow) {
    return DefinitionReader.scheduledOn(workflow).stream()
        .flatMap(it -> it.filters().stream())
        .map(it -> it.with().getOrDefault("type", MissingNode.getInstance()))
        .anyMatch(
            expected ->
                !isLiteral(type)
                    || !isLiteral(expected)
                    || EventMatcher.mayMatch(
                        new EventFilter(Map.of("type", expected)),
                        Json.object().set("type", type)));
  }

  private static boolean isLiteral(JsonNode value) {
    return value.isTextual() && !value.textValue().contains("${");
  }

  /** A crew's tasks compute the member whose turn it is, but its definition lists the members. */
  private static Stream<Finding> checkCrew(JsonNode source, CallDelegationCheck check) {
    String crew = WorkflowCatalog.CREW_DEFINITION;
    Stream<String> members =
        IntStream.range(0, source.at(crew + "/members").size())
            .mapToObj(i -> crew + "/members/" + i);
    return Stream.concat(members, Stream.of(crew + "/manager", crew + "/vote/judge"))
        .flatMap(pointer -> at(pointer, checkMember(source.at(pointer), check)));
  }

  private static Stream<MissingPermission> checkMember(JsonNode member, CallDelegationCheck check) {
    JsonNode agent = member.isTextual() ? member : member.path("agent");
    if (agent.isTextual()) {
      return check.requireMessage(agent.textValue());
    }
    return member.has("crew") ? check.requireStart(InternalTools.CREWS) : Stream.empty();
  }

  private static Stream<Finding> at(String pointer, Stream<MissingPermission> missing) {
    return missing.map(it -> new Finding(pointer, it));
  }
}
