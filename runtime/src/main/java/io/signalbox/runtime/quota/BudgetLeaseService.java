package io.signalbox.runtime.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetBalance;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.quota.ShareRecall;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.BudgetLeases;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.QuotaRequester;
import io.signalbox.runtime.catalog.TenantRulesCache;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;

/** Holds this node's budget shares, reports their usage regularly and answers recalls. */
public final class BudgetLeaseService implements BudgetLeases {

  /** The name of the system actor that receives each {@link ShareRecall}. */
  static final String RECEIVER = "signalbox-budget-shares";

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final Map<String, ShareReporter> reporters = new ConcurrentHashMap<>();
  private final Cluster cluster;
  private final QuotaRequester requester;
  private final DatabaseOutage outage;
  private final InstantSource clock;

  private BudgetLeaseService(ActorSystem<?> system, QuotaRequester requester, InstantSource clock) {
    this.cluster = Cluster.get(system);
    this.requester = requester;
    this.outage = DatabaseOutage.of(system);
    this.clock = clock;
  }

  /** Starts the service of this node. */
  public static BudgetLeases start(
      ActorSystem<?> system,
      TenantRulesCache rules,
      QuotaRequester requester,
      InstantSource clock) {
    BudgetLeaseService service = new BudgetLeaseService(system, requester, clock);
    Behavior<ShareRecall> receiver =
        Behaviors.receiveMessage(
            recall -> {
              service.answer(recall);
              return Behaviors.same();
            });
    var _ = system.systemActorOf(receiver, RECEIVER, Props.empty());
    Runnable report = () -> service.reportAll(rules);
    var scheduler = system.scheduler();
    Cancellable reports =
        scheduler.scheduleWithFixedDelay(
            REPORT_INTERVAL, REPORT_INTERVAL, report, system.executionContext());
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown(),
            "budget-shares",
            () -> {
              reports.cancel();
              return service.giveBackAll();
            });
    return service;
  }

  @Override
  public Account open(TenantLimits limits) {
    return new LeasedCallAccount(
        limits.budgets(), this::reporter, requester, outage.settings().maxWait(), clock);
  }

  private ShareReporter reporter(String tenant) {
    return reporters.computeIfAbsent(
        tenant,
        _ ->
            new ShareReporter(
                cluster.selfMember().uniqueAddress().longUid(),
                report -> requester.ask(tenant, to -> new QuotaCommand.Report(report, to)),
                this::findOutage,
                clock));
  }

  private Optional<NodeShares.Outage> findOutage() {
    Optional<Duration> lasted = outage.duration().filter(_ -> outage.allowsContinuing());
    return lasted.map(
        it ->
            new NodeShares.Outage(
                clock.instant().minus(it), Math.max(1, cluster.state().members().size())));
  }

  /**
   * A tenant that continues in an outage gets its shares beforehand, since none is granted then.
   */
  private void reportAll(TenantRulesCache rules) {
    Instant now = clock.instant();
    for (String tenant : rules.continuingTenants(outage.settings())) {
      reporter(tenant)
          .want(ChargedCounter.foreseeable(rules.current(tenant).limits().budgets(), now));
    }
    for (ShareReporter reporter : reporters.values()) {
      var _ = reporter.flush(it -> it.giveBackIdle(now));
    }
  }

  /** The call log settles the shares that a stopping node cannot give back in time. */
  private CompletionStage<Done> giveBackAll() {
    var flushes = reporters.values().stream().map(it -> it.flush(shares -> shares.giveBackAll("")));
    return CompletableFuture.allOf(flushes.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> Done.done())
        .completeOnTimeout(
            Done.done(), ShareHolders.RECALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void answer(ShareRecall recall) {
    var _ =
        reporter(recall.tenant())
            .flush(
                shares -> {
                  shares.giveBack(recall.counters());
                  recall.budget().map(QuotaCounterId::prefixOf).ifPresent(shares::giveBackAll);
                })
            .thenAccept(
                stored ->
                    recall
                        .replyTo()
                        .tell(
                            stored ? new QuotaReply.Done() : new QuotaReply.Busy(REPORT_INTERVAL)));
  }

  /** Charges the attempts of one logged call to this node's shares. Not thread-safe. */
  private static final class LeasedCallAccount implements BudgetLeases.Account {

    private static final QuotaDecider.Bounds UNBOUNDED =
        new QuotaDecider.Bounds(Integer.MAX_VALUE, Duration.ZERO);

    private final List<Budget> budgets;
    private final Function<String, ShareReporter> reporters;
    private final QuotaRequester requester;
    private final Duration maxWait;
    private final InstantSource clock;
    private final Map<String, ShareCharge> charges = new LinkedHashMap<>();
    private Optional<Outcome.Failed> unreachable = Optional.empty();
    private QuotaState privateCounters = QuotaState.EMPTY;
    private Optional<CompletableFuture<ShareReporter.Result>> reservation = Optional.empty();

    LeasedCallAccount(
        List<Budget> budgets,
        Function<String, ShareReporter> reporters,
        QuotaRequester requester,
        Duration maxWait,
        InstantSource clock) {
      this.budgets = budgets;
      this.reporters = reporters;
      this.requester = requester;
      this.maxWait = maxWait;
      this.clock = clock;
    }

    @Override
    public Optional<Outcome.Failed> reserve(
        Bill bill, Instant until, Consumer<BudgetBalance> onGranted) {
      // A call waits once, however many attempts its route makes.
      Optional<Outcome.Failed> failure =
          unreachable.isPresent()
              ? unreachable.filter(_ -> !isGranted(attempt(bill, until, false)))
              : requester.repeat(
                  bill.tenant(), maxWait, recalled -> attempt(bill, until, recalled));
      if (failure.isPresent()) {
        unreachable = failure.filter(it -> it.errorCode() == ErrorCode.UNAVAILABLE);
        release(bill, ShareReporter::cancel);
        return failure;
      }
      QuotaDecider own = privateDecider();
      own.reserve(bill, until);
      privateCounters = own.state();
      if (reservation.orElseThrow().resultNow().reply() instanceof QuotaReply.Granted it) {
        it.balance().ifPresent(onGranted);
      }
      reservation
          .flatMap(it -> it.resultNow().hold())
          .filter(it -> !it.shares().isEmpty())
          .ifPresent(it -> charges.put(bill.key(), it.charge(bill.estimate().orElse(bill.most()))));
      return Optional.empty();
    }

    private static boolean isGranted(CompletableFuture<QuotaReply> reply) {
      return reply.isDone() && reply.join() instanceof QuotaReply.Granted;
    }

    private CompletableFuture<QuotaReply> attempt(Bill bill, Instant until, boolean recalled) {
      release(bill, ShareReporter::cancel);
      if (privateDecider().reserve(bill, until) instanceof QuotaReply.Refused refusal) {
        return CompletableFuture.completedFuture(refusal);
      }
      var counters = ChargedCounter.leased(budgets, bill, clock.instant());
      var result = reporters.apply(bill.tenant()).reserve(counters, bill, recalled);
      reservation = Optional.of(result);
      return result.thenApply(ShareReporter.Result::reply);
    }

    @Override
    public void settle(Bill bill, End end, Optional<QuotaAmounts> actual) {
      QuotaAmounts counted =
          switch (end) {
            case DONE -> actual.orElse(bill.most());
            case FAILED -> QuotaAmounts.NONE;
            case UNKNOWN -> bill.estimate().orElse(bill.most());
          };
      if (bill.unpricedModel().isPresent() && end != End.FAILED) {
        BudgetNoticeReporter.countUnpricedCall(bill.unpricedModel().get());
        var limiting = budgets.stream().filter(it -> it.limitsCostOf(bill)).map(Budget::name);
        reporters.apply(bill.tenant()).noteUnpriced(bill, limiting.toList());
      }
      boolean isUnsent = end == End.FAILED && actual.isEmpty();
      release(
          bill,
          isUnsent ? ShareReporter::cancel : (reporter, hold) -> reporter.settle(hold, counted));
      charges.computeIfPresent(bill.key(), (_, it) -> new ShareCharge(it.shares(), counted));
      QuotaDecider own = privateDecider();
      own.settle(bill.key(), end, actual);
      privateCounters = own.state();
    }

    @Override
    public List<ShareCharge> charges() {
      return List.copyOf(charges.values());
    }

    /**
     * Ends the latest reservation, even if it is granted only after the call has stopped waiting.
     */
    private void release(Bill bill, BiConsumer<ShareReporter, NodeShares.Hold> end) {
      if (reservation.isPresent()) {
        ShareReporter reporter = reporters.apply(bill.tenant());
        var _ =
            reservation
                .get()
                .thenAccept(result -> result.hold().ifPresent(it -> end.accept(reporter, it)));
        reservation = Optional.empty();
      }
    }

    private QuotaDecider privateDecider() {
      var own = budgets.stream().filter(ChargedCounter::isPrivateToCall).toList();
      return new QuotaDecider(own, UNBOUNDED, privateCounters, clock.instant());
    }
  }
}
