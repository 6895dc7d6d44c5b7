package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A person who caused some work, which may belong to somebody else. The person cannot approve that
 * work, and a freeze of the person stops it. Causing work gives no access to it.
 *
 * @param team the team whose allowance for the person applies
 */
public record CausingPerson(String person, Via via, Optional<String> team) {

  /** How the person caused the work. */
  public enum Via {
    /** The person made the request, or it was made on their behalf. */
    @JsonProperty("request")
    REQUEST,
    /** The person published the event, or caused the run that emitted it. */
    @JsonProperty("event")
    EVENT,
    /** The person deployed or adopted the schedule. */
    @JsonProperty("schedule")
    SCHEDULE,
    /** The person issued the service's key or stored the hook's secret as a lead, and knows it. */
    @JsonProperty("key")
    KEY
  }

  /** Returns whether the principal is one person. The admin key belongs to the installation. */
  public static boolean isIndividual(String principal) {
    return principal.startsWith(Owner.PERSON_PREFIX) && !principal.equals("user:admin");
  }

  /** Returns each individual once, with the most direct causes first. */
  public static List<CausingPerson> distinct(Stream<CausingPerson> people) {
    Map<String, CausingPerson> byName = new LinkedHashMap<>();
    people
        .filter(it -> isIndividual(it.person))
        .sorted(Comparator.comparing(CausingPerson::via))
        .forEachOrdered(it -> byName.putIfAbsent(Owner.normalize(it.person), it));
    return List.copyOf(byName.values());
  }

  /**
   * Returns the person as the cause of further work. The issuer of a key never becomes more than
   * that.
   */
  public CausingPerson through(Via next, Optional<String> payingTeam) {
    return via == Via.KEY ? this : new CausingPerson(person, next, payingTeam);
  }
}
