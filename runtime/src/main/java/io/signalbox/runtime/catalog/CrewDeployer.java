package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.crew.CrewDependency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks a crew against the catalog, compiles it and deploys the resulting workflow. */
record CrewDeployer(
    CatalogOperation operation, Principal by, String name, CatalogClient.Mode mode) {
  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
          .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
          .build();

  /** The latest workflow with the crew's name, and the dependencies that do not exist. */
  private record Lookup(Optional<CatalogResource> previous, List<CrewDependency> missing) {}

  /**
   * Deploys the crew as its next major version. The workflow of a draft is stored as a deleted
   * version, which can only be found by its digest.
   */
  Saved put(ObjectNode definition) {
    operation.requireChangeable(new ResourceId(ResourceId.CREW, name));
    if (definition.path("onLimit").asText().equals("fault")) {
      operation.node().formatLevel.ifPresent(it -> it.require(13, "The field onLimit"));
    }
    CrewCompiler crew = new CrewCompiler(name, definition);
    Lookup lookup = operation.transaction(it -> lookUp(it, crew));
    lookup.missing().forEach(it -> it.reportMissing().run());
    Optional<CatalogResource> previous = lookup.previous();
    if (previous.isPresent()) {
      CatalogResource latest = previous.get();
      if (!latest.body().at(WorkflowCatalog.CREW_DEFINITION).isObject()) {
        throw RefusalException.conflict(
            "The workflow crews/" + name + " exists and is not a crew. Choose another name.");
      }
      if (crew.compile(latest.version()).equals(latest.body())) {
        operation.precondition().check("workflow", () -> Optional.of(latest.etag()));
        return new Saved(latest, false);
      }
    }
    Saved saved =
        mode instanceof CatalogClient.Draft(boolean isRunnable)
            ? WorkflowDeployer.stage(
                operation, by, toYaml(crew.compile(draftVersion(crew))), isRunnable)
            : WorkflowDeployer.deploy(
                operation, by, toYaml(crew.compile(nextMajorVersion(previous))));
    return new Saved(saved.resource(), previous.isEmpty());
  }

  private Lookup lookUp(Connection connection, CrewCompiler crew) throws SQLException {
    List<CrewDependency> missing = new ArrayList<>();
    for (CrewDependency dependency : crew.dependencies()) {
      boolean isStaged = mode instanceof CatalogClient.Trial trial && trial.offers(dependency);
      if (!isStaged && !exists(connection, by.tenant(), dependency)) {
        missing.add(dependency);
      }
    }
    describeMembers(connection, by.tenant(), crew);
    return new Lookup(findWorkflow(connection, by.tenant(), name), missing);
  }

  /** Tells the compiler what the stored definitions of the members imply for the workflow. */
  static void describeMembers(Connection connection, String tenant, CrewCompiler crew)
      throws SQLException {
    boolean hasRemoteMember = false;
    for (CrewDependency dependency : crew.dependencies()) {
      if (dependency.kind().equals("crew")) {
        findWorkflow(connection, tenant, dependency.name())
            .map(it -> it.body().at(WorkflowCatalog.CREW_DEFINITION).path("description").asText())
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
    if (operation.hides(new ResourceId(dependency.kind(), dependency.name()))) {
      return false;
    }
    if (dependency.kind().equals("crew")) {
      return findWorkflow(connection, tenant, dependency.name()).isPresent();
    }
    return (dependency.kind().equals("tool")
            && operation.node().builtinTools.contains(dependency.name()))
        || ResourceRepository.findLatest(
                connection, tenant, dependency.kind(), "", dependency.name())
            .isPresent();
  }

  static Optional<CatalogResource> findWorkflow(Connection connection, String tenant, String name)
      throws SQLException {
    return ResourceRepository.findLatest(connection, tenant, "workflow", InternalTools.CREWS, name);
  }

  /**
   * Nodes cache a definition with the limit of its author, so each author gets a version of its
   * own.
   */
  private String draftVersion(CrewCompiler crew) {
    JsonNode identity = Json.tree(List.of(crew.compile("0.0.0"), Json.tree(WorkflowAuthor.of(by))));
    return "0.0.0-draft.d" + JsonDigest.of(identity);
  }

  private static String nextMajorVersion(Optional<CatalogResource> previous) {
    String major = previous.map(it -> it.version().split("\\.", 2)[0]).orElse("0");
    return new BigInteger(major).add(BigInteger.ONE) + ".0.0";
  }

  static String toYaml(JsonNode workflow) {
    try {
      return YAML.writeValueAsString(workflow);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
