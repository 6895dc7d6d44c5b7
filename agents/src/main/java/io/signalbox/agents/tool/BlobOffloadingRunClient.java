package io.signalbox.agents.tool;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.BlobStore;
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
public record BlobOffloadingRunClient(RunCommandSender delegate, BlobStore blobs)
    implements RunCommandSender {
  private static final Logger LOG = LoggerFactory.getLogger(BlobOffloadingRunClient.class);
  private static final int MAX_ATTEMPTS = 30;
  private static final Executor RETRY_EXECUTOR =
      CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);

  @Override
  public void tell(RunId run, RunCommand command) {
    tell(run, command, 1);
  }

  private void tell(RunId run, RunCommand command, int attempt) {
    var stored = blobs.externalize(run.tenant(), command);
    var _ =
        stored.whenComplete(
            (offloaded, failure) -> {
              if (failure == null) {
                delegate.tell(run, offloaded);
              } else if (attempt < MAX_ATTEMPTS) {
                LOG.warn(
                    "Could not store a large value for run {}. The write will be retried: {}",
                    run,
                    failure.toString());
                RETRY_EXECUTOR.execute(() -> tell(run, command, attempt + 1));
              } else {
                LOG.error("Gave up storing a large value for run {}.", run, failure);
              }
            });
  }
}
