package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.reference.ResourceReference;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.Sql;
import java.lang.reflect.RecordComponent;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest versions of a tenant's definitions, as this release understands them. Unlike the
 * catalog, it needs no node and no master key, and reads every schema since release 0.5.
 *
 * @param unreadable the definitions that this release rejects
 */
record StoredDefinitions(Map<ResourceId, Entry> entries, List<ResourceId> unreadable) {
  private static final Map<String, Class<?>> TYPES =
      Map.ofEntries(
          Map.entry(ResourceId.TOOL, ToolDefinition.class),
          Map.entry(ResourceId.AGENT, AgentDefinition.class),
          Map.entry(ResourceId.GUARDRAIL, Guardrail.class),
          Map.entry(ResourceId.ROUTE, ModelRoute.class),
          Map.entry(ResourceId.PROVIDER, ProviderDefinition.class),
          Map.entry(StandingGrant.KIND, StandingGrant.class),
          Map.entry(CredentialReservation.KIND, CredentialReservation.class),
          Map.entry("budget", Budget.class),
          Map.entry("freeze", Freeze.class),
          Map.entry("policy", Policy.class),
          Map.entry("taint-rule", TaintRule.class));

  /** A definition with its parsed form, which is its JSON for a kind that has no other. */
  record Entry(
      ResourceId id, CatalogResource resource, Optional<WorkflowAuthor> author, Object parsed) {
    /** Returns the resources that the definition names. Their names may be patterns. */
    Stream<ResourceId> references() {
      return ReferenceExtractor.extract(resource.kind(), resource.body()).stream()
          .map(ResourceReference::target);
    }

    /** Returns the tasks of a workflow. Those of a crew are generated, and so are left out. */
    Stream<Task> tasks() {
      return parsed instanceof WorkflowDefinition it && id.kind().equals(ResourceId.WORKFLOW)
          ? it.steps().values().stream().map(step -> new Task(id, it, step))
          : Stream.empty();
    }
  }

  /** A task at any depth of a workflow. */
  record Task(ResourceId id, WorkflowDefinition workflow, WorkflowStep step) {
    String describe() {
      return "task '%s' of %s".formatted(step.name(), id.describe());
    }

    Stream<Task> findNested() {
      return findUnder(step.pointer() + "/");
    }

    /** Returns the tasks that this one repeats, if it is a try with a retry. */
    Stream<Task> findRetried() {
      return step.task() instanceof WorkflowTask.Try it && it.caught().retry().isPresent()
          ? findUnder(it.body().pointer() + "/")
          : Stream.empty();
    }

    private Stream<Task> findUnder(String prefix) {
      return workflow.steps().values().stream()
          .filter(it -> it.pointer().startsWith(prefix))
          .map(it -> new Task(id, workflow, it));
    }
  }

  static StoredDefinitions read(Connection connection, String tenant) throws SQLException {
    var stored = new StoredDefinitions(new LinkedHashMap<>(), new ArrayList<>());
    var reader = new DefinitionReader();
    String sql =
        "select%s, r.author from resource r where tenant = ? and deleted_at is null%s"
            .formatted(ResourceRows.COLUMNS, CatalogPager.ONLY_LATEST);
    Sql.forEach(
        connection,
        sql,
        row -> {
          CatalogResource it = ResourceRows.readRow(row).resource();
          ResourceId id = ResourceId.of(it.kind(), it.namespace(), it.name());
          var author = WorkflowAuthorTable.parse(it.digest(), row.getString("author"));
          parse(it, reader)
              .ifPresentOrElse(
                  parsed -> stored.entries.put(id, new Entry(id, it, author, parsed)),
                  () -> stored.unreadable.add(id));
        },
        tenant);
    return stored;
  }

  private static Optional<?> parse(CatalogResource resource, DefinitionReader reader) {
    if (resource.kind().equals(ResourceId.WORKFLOW)) {
      return reader.readStored(resource.body())
              instanceof DefinitionReadResult.Valid(WorkflowDefinition definition)
          ? Optional.of(definition)
          : Optional.empty();
    }
    if (!TYPES.containsKey(resource.kind())) {
      return Optional.of(resource.body()).filter(JsonNode::isObject);
    }
    try {
      return Optional.ofNullable(
              Json.MAPPER.convertValue(resource.body(), TYPES.get(resource.kind())))
          .filter(StoredDefinitions::isComplete)
          .filter(
              it ->
                  !(it instanceof Policy policy)
                      || CompiledPolicy.compile(policy).policy().isPresent());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** A required field that is missing from the JSON becomes null, on which a check would fail. */
  private static boolean isComplete(@Nullable Object value) {
    return switch (value) {
      case null -> false;
      case Optional<?> it -> it.stream().allMatch(StoredDefinitions::isComplete);
      case List<?> it -> it.stream().allMatch(StoredDefinitions::isComplete);
      case Record it ->
          Stream.of(it.getClass().getRecordComponents())
              .allMatch(component -> isComplete(readComponent(it, component)));
      default -> true;
    };
  }

  private static @Nullable Object readComponent(Record record, RecordComponent component) {
    try {
      return component.getAccessor().invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The field " + component + " cannot be read.", e);
    }
  }

  <T> Stream<T> all(Class<T> type) {
    return entries.values().stream().map(Entry::parsed).filter(type::isInstance).map(type::cast);
  }

  Optional<Entry> find(ResourceId id) {
    return Optional.ofNullable(entries.get(id));
  }

  Stream<Entry> ofKind(String kind) {
    return entries.values().stream().filter(it -> it.id.kind().equals(kind));
  }

  Stream<Task> tasks() {
    return entries.values().stream().flatMap(Entry::tasks);
  }

  /** Returns whether another definition names this one, as a parent names its child. */
  boolean isNamed(ResourceId id) {
    return entries.values().stream().flatMap(Entry::references).anyMatch(id::equals);
  }

  boolean mayWrite(Task task) {
    return RejectionRule.mayWrite(task.step, this::tool);
  }

  Optional<ToolDefinition> tool(String name) {
    return Optional.ofNullable(entries.get(new ResourceId(ResourceId.TOOL, name)))
        .map(it -> (ToolDefinition) it.parsed);
  }

  /** Returns the definition and all that it names, directly or through its agents and children. */
  Set<ResourceId> findReach(ResourceId start) {
    Set<ResourceId> reached = new LinkedHashSet<>();
    visit(start, reached);
    return reached;
  }

  private void visit(ResourceId id, Set<ResourceId> reached) {
    if (!reached.add(id)) {
      return;
    }
    Stream<ResourceId> next =
        id.name().contains("*")
            ? entries.keySet().stream()
                .filter(
                    it -> it.kind().equals(id.kind()) && GlobPattern.matches(id.name(), it.name()))
            : Optional.ofNullable(entries.get(id)).stream().flatMap(Entry::references);
    // A role or a guardrail names tools that the definition does not call.
    next.filter(it -> !Set.of(ResourceId.ROLE, ResourceId.GUARDRAIL, "team").contains(it.kind()))
        .forEach(it -> visit(it, reached));
  }
}
