package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DefinitionDigests;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.definition.TimeSchedule;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.catalog.publication.DefinitionKey;
import io.signalbox.runtime.catalog.publication.PublicationGate;
import io.signalbox.runtime.event.schedule.ScheduleTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.apache.pekko.Done;

/**
 * Stores and deletes catalog resources. Each change runs in the transaction of the given
 * connection.
 */
final class ResourceRepository {
  static Saved deploy(
      Connection connection, String tenant, WorkflowDefinition definition, String source)
      throws SQLException {
    var ref = definition.ref();
    lock(connection, tenant, "workflow", ref.namespace(), ref.name());
    Optional<CatalogResource> existing =
        findVersion(connection, tenant, ref.namespace(), ref.name(), ref.version());
    if (existing.isPresent()) {
      // Identical text counts as the same definition, even if a function catalog now resolves
      // differently.
      if (!existing.get().digest().equals(definition.digest())
          && !existing.get().source().equals(source)) {
        throw RefusalException.conflict(
                "Version %s of %s/%s already exists with other content. Give it a new version."
                    .formatted(ref.version(), ref.namespace(), ref.name()))
            .withCode(ErrorCode.VERSION_CONFLICT);
      }
      var latest = findLatest(connection, tenant, "workflow", ref.namespace(), ref.name());
      return new Saved(existing.get(), false, latest.map(CatalogResource::version));
    }
    var key = new ResourceKey("workflow", ref.namespace(), ref.name(), ref.version());
    boolean isScheduled = DefinitionReader.scheduledOn(definition).isPresent();
    CatalogResource saved =
        insert(
            connection, tenant, key, definition.digest(), definition.source(), source, isScheduled);
    updateSchedule(connection, tenant, ref.namespace(), ref.name());
    return new Saved(saved, true, Optional.of(saved.version()));
  }

  /**
   * Schedules the latest version of the workflow. Older versions are never started by a schedule.
   */
  private static void updateSchedule(
      Connection connection, String tenant, String namespace, String name) throws SQLException {
    Optional<CatalogResource> latest = findLatest(connection, tenant, "workflow", namespace, name);
    var workflow =
        new WorkflowRef(namespace, name, latest.map(CatalogResource::version).orElse(""));
    var schedule = latest.map(CatalogResource::body).flatMap(TimeSchedule::of);
    ScheduleTable.replace(
        connection, tenant, workflow, latest.map(CatalogResource::digest).orElse(""), schedule);
  }

  /** Stores a named resource as its next version, unless it equals the latest version. */
  static Saved put(Connection connection, String tenant, String kind, String name, JsonNode body)
      throws SQLException {
    return put(connection, tenant, kind, name, body, "");
  }

  static Saved put(
      Connection connection, String tenant, String kind, String name, JsonNode body, String source)
      throws SQLException {
    lockAndCheck(connection, tenant, kind, "", name);
    String digest = DefinitionDigests.of(body);
    Optional<CatalogResource> existing = findLatest(connection, tenant, kind, "", name);
    // The stored body is compared too, so that a damaged one can be replaced with its original.
    if (existing.isPresent()
        && existing.get().digest().equals(digest)
        && DefinitionDigests.of(existing.get().body()).equals(digest)) {
      return new Saved(existing.get(), false);
    }
    String sql =
        "select max(version::bigint) as latest from resource"
            + " where tenant = ? and kind = ? and namespace = '' and name = ?";
    long next = 1 + Sql.single(connection, sql, row -> row.getLong("latest"), tenant, kind, name);
    var key = new ResourceKey(kind, "", name, Long.toString(next));
    return new Saved(insert(connection, tenant, key, digest, body, source, false), true);
  }

  static Done deleteWorkflow(
      Connection connection, String tenant, String namespace, String name, String version)
      throws SQLException {
    lockAndCheck(connection, tenant, "workflow", namespace, name);
    Optional<CatalogResource> existing = findVersion(connection, tenant, namespace, name, version);
    Precondition.current()
        .check(Precondition.WORKFLOW_VERSION, () -> existing.map(CatalogResource::etag));
    if (existing.isEmpty()) {
      throw notFound(
          "There is no version %s of %s/%s.".formatted(version, namespace, name), "workflow");
    }
    if (inUse(connection, tenant, namespace, name, existing.get().digest())) {
      throw RefusalException.conflict(
              "A run of version %s of %s/%s has not ended. Wait for it or cancel it. To stop a schedule first, deploy a version without one."
                  .formatted(version, namespace, name))
          .withCode(ErrorCode.RESOURCE_IN_USE);
    }
    checkUncovered(connection, tenant, existing.get());
    String sql =
        "update resource set deleted_at = now() where tenant = ? and kind = 'workflow'"
            + " and namespace = ? and name = ? and version = ? and deleted_at is null";
    Sql.update(connection, sql, tenant, namespace, name, version);
    updateSchedule(connection, tenant, namespace, name);
    incrementRevision(connection, tenant);
    return Done.getInstance();
  }

  /** Refuses a workflow of a crew that has not passed the suite which the crew requires. */
  static void checkRequiredSuite(
      Connection connection, String tenant, String namespace, String name, JsonNode workflow)
      throws SQLException {
    if (namespace.equals(InternalTools.CREWS)) {
      new PublicationGate(connection, new DefinitionKey(tenant, ResourceId.CREW, name))
          .check(workflow);
    }
  }

