package io.signalbox.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class DatabaseFailureMessageTest {
  @Test
  void aReadOnlyDatabaseIsNotReportedAsUnreachable() {
    assertThat(DatabaseFailureMessage.of(new CompletionException(new SQLException("", "25006"))))
        .contains("does not accept writes")
        .doesNotContain("unreachable");
    assertThat(DatabaseFailureMessage.of(new SQLException("", "08001"))).contains("unreachable");
  }
}
