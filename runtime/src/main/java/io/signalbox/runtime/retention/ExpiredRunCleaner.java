package io.signalbox.runtime.retention;

import com.google.common.collect.Lists;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Asks expired runs to delete themselves, many at once, so that their journal writes share commits.
 */
record ExpiredRunCleaner(ClusterSharding sharding, Database database, RetentionSettings settings) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_IN_FLIGHT = 32;

  /**
   * Handles one batch and returns whether it was full. A run that fails is found again later. This
   * method blocks.
   */
  boolean cleanBatch() {
    List<ExpiredRunFinder.ExpiredRun> runs =
        database.callOrRefuse(it -> ExpiredRunFinder.find(it, settings));
    for (List<ExpiredRunFinder.ExpiredRun> group : Lists.partition(runs, MAX_IN_FLIGHT)) {
      List<CompletionStage<Boolean>> replies = group.stream().map(this::delete).toList();
      replies.forEach(Blocking::await);
    }
    return runs.size() == settings.batch();
  }

  private CompletionStage<Boolean> delete(ExpiredRunFinder.ExpiredRun expired) {
    return sharding
        .entityRefFor(RunCommand.KEY, expired.run().text())
        .<RunReply>ask(
            to ->
                new RunCommand.Control(
                    RunCommand.Verb.DELETE,
                    "system:retention",
                    Optional.of(expired.reason()),
                    Optional.empty(),
                    to),
            TIMEOUT)
        .handle((_, failure) -> failure == null);
  }
}
