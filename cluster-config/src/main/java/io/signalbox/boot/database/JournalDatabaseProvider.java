package io.signalbox.boot.database;

import com.typesafe.config.Config;
import javax.sql.DataSource;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.persistence.jdbc.db.EagerSlickDatabase;
import org.apache.pekko.persistence.jdbc.db.SlickDatabase;
import org.apache.pekko.persistence.jdbc.db.SlickDatabaseProvider;
import scala.Option;
import slick.jdbc.JdbcBackend$;
import slick.jdbc.PostgresProfile$;
import slick.util.AsyncExecutor;

/** Gives the journal and the snapshot store a pool that the node has opened. */
public final class JournalDatabaseProvider implements SlickDatabaseProvider {
  private static final int QUEUE_SIZE = 100_000;

  private final SlickDatabase database;

  /** Passes the journal's pool to the actor system. */
  public static final class JournalPool extends Setup {
    private final DataSource pool;
    private final int size;

    public JournalPool(DataSource pool, int size) {
      this.pool = pool;
      this.size = size;
    }

    public DataSource pool() {
      return pool;
    }
  }

  /** The plugin calls this constructor through the setting {@code database-provider-fqcn}. */
  public JournalDatabaseProvider(ActorSystem system) {
    JournalPool journal = system.settings().setup().get(JournalPool.class).orElseThrow();
    AsyncExecutor threads =
        AsyncExecutor.apply("journal-reads", journal.size, journal.size, QUEUE_SIZE, journal.size);
    system.registerOnTermination((Runnable) threads::close);
    var slick =
        JdbcBackend$.MODULE$
            .Database()
            .forDataSource(journal.pool(), Option.apply(journal.size), threads, false);
    this.database = new EagerSlickDatabase(slick, PostgresProfile$.MODULE$);
  }

  @Override
  public SlickDatabase database(Config config) {
    return database;
  }
}
