package io.signalbox.runtime.guardrail;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.ThreadPseudonyms;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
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

/**
 * Stores pseudonyms and their values in a dedicated table. Pseudonyms are random, so a journal
 * alone reveals nothing about the values. If the run has an encryption key, the values are
 * encrypted with it and become unreadable when it is erased.
 */
public record PostgresPseudonymStore(Database database, ContentKeyStore keys)
    implements PseudonymStore {
  /** The update returns an existing row, and adds the value if that row has none. */
  private static final String UPSERT =
      """
      insert into pseudonym as p (tenant, run, pseudonym, kind, digest, value, closed)
      select ?, ?, pseudonym, kind, decode(digest, 'hex'), value, nullif(decode(closed, 'hex'), '')
      from unnest(?, ?, ?, ?, ?) as v (pseudonym, kind, digest, value, closed) order by kind, digest
      on conflict (tenant, run, kind, digest) do update
        set value = greatest(p.value, excluded.value), closed = coalesce(p.closed, excluded.closed)
      returning kind || encode(digest, 'hex') as key, pseudonym
      """;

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

  private Map<SensitiveValue, String> store(
      Connection connection, RunId run, Set<SensitiveValue> values, boolean keepValues)
      throws SQLException {
    Optional<ContentCipher> cipher = keys.of(connection, "run|" + run.text());
    HexFormat hex = HexFormat.of();
    Function<SensitiveValue, String> digest =
        it -> hex.formatHex(cipher.map(key -> key.hmac(it.value())).orElse(Sha256.of(it.value())));
    Function<SensitiveValue, String> encrypted =
        it -> cipher.filter(_ -> keepValues).map(key -> hex.formatHex(encrypt(key, it))).orElse("");
    List<SensitiveValue> rows = List.copyOf(values);
    Map<String, String> stored = new HashMap<>();
    Sql.query(
            connection,
            UPSERT,
            row -> Map.entry(row.getString("key"), row.getString("pseudonym")),
            run.tenant(),
            run.id(),
            Sql.column(rows, SensitiveValue::newPseudonym),
            Sql.column(rows, SensitiveValue::kind),
            Sql.column(rows, digest::apply),
            Sql.column(rows, it -> keepValues && cipher.isEmpty() ? it.value() : ""),
            Sql.column(rows, encrypted::apply))
        .forEach(it -> stored.put(it.getKey(), it.getValue()));
    return rows.stream()
        .collect(
            Collectors.toMap(
                it -> it, it -> Objects.requireNonNull(stored.get(it.kind() + digest.apply(it)))));
  }

  @Override
  public CompletionStage<Map<String, SensitiveValue>> resolve(RunId run, Set<String> pseudonyms) {
    return pseudonyms.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(connection -> find(connection, run, pseudonyms));
  }

  private Map<String, SensitiveValue> find(Connection connection, RunId run, Set<String> pseudonyms)
      throws SQLException {
    Map<String, SensitiveValue> found = new HashMap<>();
    Optional<ContentCipher> cipher = keys.of(connection, "run|" + run.text());
    String sql =
        "select pseudonym, kind, value, closed from pseudonym"
            + " where tenant = ? and run = ? and pseudonym = any (?)"
            + " and (closed is not null or value <> '')";
    Sql.RowHandler collect =
        row -> {
          byte[] encrypted = row.getBytes("closed");
          if (encrypted == null) {
            found.put(
                row.getString("pseudonym"),
                new SensitiveValue(row.getString("kind"), row.getString("value")));
          } else if (cipher.isPresent()) { // Without a key, the run is being erased.
            var value = new String(cipher.get().decrypt(encrypted), StandardCharsets.UTF_8);
            found.put(row.getString("pseudonym"), new SensitiveValue(row.getString("kind"), value));
          }
        };
    Sql.forEach(connection, sql, collect, run.tenant(), run.id(), pseudonyms);
    return found;
  }

  private static byte[] encrypt(ContentCipher key, SensitiveValue value) {
    return key.encrypt(value.value().getBytes(StandardCharsets.UTF_8));
  }
}
