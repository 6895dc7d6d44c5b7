package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.ResidentSessionOwners;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.JdbcSessionJournals;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SessionOwnerLookupTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  @Test
  void lookupsShareABatchAndAnInvalidNameFailsAlone() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(DATABASE.url());
      pool.setUsername(DATABASE.user());
      pool.setPassword(DATABASE.password());
      try (Connection connection = pool.getConnection()) {
        LostModelCallsTest.writeSession(connection);
      }
      List<Runnable> batches = new ArrayList<>();
      var journals =
          JdbcSessionJournals.create(
              new Database(pool, Runnable::run),
              ContentKeyStore.disabled(),
              new ResidentSessionOwners(),
              batches::add);

      var unused = journals.loadOwners(List.of(SessionId.parse("t|ada|unused")));
      var invalid = journals.loadOwners(List.of(SessionId.parse("t|ada|a\0")));
      var used = journals.loadOwners(List.of(SessionId.parse("t|ada|s")));
      assertThat(batches).hasSize(1);
      batches.getFirst().run();

      assertThat(Blocking.await(unused)).isEmpty();
      assertThat(Blocking.await(used)).containsValue(Owner.ADMINISTRATORS);
      assertThatThrownBy(() -> Blocking.await(invalid)).hasMessageContaining("NUL");
    }
  }
}
