package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.ClusterPoller;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClusterPollerTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  private final ActorTestKit first = ActorTestKit.create("polls", WakerClusterTest.CLUSTER);
  private final ActorTestKit second = ActorTestKit.create("polls", WakerClusterTest.CLUSTER);

  @Test
  void theOldestNodeThatReachesTheDatabasePollsForTheOthers() throws Exception {
    DataSource pool = DATABASE.database().pool();
    AtomicBoolean isCutOff = new AtomicBoolean();
    DataSource unreliable =
        Reflection.newProxy(
            DataSource.class,
            (_, _, _) -> {
              if (isCutOff.get()) {
                throw new SQLException("The connection was refused.", "08001");
              }
              return pool.getConnection();
            });
    try (Connection connection = pool.getConnection()) {
      Sql.execute(connection, "create table work (id int)");
      PolledQuery older = join(first, unreliable);
      PolledQuery younger = join(second, pool);
      await(() -> isReported(younger) && !younger.mayHaveRows() && !older.isDue());

      Sql.execute(connection, "insert into work values (1)");
      await(() -> older.isDue() && younger.mayHaveRows() && !younger.isDue());

      isCutOff.set(true);
      await(() -> younger.recent().isPresent() && younger.isDue());
      isCutOff.set(false);
      await(() -> isReported(younger));

      Sql.execute(connection, "drop table work");
      await(() -> older.recent().isEmpty() && older.isDue() && younger.isDue());
    } finally {
      second.shutdownTestKit();
      first.shutdownTestKit();
    }
  }

  private PolledQuery join(ActorTestKit node, DataSource pool) {
    ClusterPoller poller = new ClusterPoller(System::nanoTime);
    PolledQuery query = poller.register("work", Duration.ofMinutes(5), "select min(id) from work");
    poller.start(node.system(), pool);
    Cluster cluster = Cluster.get(node.system());
    cluster.manager().tell(Join.create(Cluster.get(first.system()).selfMember().address()));
    await(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    return query;
  }

  private static boolean isReported(PolledQuery query) {
    return query.recent().flatMap(PolledQuery.Result::reporter).isPresent();
  }

  private void await(BooleanSupplier condition) {
    first
        .createTestProbe()
        .awaitAssert(Duration.ofSeconds(60), () -> assertThat(condition.getAsBoolean()).isTrue());
  }
}