  /** Deleting the latest version makes the one before it live, which is a change like any other. */
  private static void checkUncovered(Connection connection, String tenant, CatalogResource deleted)
      throws SQLException {
    Optional<CatalogResource> latest =
        findLatest(connection, tenant, "workflow", deleted.namespace(), deleted.name());
    if (!deleted.namespace().equals(InternalTools.CREWS)
        || latest.filter(it -> it.version().equals(deleted.version())).isEmpty()) {
      return;
    }
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind = 'workflow' and namespace = ? and name = ?"
            + " and deleted_at is null order by ordinal desc offset 1 limit 1";
    Optional<CatalogResource> previous =
        ResourceRows.queryFirst(connection, sql, tenant, deleted.namespace(), deleted.name());
    if (previous.isEmpty()) {
      new PublicationGate(connection, new DefinitionKey(tenant, ResourceId.CREW, deleted.name()))
          .checkDeletion();
    } else {
      checkRequiredSuite(
          connection, tenant, deleted.namespace(), deleted.name(), previous.get().body());
    }
  }

  /** Deletes a named resource, and returns whether it existed. */
  static boolean delete(Connection connection, String tenant, String kind, String name)
      throws SQLException {
    lockAndCheck(connection, tenant, kind, "", name);
    if (kind.equals(ResourceId.AGENT)) {
      new PublicationGate(connection, new DefinitionKey(tenant, kind, name)).checkDeletion();
    }
    String sql =
        "update resource set deleted_at = now() where tenant = ? and kind = ?"
            + " and namespace = '' and name = ? and deleted_at is null";
    int deleted = Sql.update(connection, sql, tenant, kind, name);
    if (deleted == 0) {
      return false;
    }
    if (kind.equals(StoredSecret.KIND)) {
      SecretTable.destroy(connection, tenant, name);
    }
    incrementRevision(connection, tenant);
    return true;
  }

  static Optional<CatalogResource> findVersion(
      Connection connection, String tenant, String namespace, String name, String version)
      throws SQLException {
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind = 'workflow'"
            + " and namespace = ? and name = ? and version = ? and deleted_at is null";
    return ResourceRows.queryFirst(connection, sql, tenant, namespace, name, version);
  }

  /** Returns the most recently deployed version. */
  static Optional<CatalogResource> findLatest(
      Connection connection, String tenant, String kind, String namespace, String name)
      throws SQLException {
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind = ?"
            + " and namespace = ? and name = ? and deleted_at is null"
            + " order by ordinal desc limit 1";
    return ResourceRows.queryFirst(connection, sql, tenant, kind, namespace, name);
  }

  /** Returns a refusal with the code for a missing resource of this kind. */
  static RefusalException notFound(String detail, String kind) {
    return RefusalException.notFound(detail).withCode(ErrorCode.forMissing(kind));
  }

  static RefusalException missing(String kind, String name) {
    throw notFound("There is no " + kind + " '" + name + "'.", kind);
  }

  static CatalogResource requireLatest(
      Connection connection, String tenant, String kind, String name) throws SQLException {
    return findLatest(connection, tenant, kind, "", name).orElseThrow(() -> missing(kind, name));
  }

  private record ResourceKey(String kind, String namespace, String name, String version) {}

  private static CatalogResource insert(
      Connection connection,
      String tenant,
      ResourceKey kind,
      String digest,
      JsonNode body,
      String source,
      boolean scheduled)
      throws SQLException {
    Sql.update(
        connection,
        "insert into resource (tenant, kind, namespace, name, version, digest, body, source,"
            + " scheduled) values (?, ?, ?, ?, ?, ?, ?::json, ?, ?)",
        tenant,
        kind.kind(),
        kind.namespace(),
        kind.name(),
        kind.version(),
        digest,
        StoredPolicyConditions.toStored(kind.kind(), body).toString(),
        source,
        scheduled);
    incrementRevision(connection, tenant);
    return findLatest(connection, tenant, kind.kind(), kind.namespace(), kind.name()).orElseThrow();
  }

  private static boolean inUse(
      Connection connection, String tenant, String namespace, String name, String digest)
      throws SQLException {
    String sql =
        "select exists (select 1 from run_view where tenant = ? and namespace = ?"
            + " and workflow = ? and digest = ?"
            + " and status not in ('completed', 'faulted', 'cancelled')) as used";
    return Sql.single(
        connection, sql, row -> row.getBoolean("used"), tenant, namespace, name, digest);
  }

  /** Serializes changes to one resource across all nodes. */
  static void lock(Connection connection, String tenant, String kind, String namespace, String name)
      throws SQLException {
    Sql.lock(connection, tenant, kind, namespace, name);
  }

  /** Locks a resource, and refuses the change unless the request's precondition holds. */
  static void lockAndCheck(
      Connection connection, String tenant, String kind, String namespace, String name)
      throws SQLException {
    lock(connection, tenant, kind, namespace, name);
    // The access settings exist before they are first stored.
    var unstored =
        Optional.of(AccessSettings.DEFAULT_ETAG).filter(_ -> kind.equals(AccessSettings.KIND));
    Precondition.current()
        .check(
            kind,
            () ->
                findLatest(connection, tenant, kind, namespace, name)
                    .map(CatalogResource::etag)
                    .or(() -> unstored));
  }

  static void incrementRevision(Connection connection, String tenant) throws SQLException {
    String sql =
        "insert into catalog_version (tenant, version) values (?, 1)"
            + " on conflict (tenant) do update set version = catalog_version.version + 1";
    Sql.update(connection, sql, tenant);
  }
}
