package io.signalbox.runtime.erasure.retention;

import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.quota.QuotaJournalRetention;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a tenant's quota rows as long as its completed model calls, or while all of it is on hold.
 */
public record QuotaRowRetention(RetentionSettings settings) implements QuotaJournalRetention {

  @Override
  public Optional<Duration> find(Connection connection, String tenant) throws SQLException {
    String anyHold = "select 1 from legal_hold where tenant = ? and namespace = '' and run = ''";
    if (Sql.exists(connection, anyHold, tenant)) {
      return Optional.empty();
    }
    RetentionSettings effective = PostgresGatewayRetention.findEffective(connection, settings);
    return CallRetentionRule.find(connection, effective, tenant).stream()
        .filter(it -> it.status().equals(RunStatus.COMPLETED.text()))
        .map(CallRetentionRule::keep)
        .findFirst();
  }
}
