package io.signalbox.runtime.storage;

import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Translates a {@link Visibility} into conditions on the rows of one table, so that pages stay
 * full. Each component is a column or an expression, and a test compares the conditions with the
 * rules.
 *
 * @param principal the owner's principal
 * @param team the owner's team, or null
 * @param endUser the owner's end user, or null
 */
public record VisibilitySql(String principal, String team, String endUser) {
  /** A condition in parentheses, and the values of its parameters. */
  public record Condition(String sql, List<Object> parameters) {
    private static final Condition TRUE = new Condition("(true)", List.of());
    private static final Condition FALSE = new Condition("(false)", List.of());

    public Condition {
      parameters = List.copyOf(parameters);
    }

    private static Condition of(String sql, Object... parameters) {
      return new Condition("(" + sql + ")", List.of(parameters));
    }

    private Condition or(Condition other) {
      return other.equals(FALSE) ? this : join(" or ", other);
    }

    private Condition and(Condition other) {
      return equals(FALSE) || other.equals(TRUE) ? this : join(" and ", other);
    }

    private Condition join(String operator, Condition other) {
      List<Object> all = new ArrayList<>(parameters);
      all.addAll(other.parameters);
      return new Condition("(" + sql + operator + other.sql + ")", all);
    }
  }

  /** Selects the rows for which {@link Visibility#accessTo} is at least {@code METADATA}. */
  public Condition listed(Visibility visibility) {
    Condition rows =
        visibility.overseesAll()
            ? Condition.TRUE
            : own(visibility).or(paidBy(visibility.led())).or(servicesOf(visibility.teams()));
    return rows.and(confined(visibility));
  }

  /**
   * Selects the rows for which {@link Visibility#accessTo} is at least {@link AccessLevel#READ}.
   */
  public Condition readable(Visibility visibility) {
    return (visibility.overseesAll() ? Condition.TRUE : ownOrServices(visibility))
        .and(confined(visibility));
  }

  /**
   * Selects the rows for which {@link Visibility#listsContentOf} holds, as a list's search must.
   */
  public Condition searchable(Visibility visibility) {
    Condition rows =
        switch (visibility.reach()) {
          case UNSEPARATED -> Condition.TRUE;
          case ADMINISTRATOR, AUDITOR -> own(visibility).or(isNoPerson());
          case TEAMS, FINANCE -> ownOrServices(visibility);
        };
    return rows.and(confined(visibility));
  }

  /** Selects the rows for which {@link Visibility#seesSpendingOf} holds. */
  public Condition spending(Visibility visibility) {
    return (visibility.seesAllSpending()
            ? Condition.TRUE
            : own(visibility).or(paidBy(visibility.led())))
        .and(confined(visibility));
  }

  private Condition ownOrServices(Visibility visibility) {
    return own(visibility).or(servicesOf(visibility.teams())).or(servicesOf(visibility.led()));
  }

  private Condition own(Visibility visibility) {
    return Condition.of(principal + " = ?", visibility.caller().principal());
  }

  private Condition paidBy(Set<String> teams) {
    var conditions = teams.stream().sorted().map(it -> Condition.of(team + " = ?", it));
    return conditions.reduce(Condition::or).orElse(Condition.FALSE);
  }

  private Condition servicesOf(Set<String> teams) {
    return paidBy(teams).and(isNoPerson());
  }

  private Condition isNoPerson() {
    return Condition.of("not starts_with(" + principal + ", '" + Owner.PERSON_PREFIX + "')");
  }

  private Condition confined(Visibility visibility) {
    Owner caller = visibility.caller();
    Condition sameTeam =
        caller.team().map(it -> paidBy(Set.of(it))).orElse(Condition.of(team + " is null"));
    var ofEndUser = caller.endUser().map(it -> Condition.of(endUser + " = ?", it).and(sameTeam));
    return ofEndUser.orElse(Condition.TRUE);
  }
}
