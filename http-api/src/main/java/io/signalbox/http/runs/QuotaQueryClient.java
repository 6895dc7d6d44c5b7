package io.signalbox.http.runs;

import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends requests to a tenant's quota entity. */
public record QuotaQueryClient(ActorSystem<?> system, Duration timeout) {
  public <T extends QuotaReply> CompletionStage<T> ask(
      String tenant, Class<T> replyType, Function<ActorRef<QuotaReply>, QuotaCommand> command) {
    var entity = ClusterSharding.get(system).entityRefFor(QuotaCommand.KEY, tenant);
    var answer = entity.<QuotaReply>ask(command::apply, timeout);
    return answer.thenApply(
        reply -> {
          if (replyType.isInstance(reply)) {
            return replyType.cast(reply);
          }
          if (reply instanceof QuotaReply.Busy busy && busy.unreadable().isPresent()) {
            throw ProblemMapper.toProblem(busy.unreadable().get());
          }
          throw ProblemException.notReady(
                  reply instanceof QuotaReply.Contested
                      ? "A node that holds a share of the budget does not answer. Retry in a moment."
                      : "The quota service is overloaded. Retry in a moment.",
                  Duration.ofSeconds(2))
              .withCode(ErrorCode.OVERLOADED);
        });
  }

  /**
   * Returns all counters of a budget, however many messages that takes.
   *
   * @param containing texts of which a counter's value must contain one
   */
  public CompletionStage<QuotaReply.Gauges> usage(
      String tenant, String budget, Optional<List<String>> containing) {
    Function<Optional<String>, CompletionStage<QuotaReply.Gauges>> page =
        from ->
            ask(
                tenant,
                QuotaReply.Gauges.class,
                to -> new QuotaCommand.Show(budget, containing, from, to));
    return collect(page, Optional.empty(), new ArrayList<>());
  }

  /** Adds the pages from the given counter on to the counters that were read so far. */
  private static CompletionStage<QuotaReply.Gauges> collect(
      Function<Optional<String>, CompletionStage<QuotaReply.Gauges>> pages,
      Optional<String> from,
      List<QuotaReply.Gauge> all) {
    var fetched = pages.apply(from);
    return fetched.thenCompose(
        page -> {
          all.addAll(page.gauges());
          return page.next().isPresent()
              ? collect(pages, page.next(), all)
              : CompletableFuture.completedStage(new QuotaReply.Gauges(all, page.unpricedModels()));
        });
  }
}
