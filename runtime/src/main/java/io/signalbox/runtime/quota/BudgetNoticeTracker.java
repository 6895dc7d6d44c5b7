package io.signalbox.runtime.quota;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetNotice;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.TeamBudgets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the notices that a tenant's budgets cause, and holds them until they are stored. A warning
 * follows from the journalled counters alone, so a new tracker finds any that its predecessor did
 * not store. A replay's usage is reported at the next call outside a replay. Only the quota entity
 * may call it.
 */
final class BudgetNoticeTracker {
  /** The most notices to hold, and the most stored ones to remember. */
  private static final int MAX_NOTICES = 10_000;

  /**
   * Ends the period in the key of a replay's unpriced model. That notice is listed and not sent,
   * and leaves the usual key to the first call outside a replay.
   */
  static final String SILENT = " in a replay";

  /**
   * Identifies a notice, so that it is sent only once.
   *
   * @param period the start of the period, or empty
   * @param subject the model, or the scope value together with the threshold
   */
  record Key(String budget, BudgetNotice.Kind kind, String period, String subject) {}

  /**
   * A notice to store.
   *
   * @param people the principals who are told besides the channels
   * @param until the end of its period, if the budget has one
   */
  record Entry(
      Key key,
      BudgetNotice notice,
      List<String> channels,
      List<String> people,
      Optional<Instant> until) {}

