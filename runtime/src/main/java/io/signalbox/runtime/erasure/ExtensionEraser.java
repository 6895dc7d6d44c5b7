package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.MemoryServices;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the erasure hooks of extensions. The database remembers each extension that has had a hook.
 * While one is absent, its removed runs wait in a queue, and every erasure reports it as refused.
 * Methods block.
 *
 * @param hooks this node's hooks, by the name of their extension
 * @param memories the memory of an extension, which the core erases without a hook
 */
public record ExtensionEraser(
    Database database, Map<String, ErasureHook> hooks, MemoryService memories) {
  private static final Logger LOG = LoggerFactory.getLogger(ExtensionEraser.class);

  private static final String LEASE =
      """
      with taken as materialized (select extension, tenant, run from extension_cleanup
        where extension = ? and due <= now() order by due limit 1000 for update skip locked)
      update extension_cleanup c set due = now() + interval '1 minute' from taken t
      where (c.extension, c.tenant, c.run) = (t.extension, t.tenant, t.run)
      returning c.tenant, c.run
      """;

  public ExtensionEraser {
    hooks = Map.copyOf(hooks);
  }

  /** Returns a query for the work of this node's hooks. Other nodes may have other hooks. */
  public String dueQuery() {
    String select =
        "select min(extension) from extension_cleanup where due <= now() and extension in ('";
    var names = hooks.keySet().stream().sorted().map(it -> it.replace("'", "''"));
    return names.collect(Collectors.joining("', '", select, "')"));
  }

  /** Records this node's hooks. It must precede the first content that an extension stores. */
  public void register() {
    for (String name : hooks.keySet()) {
      String sql = "insert into erasure_hook (extension) values (?) on conflict do nothing";
      database.callOrRefuse(it -> Sql.update(it, sql, name));
    }
  }

  /** Queues an erased or deleted run for all hooks, including the absent ones. */
  static void enqueue(Connection connection, RunId run) throws SQLException {
    String sql =
        "insert into extension_cleanup (extension, tenant, run)"
            + " select extension, ?, ? from erasure_hook on conflict do nothing";
    Sql.update(connection, sql, run.tenant(), run.id());
  }

  /** Passes a batch of queued runs to each of this node's hooks. */
  public void cleanBatch() {
    hooks.forEach((name, hook) -> leaseDue(name).forEach(run -> clean(name, hook, run)));
  }

  private List<RunId> leaseDue(String name) {
    return database.callOrRefuse(
        it ->
            Sql.query(
                it, LEASE, row -> new RunId(row.getString("tenant"), row.getString("run")), name));
  }

  private void clean(String name, ErasureHook hook, RunId run) {
    try {
      database.callOrRefuse(
          connection -> {
            hook.eraseRun(connection, run);
            String sql =
                "delete from extension_cleanup where extension = ? and tenant = ? and run = ?";
            return Sql.update(connection, sql, name, run.tenant(), run.id());
          });
    } catch (RuntimeException e) {
      LOG.warn(
          "The extension {} failed to erase run {} and will retry: {}", name, run, e.toString());
    }
  }

  /** Adds each extension's part to the list {@code erased} or {@code refused} of the result. */
  void erase(ErasureRequest request, ObjectNode result) {
    if (!hasMemory() && hasStoredMemories(request.tenant())) {
      refuseAbsent(MemoryServices.EXTENSION, result);
    }
    for (String name :
        database.callOrRefuse(
            it ->
                Sql.query(
                    it,
                    "select extension from erasure_hook order by 1",
                    row -> row.getString("extension")))) {
      ErasureHook hook = hooks.get(name);
      if (hook == null) {
        refuseAbsent(name, result);
        continue;
      }
      try {
        for (String id : database.callOrRefuse(it -> hook.erase(it, request))) {
          result.withArray("erased").addObject().put("extension", name).put("id", id);
        }
      } catch (RuntimeException e) {
        LOG.warn("The erasure hook of the extension {} failed.", name, e);
        String reason =
            "The extension %s failed to erase its content. Repeat the request.".formatted(name);
        ContentEraser.refuse(result, "extension", name, reason);
      }
    }
  }

  boolean hasMemory() {
    return !memories.equals(MemoryServices.ABSENT.memories());
  }

  private boolean hasStoredMemories(String tenant) {
    return database.callOrRefuse(
        it -> Sql.exists(it, "select 1 from memory_scope where tenant = ? limit 1", tenant));
  }

  private static void refuseAbsent(String name, ObjectNode result) {
    String reason =
        "The extension "
            + name
            + " is not installed, so the content that it stored remains."
            + " Install it and repeat the request.";
    ContentEraser.refuse(result, "extension", name, reason);
  }
}
