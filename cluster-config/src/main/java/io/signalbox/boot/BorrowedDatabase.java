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
 * @param release stops the server and unlocks the folder, if the command has started the server
 */
public record BorrowedDatabase(DatabaseAddress address, Runnable release) implements AutoCloseable {
  /** Connects to the running server, or else starts one. */
  public static BorrowedDatabase open(Path data) throws IOException {
    Optional<EmbeddedPostgres.ConnectionInfo> running = EmbeddedPostgres.find(data);
    if (running.isPresent()) {
      EmbeddedPostgres.ConnectionInfo it = running.get();
      var address = new DatabaseAddress(it.url(), it.user(), it.password());
      return new BorrowedDatabase(address, () -> {});
    }
    // A server in another container cannot be seen, and a second one would corrupt its files.
    DataFolderLock lock =
        DataFolderLock.tryAcquire(data, 1)
            .orElseThrow(
                () ->
                    new IOException(
                        "A gateway or another command uses the folder %s, but its database cannot be reached from here. Run this command in the gateway's own container or on its machine, once the gateway is ready."
                            .formatted(data)));
    try {
      RunningPostgres server = EmbeddedPostgres.start(data);
      var address = new DatabaseAddress(server.url(), server.user(), server.password());
      // The server is no child of this process, so it would outlive an interrupted command.
      Thread stopper = new Thread(server::close);
      Runtime.getRuntime().addShutdownHook(stopper);
      return new BorrowedDatabase(
          address,
          () -> {
            Runtime.getRuntime().removeShutdownHook(stopper);
            server.close();
            lock.close();
          });
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  @Override
  public void close() {
    release.run();
  }
}
