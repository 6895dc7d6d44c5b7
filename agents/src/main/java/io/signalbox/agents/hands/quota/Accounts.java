package io.signalbox.agents.hands.quota;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.Amounts;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.run.Expected;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves quota before a call and settles it afterwards. A call whose quota cannot be reserved is
 * not made. Except for the methods of {@link Expected}, methods may block, so call them on a
 * virtual thread.
 */
public final class Accounts implements Expected {
  private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);
  private static final Duration COME_BACK = Duration.ofSeconds(5);

  /**
   * The maximum number of advance reservations. Further calls reserve quota when they are executed.
   */
  private static final int MOST_EXPECTED = 1000;

  private final Cache<Bill, CompletableFuture<QuotaReply>> expected;
  private final QuotaDoor quotas;
  private final QuotaPatience patience;
  private final InstantSource clock;

  public Accounts(QuotaDoor quotas, QuotaPatience patience, InstantSource clock) {
    this.quotas = quotas;
    this.patience = patience;
    this.clock = clock;
    this.expected = CacheBuilder.newBuilder().expireAfterWrite(patience.whole()).build();
  }

  @Override
  public void expect(Perform order) {
    if (expected.size() >= MOST_EXPECTED) {
      expected.cleanUp();
    } else {
      order.bill().ifPresent(bill -> expected.put(bill, ask(bill, order.leaseUntil())));
    }
  }

  @Override
  public void over(Perform order) {
    order
        .bill()
        .filter(_ -> order.mode() == Perform.Mode.SEND && order.attempt() == 1)
        .filter(bill -> expected.asMap().remove(bill) != null)
        .ifPresent(bill -> settle(bill, End.FAILED, Optional.empty()));
  }

  private CompletableFuture<QuotaReply> ask(Bill bill, Instant until) {
    return quotas
        .ask(bill.tenant(), to -> new QuotaCommand.Reserve(bill, until, to), patience.ask())
        .toCompletableFuture();
  }

  /** Executes the call if no budget applies to it or if its quota can be reserved. */
  public Outcome within(Perform order, Supplier<Outcome> call) {
    if (order.bill().isEmpty()) {
      return call.get();
    }
    Bill bill = order.bill().get();
    if (order.mode() == Perform.Mode.SEND) {
      Optional<Outcome.Failed> no = reserve(bill, order.leaseUntil());
      if (no.isPresent()) {
        return no.get();
      }
    }
    Instant began = clock.instant();
    Outcome outcome = call.get();
    long took = Duration.between(began, clock.instant()).toMillis();
    end(outcome, order.mode()).ifPresent(end -> settle(bill, end, drawn(outcome, took)));
    return outcome;
  }

  /** Reserves quota for the bill. Returns the failure if that is not possible. */
  public Optional<Outcome.Failed> reserve(Bill bill, Instant until) {
    Instant last = clock.instant().plus(patience.whole());
    String why = "it did not answer";
    while (clock.instant().isBefore(last)) {
      try {
        QuotaReply reply =
            Optional.ofNullable(expected.asMap().remove(bill))
                .filter(early -> !isOldRefusal(early))
                .orElseGet(() -> ask(bill, until))
                .get(patience.whole().toMillis(), TimeUnit.MILLISECONDS);
        switch (reply) {
          case QuotaReply.Granted _ -> {
            return Optional.empty();
          }
          case QuotaReply.Refused no -> {
            return Optional.of(
                new Outcome.Failed(
                    "communication",
                    429,
                    no.detail(),
                    Optional.of(no.retryAfter()),
                    Optional.empty(),
                    Optional.of(no.limit())));
          }
          case QuotaReply.Busy busy -> {
            why = "it is overloaded";
            pause(busy.retryAfter());
          }
          case QuotaReply.Done _, QuotaReply.Gauges _ -> why = "it sent an unexpected reply";
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Optional.of(unreachable("the gateway is stopping"));
      } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
        // The entity's node may have failed. The request is repeated and reaches the entity on its
        // new node.
        why = String.valueOf(e.getCause() == null ? e : e.getCause().getMessage());
      }
    }
    return Optional.of(unreachable(why));
  }

  /**
   * An advance refusal is stale, because quota may have been released while the call waited for a
   * permit.
   */
  private static boolean isOldRefusal(Future<QuotaReply> early) {
    return early.state() == Future.State.SUCCESS && early.resultNow() instanceof QuotaReply.Refused;
  }

  private static void pause(Duration moment) {
    new CompletableFuture<Void>()
        .completeOnTimeout(null, moment.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private static Outcome.Failed unreachable(String why) {
    return new Outcome.Failed(
            "communication",
            503,
            "The quota entity is unreachable, so nothing was sent: " + why,
            Optional.of(COME_BACK))
        .withCode(ErrorCode.UNAVAILABLE);
  }

  /**
   * Reports in the background how the call ended. If the report cannot be delivered, the
   * reservation remains counted.
   */
  public void settle(Bill bill, End end, Optional<Amounts> drawn) {
    settle(bill, end, drawn, patience.settling());
  }

  private void settle(Bill bill, End end, Optional<Amounts> drawn, int tries) {
    quotas
        .ask(
            bill.tenant(),
            to -> new QuotaCommand.Settle(bill.key(), end, drawn, to),
            patience.ask())
        .whenComplete(
            (reply, failure) -> {
              if (failure == null && reply instanceof QuotaReply.Done) {
                return;
              }
              if (tries > 1) {
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                    .execute(() -> settle(bill, end, drawn, tries - 1));
              } else {
                LOG.warn(
                    "Could not settle the quota of call {}, so its reservation remains counted: {}",
                    bill.key(),
                    failure);
              }
            });
  }

  private static Optional<End> end(Outcome outcome, Perform.Mode mode) {
    boolean sent = mode == Perform.Mode.SEND;
    return switch (outcome) {
      case Outcome.Succeeded _ -> Optional.of(End.DONE);
      case Outcome.Failed _ -> sent ? Optional.of(End.FAILED) : Optional.empty();
      case Outcome.Unknown _ -> sent ? Optional.of(End.UNKNOWN) : Optional.empty();
      // A call whose lease expired keeps its reservation, because it is sent again under the same
      // key.
      case Outcome.Absent _ -> sent ? Optional.empty() : Optional.of(End.FAILED);
    };
  }

  private static Optional<Amounts> drawn(Outcome outcome, long millis) {
    Usage usage = outcome instanceof Outcome.Succeeded ok ? ok.usage() : Usage.NONE;
    return Optional.of(
        new Amounts(1, usage.inputTokens() + usage.outputTokens(), usage.costMicros(), millis));
  }
}
