package io.signalbox.boot.cluster;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Tells a founder whether its database is a copy. A crash leaves members that did not sign off, and
 * a move leaves another database. Only a copy has both.
 *
 * @param address the address at which this node reaches its database
 * @param isInUse tests whether another address is known to have a running database
 */
public record CopyDetector(String address, Predicate<String> isInUse) {
  // Earlier releases record no id, so their rows are dated by transaction ids instead. A restore
  // creates the primary key after the rows, and a template's rows are older than their database.
  // Release 0.5 never signs off, so only the members that wrote last count as running.
  private static final String MEMBERS =
      """
      with member as (
        select *, tableoid as node_table, age(xmin)::bigint as age from cluster_node
        where admitted and incarnation <> ?)
      select incarnation, secret_digest, database_address,
        joined and not evicted and seen_at > max(seen_at) over () - interval '15 s' as was_running,
        exists (select from pg_constraint c where c.conrelid = node_table and c.contype = 'p'
                and m.age - age(c.xmin) between 0 and 1000000)
          or coalesce(m.database_id <> database_id(node_table),
            (backend is not null and seen_at < (select began_at from journal_epoch))
            or exists (select from pg_database d where d.datname = current_database()
                       and d.oid > node_table and m.age - age(d.xmin) between 0 and 1000000))
          as is_of_other_database
      from member m order by seen_at
      """;

  /**
   * An earlier member, as this database remembers it.
   *
   * @param wasRunning whether it was among the last members, and did not sign off
   * @param isOfOtherDatabase whether it wrote its row to another database than this one
   */
  record EarlierMember(
      boolean wasRunning,
      boolean isOfOtherDatabase,
      Optional<String> address,
      boolean hasOtherSecret) {}

  /** Reads the other members, the one that wrote last at the end. */
  static List<EarlierMember> read(
      Connection connection, String self, BiPredicate<String, String> isOwnDigest)
      throws SQLException {
    return Sql.query(
        connection,
        MEMBERS,
        row ->
            new EarlierMember(
                row.getBoolean("was_running"),
                row.getBoolean("is_of_other_database"),
                Sql.optionalText(row, "database_address"),
                !isOwnDigest.test(row.getString("incarnation"), row.getString("secret_digest"))),
        self);
  }

  /** Returns why the database is a copy, or nothing if it is none. */
  Optional<String> findReason(List<EarlierMember> members) {
    List<EarlierMember> running = members.stream().filter(EarlierMember::wasRunning).toList();
    // The nodes of one cluster may reach their database at different addresses.
    List<String> addresses =
        members.stream()
            .filter(it -> !it.isOfOtherDatabase())
            .flatMap(it -> it.address().stream())
            .toList();
    Optional<String> other =
        addresses.isEmpty() || addresses.contains(address)
            ? Optional.empty()
            : Optional.of(addresses.getLast());
    if (running.isEmpty()) {
      return other.filter(isInUse).map(it -> "Its original in " + it + " is in use.");
    }
    String unfinished = "Its nodes were running or had crashed when they last wrote to it, and ";
    if (running.stream().allMatch(EarlierMember::isOfOtherDatabase)) {
      return Optional.of(unfinished + "it has been restored, cloned or promoted since.");
    }
    if (other.isPresent()) {
      return Optional.of(
          unfinished + "they used %s instead of %s.".formatted(other.get(), address));
    }
    return running.stream().allMatch(EarlierMember::hasOtherSecret)
        ? Optional.of(unfinished + "they had another cluster secret.")
        : Optional.empty();
  }
}
