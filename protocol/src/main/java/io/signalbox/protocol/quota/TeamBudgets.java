package io.signalbox.protocol.quota;

import com.google.common.collect.Maps;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.TeamBudget;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives budgets from the amounts of a team. They refuse models without even an estimated price.
 * Their names have a colon, which the name of a stored budget cannot have.
 *
 * <p>All allowances with the same period share one budget, so a person's spending stays counted
 * when an allowance is given, changed or taken away.
 */
public final class TeamBudgets {
  private static final ZoneId UTC = ZoneId.of("UTC");
  private static final int MAX_NAMED_LEADS = 3;

  private static final Pattern NAME =
      Pattern.compile("team:(?<team>[^:]+)(:((?<member>member)|service:(?<service>.+)):[a-z]+)?");

  private TeamBudgets() {}

  /**
   * Returns the team's budget, one for each period that its people's amounts have, and one for each
   * service with a cap.
   */
  public static List<Budget> of(Team team) {
    String name = Team.KIND + ":" + team.name();
    List<Budget> budgets = new ArrayList<>();
    team.budget().ifPresent(it -> budgets.add(whole(team, name, Map.of(), it)));
    Map<String, String> ofPeople =
        Maps.filterKeys(team.allowances(), it -> it.startsWith(Owner.PERSON_PREFIX));
    var all = Stream.concat(team.memberBudget().stream(), ofPeople.values().stream());
    for (var unit : all.map(TeamBudgets::unit).distinct().sorted().toList()) {
      Map<String, Optional<Long>> allowances = new HashMap<>();
      ofPeople.forEach((person, it) -> allowances.put(person, micros(it, unit)));
      var limit = team.memberBudget().flatMap(it -> micros(it, unit));
      var scope = Map.of(Budget.KEY, Budget.EACH_PERSON);
      var byPerson = Optional.of(Map.copyOf(allowances));
      budgets.add(budget(team, name + ":member:" + unit, scope, unit, limit, byPerson));
    }
    new TreeMap<>(Maps.filterKeys(team.allowances(), it -> !ofPeople.containsKey(it)))
        .forEach(
            (service, amount) -> {
              String cap = "%s:%s:%s".formatted(name, service.replace('/', ':'), unit(amount));
              budgets.add(whole(team, cap, Map.of(Budget.KEY, service), amount));
            });
    return budgets;
  }

  private static Budget whole(Team team, String name, Map<String, String> scope, String amount) {
    return budget(team, name, scope, unit(amount), micros(amount, unit(amount)), Optional.empty());
  }

  /** Returns a sentence that names the people to ask for more, if the budget is a team's. */
  public static Optional<String> whomToAsk(Budget budget) {
    if (!isOfTeam(budget)) {
      return Optional.empty();
    }
    List<String> leads = budget.warn().map(Budget.Warning::leads).orElse(List.of());
    String team = budget.scope().get(Budget.TEAM);
    if (leads.isEmpty()) {
      return Optional.of(
          "Ask an administrator for more, because the team " + team + " has no lead.");
    }
    boolean isPersonal = budget.scope().containsKey(Budget.KEY);
    String named = String.join(", ", leads.subList(0, Math.min(leads.size(), MAX_NAMED_LEADS)));
    String remedy =
        isPersonal ? " for more" : ", or ask an administrator to raise the team's budget";
    return Optional.of(
        "%s a lead of the team %s (%s)%s."
            .formatted(isPersonal ? "Ask" : "Tell", team, named, remedy));
  }

  /** Returns whether the budget was derived from a team, and is therefore not stored. */
  public static boolean isOfTeam(Budget budget) {
    return budget.name().startsWith(Team.KIND + ":");
  }

  /** Returns words for the budget of this name, if it was derived from a team. */
  public static Optional<String> describe(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String team = parts.group("team");
    String service = parts.group("service");
    if (service != null) {
      return Optional.of("the cap of " + service.replace(':', '/'));
    }
    String kind = parts.group("member") == null ? "budget of" : "personal allowance in";
    return Optional.of("the %s the team %s".formatted(kind, team));
  }

  private static String unit(String amount) {
    return amount.substring(amount.indexOf('/') + 1);
  }

  /** Returns the amount if it is for this period. An amount that cannot be read allows nothing. */
  private static Optional<Long> micros(String amount, String unit) {
    var micros = TeamBudget.parse(amount).map(it -> it.dollars().movePointRight(6).longValue());
    return Optional.of(micros.orElse(0L)).filter(_ -> unit(amount).equals(unit));
  }

  private static Budget budget(
      Team team,
      String name,
      Map<String, String> scope,
      String unit,
      Optional<Long> costMicros,
      Optional<Map<String, Optional<Long>>> allowances) {
    Team.Warning warn =
        team.warn().orElse(new Team.Warning(Budget.Warning.DEFAULT_PERCENT, List.of()));
    Map<String, String> inTeam = new HashMap<>(scope);
    inTeam.put(Budget.TEAM, team.name());
    return new Budget(
        name,
        inTeam,
        Optional.empty(),
        Optional.empty(),
        costMicros,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        OnLimit.FAIL,
        period(unit),
        Optional.of(new Budget.Warning(warn.percent(), warn.channels(), team.leads())),
        Optional.of(Budget.Unpriced.REFUSE),
        allowances,
        Optional.empty(),
        true);
  }

  private static Optional<CalendarPeriod> period(String unit) {
    return switch (unit) {
      case "day" -> Optional.of(new CalendarPeriod(1, CalendarPeriod.Unit.DAY, UTC));
      case "week" -> Optional.of(new CalendarPeriod(1, CalendarPeriod.Unit.WEEK, UTC));
      case "month" -> Optional.of(new CalendarPeriod(1, CalendarPeriod.Unit.MONTH, UTC));
      case "quarter" -> Optional.of(new CalendarPeriod(3, CalendarPeriod.Unit.MONTH, UTC));
      case "year" -> Optional.of(new CalendarPeriod(12, CalendarPeriod.Unit.MONTH, UTC));
      default -> Optional.empty();
    };
  }
}
