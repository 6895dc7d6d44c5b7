package io.signalbox.runtime.access;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.CredentialStore.Revocation;
import io.signalbox.protocol.access.KeyRevoked;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.PersonDirectory;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.access.account.UserConnectionTable;
import io.signalbox.runtime.catalog.SafeDefaultsTable;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.event.schedule.ScheduleSettings;
import io.signalbox.runtime.event.schedule.ScheduleTable;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.pubsub.Topic;

/**
 * Keeps people in the database. Offboarding is one transaction, which revokes the credentials
 * themselves, so that enabling the person later revives none of them.
 */
public final class JdbcPersonDirectory implements PersonDirectory {
  private static final String CONNECTIONS =
      """
      (select 'connection' as kind, id, server as detail from user_connection
        where tenant = ? and principal = ? order by server limit ?)
      union all (select 'loan', id, server || ' to ' || agent from connection_loan
        where tenant = ? and principal = ? and until > now() order by server, agent limit ?)
      """;

  private record Choices(boolean pausesSchedules, boolean revokesIssuedKeys) {}

  private final Database database;
  private final FormatLevel level;
  private final ContentKeyStore contentKeys;
  private final Consumer<UserConnectionStore.Stored> revokeUpstream;
  private final ScheduleSettings schedules;
  private final ActorRef<Topic.Command<KeyRevoked>> revocations;

  public JdbcPersonDirectory(
      ActorSystem<?> system,
      Database database,
      Consumer<UserConnectionStore.Stored> revokeUpstream) {
    var section = system.settings().config().getConfig("signalbox.runtime.schedules");
    this.schedules = SettingsBinder.bind(section, ScheduleSettings.class);
    this.contentKeys = ContentKeyStore.of(system.classicSystem());
    this.revokeUpstream = revokeUpstream;
    this.database = database;
    this.level = FormatLevel.of(system);
    var topic = Topic.create(KeyRevoked.class, CredentialCache.REVOCATIONS);
    this.revocations = system.systemActorOf(topic, "offboardings", Props.empty());
  }

  @Override
  public Optional<Person> find(String tenant, String id) {
    return database.callOrRefuse(connection -> PersonTable.find(connection, tenant, id));
  }

  @Override
  public List<Person> list(String tenant, Teams teams, Filter filter) {
    return database.callOrRefuse(connection -> PersonTable.list(connection, tenant, teams, filter));
  }

  @Override
  public List<String> spellings(String tenant, String id) {
    return database.callOrRefuse(it -> ScimTable.known(it, tenant, List.of(id))).stream()
        .filter(it -> !AdminCredential.is(tenant, it))
        .toList();
  }

  @Override
  public Offboarded offboard(
      String tenant,
      String id,
      String by,
      String reason,
      Optional<Boolean> pausesSchedules,
      boolean revokesIssuedKeys) {
    if (AdminCredential.is(tenant, id)) {
      throw RefusalException.conflict(
          id
              + " holds the gateway's admin key and cannot be offboarded. Replace that key in the gateway's settings instead.");
    }
    var revocation = new Revocation(id, ApiKeyTable.truncateToMicros(NodeClock.now()), by, reason);
    boolean pauses =
        pausesSchedules.orElse(schedules.pauseOnOffboarding())
            || database.callOrRefuse(it -> SafeDefaultsTable.isOn(it, tenant));
    Choices choices = new Choices(pauses, revokesIssuedKeys);
    Offboarded result =
        database.callOrRefuse(connection -> disable(connection, tenant, revocation, choices));
    // A failover must not bring the credentials back.
    database
        .serverChanges()
        .repeatAfterChange(connection -> endCredentials(connection, tenant, revocation, choices));
    revocations.tell(Topic.publish(new KeyRevoked(tenant)));
    return result;
  }

  private Offboarded disable(
      Connection connection, String tenant, Revocation revocation, Choices choices)
      throws SQLException {
    PersonTable.disable(connection, tenant, revocation.id(), revocation.by());
    List<Possession> connections =
        listConnections(connection, tenant, revocation.id(), Integer.MAX_VALUE);
    List<Possession> keys = endCredentials(connection, tenant, revocation, choices);
    AuditOutbox.store(
        connection,
        AuditNote.done(tenant, revocation.by(), "person.offboard", revocation.id())
            .with("why", revocation.reason())
            .with("schedules", choices.pausesSchedules() ? "paused" : "kept")
            .with("issuedKeys", choices.revokesIssuedKeys() ? "revoked" : "kept")
            .with("keys", Integer.toString(keys.size())));
    return new Offboarded(
        PersonTable.find(connection, tenant, revocation.id()).orElseThrow(), keys, connections);
  }

