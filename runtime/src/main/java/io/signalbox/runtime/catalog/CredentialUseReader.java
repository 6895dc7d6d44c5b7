package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lists the credentials that the visible tools and workflow versions of a tenant use. */
record CredentialUseReader(CatalogOperation operation, TenantRules rules) {
  /** A body is searched as text, because the JSON operators fail on one with a null character. */
  private static final String DEFINITIONS =
      "select r.author,"
          + ResourceRows.COLUMNS
          + "from resource r where tenant = ? and deleted_at is null"
          + " and ((kind = 'workflow' and body::text like '%\"secrets\"%') or (kind = 'tool'"
          + CatalogPager.ONLY_LATEST
          + "))"
          + " order by kind, namespace, name, ordinal";

  List<CredentialUse> read(Connection connection, String tenant) throws SQLException {
    List<CredentialUse> uses = new ArrayList<>();
    Sql.forEach(
        connection,
        DEFINITIONS,
        row -> {
          CatalogResource it = ResourceRows.readRow(row).resource();
          Optional<WorkflowAuthor> author =
              WorkflowAuthorTable.parse(it.digest(), row.getString("author"));
          if (!operation.hides(ResourceId.of(it.kind(), it.namespace(), it.name()))) {
            uses.addAll(
                it.kind().equals(ResourceId.TOOL) ? ofTool(it, author) : ofWorkflow(it, author));
          }
        },
        tenant);
    return uses;
  }

  /** Earlier releases recorded no author of a tool, but let only administrators name a secret. */
  private List<CredentialUse> ofTool(CatalogResource tool, Optional<WorkflowAuthor> author) {
    JsonNode config = tool.body().path("config");
    return CredentialRules.namesIn(config).stream()
        .map(
            name ->
                new CredentialUse(
                    tool.kind(),
                    tool.name(),
                    name,
                    (author.isPresent() || CredentialRules.configuredNamesIn(config).contains(name))
                        && lacksPermission(tool, author, name)))
        .toList();
  }

  private List<CredentialUse> ofWorkflow(
      CatalogResource workflow, Optional<WorkflowAuthor> author) {
    boolean isExempt = author.filter(WorkflowAuthor::secretsChecked).isEmpty();
    String version =
        "%s/%s@%s".formatted(workflow.namespace(), workflow.name(), workflow.version());
    return workflow
        .body()
        .at("/use/secrets")
        .valueStream()
        .map(JsonNode::asText)
        .distinct()
        .map(
            name ->
                new CredentialUse(
                    workflow.kind(),
                    version,
                    name,
                    isExempt
                        && operation.node().isConfiguredSecret.test(name)
                        && lacksPermission(workflow, author, name)))
        .toList();
  }

  /** A reservation either stops the use, or shows that the owner wants it. */
  private boolean lacksPermission(
      CatalogResource definition, Optional<WorkflowAuthor> author, String name) {
    Optional<Caller> caller = author.map(WorkflowAuthor::caller);
    Set<String> roles = caller.flatMap(Caller::roles).orElse(Set.of());
    return rules.credentials().findReservation(name).isEmpty()
        && caller
            .flatMap(it -> it.rights(rules.accessRules().roles()))
            .filter(
                it ->
                    CredentialRules.mayUse(it, roles, name)
                        || it.allowsIn(definition.namespace(), StoredSecret.permission(name)))
            .isEmpty();
  }
}
