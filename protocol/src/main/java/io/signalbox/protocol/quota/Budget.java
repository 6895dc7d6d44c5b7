package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.TeamNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Limits the consumption of the calls in one scope of a tenant. Every limit that is set applies.
 *
 * @param scope the values by dimension that a call must all match; {@link #EACH} gives each value
 *     its own budget, and an empty map matches every call of the tenant
 * @param calls the tool calls, other external calls and model calls per period
 * @param tokens the input and output tokens per period
 * @param costMicros the cost per period, in millionths of a dollar
 * @param time the total call duration per period
 * @param period the fixed interval after which counting restarts
 * @param rate the rate limit
 * @param concurrency the maximum number of calls in flight
 * @param calendar the calendar period after which counting restarts; if it and {@code period} are
 *     absent, counting never restarts
 * @param warn the notification channels and the usage at which they are warned
 * @param unpriced the treatment of models without a price; if absent, they are reported
 * @param allowances the amounts that replace {@code costMicros} for single keys, of which an empty
 *     one sets no limit; only {@link TeamBudgets} have them
 * @param tokenRate the rate limit on tokens, which {@link #tokenWindow} enforces
 * @param acceptsEstimates whether a budget that refuses models without a price accepts those whose
 *     price is estimated
 */
public record Budget(
    String name,
    Map<String, String> scope,
    Optional<Long> calls,
    Optional<Long> tokens,
    Optional<Long> costMicros,
    Optional<Duration> time,
    Optional<Duration> period,
    Optional<Rate> rate,
    Optional<Integer> concurrency,
    OnLimit onLimit,
    Optional<CalendarPeriod> calendar,
    Optional<Warning> warn,
    Optional<Unpriced> unpriced,
    Optional<Map<String, Optional<Long>>> allowances,
    Optional<TokenRate> tokenRate,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean acceptsEstimates) {
  public static final String EACH = "*";

  /** The value of {@link #KEY} that gives each person a budget, and does not match services. */
  public static final String EACH_PERSON = Owner.PERSON_PREFIX + EACH;

  public static final String NAMESPACE = "namespace";
  public static final String TEAM = "team";
  public static final String KEY = "key";
  public static final String AGENT = "agent";
  public static final String TOOL = "tool";
  public static final String MODEL = "model";
  public static final String RUN = "run";
  public static final String TAG = "tag";
  public static final String END_USER = "endUser";

  /** Ends the name of a {@link #tokenWindow}. No other name can contain its first character. */
  public static final String TOKEN_WINDOW = "#tokens";

  /** The levels of the budget tree below the tenant, from the top. */
  public static final List<String> DIMENSIONS =
      List.of(NAMESPACE, TEAM, KEY, AGENT, TOOL, MODEL, RUN, TAG, END_USER);

  @JsonCreator
  public Budget {
    scope = Map.copyOf(scope);
    allowances =
        allowances.map(
            it -> {
              Map<String, Optional<Long>> byPerson =
                  new TreeMap<>(Comparator.comparing(Owner::normalize));
              byPerson.putAll(new TreeMap<>(it));
              return Collections.unmodifiableMap(byPerson);
            });
  }

  /** Creates a budget without allowances, a rate of tokens or an exception for estimates. */
  public Budget(
      String name,
      Map<String, String> scope,
      Optional<Long> calls,
      Optional<Long> tokens,
      Optional<Long> costMicros,
      Optional<Duration> time,
      Optional<Duration> period,
      Optional<Rate> rate,
      Optional<Integer> concurrency,
      OnLimit onLimit,
      Optional<CalendarPeriod> calendar,
      Optional<Warning> warn,
      Optional<Unpriced> unpriced) {
    this(
        name,
        scope,
        calls,
        tokens,
        costMicros,
        time,
        period,
        rate,
        concurrency,
        onLimit,
        calendar,
        warn,
        unpriced,
        Optional.empty(),
        Optional.empty(),
        false);
  }

  /**
   * A warning that is sent once per period.
   *
   * @param percent the share of any one total at which it is sent
   * @param leads the people who are warned besides the channels; only {@link TeamBudgets} have them
   */
  public record Warning(
      int percent,
      List<String> channels,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> leads) {
    public static final int DEFAULT_PERCENT = 80;

    public Warning {
      channels = List.copyOf(channels);
      leads = List.copyOf(Objects.requireNonNullElse(leads, List.of()));
    }
  }

  /**
   * Returns whether too little money is left for ordinary calls: at most 1% and at most a dollar. A
   * call must fit before it is sent, so the usage seldom reaches the limit itself.
   */
  public static boolean isExhausted(long limitMicros, long usedMicros) {
    return limitMicros - usedMicros <= Math.min(limitMicros / 100, 1_000_000);
  }

  /** What a money budget does with a call of a model that has no price. */
  public enum Unpriced {
    /** The call is made and counts as free or at an estimated price, and the model is reported. */
    @JsonProperty("report")
    REPORT,
    /** The call is refused. */
    @JsonProperty("refuse")
    REFUSE
  }

  /**
   * A rate limit that spreads calls evenly over an interval.
   *
   * @param burst the number of calls allowed at once
   */
  public record Rate(int calls, Duration per, int burst) {
    /** Returns the interval between two calls, in nanoseconds. */
    public long intervalNanos() {
      return Math.max(1, per.toNanos() / calls);
    }
  }

  /** A rate limit on the tokens of model calls, without those that are read from a cache. */
  public record TokenRate(long tokens, Duration per) {}

  /** Returns the budget that enforces the rate of tokens, as a total for each of its intervals. */
  public Optional<Budget> tokenWindow() {
    return tokenRate.map(
        it ->
            new Budget(
                name + TOKEN_WINDOW,
                scope,
                Optional.empty(),
                Optional.of(it.tokens()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(it.per()),
                Optional.empty(),
                Optional.empty(),
                onLimit,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  /** Returns whether this is the {@link #tokenWindow} of another budget. */
  public boolean countsTokenRate() {
    return name.endsWith(TOKEN_WINDOW);
  }

  /** Returns the name under which users know the budget. */
  public String displayName() {
    return countsTokenRate() ? name.substring(0, name.length() - TOKEN_WINDOW.length()) : name;
  }

  /** Returns whether a call with this path counts against the budget. */
  public boolean covers(Map<String, String> path) {
    for (String dimension : scope.keySet()) {
      if (valueIn(path, dimension).filter(it -> matches(dimension, it)).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the scope admits this value in a dimension. */
  public boolean matches(String dimension, String value) {
    String wanted = scope.getOrDefault(dimension, EACH);
    return wanted.equals(EACH)
        || wanted.equals(value)
        || (dimension.equals(KEY) && Owner.isSame(wanted, value))
        || (isEach(dimension) && value.startsWith(Owner.PERSON_PREFIX));
  }

  /**
   * Returns the dimensions whose values are counted separately, in the order of a counter's value.
   */
  public List<String> separateDimensions() {
    return DIMENSIONS.stream().filter(this::isEach).toList();
  }

  private boolean isEach(String dimension) {
    String wanted = scope.get(dimension);
    return EACH.equals(wanted) || (dimension.equals(KEY) && EACH_PERSON.equals(wanted));
  }

  /** Returns a call's value in one dimension. A team that is not given follows from the key. */
  public static Optional<String> valueIn(Map<String, String> path, String dimension) {
    return dimension.equals(TEAM) && !path.containsKey(TEAM)
        ? Optional.ofNullable(path.get(KEY)).flatMap(TeamNames::of)
        : Optional.ofNullable(path.get(dimension));
  }

  /** Returns the limit on the cost of a key's calls, which is its allowance if it has one. */
  public Optional<Long> costMicrosFor(String key) {
    return allowances.orElse(Map.of()).getOrDefault(key, costMicros);
  }

  /** Returns whether the budget has a limit on money and the call counts against it. */
  public boolean limitsCostOf(Bill bill) {
    return bill.paths()
        .anyMatch(it -> covers(it) && costMicrosFor(it.getOrDefault(KEY, "")).isPresent());
  }

  /** Returns whether the call is refused because its model has no price. */
  public boolean refusesUnpriced(Bill bill) {
    return bill.unpricedModel().isPresent()
        && unpriced.equals(Optional.of(Unpriced.REFUSE))
        && !(acceptsEstimates && bill.hasEstimatedPrice())
        && limitsCostOf(bill);
  }

  /**
   * Returns the start of the period that contains the instant, unless the budget never resets.
   * Fixed periods follow each other without gaps from the Unix epoch.
   */
  public Optional<Instant> periodStart(Instant at) {
    return calendar.map(it -> it.start(at)).or(() -> period.map(it -> fixedStart(it, at)));
  }

  /** Returns the end of the period that contains the instant, unless the budget never resets. */
  public Optional<Instant> periodEnd(Instant at) {
    return calendar.map(it -> it.end(at)).or(() -> period.map(it -> fixedStart(it, at).plus(it)));
  }

  /** Returns the period as an ISO 8601 duration, unless the budget never resets. */
  public Optional<String> periodText() {
    return calendar.map(CalendarPeriod::text).or(() -> period.map(Duration::toString));
  }

  private static Instant fixedStart(Duration period, Instant at) {
    long length = Math.max(1, period.toMillis());
    return Instant.ofEpochMilli(Math.floorDiv(at.toEpochMilli(), length) * length);
  }
}