  /** Console sessions and streams end with the key or the tokens with which they began. */
  private List<Possession> endCredentials(
      Connection connection, String tenant, Revocation revocation, Choices choices)
      throws SQLException {
    if (choices.pausesSchedules()) {
      ScheduleTable.pause(connection, tenant, revocation.id());
    }
    TokenRevocationTable.insert(connection, tenant, revocation, Optional.empty());
    List<Possession> ended =
        new ArrayList<>(
            endKeysAndLinks(connection, tenant, revocation.id(), revocation.revokedAt()));
    if (choices.revokesIssuedKeys()) {
      String sql =
          """
          update api_key set revoked_at = now()
          where tenant = ? and issued_by = ? and revoked_at is null and created_at <= ?
          returning 'key' as kind, id, principal as detail
          """;
      ended.addAll(
          Sql.query(
              connection,
              sql,
              JdbcPersonDirectory::readPossession,
              tenant,
              revocation.id(),
              revocation.revokedAt()));
    }
    return ended;
  }

  private List<Possession> endKeysAndLinks(
      Connection connection, String tenant, String id, Instant until) throws SQLException {
    // An issuer that is down must not delay the offboarding.
    UserConnectionTable.delete(connection, contentKeys, tenant, id, Optional.empty())
        .forEach(it -> Thread.startVirtualThread(() -> revokeUpstream.accept(it)));
    String expireLinks =
        "update decision_link set expires_at = now() where tenant = ? and principal = ? and expires_at > now()";
    Sql.update(connection, expireLinks, tenant, id);
    String sql =
        """
        update api_key set revoked_at = now()
        where tenant = ? and principal = ? and revoked_at is null and created_at <= ?
        returning 'key' as kind, id, name as detail
        """;
    return Sql.query(connection, sql, JdbcPersonDirectory::readPossession, tenant, id, until);
  }

  @Override
  public boolean adoptSchedule(String tenant, String schedule, String by) {
    return database.callOrRefuse(
        AuditOutbox.withEntry(it -> ScheduleTable.adopt(it, tenant, schedule, by)));
  }

  @Override
  public void adoptWork(String tenant, String id, String by) {
    level.require(13, "The adoption of a person's work");
    database.callOrRefuse(
        AuditOutbox.withEntry(
            connection -> {
              if (!SafeDefaultsTable.adoptPerson(connection, tenant, id, by)) {
                throw RefusalException.conflict(
                    id + " is not offboarded, so no work waits for an adoption.");
              }
              return true;
            }));
  }

  @Override
  public Person enable(String tenant, String id, String by) {
    Person person =
        database.callOrRefuse(
            connection -> {
              if (PersonTable.enable(connection, tenant, id)) {
                // A request that raced with the offboarding, or an older node, may have made more.
                endKeysAndLinks(connection, tenant, id, NodeClock.now());
              }
              AuditOutbox.store(connection, AuditNote.done(tenant, by, "person.enable", id));
              return PersonTable.find(connection, tenant, id).orElseThrow();
            });
    revocations.tell(Topic.publish(new KeyRevoked(tenant)));
    return person;
  }

  @Override
  public List<Possession> possessions(String tenant, String id, List<String> workflows, int limit) {
    List<Possession> connections =
        database.callOrRefuse(it -> listConnections(it, tenant, id, limit));
    return Stream.concat(
            listKeysAndWork(tenant, id, workflows, limit).stream(), connections.stream())
        .toList();
  }

  private static List<Possession> listConnections(
      Connection connection, String tenant, String id, int limit) throws SQLException {
    return Sql.query(
        connection,
        CONNECTIONS,
        JdbcPersonDirectory::readPossession,
        tenant,
        id,
        limit,
        tenant,
        id,
        limit);
  }

  private List<Possession> listKeysAndWork(
      String tenant, String id, List<String> workflows, int limit) {
    return database.callOrRefuse(
        connection ->
            Sql.query(
                connection,
                """
        (select 'key' as kind, id, name as detail from api_key
          where tenant = ? and principal = ? and revoked_at is null order by id limit ?)
        union all (select 'issuedKey', id, principal from api_key
                  where tenant = ? and issued_by = ? and %s order by id limit ?)
                union all (select 'schedule', id, case when paused_at is null and user_paused_at is null then 'active' else 'paused' end
                  from schedule where tenant = ? and (%s = ? or (id = any (?) and adopted_by is null))
                  order by id limit ?)
                union all (select 'run', id, status from run_view
                  where tenant = ? and ended_at is null and (coalesce(owner, 'administrators') = ?
                    or caused_by @> jsonb_build_array(jsonb_build_object('person', cast(? as text))))
                  order by started_at desc, id desc limit ?)
        """
                    .formatted(ApiKeyTable.VALID, ScheduleTable.PERSON),
                JdbcPersonDirectory::readPossession,
                tenant,
                id,
                limit,
                tenant,
                id,
                limit,
                tenant,
                id,
                PersonTable.array(workflows),
                limit,
                tenant,
                id,
                id,
                limit));
  }

  private static Possession readPossession(ResultSet row) throws SQLException {
    return new Possession(
        row.getString("kind"), row.getString("id"), Sql.optionalText(row, "detail"));
  }
}
