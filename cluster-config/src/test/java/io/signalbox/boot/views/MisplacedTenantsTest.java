package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.view.ForeignTenantFinder;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MisplacedTenantsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  @Test
  void aTenantOfAnotherClusterWithLocalWorkIsFound() throws SQLException {
    run("running", "one", "null");
    run("ended", "one", "now()");
    run("ended", "two", "now()");
    run("here", "one", "null");
    sql(
        "insert into schedule (tenant, namespace, name, version, digest, kind, expression)"
            + " values ('scheduled', 'n', 'w', '1', 'd', 'every', 'PT1H')");
    Set<String> elsewhere = Set.of("running", "ended", "scheduled", "unknown");
    List<String> found =
        DATABASE.database().callBlocking(c -> ForeignTenantFinder.find(c, elsewhere::contains));
    assertThat(found).containsExactly("running", "scheduled");
    List<String> none =
        DATABASE.database().callBlocking(c -> ForeignTenantFinder.find(c, _ -> false));
    assertThat(none).isEmpty();
  }

  private static void run(String tenant, String id, String ended) throws SQLException {
    sql(
        "insert into run_view (tenant, id, namespace, workflow, version, digest, status, labels,"
            + " started_at, ended_at, waiting_for, hidden, search, open) values ('%s', '%s', 'n',"
                .formatted(tenant, id)
            + " 'w', '1', 'd', 'any', '{}', now(), %s, '[]', false, '', '{}')".formatted(ended));
  }

  private static void sql(String sql) throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            connection -> {
              try (var statement = connection.createStatement()) {
                return statement.execute(sql);
              }
            });
  }
}
