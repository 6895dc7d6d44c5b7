package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.runtime.crew.CrewCompiler;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.storage.Database;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Checks the draft of an agent or a crew as its author's change, and leaves the live definition as
 * it is. A crew's workflow is stored as a deleted version, which can only be found by its digest.
 */
record DraftStager(CatalogService service, boolean isRunnable) {
  CompletionStage<CatalogReply> stage(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.PutAgent it -> CompletableFuture.completedStage(stageAgent(it));
      case CatalogCommand.PutCrew it ->
          new CrewDeployer(service, this::stageCrew, _ -> false)
              .put(it, (crew, _) -> draftVersion(it, crew));
      default -> throw new IllegalArgumentException("Only agents and crews have drafts.");
    };
  }

  private static CatalogReply stageAgent(CatalogCommand.PutAgent it) {
    List<ValidationError> errors = AgentAndToolValidator.validate(it.agent());
    return errors.isEmpty()
        ? new CatalogReply.Saved(
            new CatalogResource(
                "agent",
                "",
                it.agent().name(),
                "draft",
                DefinitionDigests.of(it.body()),
                it.body(),
                "",
                Instant.EPOCH),
            false)
        : new CatalogReply.Refused(new Refusal.Invalid("The agent is not valid.", errors));
  }

  /**
   * Nodes cache a definition with the limit of its author, so each author gets a version of its
   * own.
   */
  private static String draftVersion(CatalogCommand.PutCrew command, CrewCompiler crew) {
    JsonNode identity =
        Json.tree(List.of(crew.compile("0.0.0"), Json.tree(WorkflowAuthor.of(command.by()))));
    return "0.0.0-draft.d" + JsonDigest.of(identity);
  }

  private CompletionStage<CatalogReply> stageCrew(CatalogCommand.DeployWorkflow draft) {
    Database database = isRunnable ? service.database() : service.database().withoutCommits();
    return service.ifDeployable(
        draft.text(),
        draft.rights(),
        definition ->
            WorkflowDeployer.check(service.catalogs(), draft, definition)
                .thenCompose(
                    findings ->
                        database.call(
                            it -> WorkflowDeployer.stage(it, draft, definition, findings))));
  }
}
