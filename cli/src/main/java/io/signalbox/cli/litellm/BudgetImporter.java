package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import java.math.RoundingMode;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the limits of a key, a team, a deployment or the whole proxy into a budget.
 *
 * @param timeZone the setting that says where LiteLLM's days begin
 */
record BudgetImporter(ImportLedger ledger, Setting timeZone) {
  static final String KIND = "budget";

  private static final Pattern DURATION = Pattern.compile("([1-9]\\d{0,6})(s|m|h|d|w|mo)");
  private static final Map<String, String> NAMED_DURATIONS =
      Map.of(
          "hourly", "1h", "daily", "1d", "24h", "1d", "weekly", "1w", "7d", "1w", "monthly", "1mo",
          "30d", "1mo");
  private static final long MAX_CALLS = 1_000_000;
  private static final long MAX_TOKENS = 1_000_000_000_000L;

  /**
   * Adds a budget and returns its name, unless there is no limit.
   *
   * @param limits finds {@code max_budget}, {@code budget_duration}, {@code rpm_limit}, {@code
   *     tpm_limit} and {@code max_parallel_requests}
   */
  Optional<String> add(
      String preferredName, Map<String, String> scope, Function<String, Setting> limits) {
    ObjectNode spec = CliJson.object();
    scope.keySet().stream()
        .sorted()
        .forEach(it -> spec.withObjectProperty("scope").put(it, scope.get(it)));
    List<Setting> used = new ArrayList<>();
    Setting money = limits.apply("max_budget");
    if (money.isSet()) {
      money.require(
          money.number().orElseThrow().doubleValue() <= 1e9, "must be at most a billion dollars");
      var dollars = money.number().orElseThrow().setScale(6, RoundingMode.DOWN);
      spec.putObject("limits").put("money", dollars.stripTrailingZeros());
      used.add(money);
      addPeriod(spec, limits.apply("budget_duration"), used);
    }
    count(limits.apply("rpm_limit"), MAX_CALLS, used)
        .ifPresent(it -> spec.withObjectProperty("rate").put("calls", it));
    count(limits.apply("tpm_limit"), MAX_TOKENS, used)
        .ifPresent(it -> spec.withObjectProperty("rate").put("tokens", it));
    if (spec.has("rate")) {
      spec.withObjectProperty("rate").put("per", "PT1M");
    }
    count(limits.apply("max_parallel_requests"), MAX_CALLS, used)
        .ifPresent(it -> spec.put("concurrency", it));
    if (used.isEmpty()) {
      return Optional.empty();
    }
    String name = ledger.add(KIND, preferredName, spec);
    used.forEach(it -> it.carry(KIND + " " + name));
    return Optional.of(name);
  }

  private static Optional<Long> count(Setting limit, long max, List<Setting> used) {
    Optional<Long> count = limit.count();
    if (count.isPresent()) {
      limit.require(count.get() > 0, "is zero, which allows no call");
      used.add(limit);
      if (count.get() > max) {
        limit.change("The limit is lowered to the maximum of " + max + ".");
      }
    }
    return count.map(it -> Math.min(it, max));
  }

  /** LiteLLM's {@code 7d} is a calendar week, and its {@code 30d} a calendar month. */
  private void addPeriod(ObjectNode spec, Setting duration, List<Setting> used) {
    Optional<String> text = duration.text().map(it -> NAMED_DURATIONS.getOrDefault(it, it));
    if (text.isEmpty()) {
      return;
    }
    Matcher parts = DURATION.matcher(text.get());
    duration.require(parts.matches(), "must be a duration such as 1h, 7d or 1mo");
    boolean isCalendar = !parts.group(2).matches("[smh]");
    char unit = Character.toUpperCase(parts.group(2).charAt(0));
    spec.put("period", (isCalendar ? "P" : "PT") + parts.group(1) + unit);
    used.add(duration);
    if (isCalendar && timeZone.isSet()) {
      boolean isKnown = ZoneId.getAvailableZoneIds().contains(timeZone.requiredText());
      timeZone.require(isKnown, "must be a zone such as Europe/Berlin");
      spec.put("timeZone", timeZone.requiredText());
      used.add(timeZone);
    }
    if (isCalendar && !parts.group(1).equals("1")) {
      duration.change("The period has the same length, but may begin on another day.");
    }
  }

  /** Adds the limits on all calls, and on those of each end user. */
  void importGlobal(LiteLlmConfig config) {
    Setting absent = timeZone.absent();
    Setting total = config.library("max_budget");
    // Zero is LiteLLM's default for this setting, and sets no limit.
    ledger.run(
        total,
        () -> {
          if (total.number().filter(it -> it.signum() > 0).isPresent()) {
            Map<String, Setting> limits =
                Map.of("max_budget", total, "budget_duration", config.library("budget_duration"));
            add("imported-total", Map.of(), it -> limits.getOrDefault(it, absent));
            total.change(
                "The budget counts from zero. Use `signalbox correct-budget imported-total` for what is already spent.");
          }
        });
    Setting each = config.library("max_end_user_budget");
    ledger.run(
        each,
        () -> {
          Map<String, String> scope = Map.of("team", "*", "endUser", "*");
          if (add("imported-end-users", scope, it -> it.equals("max_budget") ? each : absent)
              .isPresent()) {
            ledger.resources().lastEntry().getValue().put("period", "P10Y");
            each.change(
                "The budget counts from zero, separately in each team, and renews every ten years.");
          }
        });
  }
}
