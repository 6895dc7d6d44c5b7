package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.store.DefinitionDraft;
import io.signalbox.evaluation.store.DraftStore;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.crew.CrewRoutes;
import io.signalbox.http.rest.agent.AgentKind;
import io.signalbox.http.rest.resource.ResourceRoutes;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.catalog.publication.CandidateDefinition;
import io.signalbox.runtime.catalog.publication.DefinitionKey;
import io.signalbox.runtime.catalog.publication.DefinitionMembers;
import java.util.Optional;

/**
 * Checks drafts as changes by the caller, and finds the definition that an evaluation runs. Methods
 * block.
 */
record DraftService(ModuleClients modules, DraftStore store) {
  /**
   * Checks a definition as a PUT by the caller, and returns the form in which it would be stored.
   */
  CatalogResource stage(ApiCall call, DefinitionKey key, JsonNode definition, boolean isRunnable) {
    ModuleClients staging = modules.withCatalog(modules.catalog().forDrafts(isRunnable));
    return save(staging, call, key, definition).resource();
  }

  /** Makes a draft live as a change by the caller, and answers as a PUT of its definition does. */
  ApiResponse publish(ApiCall call, DefinitionKey key, DefinitionDraft draft) {
    Catalog.Saved saved = save(modules, call, key, draft.definition());
    store.delete(key, draft.digest());
    return isAgent(key)
        ? new ResourceRoutes<>(new AgentKind(), modules).toResponse(saved)
        : new CrewRoutes(modules).storedResponse(call, saved);
  }

  private static Catalog.Saved save(
      ModuleClients modules, ApiCall call, DefinitionKey key, JsonNode definition) {
    return isAgent(key)
        ? new ResourceRoutes<>(new AgentKind(), modules).save(call, key.name(), definition)
        : new CrewRoutes(modules).save(call, key.name(), definition);
  }

  DefinitionGuard guard() {
    return new DefinitionGuard(modules);
  }

  static boolean isAgent(DefinitionKey key) {
    return key.kind().equals(ResourceId.AGENT);
  }

  /** Returns the definition as its author wrote it. */
  static JsonNode definitionOf(DefinitionKey key, CatalogResource stored) {
    return isAgent(key) ? stored.body() : stored.body().at(WorkflowCatalog.CREW_DEFINITION);
  }

  DefinitionDraft require(DefinitionKey key) {
    return requireDraft(
        key, "Save one with PUT /v1/%ss/%s/draft.".formatted(key.kind(), key.name()));
  }

  private DefinitionDraft requireDraft(DefinitionKey key, String remedy) {
    String missing = "The %s '%s' has no draft. %s".formatted(key.kind(), key.name(), remedy);
    return store.find(key).orElseThrow(() -> ProblemException.notFound(missing));
  }

  Optional<CatalogResource> findLive(DefinitionKey key) {
    Catalog catalog = modules.catalog();
    var lookup =
        isAgent(key)
            ? catalog.get(key.tenant(), "agent", key.name())
            : catalog
                .workflows()
                .get(key.tenant(), InternalTools.CREWS, key.name(), Optional.empty());
    return Blocking.await(ProblemException.emptyIfNotFound(lookup)).map(it -> it.resource());
  }

  /**
   * Returns the definitions that the caller evaluates. A draft is checked with the caller as its
   * author, so an evaluation lends nobody the permissions of another.
   */
  TrialDefinitions resolve(ApiCall call, Evaluation.Subject subject) {
    var key = new DefinitionKey(call.tenant(), subject.kind().text(), subject.name().orElseThrow());
    CatalogResource definition = resolve(call, key, subject.version().equals(Optional.of("draft")));
    Optional<String[]> kindAndName = subject.member().map(it -> it.split("/", 2));
    Optional<DefinitionKey> memberKey =
        kindAndName.map(it -> new DefinitionKey(call.tenant(), it[0], it[1]));
    Optional<CatalogResource> member = memberKey.map(it -> resolve(call, it, true));
    var candidate = member.map(it -> CandidateDefinition.of(memberKey.orElseThrow(), it.body()));
    DefinitionMembers members =
        store.findMembers(CandidateDefinition.of(key, definition.body()), candidate);
    if (memberKey.isPresent() && !members.contains(memberKey.get())) {
      throw ProblemException.invalid(
          "The %s '%s' does not use %s, so that draft would not run."
              .formatted(key.kind(), key.name(), memberKey.get().text()));
    }
    return new TrialDefinitions(definition, member, members.digest());
  }

  private CatalogResource resolve(ApiCall call, DefinitionKey key, boolean isDraft) {
    require(call, key, isAgent(key) ? "agent:" + key.name() + ":message" : "run:start");
    // The calls of a trial show the instructions of its subject.
    guard().require(call, new ResourceId(key.kind(), key.name()), AccessLevel.FULL);
    if (isDraft) {
      require(call, key, isAgent(key) ? "agent:write" : "workflow:write");
      DefinitionDraft draft = requireDraft(key, "Save one first, or evaluate the live version.");
      CatalogResource staged = stage(call, key, draft.definition(), true);
      String digest = CandidateDefinition.digestOf(staged.body());
      if (!digest.equals(draft.digest())) {
        store.replaceDigest(key, draft.digest(), digest);
      }
      return staged;
    }
    return findLive(key)
        .orElseThrow(
            () ->
                ProblemException.notFound(
                    "There is no %s '%s'.".formatted(key.kind(), key.name())));
  }

  private static void require(ApiCall call, DefinitionKey key, String permission) {
    Permissions rights = call.caller().rights();
    if (!(isAgent(key)
        ? rights.allowsInAllNamespaces(permission)
        : rights.allowsIn(InternalTools.CREWS, permission))) {
      throw ProblemException.notPermitted(permission);
    }
  }
}
