package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.catalog.Catalog.Found;
import io.signalbox.protocol.catalog.Catalog.Page;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.view.Views.SchedulePause;
import io.signalbox.runtime.event.schedule.ScheduleTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Executes one client's requests about workflows and crews. */
record WorkflowCatalogClient(CatalogClient client, NodeCatalog node) implements WorkflowCatalog {
  @Override
  public CompletionStage<Saved> deploy(Principal by, String text) {
    return client.slow().run(it -> WorkflowDeployer.deploy(it, by, text));
  }

  @Override
  public CompletionStage<Saved> putCrew(Principal by, String name, ObjectNode definition) {
    return client.slow().run(it -> new CrewDeployer(it, by, name, client.mode()).put(definition));
  }

  @Override
  public CompletionStage<Found> get(
      String tenant, String namespace, String name, Optional<String> version) {
    Supplier<RefusalException> missing =
        () ->
            ResourceRepository.notFound(
                "There is no workflow %s/%s%s."
                    .formatted(namespace, name, version.map(" "::concat).orElse("")),
                "workflow");
    boolean isBuiltIn = namespace.equals(BuiltInWorkflows.NAMESPACE);
    // Every run starts with this lookup, so it skips the owners where they cannot matter.
    boolean skipsOwners =
        isBuiltIn || client.caller().filter(it -> Visibility.of(it).overseesAll()).isPresent();
    return (skipsOwners ? client.withoutCaller() : client)
        .submit(
            operation -> {
              if (operation.hides(ResourceId.workflow(namespace, name))) {
                throw missing.get();
              }
              CompletionStage<WorkflowLookup.Result> known =
                  isBuiltIn
                      ? node.lookup
                          .version(tenant)
                          .thenApply(
                              it -> new WorkflowLookup.Result(it, node.builtIn.find(name, version)))
                      : node.lookup.workflow(tenant, namespace, name, version);
              return known.thenApply(
                  it -> new Found(it.resource().orElseThrow(missing), Optional.of(it.version())));
            });
  }

  @Override
  public CompletionStage<Page> list(
      String tenant,
      Optional<String> namespace,
      Optional<String> name,
      int limit,
      Optional<String> cursor) {
    return client.run(
        operation -> {
          if (namespace.equals(Optional.of(BuiltInWorkflows.NAMESPACE))) {
            return new Page(listBuiltIn(name), Optional.empty());
          }
          Optional<List<String>> visible = operation.visibleNames(ResourceId.WORKFLOW);
          return operation.transaction(
              it -> node.pages.workflows(it, tenant, namespace, name, visible, limit, cursor));
        });
  }

  private List<CatalogResource> listBuiltIn(Optional<String> name) {
    var all = node.builtIn.entries().stream().map(BuiltInWorkflows.Entry::resource);
    if (name.isPresent()) {
      return all.filter(it -> name.get().equals(it.name())).toList();
    }
    return all.filter(it -> node.builtIn.find(it.name(), Optional.empty()).equals(Optional.of(it)))
        .toList();
  }

  @Override
  public CompletionStage<?> delete(String tenant, String namespace, String name, String version) {
    return client.run(
        operation -> {
          if (namespace.equals(BuiltInWorkflows.NAMESPACE)) {
            throw RefusalException.conflict("The built-in workflows cannot be deleted.")
                .withCode(ErrorCode.RESOURCE_IN_USE);
          }
          return operation.change(
              tenant,
              it -> ResourceRepository.deleteWorkflow(it, tenant, namespace, name, version));
        });
  }

  @Override
  public CompletionStage<Boolean> adopt(Principal by, String namespace, String name) {
    return client.change(by.tenant(), it -> SafeDefaultsTable.adopt(it, by, namespace, name) > 0);
  }

  @Override
  public CompletionStage<SchedulePause> pauseSchedule(Principal by, String schedule) {
    return client.change(
        by.tenant(),
        connection -> {
          node.formatLevel.ifPresent(it -> it.require(13, "Pausing a schedule"));
          return ScheduleTable.pauseByUser(connection, by.tenant(), schedule, by.id());
        });
  }

