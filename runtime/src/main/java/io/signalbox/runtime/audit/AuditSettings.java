package io.signalbox.runtime.audit;

import io.signalbox.protocol.support.settings.SettingChecks;
import java.nio.file.Path;
import java.time.Duration;

/** The settings of the audit trail. Each key is described in reference.conf. */
public record AuditSettings(Path keyFile, EntitySettings log, CheckpointSettings ledger) {
  private static final SettingChecks CHECKS = new SettingChecks("audit");

  /** The settings of the audit log entities. */
  public record EntitySettings(
      Duration aggregationWindow,
      int refusalsPerMinute,
      int maxQueued,
      Duration idleTimeout,
      int snapshotEvery) {
    public EntitySettings {
      CHECKS.requirePositive("log.aggregation-window", aggregationWindow);
      CHECKS.requireRange("log.refusals-per-minute", refusalsPerMinute, 1, 100_000);
      CHECKS.requireRange("log.max-queued", maxQueued, 1, 1_000_000);
      CHECKS.requirePositive("log.idle-timeout", idleTimeout);
      CHECKS.requireRange("log.snapshot-every", snapshotEvery, 1, 100_000);
    }
  }

  /** The settings for storing and reading checkpoints. */
  public record CheckpointSettings(Duration statementTimeout, Duration keepCheckpoints) {
    public CheckpointSettings {
      CHECKS.requirePositive("ledger.statement-timeout", statementTimeout);
      CHECKS.requirePositive("ledger.keep-checkpoints", keepCheckpoints);
    }
  }
}
