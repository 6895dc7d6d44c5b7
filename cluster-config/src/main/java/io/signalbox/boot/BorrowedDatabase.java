package io.signalbox.boot;

import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A data folder's embedded database, opened for one command.
 *
 * @param started the server, if it was started for the command and stops with it
 */
record BorrowedDatabase(DatabaseAddress address, Optional<RunningPostgres> started)
    implements AutoCloseable {
  static BorrowedDatabase open(Path data) throws IOException {
    Optional<EmbeddedPostgres.ConnectionInfo> running = EmbeddedPostgres.find(data);
    if (running.isPresent()) {
      EmbeddedPostgres.ConnectionInfo it = running.get();
      var address = new DatabaseAddress(it.url(), it.user(), it.password());
      return new BorrowedDatabase(address, Optional.empty());
    }
    // A server in another container cannot be seen, and a second one would corrupt its files.
    if (DataFolderLock.isHeld(data, 1)) {
      throw new IOException(
          "A gateway uses the folder %s, but its database cannot be reached from here. Run this command in the gateway's own container or on its machine, once the gateway is ready."
              .formatted(data));
    }
    RunningPostgres server = EmbeddedPostgres.start(data);
    var address = new DatabaseAddress(server.url(), server.user(), server.password());
    return new BorrowedDatabase(address, Optional.of(server));
  }

  @Override
  public void close() {
    started.ifPresent(RunningPostgres::close);
  }
}
