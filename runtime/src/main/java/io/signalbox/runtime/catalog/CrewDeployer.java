package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.CatalogCommand.DeployWorkflow;
import io.signalbox.protocol.catalog.CatalogCommand.PutCrew;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogReply.Refused;
import io.signalbox.protocol.catalog.CatalogReply.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.crew.CrewCompiler;
import io.signalbox.runtime.crew.CrewDependency;
import io.signalbox.runtime.storage.Database;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks a crew against the catalog, compiles it and deploys the resulting workflow.
 *
 * @param deploy validates and stores a workflow
 * @param isStaged accepts the dependencies that count as present although they are not stored
 */
record CrewDeployer(
    CatalogService service,
    Function<DeployWorkflow, CompletionStage<CatalogReply>> deploy,
    Predicate<CrewDependency> isStaged) {
  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
          .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
          .build();

  /** The latest workflow with the crew's name, and the dependencies that do not exist. */
  private record Lookup(Optional<CatalogResource> previous, List<CrewDependency> missing) {}

  /** Deploys the crew as its next major version. */
  CompletionStage<CatalogReply> put(PutCrew command) {
    return put(command, (_, previous) -> nextMajorVersion(previous));
  }

  /** Deploys the crew as the version that the function derives from it and from the live one. */
  CompletionStage<CatalogReply> put(
      PutCrew command, BiFunction<CrewCompiler, Optional<CatalogResource>, String> version) {
    Database database = service.database();
    return CompletableFuture.supplyAsync(
            () -> new CrewCompiler(command.name(), command.definition()), database.threads())
        .thenCompose(
            crew ->
                database
                    .call(connection -> lookUp(connection, command, crew))
                    .thenComposeAsync(
                        lookup -> compileAndDeploy(command, crew, lookup, version),
                        database.threads()))
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof RefusalException refused
                    ? CompletableFuture.completedStage(new Refused(refused.refusal()))
                    : CompletableFuture.failedStage(failure));
  }

  private Lookup lookUp(Connection connection, PutCrew command, CrewCompiler crew)
      throws SQLException {
    List<CrewDependency> missing = new ArrayList<>();
    for (CrewDependency dependency : crew.dependencies()) {
      if (!isStaged.test(dependency) && !exists(connection, command.tenant(), dependency)) {
        missing.add(dependency);
      }
    }
    describeMembers(connection, command.tenant(), crew);
    return new Lookup(findWorkflow(connection, command.tenant(), command.name()), missing);
  }

  /** Tells the compiler what the stored definitions of the members imply for the workflow. */
  static void describeMembers(Connection connection, String tenant, CrewCompiler crew)
      throws SQLException {
    boolean hasRemoteMember = false;
    for (CrewDependency dependency : crew.dependencies()) {
      if (dependency.kind().equals("crew")) {
        findWorkflow(connection, tenant, dependency.name())
            .map(it -> it.body().at(PutCrew.DEFINITION_POINTER).path("description").asText())
            .ifPresent(it -> crew.describeNestedCrew(dependency.name(), it));
      } else if (dependency.kind().equals("agent") && !hasRemoteMember) {
        hasRemoteMember =
            ResourceRepository.findLatest(connection, tenant, "agent", "", dependency.name())
                .filter(it -> AgentDefinition.mayRelayQuestions(it.body()))
                .isPresent();
      }
    }
    if (hasRemoteMember) {
      crew.awaitAnswers();
    }
  }

  private boolean exists(Connection connection, String tenant, CrewDependency dependency)
      throws SQLException {
    if (service.hides(new ResourceId(dependency.kind(), dependency.name()))) {
      return false;
    }
    if (dependency.kind().equals("crew")) {
      return findWorkflow(connection, tenant, dependency.name()).isPresent();
    }
    return (dependency.kind().equals("tool") && service.builtinTools().contains(dependency.name()))
        || ResourceRepository.findLatest(
                connection, tenant, dependency.kind(), "", dependency.name())
            .isPresent();
  }

  static Optional<CatalogResource> findWorkflow(Connection connection, String tenant, String name)
      throws SQLException {
    return ResourceRepository.findLatest(connection, tenant, "workflow", InternalTools.CREWS, name);
  }

  private CompletionStage<CatalogReply> compileAndDeploy(
      PutCrew command,
      CrewCompiler crew,
      Lookup lookup,
      BiFunction<CrewCompiler, Optional<CatalogResource>, String> version) {
    lookup.missing().forEach(it -> it.reportMissing().run());
    Optional<CatalogResource> previous = lookup.previous();
    if (previous.isPresent()) {
      CatalogResource latest = previous.get();
      if (!latest.body().at(PutCrew.DEFINITION_POINTER).isObject()) {
        return CompletableFuture.completedStage(
            new Refused(
                new Refusal.Conflict(
                    "The workflow crews/"
                        + command.name()
                        + " exists and is not a crew. Choose another name.")));
      }
      if (crew.compile(latest.version()).equals(latest.body())) {
        return CompletableFuture.completedStage(new Saved(latest, false));
      }
    }
    String text = toYaml(crew.compile(version.apply(crew, previous)));
    return deploy
        .apply(new DeployWorkflow(command.by(), text, command.replyTo()))
        .thenApply(
            reply ->
                reply instanceof Saved saved
                    ? new Saved(saved.resource(), previous.isEmpty())
                    : reply);
  }

  private static String nextMajorVersion(Optional<CatalogResource> previous) {
    return previous
            .map(it -> new BigInteger(it.version().split("\\.", 2)[0]))
            .orElse(BigInteger.ZERO)
            .add(BigInteger.ONE)
        + ".0.0";
  }

  static String toYaml(JsonNode workflow) {
    try {
      return YAML.writeValueAsString(workflow);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