  private final Map<Key, Entry> pending = new LinkedHashMap<>();
  private final Set<Key> stored =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder().maximumSize(MAX_NOTICES).<Key, Boolean>build().asMap());

  /** The calls of unpriced models that have not been settled, by call key. */
  private final Map<String, Bill> unpricedCalls = new HashMap<>();

  private List<Budget> checkedBudgets = List.of();
  private Map<String, Budget> warningBudgets = Map.of();

  /** Takes note of the reply to a reservation. */
  void onDecided(Bill bill, QuotaReply reply, List<Budget> budgets, QuotaState state, Instant now) {
    if (!(reply instanceof QuotaReply.Granted)) {
      checkCounters(bill, budgets, state, now);
    } else if (bill.unpricedModel().isPresent()) {
      unpricedCalls.put(bill.key(), bill);
    }
  }

  /**
   * Checks a bill's counters. Replays may have used a budget up, so that no further call is ever
   * settled under it.
   */
  void checkCounters(Bill bill, List<Budget> budgets, QuotaState state, Instant now) {
    for (Budget budget : budgets) {
      if (budget.warn().isPresent() && !bill.defersNotices()) {
        QuotaDecider.countersFor(budget, bill, now)
            .forEach(it -> checkThreshold(budget, it, state.counter(it.text()).used(), now));
      }
    }
  }

  /**
   * Returns the unpriced model that the call used, if any. A call that the provider rejected is not
   * reported, because its model may not even exist.
   */
  Optional<String> onSettled(String key, End end, List<Budget> budgets, Instant now) {
    Bill bill = unpricedCalls.remove(key);
    if (bill == null || end == End.FAILED) {
      return Optional.empty();
    }
    onUnpriced(bill, budgets, now);
    return bill.unpricedModel();
  }

  /** Takes note of an ended call of a model without a price. */
  void onUnpriced(Bill bill, List<Budget> budgets, Instant now) {
    String model = bill.unpricedModel().orElseThrow();
    budgets.stream()
        .filter(it -> it.limitsCostOf(bill))
        .forEach(it -> addUnpriced(it, model, bill, now));
  }

  /** Forgets the calls that ended without a settlement. */
  void retainCalls(QuotaState state) {
    unpricedCalls.keySet().retainAll(state.calls().keySet());
  }

  /**
   * Finds the counters that have reached their threshold. All counters are checked the first time
   * and after a change of the budgets, and otherwise only the given ones.
   */
  void checkThresholds(
      List<Budget> budgets, QuotaState state, Collection<String> changed, Instant now) {
    Collection<String> ids = changed;
    if (!budgets.equals(checkedBudgets)) {
      ids = state.counters().keySet();
      warningBudgets =
          budgets.stream()
              .filter(it -> it.warn().isPresent())
              .collect(Collectors.toMap(Budget::name, it -> it, (first, _) -> first));
    }
    checkedBudgets = budgets;
    for (String text : warningBudgets.isEmpty() ? List.<String>of() : ids) {
      QuotaCounterId id = QuotaCounterId.of(text);
      Budget budget = warningBudgets.get(id.budget());
      if (budget != null && id.since().equals(QuotaCounterId.periodOf(budget, now))) {
        checkThreshold(budget, id, state.counter(text).reportable(), now);
      }
    }
  }

  private void checkThreshold(Budget budget, QuotaCounterId id, QuotaAmounts used, Instant now) {
    int percent = budget.warn().orElseThrow().percent();
    List<Total> totals = totals(budget, id.value(), used);
    Optional<Total> reached = totals.stream().filter(it -> it.reaches(percent)).findFirst();
    if (reached.isEmpty()) {
      return;
    }
    // A team is warned a second time when its calls begin to fail.
    boolean isExhausted =
        TeamBudgets.isOfTeam(budget)
            && Budget.isExhausted(reached.get().limit(), reached.get().used());
    // The limits are part of the key, so that a raised limit has a warning of its own.
    var limits = totals.stream().map(Total::limit).toList();
    String subject = id.value() + " " + (isExhausted ? 100 : percent) + "% of " + limits;
    Key key = new Key(budget.name(), BudgetNotice.Kind.THRESHOLD, id.since(), subject);
    if (isNew(key)) {
      Optional<String> value = Optional.of(id.value()).filter(it -> !it.isEmpty());
      var total = reached.get();
      String amount = total.format().apply(total.used());
      String whose = value.map(it -> " for " + it).orElse("");
      String threshold =
          isExhausted ? "That exhausts its limit" : "Its warning threshold is " + percent + "%";
      String limit = total.format().apply(total.limit());
      String period = QuotaAmountFormat.periodSuffix(budget);
      String advice = TeamBudgets.whomToAsk(budget).map(it -> " " + it).orElse("");
      String message =
          "%s has used %s%s. %s of %s%s.%s"
              .formatted(
                  BudgetNotice.subject(budget.name()),
                  amount,
                  whose,
                  threshold,
                  limit,
                  period,
                  advice);
      add(key, budget, value, Optional.empty(), message, now);
    }
  }

  private record Total(long limit, long used, LongFunction<String> format) {
    boolean reaches(int percent) {
      return used > 0 && used >= Math.ceilDiv(limit * percent, 100);
    }
  }

  private static List<Total> totals(Budget budget, String value, QuotaAmounts used) {
    LongFunction<String> tokens = it -> QuotaAmountFormat.count(it, "token");
    LongFunction<String> calls = it -> QuotaAmountFormat.count(it, "call");
    LongFunction<String> time = it -> QuotaAmountFormat.duration(Duration.ofMillis(it));
    var money = budget.costMicrosFor(value);
    return Stream.of(
            money.map(max -> new Total(max, used.costMicros(), QuotaAmountFormat::dollars)),
            budget.tokens().map(max -> new Total(max, used.tokens(), tokens)),
            budget.calls().map(max -> new Total(max, used.calls(), calls)),
            budget.time().map(max -> new Total(max.toMillis(), used.millis(), time)))
        .flatMap(Optional::stream)
        .toList();
  }

  private void addUnpriced(Budget budget, String model, Bill bill, Instant now) {
    String period = QuotaCounterId.periodOf(budget, now) + (bill.defersNotices() ? SILENT : "");
    Key key = new Key(budget.name(), BudgetNotice.Kind.UNPRICED, period, model);
    if (isNew(key)) {
      String counted = bill.hasEstimatedPrice() ? "at an estimated price" : "as free";
      String message =
          ("The model %s has no price, so %s counts its calls %s. Import a price list, add its price to"
                  + " the provider or to signalbox.agents.models.prices,"
                  + " or set the budget's field unpriced to refuse.")
              .formatted(
                  model,
                  TeamBudgets.describe(budget.name()).orElse("budget " + budget.name()),
                  counted);
      add(key, budget, Optional.empty(), Optional.of(model), message, now);
    }
  }

  private boolean isNew(Key key) {
    return !stored.contains(key) && !pending.containsKey(key) && pending.size() < MAX_NOTICES;
  }

  private void add(
      Key key,
      Budget budget,
      Optional<String> value,
      Optional<String> model,
      String message,
      Instant now) {
    List<String> people = new ArrayList<>();
    if (key.kind() == BudgetNotice.Kind.THRESHOLD && TeamBudgets.isOfTeam(budget)) {
      people.addAll(budget.warn().orElseThrow().leads());
      value.ifPresent(people::add);
    }
    var notice =
        new BudgetNotice(budget.name(), key.kind(), value, model, budget.periodStart(now), message);
    var warning = budget.warn().filter(_ -> !key.period().endsWith(SILENT));
    var channels = warning.map(Budget.Warning::channels).orElse(List.of());
    pending.put(key, new Entry(key, notice, channels, people, budget.periodEnd(now)));
  }

  /** Returns the notices that are not known to be stored, oldest first. */
  Stream<Entry> pending() {
    return pending.values().stream();
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  void markStored(List<Entry> entries) {
    for (Entry entry : entries) {
      if (pending.remove(entry.key(), entry)) {
        stored.add(entry.key());
      }
    }
  }

  /** Forgets a deleted budget, so that a later one with the same name has its own notices. */
  void forget(String budget) {
    pending.keySet().removeIf(it -> it.budget().equals(budget));
    stored.removeIf(it -> it.budget().equals(budget));
  }
}
