package io.signalbox.runtime.encryption.pseudonym;

import com.google.common.collect.Maps;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DigestKey;
import io.signalbox.runtime.modelcall.store.ThreadPseudonyms;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.Done;

/**
 * Stores pseudonyms and their values in a dedicated table. Pseudonyms are random or keyed, so a
 * journal alone reveals nothing about the values. If the run has an encryption key, the values are
 * encrypted with it and become unreadable when it is erased.
 */
public final class PostgresPseudonymStore implements PseudonymStore {
  private static final String INSERT =
      """
      insert into pseudonym as p (tenant, run, pseudonym, kind, digest, value, closed)
      select ?, ?, pseudonym, %s, decode(digest, 'hex'), value, nullif(decode(closed, 'hex'), '')
      from unnest(?, ?, ?, ?, ?) as v (pseudonym, kind, digest, value, closed) order by v.kind, v.digest
      on conflict %s
      returning kind || encode(digest, 'hex') as key, pseudonym
      """;

  /** The update returns an existing row, and adds the value if that row has none. */
  private static final String ADD_VALUE =
      " do update set value = greatest(p.value, excluded.value), closed = coalesce(p.closed, excluded.closed)";

  private static final String ASSIGN =
      INSERT.formatted("kind", "(tenant, run, kind, digest)" + ADD_VALUE);
  private static final String ADOPT = INSERT.formatted("kind", "do nothing");

  /** A run assigns one pseudonym per kind and value, so any further one has a kind of its own. */
  private static final String ADOPT_ALIAS =
      INSERT.formatted("kind || '|' || pseudonym", "(tenant, run, pseudonym)" + ADD_VALUE);

  private static final String SELECT =
      """
      select pseudonym, split_part(kind, '|', 1) as kind, value, closed, master, wrapped
      from pseudonym p left join content_key on persistence_id = 'run|' || p.tenant || '|' || p.run
      where p.tenant = ? and (closed is not null or value <> '') and
      """;

  private final Database database;
  private final ContentKeyStore keys;
  private volatile Optional<String> digestKey = Optional.empty();

  public PostgresPseudonymStore(Database database, ContentKeyStore keys) {
    this.database = database;
    this.keys = keys;
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, Collection<SensitiveValue> values) {
    return values.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(connection -> store(connection, run, new LinkedHashSet<>(values), true));
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, CallScope call, Collection<SensitiveValue> values) {
    Set<SensitiveValue> distinct = new LinkedHashSet<>(values);
    return database.call(
        connection -> {
          ThreadPseudonyms threads = new ThreadPseudonyms(keys, connection);
          return call.inJob()
              ? store(connection, run, distinct, threads.keepsContent(run, call))
              : threads.assign(call.thread(), distinct);
        });
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> derive(
      SessionId session, Set<SensitiveValue> values) {
    CompletionStage<String> found =
        digestKey
            .map(CompletableFuture::completedStage)
            .orElseGet(() -> database.call(it -> DigestKey.read(it, keys)));
    return found.thenApply(
        key -> {
          digestKey = Optional.of(key);
          byte[] ofSession = Sha256.hmac(utf8(key), utf8("pseudonyms of " + session.text()));
          return Maps.toMap(values, it -> it.pseudonymOf(Sha256.hmac(ofSession, utf8(it.value()))));
        });
  }

  @Override
  public CompletionStage<Done> adopt(
      RunId run, Map<String, SensitiveValue> pseudonyms, boolean keepValues) {
    return pseudonyms.isEmpty()
        ? CompletableFuture.completedStage(Done.getInstance())
        : database.call(
            connection -> {
              int added = insert(connection, ADOPT, run, pseudonyms, keepValues).size();
              if (keepValues && added < pseudonyms.size()) {
                insert(connection, ADOPT_ALIAS, run, pseudonyms, true);
              }
              return Done.getInstance();
            });
  }

  private Map<SensitiveValue, String> store(
      Connection connection, RunId run, Set<SensitiveValue> values, boolean keepValues)
      throws SQLException {
    var proposed = Maps.uniqueIndex(values, SensitiveValue::newPseudonym);
    return insert(connection, ASSIGN, run, proposed, keepValues);
  }

  /** Returns the pseudonyms of the values whose rows the statement has written. */
  private Map<SensitiveValue, String> insert(
      Connection connection,
      String sql,
      RunId run,
      Map<String, SensitiveValue> pseudonyms,
      boolean keepValues)
      throws SQLException {
    Optional<ContentCipher> cipher = keys.of(connection, "run|" + run.text());
    HexFormat hex = HexFormat.of();
    Function<SensitiveValue, String> digest =
        it -> hex.formatHex(cipher.map(key -> key.hmac(it.value())).orElse(Sha256.of(it.value())));
    Function<SensitiveValue, String> encrypted =
        it -> cipher.filter(_ -> keepValues).map(key -> hex.formatHex(encrypt(key, it))).orElse("");
    List<SensitiveValue> rows = List.copyOf(pseudonyms.values());
    Map<String, String> stored = new HashMap<>();
    Sql.query(
            connection,
            sql,
            row -> Map.entry(row.getString("key"), row.getString("pseudonym")),
            run.tenant(),
            run.id(),
            Sql.column(pseudonyms.keySet(), it -> it),
            Sql.column(rows, SensitiveValue::kind),
            Sql.column(rows, digest::apply),
            Sql.column(rows, it -> keepValues && cipher.isEmpty() ? it.value() : ""),
            Sql.column(rows, encrypted::apply))
        .forEach(it -> stored.put(it.getKey(), it.getValue()));
    return rows.stream()
        .distinct()
        .filter(it -> stored.containsKey(it.kind() + digest.apply(it)))
        .collect(
            Collectors.toMap(
                it -> it, it -> Objects.requireNonNull(stored.get(it.kind() + digest.apply(it)))));
  }

  @Override
  public CompletionStage<Map<String, SensitiveValue>> resolve(RunId run, Set<String> pseudonyms) {
    return pseudonyms.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : find("p.run = ? and pseudonym = any (?)", run.tenant(), run.id(), pseudonyms);
  }

  @Override
  public CompletionStage<Map<String, SensitiveValue>> findAll(List<RunId> runs) {
    return find(
        "p.run = any (?) order by p.created_at desc limit 10000",
        runs.getFirst().tenant(),
        Sql.column(runs, RunId::id));
  }

  private CompletionStage<Map<String, SensitiveValue>> find(
      String condition, Object... parameters) {
    return database.call(
        connection -> {
          Map<String, SensitiveValue> found = new HashMap<>();
          Sql.RowHandler collect =
              row -> {
                Optional<String> value = readValue(row);
                if (value.isPresent()) {
                  found.put(
                      row.getString("pseudonym"),
                      new SensitiveValue(row.getString("kind"), value.get()));
                }
              };
          Sql.forEach(connection, SELECT + condition, collect, parameters);
          return found;
        });
  }

  /** An encrypted value without a key belongs to a run that is being erased. */
  private Optional<String> readValue(ResultSet row) throws SQLException {
    byte[] encrypted = row.getBytes("closed");
    return encrypted == null
        ? Optional.of(row.getString("value"))
        : keys.unwrap(row.getString("master"), Optional.ofNullable(row.getBytes("wrapped")))
            .map(it -> new String(it.decrypt(encrypted), StandardCharsets.UTF_8));
  }

  private static byte[] encrypt(ContentCipher key, SensitiveValue value) {
    return key.encrypt(utf8(value.value()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
