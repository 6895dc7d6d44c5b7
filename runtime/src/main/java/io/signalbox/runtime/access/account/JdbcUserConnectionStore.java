package io.signalbox.runtime.access.account;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionLoanStore;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.CatalogPropagation;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Keeps connections in PostgreSQL. A renewal holds a lease and not a row lock, so that a slow
 * issuer neither occupies the connection pool nor delays an offboarding.
 */
public record JdbcUserConnectionStore(Database database, ContentKeyStore keys, String publicUrl)
    implements UserConnectionStore {
  private static final String KEY = "tenant = ? and principal = ? and server = ?";

  @Override
  public Optional<Stored> find(ConnectionKey key) {
    return findActive(KEY, key.tenant(), key.principal(), key.server());
  }

  @Override
  public Optional<Stored> findForListing(String tenant, ConnectionTarget target, String preferred) {
    String condition =
        "tenant = ? and server = ? and binding = ? and of_administrator and state <> 'EXPIRED' order by state = 'REJECTED', principal <> ?, connected_at desc limit 1";
    return findActive(condition, tenant, target.name(), target.binding(), preferred);
  }

  @Override
  public List<String> findEnded(
      String tenant, List<String> principals, List<String> connectionIds) {
    String sql =
        """
        select principal as ended from person
        where tenant = ? and principal = any(?::text[]) and disabled_at is not null
        union all
        select used from unnest(?::text[]) used
        where not exists (select 1 from user_connection where id = used)
        """;
    return database.callOrRefuse(
        it -> Sql.query(it, sql, row -> row.getString("ended"), tenant, principals, connectionIds));
  }

  private Optional<Stored> findActive(String condition, Object... parameters) {
    String active = "p.disabled_at is null and " + condition;
    List<Stored> found =
        database.callOrRefuse(it -> UserConnectionTable.load(it, keys, active, parameters));
    return found.stream().findFirst();
  }

  @Override
  public List<UserConnection> list(
      String tenant, Optional<String> principal, Optional<String> afterId, int limit) {
    String sql =
        "select * from user_connection where tenant = ? and ? in ('', principal) and id > ? order by id limit ?";
    String owner = principal.orElse("");
    String after = afterId.orElse("");
    return database.callOrRefuse(
        it -> Sql.query(it, sql, UserConnectionTable::read, tenant, owner, after, limit));
  }

  /** The condition on {@code waiting_for} selects the index of the runs that wait for consent. */
  @Override
  public Map<String, Integer> countWaitingRuns(String tenant, String principal) {
    String sql =
        """
        select awaited[1] as server, count(distinct r.id) as runs
        from run_view r, jsonb_each(r.open) task,
          regexp_match(task.value #>> '{hold,approval}', '^connection:([^/]+)/(.+)$') awaited
        where r.tenant = ? and r.ended_at is null and awaited[2] = ?
          and jsonb_path_exists(r.waiting_for, '$[*] ? (@ starts with "connection ")')
        group by 1
        """;
    Sql.RowMapper<Map.Entry<String, Integer>> read =
        row -> Map.entry(row.getString("server"), row.getInt("runs"));
    return database.callOrRefuse(it -> Sql.query(it, sql, read, tenant, principal)).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @Override
  public void save(UserConnection it, SecretValue tokens, boolean isOfAdministrator) {
    ConnectionKey key = it.key();
    String sql =
        """
        insert into user_connection
          (tenant, principal, server, id, account, binding, scopes, of_administrator, connected_at)
        values (?, ?, ?, ?, ?, ?, ?, ?, ?)
        on conflict (tenant, principal, server) do update set id = excluded.id,
          account = excluded.account, binding = excluded.binding, scopes = excluded.scopes,
          of_administrator = excluded.of_administrator, connected_at = excluded.connected_at,
          last_used_at = case when user_connection.id = excluded.id then user_connection.last_used_at end,
          state = default, missing_scopes = default, version = default, renewing_until = null,
          renewal_error = null
        """;
    database.callOrRefuse(
        connection -> {
          lockSecrets(connection, key).put(UserConnectionTable.TOKENS + key.server(), tokens);
          requireActive(connection, key.tenant(), key.principal());
          if (isOfAdministrator) {
            // The monitor checks a server of unknown health at once.
            String reset =
                "update mcp_server set health = 'unknown', trouble = null where tenant = ? and name = ? and health = 'down'";
            Sql.update(connection, reset, key.tenant(), key.server());
          }
          JdbcConnectionLoanStore.endUnlessKept(connection, it);
          audit(connection, "connection.connect", it);
          return Sql.update(
              connection,
              sql,
              key.tenant(),
              key.principal(),
              key.server(),
              it.id(),
              it.account(),
              it.binding(),
              it.scopes().granted(),
              isOfAdministrator,
              it.connectedAt());
        });
    CatalogPropagation.await();
  }

  @Override
  public Optional<Stored> delete(ConnectionKey key) {
    List<Stored> deleted =
        database.callOrRefuse(
            it -> {
              List<Stored> rows =
                  UserConnectionTable.delete(
                      it, keys, key.tenant(), key.principal(), Optional.of(key.server()));
              for (Stored row : rows) {
                audit(it, "connection.disconnect", row.connection());
              }
              return rows;
            });
    CatalogPropagation.await();
    return deleted.stream().findFirst();
  }

  @Override
  public boolean claimRenewal(Stored stored, Duration lease) {
    String sql =
        """
        update user_connection set renewing_until = now() + ? * interval '1 millisecond'
        where id = ? and version = ? and state <> 'EXPIRED' and coalesce(renewing_until < now(), true)
        """;
    return update(sql, lease.toMillis(), stored.connection().id(), stored.version());
  }

  @Override
  public void finishRenewal(Stored stored, SecretValue tokens, Optional<String> error) {
    ConnectionKey key = stored.connection().key();
    String sql =
        "update user_connection set version = default, renewing_until = null, renewal_error = nullif(?, '') where id = ? and version = ?";
    database.callOrRefuse(
        connection -> {
          ConnectionSecretTable secrets = lockSecrets(connection, key);
          if (Sql.update(
                  connection, sql, error.orElse(""), stored.connection().id(), stored.version())
              == 1) {
            secrets.put(UserConnectionTable.TOKENS + key.server(), tokens);
          }
          return true;
        });
  }

  @Override
  public void expire(Stored stored) {
    String sql =
        "update user_connection set state = 'EXPIRED' where id = ? and version = ? and state <> 'EXPIRED'";
    database.callOrRefuse(
        it -> {
          if (Sql.update(it, sql, stored.connection().id(), stored.version()) == 1) {
            audit(it, "connection.expire", stored.connection());
          }
          return true;
        });
  }

  @Override
  public void recordRejection(Stored stored) {
    String sql =
        "update user_connection set state = 'REJECTED' where id = ? and version = ? and state = 'ACTIVE'";
    update(sql, stored.connection().id(), stored.version());
  }

  @Override
  public void addMissingScopes(ConnectionKey key, List<String> scopes) {
    String sql =
        "update user_connection set missing_scopes = array(select distinct unnest(missing_scopes || ?::text[]) order by 1 limit 100) where ";
    update(sql + KEY, scopes, key.tenant(), key.principal(), key.server());
  }

  @Override
  public ConnectionLoanStore loans() {
    return new JdbcConnectionLoanStore(database);
  }

  @Override
  public void recordUse(ConnectionKey key) {
    String sql =
        "update user_connection set last_used_at = now(), state = replace(state, 'REJECTED', 'ACTIVE') where "
            + KEY;
    update(sql, key.tenant(), key.principal(), key.server());
  }

  @Override
  public Optional<SecretValue> getAndUpdate(
      String tenant, String principal, String name, UnaryOperator<Optional<SecretValue>> change) {
    return database.callOrRefuse(
        connection -> {
          var secrets = new ConnectionSecretTable(connection, keys, tenant, principal).lock();
          Optional<SecretValue> before = secrets.find(name);
          Optional<SecretValue> after = change.apply(before);
          if (after.isEmpty()) {
            secrets.destroy(Optional.of(name));
          } else if (!after.equals(before)) {
            secrets.put(name, after.get());
          }
          return before;
        });
  }

  @Override
  public SecretValue signAssertion(String tenant, Owner owner, ConnectionTarget target) {
    return database.callOrRefuse(
        connection -> {
          requireActive(connection, tenant, owner.principal());
          return signer(connection, tenant).sign(publicUrl, owner, target);
        });
  }

  @Override
  public JsonNode assertionKeys(String tenant) {
    return database.callOrRefuse(it -> signer(it, tenant).publicKeys());
  }

  private AssertionSigner signer(Connection connection, String tenant) {
    return new AssertionSigner(
        new ConnectionSecretTable(connection, keys, tenant, ""), NodeClock.now());
  }

  private static void requireActive(Connection connection, String tenant, String principal)
      throws SQLException {
    String sql =
        "select 1 from person where tenant = ? and principal = ? and disabled_at is not null";
    if (Sql.exists(connection, sql, tenant, principal)) {
      throw RefusalException.conflict(
          principal + " has been offboarded, so no tool can act under that identity.");
    }
  }

  private ConnectionSecretTable lockSecrets(Connection connection, ConnectionKey key)
      throws SQLException {
    return new ConnectionSecretTable(connection, keys, key.tenant(), key.principal()).lock();
  }

  private boolean update(String sql, Object... parameters) {
    return database.callOrRefuse(it -> Sql.update(it, sql, parameters)) == 1;
  }

  private static void audit(Connection connection, String action, UserConnection it)
      throws SQLException {
    var note = AuditNote.done(it.key().tenant(), it.key().principal(), action, it.key().server());
    AuditOutbox.store(connection, note.with("account", it.account()));
  }

  /**
   * Signs the JWTs that tell an in-house server for whom a call is made. Each tenant has its own
   * key, which is replaced every month.
   */
  private record AssertionSigner(ConnectionSecretTable secrets, Instant now) {
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    SecretValue sign(String publicUrl, Owner owner, ConnectionTarget target) throws SQLException {
      var claims =
          new JWTClaimsSet.Builder()
              .issuer(publicUrl)
              .subject(owner.principal())
              .audience(target.authentication().audience().orElse(target.url()))
              .jwtID(UUID.randomUUID().toString())
              .claim("iat", now.getEpochSecond())
              .claim("exp", now.plus(LIFETIME).getEpochSecond())
              .claim("tenant", secrets.tenant());
      owner.team().ifPresent(it -> claims.claim("team", it));
      owner.endUser().ifPresent(it -> claims.claim("end_user", it));
      List<String> scopes = target.authentication().server().scopes();
      if (!scopes.isEmpty()) {
        claims.claim("scope", String.join(" ", scopes));
      }
      try {
        Optional<SecretValue> stored = secrets.find(keyName(0));
        ECKey key = parse(stored.isPresent() ? stored.get() : createKey());
        var header =
            new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(JOSEObjectType.JWT)
                .keyID(key.getKeyID());
        SignedJWT token = new SignedJWT(header.build(), claims.build());
        token.sign(new ECDSASigner(key));
        return new SecretValue(token.serialize());
      } catch (JOSEException e) {
        throw new IllegalStateException("This JVM cannot sign with ES256.", e);
      }
    }

    /** The set includes the adjacent months, because the clocks of nodes differ. */
    JsonNode publicKeys() throws SQLException {
      List<JWK> keys = new ArrayList<>();
      for (int month : List.of(0, -1, 1)) {
        secrets.find(keyName(month)).map(AssertionSigner::parse).ifPresent(keys::add);
      }
      return Json.tree(new JWKSet(keys).toPublicJWKSet().toJSONObject());
    }

    private SecretValue createKey() throws SQLException, JOSEException {
      if (secrets.lock().find(keyName(0)).isEmpty()) {
        ECKey key =
            new ECKeyGenerator(Curve.P_256)
                .keyUse(KeyUse.SIGNATURE)
                .algorithm(JWSAlgorithm.ES256)
                .keyIDFromThumbprint(true)
                .generate();
        secrets.put(keyName(0), new SecretValue(key.toJSONString()));
        secrets.destroy(Optional.of(keyName(-2)));
      }
      return secrets.find(keyName(0)).orElseThrow();
    }

    private String keyName(int monthsAhead) {
      return "assertion-key|"
          + YearMonth.from(now.atOffset(ZoneOffset.UTC)).plusMonths(monthsAhead);
    }

    private static ECKey parse(SecretValue key) {
      try {
        return ECKey.parse(key.text());
      } catch (ParseException e) {
        throw new IllegalStateException("A stored assertion key is damaged.", e);
      }
    }
  }
}
