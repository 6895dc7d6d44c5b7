package io.signalbox.runtime.catalog;

import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.delegation.DefinitionDelegationCheck.Finding;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds deployed workflows that use more than their authors may use now. Such workflows keep
 * running. Each gets warnings in the API, and each node logs it once.
 */
final class AuthorRightsMonitor {
  private static final Logger log = LoggerFactory.getLogger(AuthorRightsMonitor.class);
  private static final int MAX_WARNINGS = 20;
  private static final int MAX_REMEMBERED = 10_000;
  private static final Permissions NO_RIGHTS = new Permissions(List.of());

  private final Database database;
  private final TenantCatalogCache catalogs;
  private final DefinitionReader reader;
  private final Map<String, TenantRoles> reviewedRoles = new ConcurrentHashMap<>();
  private final Set<List<String>> logged = ConcurrentHashMap.newKeySet();

  AuthorRightsMonitor(Database database, TenantCatalogCache catalogs, DefinitionReader reader) {
    this.database = database;
    this.catalogs = catalogs;
    this.reader = reader;
  }

  /** Returns the warnings of those of the definitions that have some, by digest. */
  CompletionStage<Map<String, List<ValidationError>>> warnings(
      String tenant, List<String> digests) {
    var loaded = catalogs.load(tenant);
    return loaded.thenCompose(
        catalog ->
            database.call(
                connection -> {
                  var deployed = WorkflowAuthorTable.findDeployed(connection, tenant, digests);
                  return review(connection, tenant, catalog, deployed);
                }));
  }

  /** Reviews the workflows of each loaded tenant whose roles have changed since its last review. */
  void reviewChangedTenants() {
    catalogs.loaded().forEach(this::reviewIfChanged);
  }

  private void reviewIfChanged(String tenant, TenantCatalogCache.Snapshot catalog) {
    TenantRoles roles = catalog.rules().accessRules().roles();
    if (!roles.equals(reviewedRoles.put(tenant, roles))) {
      database
          .call(it -> review(it, tenant, catalog, WorkflowAuthorTable.findLatest(it, tenant)))
          .exceptionally(
              failure -> {
                reviewedRoles.remove(tenant, roles); // The next review tries again.

                log.warn(
                    "The authors of the workflows of the tenant {} could not be checked: {}",
                    tenant,
                    failure.toString());
                return Map.of();
              });
    }
  }

  private Map<String, List<ValidationError>> review(
      Connection connection,
      String tenant,
      TenantCatalogCache.Snapshot catalog,
      List<WorkflowAuthorTable.Entry> entries)
      throws SQLException {
    TenantRoles roles = catalog.rules().accessRules().roles();
    Map<String, List<ValidationError>> byDigest = new HashMap<>();
    for (WorkflowAuthorTable.Entry entry : entries) {
      Optional<Permissions> limit =
          entry.author().isPresent()
              ? entry.author().get().caller().rights(roles).flatMap(WorkflowAuthor::limitOf)
              : Optional.of(NO_RIGHTS).filter(_ -> hasRestrictedAuthors(roles));
      if (limit.isPresent()
          && DefinitionCache.find(connection, tenant, entry.digest())
                  .map(it -> reader.readStored(it.body()))
                  .orElse(null)
              instanceof DefinitionReadResult.Valid(WorkflowDefinition definition)) {
        List<ValidationError> warnings =
            toWarnings(entry.author(), WorkflowDeployer.findMissing(definition, limit, catalog));
        if (!warnings.isEmpty()) {
          byDigest.put(entry.digest(), warnings);
          logOnce(tenant, definition, warnings.getFirst());
        }
      }
    }
    return byDigest;
  }

  /**
   * Without such a role, every author was a member or an administrator, unless its key had scopes.
   */
  private static boolean hasRestrictedAuthors(TenantRoles roles) {
    return roles.roles().keySet().stream()
        .flatMap(it -> WorkflowAuthor.limitOf(roles.rights(Set.of(it))).stream())
        .anyMatch(it -> it.allowsInAnyNamespace("workflow:write"));
  }

  private static List<ValidationError> toWarnings(
      Optional<WorkflowAuthor> author, List<Finding> findings) {
    return findings.stream()
        .limit(MAX_WARNINGS)
        .map(it -> new ValidationError(it.pointer(), explain(author, it.missing().describe())))
        .toList();
  }

  private static String explain(Optional<WorkflowAuthor> author, String missing) {
    return author.isPresent()
        ? "This needs %s, which the author %s lacks. The workflow keeps running. Grant the permission, or delete or replace this version."
            .formatted(missing, author.get().caller().id())
        : "This needs %s, which was not checked because the author is unknown. The workflow keeps running. Deploy a new version to have it checked."
            .formatted(missing);
  }

  private void logOnce(String tenant, WorkflowDefinition definition, ValidationError first) {
    if (logged.size() >= MAX_REMEMBERED) {
      logged.clear();
    }
    if (logged.add(List.of(tenant, definition.digest()))) {
      WorkflowRef ref = definition.ref();
      log.warn(
          "Workflow {}/{} {} of the tenant {} may exceed its author's permissions at {}. {}",
          ref.namespace(),
          ref.name(),
          ref.version(),
          tenant,
          first.pointer(),
          first.message());
    }
  }
}
