package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Records who put credentials into definitions, and lists the uses that a caller may see. */
record CredentialUseTable(CatalogOperation operation, TenantRules rules) {
  /** The stored kinds that can name a credential, besides workflows and MCP servers. */
  private static final List<String> KINDS =
      List.of(
          ResourceId.TOOL,
          ResourceId.OPENAPI_SERVICE,
          ResourceId.PROVIDER,
          ResourceId.ROUTE,
          ResourceId.CHANNEL,
          ResourceId.GUARDRAIL);

  /** A body is searched as text, because the JSON operators fail on one with a null character. */
  private static final String DEFINITIONS =
      """
      select ordinal, kind, namespace, name, version, digest, body, '' as source, created_at, author,
        author is not null as has_author
        from resource r where tenant = ? and deleted_at is null
        and ((kind = 'workflow' and strpos(body::text, '"secrets"') > 0) or (kind = any (?) %s))
      union all select 0, 'mcp-server', '', name, '', digest, body, '', now(), author, author is not null
        from mcp_server where tenant = ?
      order by kind, namespace, name, ordinal
      """
          .formatted(CatalogPager.ONLY_LATEST);

  /**
   * Sending a stored tool again needs no permission, so only a permitted sender becomes its author.
   */
  static void recordAuthor(Connection connection, Principal by, CatalogResource saved)
      throws SQLException {
    List<String> names = KINDS.contains(saved.kind()) ? namesIn(saved) : List.of();
    if (!names.isEmpty()
        && names.stream().allMatch(it -> CredentialRules.mayUse(by.rights(), by.roles(), it))) {
      WorkflowAuthorTable.record(connection, by.tenant(), WorkflowAuthor.of(by), saved);
      if (!UpstreamAccess.of(saved.body().path("config")).secrets().isEmpty()) {
        // An unchanged tool is no new version, but its author puts these fields into effect.
        ResourceRepository.incrementRevision(connection, by.tenant());
      }
    }
  }

  /**
   * Earlier releases stored a tool's {@code tls} and shared {@code authentication} unchecked, and
   * ignored them. They stay without effect until a permitted author saves the tool.
   */
  static ToolDefinition withoutUncheckedAccess(ToolDefinition tool, boolean hasAuthor) {
    var access = UpstreamAccess.of(tool.config());
    // An imported tool has its fields from its service, whose author was checked.
    if (hasAuthor || access.secrets().isEmpty() || tool.kind().equals("openapi")) {
      return tool;
    }
    ObjectNode config = tool.config().deepCopy();
    access.sharedPolicy().ifPresent(_ -> config.remove("authentication"));
    return tool.withConfig(config.without("tls"));
  }

  List<CredentialUse> read(Connection connection, String tenant) throws SQLException {
    List<CredentialUse> uses = new ArrayList<>();
    Sql.forEach(
        connection,
        DEFINITIONS,
        row -> {
          CatalogResource it = ResourceRows.readRow(row).resource();
          var author = WorkflowAuthorTable.parse(it.digest(), row.getString("author"));
          ResourceId id = ResourceId.of(it.kind(), it.namespace(), it.name());
          String name = id.name() + (id.namespace().isPresent() ? "@" + it.version() : "");
          for (String credential : operation.hides(id) ? List.<String>of() : namesIn(it)) {
            boolean isOfNode =
                !rules.connections().secrets().containsKey(credential)
                    || operation.node().isConfiguredSecret.test(credential);
            boolean unpermitted =
                isUnchecked(it, author, credential, rules.credentials(), isOfNode)
                    && !isPermitted(it, author, credential, rules.accessRules().roles());
            uses.add(new CredentialUse(it.kind(), name, credential, unpermitted));
          }
        },
        tenant,
        KINDS,
        tenant);
    return uses;
  }

  static List<String> namesIn(CatalogResource definition) {
    return definition.kind().equals(ResourceId.TOOL)
        ? CredentialRules.namesIn(definition.body().path("config"))
        : ReferenceExtractor.extract(definition.kind(), definition.body()).stream()
            .filter(it -> it.target().kind().equals(ResourceId.SECRET))
            .map(it -> it.target().name())
            .distinct()
            .toList();
  }

  /**
   * Returns whether the definition can send the credential whatever its author may do today.
   *
   * @param isOfNode whether the name means anything else than a stored secret
   */
  static boolean isUnchecked(
      CatalogResource definition,
      Optional<WorkflowAuthor> author,
      String name,
      CredentialRules credentials,
      boolean isOfNode) {
    boolean isWorkflow = definition.kind().equals(ResourceId.WORKFLOW);
    boolean isTool = definition.kind().equals(ResourceId.TOOL);
    // A server or service stands for its tools. A reservation stops a use, or shows that it is
    // wanted.
    if ((isTool && definition.body().path("kind").asText().matches("mcp|openapi"))
        || ((isTool || isWorkflow) && credentials.findReservation(name).isPresent())) {
      return false;
    }
    // Only a workflow is checked with each call. Release 0.5 checked only stored secrets.
    return author.filter(WorkflowAuthor::secretsChecked).isPresent()
        ? !isWorkflow
        : isOfNode
            || CredentialRules.configuredNamesIn(definition.body().path("config")).contains(name);
  }

  static boolean isPermitted(
      CatalogResource definition,
      Optional<WorkflowAuthor> author,
      String name,
      TenantRoles tenantRoles) {
    Optional<Caller> caller = author.map(WorkflowAuthor::caller);
    Set<String> roles = caller.flatMap(Caller::roles).orElse(Set.of());
    return caller
        .flatMap(it -> it.rights(tenantRoles))
        .filter(
            it ->
                CredentialRules.mayUse(it, roles, name)
                    || it.allowsIn(definition.namespace(), StoredSecret.permission(name)))
        .isPresent();
  }
}
