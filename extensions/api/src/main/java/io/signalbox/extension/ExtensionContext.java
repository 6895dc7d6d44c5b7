package io.signalbox.extension;

import com.typesafe.config.Config;
import io.signalbox.agents.model.call.MemoryCallGuard;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.SharedServicesModule;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The node on which an extension runs. Its database is already migrated.
 *
 * @param tools the settings of outbound calls, with the egress rules and the sources of secrets
 * @param guard logs and governs an extension's own outbound calls. It blocks until the node has
 *     started, so get it only when a call is due.
 */
public record ExtensionContext(
    ActorSystem<?> system,
    Database database,
    BlobStore blobs,
    ToolSettings tools,
    Supplier<MemoryCallGuard> guard) {
  /** Returns all settings of the node. */
  public Config config() {
    return system.settings().config();
  }

  /** Returns the keys that encrypt stored content. */
  public ContentKeyStore keys() {
    return ContentKeyStore.of(system.classicSystem());
  }

  /** Returns the stores that hold what agents read and did. */
  public ActivityStores stores(CallLog callLog) {
    return new ActivityStores(database, keys(), blobs, callLog);
  }

  /** Returns the writer of the audit log. */
  public AuditTrail audit() {
    return AuditTrail.of(system);
  }

  /** Returns the requests that this node has refused without a run. */
  public RefusalQueue refusals() {
    return RefusalQueue.of(system);
  }

  /** Returns whether the tenant is frozen, so that no request may be sent for it. It blocks. */
  public boolean isFrozen(String tenant) {
    return guard.get().isFrozen(tenant);
  }

  /** Returns whether this node executes runs. Background work belongs on such nodes. */
  public boolean hasRuntimeRole() {
    return Cluster.get(system).selfMember().hasRole(NodeRole.RUNTIME.text());
  }

  /**
   * Runs the work every two seconds on a virtual thread, unless its last run is still busy. On a
   * copy of the database, it begins once the copy is released.
   */
  public void schedule(String name, Runnable work) {
    CopyFreeze.of(system)
        .whenLifted(() -> SharedServicesModule.scheduleMaintenance(system, name, work));
  }

  /**
   * Like {@link #schedule}, but normally on one node only, and only while a cheap query returns a
   * value that is not null. The work must tolerate running on several nodes and finding nothing.
   */
  public void scheduleWhenDue(String name, Runnable work, String query) {
    CopyFreeze.of(system)
        .whenLifted(
            () -> SharedServicesModule.scheduleWhenDue(system, database, name, work, query));
  }
}