  @Override
  public CompletionStage<Optional<Instant>> resumeSchedule(String tenant, String schedule) {
    return client.change(tenant, it -> ScheduleTable.resume(it, tenant, schedule));
  }

  @Override
  public CompletionStage<List<String>> findCredentials(String tenant, WorkflowRef workflow) {
    return client.submit(
        _ -> node.credentials.find(tenant, workflow, node.catalogs.current(tenant).version()));
  }

  @Override
  public CompletionStage<Map<String, List<ValidationError>>> findWarnings(
      String tenant, List<String> digests) {
    return client.submit(_ -> node.authors.warnings(tenant, digests));
  }

  @Override
  public CompletionStage<List<ValidationError>> lint(String tenant, JsonNode definition) {
    return client
        .slow()
        .run(
            _ ->
                node.reader.readStored(definition)
                        instanceof DefinitionReadResult.Valid(WorkflowDefinition valid)
                    ? findWarnings(tenant, valid)
                    : List.of());
  }

  /** A deployed version keeps the defaults with which it was deployed. */
  private List<ValidationError> findWarnings(String tenant, WorkflowDefinition read) {
    TenantRules rules = Blocking.join(node.catalogs.load(tenant)).rules();
    WorkflowDefinition definition =
        rules.hasSafeDefaults()
            ? Blocking.join(
                node.definitions()
                    .byDigest(tenant, read.digest())
                    .exceptionally(_ -> WorkflowDeployer.asIfDeployed(read, "", rules)))
            : read;
    return DefinitionLinter.findWarnings(definition, rules);
  }

  @Override
  public CompletionStage<Boolean> mayWrite(String tenant, String digest) {
    return node.definitions()
        .byDigest(tenant, digest)
        .thenCombine(
            node.catalogs.load(tenant),
            (definition, known) ->
                definition.steps().values().stream()
                    .anyMatch(it -> RejectionRule.mayWrite(it, known.rules()::tool)));
  }

  @Override
  public CompletionStage<Boolean> hasOnlyReviewedWrites(String tenant, String digest) {
    return node.definitions()
        .byDigest(tenant, digest)
        .thenCombine(
            node.catalogs.load(tenant),
            (definition, known) ->
                ReviewedWrites.cover(definition, known.rules(), NodeClock.now()));
  }

  @Override
  public CompletionStage<Validated> validate(
      String tenant, String text, Permissions rights, Visibility visibility) {
    return client
        .slow()
        .run(
            _ -> {
              TenantCatalogCache.Snapshot known = Blocking.join(node.catalogs.load(tenant));
              return WorkflowDeployer.validate(
                  node.reader.read(text), rights, visibility, known, node.isConfiguredSecret);
            });
  }

  @Override
  public CompletionStage<Evaluated> evaluate(
      String tenant,
      String expression,
      JsonNode input,
      Map<String, JsonNode> variables,
      Instant now) {
    return client
        .slow()
        .submit(_ -> node.dryRuns.evaluate(tenant, expression, input, variables, now));
  }

  @Override
  public CompletionStage<DryRunResult> dryRun(DryRun request) {
    return client
        .slow()
        .run(
            operation -> {
              WorkflowDefinition definition =
                  WorkflowDeployer.readDeployable(node, request.by(), request.text());
              // A workflow reaches what the owner of its name may use.
              operation.requireChangeable(
                  ResourceId.workflow(definition.ref().namespace(), definition.ref().name()));
              TenantRules rules = Blocking.join(node.catalogs.load(request.by().tenant())).rules();
              // A dry run calls nothing, so it has the meaning of a deployment without its limits.
              return Blocking.join(
                  node.dryRuns.dryRun(
                      request,
                      WorkflowDeployer.asIfDeployed(definition, request.by().id(), rules),
                      rules));
            });
  }
}
