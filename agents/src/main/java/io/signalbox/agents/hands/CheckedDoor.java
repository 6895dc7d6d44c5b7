package io.signalbox.agents.hands;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.run.RunCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores large values as blobs before it sends the command that refers to them to the run. If the
 * database is unavailable, it retries for about a minute and then drops the command. The run then
 * treats the call's outcome as unknown.
 */
public final class CheckedDoor implements RunDoor {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedDoor.class);
  private static final int TRIES = 30;
  private static final Executor LATER = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);

  private final RunDoor door;
  private final Blobs blobs;

  private CheckedDoor(RunDoor door, Blobs blobs) {
    this.door = door;
    this.blobs = blobs;
  }

  /** Wraps another client. */
  public static RunDoor before(RunDoor door, Blobs blobs) {
    return new CheckedDoor(door, blobs);
  }

  @Override
  public void tell(RunId run, RunCommand command) {
    tell(run, command, 1);
  }

  private void tell(RunId run, RunCommand command, int tries) {
    var _ =
        blobs
            .checkIn(run.tenant(), command)
            .whenComplete(
                (light, failure) -> {
                  if (failure == null) {
                    door.tell(run, light);
                  } else if (tries < TRIES) {
                    LOG.warn(
                        "Could not store a large value for run {}. The write will be retried: {}",
                        run,
                        failure.toString());
                    LATER.execute(() -> tell(run, command, tries + 1));
                  } else {
                    LOG.error("Gave up storing a large value for run {}.", run, failure);
                  }
                });
  }
}
