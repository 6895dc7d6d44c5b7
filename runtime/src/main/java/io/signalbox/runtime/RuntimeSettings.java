package io.signalbox.runtime;

import com.typesafe.config.Config;
import io.signalbox.jq.ExpressionLimits;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.runtime.access.ConsoleSessionSettings;
import io.signalbox.runtime.audit.AuditSettings;
import io.signalbox.runtime.blob.BlobSettings;
import io.signalbox.runtime.definition.DefinitionLimits;
import io.signalbox.runtime.definition.FunctionCatalogs;
import io.signalbox.runtime.definition.SchemaDirectories;
import io.signalbox.runtime.event.EventSettings;
import io.signalbox.runtime.lifecycle.LifecycleSettings;
import io.signalbox.runtime.notify.NotifySettings;
import io.signalbox.runtime.oidc.TokenSettings;
import io.signalbox.runtime.quota.QuotaSettings;
import io.signalbox.runtime.retention.RetentionSettings;
import io.signalbox.runtime.run.entity.RunDependencies;
import io.signalbox.runtime.run.entity.RunMemoryShares;
import io.signalbox.runtime.run.interpreter.decision.DslExtensionLimits;
import io.signalbox.runtime.run.interpreter.decision.RunBounds;
import io.signalbox.runtime.run.interpreter.decision.RunLimits;
import io.signalbox.runtime.schedule.ScheduleSettings;
import io.signalbox.runtime.view.ViewSettings;
import java.time.Duration;
import java.util.List;

/** The settings of the runtime module. Each key is described in reference.conf. */
public record RuntimeSettings(
    RunDependencies.Settings runs,
    RunBounds limits,
    RunMemoryShares memory,
    ViewSettings views,
    EventSettings events,
    Duration catalogRefresh,
    DefinitionLimits definitions,
    SchemaDirectories schemas,
    ExpressionLimits expressions,
    BlobSettings blobs,
    FunctionCatalogs catalogs,
    ScheduleSettings schedules,
    LifecycleSettings lifecycle,
    NotifySettings notifications,
    RetentionSettings retention,
    QuotaSettings quota,
    AuditSettings audit,
    TokenSettings tokens,
    ConsoleSessionSettings sessions,
    List<String> metadataOnlyTenants) {
  public RuntimeSettings {
    metadataOnlyTenants = List.copyOf(metadataOnlyTenants);
  }

  /** Returns whether the tenant stores only the metadata of its model calls. */
  public boolean isMetadataOnly(String tenant) {
    return metadataOnlyTenants.stream().anyMatch(it -> GlobPattern.matches(it, tenant));
  }

  /** Reads {@code signalbox.runtime}. */
  public static RuntimeSettings from(Config runtime) {
    Config runs = runtime.getConfig("runs");
    return new RuntimeSettings(
        new RunDependencies.Settings(
            runs.getInt("snapshot-every"),
            runs.getDuration("idle-timeout"),
            runs.getDuration("keep-awake"),
            runs.getDuration("recheck-interval"),
            runs.getInt("max-queued-inputs"),
            runs.getInt("max-waiters"),
            runs.getInt("max-fork-batches"),
            runs.getDuration("min-backoff"),
            runs.getDuration("max-backoff")),
        new RunBounds(
            runs.getInt("max-events-per-batch"),
            runs.getDuration("http-timeout"),
            runs.getInt("attempts"),
            runs.getInt("tool-calls-per-message"),
            runs.getInt("events-per-listen"),
            runs.getInt("events-queued"),
            runs.getInt("nesting"),
            runs.getDuration("process-timeout"),
            new RunLimits(
                runs.getInt("loop-items"),
                runs.getBytes("max-batch-bytes"),
                runs.getBytes("max-data-bytes"),
                runs.getInt("max-listed-items"),
                runtime.getDuration("approvals.claim"),
                runtime.getInt("approvals.delegations")),
            beyond(runs.getConfig("extensions"))),
        RunMemoryShares.from(runs.getConfig("memory")),
        ViewSettings.from(runtime.getConfig("views")),
        EventSettings.from(runtime.getConfig("events")),
        runtime.getDuration("catalog-refresh"),
        DefinitionLimits.from(runtime.getConfig("definitions")),
        SchemaDirectories.from(runtime.getConfig("definitions.schemas")),
        ExpressionLimits.from(runtime.getConfig("expressions")),
        BlobSettings.from(runtime.getConfig("blobs")),
        FunctionCatalogs.from(runtime.getConfig("catalogs")),
        ScheduleSettings.from(runtime.getConfig("schedules")),
        LifecycleSettings.from(runtime.getConfig("lifecycle-events")),
        NotifySettings.from(runtime.getConfig("notifications")),
        RetentionSettings.from(runtime.getConfig("retention")),
        QuotaSettings.from(runtime.getConfig("quota")),
        AuditSettings.from(runtime.getConfig("audit")),
        TokenSettings.from(runtime.getConfig("tokens")),
        ConsoleSessionSettings.from(runtime.getConfig("sessions")),
        runtime.getStringList("metadata-only-tenants"));
  }

  private static DslExtensionLimits beyond(Config beyond) {
    return new DslExtensionLimits(
        beyond.getInt("map-items"),
        beyond.getInt("map-concurrency"),
        beyond.getInt("max-concurrency"),
        beyond.getInt("compensations"),
        beyond.getInt("labels"),
        beyond.getInt("label-length"));
  }
}
