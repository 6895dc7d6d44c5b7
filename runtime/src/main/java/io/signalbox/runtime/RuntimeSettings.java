package io.signalbox.runtime;

import com.typesafe.config.Config;
import io.signalbox.engine.definition.DefinitionLimits;
import io.signalbox.engine.definition.FunctionCatalogs;
import io.signalbox.engine.definition.SchemaDirectories;
import io.signalbox.engine.run.interpreter.decision.DslExtensionLimits;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunLimits;
import io.signalbox.jq.ExpressionLimits;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.access.ConsoleSessionSettings;
import io.signalbox.runtime.access.oidc.TokenSettings;
import io.signalbox.runtime.audit.AuditSettings;
import io.signalbox.runtime.erasure.retention.RetentionSettings;
import io.signalbox.runtime.event.EventSettings;
import io.signalbox.runtime.event.lifecycle.LifecycleSettings;
import io.signalbox.runtime.event.schedule.ScheduleSettings;
import io.signalbox.runtime.quota.QuotaSettings;
import io.signalbox.runtime.run.entity.RunDependencies;
import io.signalbox.runtime.run.entity.RunMemoryShares;
import io.signalbox.runtime.run.notification.NotifySettings;
import io.signalbox.runtime.storage.blob.BlobSettings;
import io.signalbox.runtime.view.ViewSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
    return new SettingsBinder(runtime)
        .with("runs", SettingsBinder.bind(runs, RunDependencies.Settings.class))
        .with(
            "limits",
            new RunBounds(
                runs.getInt("max-events-per-batch"),
                runs.getDuration("http-timeout"),
                runs.getInt("attempts"),
                Optional.of("tool-calls-per-message")
                    .filter(it -> !runs.getString(it).equals("auto"))
                    .map(runs::getInt),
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
                SettingsBinder.bind(runs.getConfig("extensions"), DslExtensionLimits.class)))
        .with("memory", SettingsBinder.bind(runs.getConfig("memory"), RunMemoryShares.class))
        .with("schemas", SchemaDirectories.from(runtime.getConfig("definitions.schemas")))
        .with("lifecycle", LifecycleSettings.from(runtime.getConfig("lifecycle-events")))
        .with("notifications", NotifySettings.from(runtime.getConfig("notifications")))
        .with("retention", RetentionSettings.from(runtime.getConfig("retention")))
        .with("tokens", TokenSettings.from(runtime.getConfig("tokens")))
        .bind(RuntimeSettings.class);
  }
}
