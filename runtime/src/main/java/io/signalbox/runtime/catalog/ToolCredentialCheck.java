package io.signalbox.runtime.catalog;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores a tool if its author may use its credentials, and records that author. Sending a stored
 * tool again needs no permission, so files that were applied earlier can still be applied.
 */
final class ToolCredentialCheck {
  static Catalog.Saved put(
      Connection connection,
      Principal by,
      ToolDefinition tool,
      CredentialRules credentials,
      Map<String, ToolDefinition> tools)
      throws SQLException {
    List<String> names = CredentialRules.namesIn(tool.config());
    if (names.isEmpty()) {
      return SafeguardCheck.putTool(connection, by, tool);
    }
    Optional<Refusal.NotAllowed> refusal = findRefusal(by, tool, names, credentials, tools);
    if (refusal.isPresent()) {
      return ResourceRepository.findLatest(
              connection, by.tenant(), ResourceId.TOOL, "", tool.name())
          .filter(it -> it.digest().equals(DefinitionDigests.of(Json.tree(tool))))
          .map(it -> new Catalog.Saved(it, false))
          .orElseThrow(
              () -> new RefusalException(refusal.get().withCode(ErrorCode.PERMISSION_DENIED)));
    }
    Catalog.Saved saved = SafeguardCheck.putTool(connection, by, tool);
    Sql.update(
        connection,
        "update resource set author = ?::json where tenant = ? and kind = 'tool' and namespace = '' and name = ? and version = ?",
        Json.tree(WorkflowAuthor.of(by)).toString(),
        by.tenant(),
        tool.name(),
        saved.resource().version());
    return saved;
  }

  private static Optional<Refusal.NotAllowed> findRefusal(
      Principal by,
      ToolDefinition tool,
      List<String> names,
      CredentialRules credentials,
      Map<String, ToolDefinition> tools) {
    return names.stream()
        .flatMap(it -> credentials.checkAuthor(by, it).stream())
        .findFirst()
        .map(it -> new Refusal.NotAllowed(it.detail(), "permission:" + it.permission()))
        .or(
            () ->
                credentials
                    .findExcluding(tool.name(), tool.config())
                    .map(it -> new Refusal.NotAllowed(it.describe(), it.rule())))
        .or(
            () ->
                names.stream().allMatch(it -> CredentialRules.isOwner(by, it))
                    ? Optional.empty()
                    : SafeguardCheck.checkCopy(by, tool, tools));
  }
}
