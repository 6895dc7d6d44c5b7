package io.signalbox.bench.memory;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.knowledge.memory.MemorySettings;
import io.signalbox.knowledge.memory.PostgresMemoryStore;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures recall through a gateway, on the bundled conversations and on those in {@code --data
 * FILE}, such as LoCoMo. Speed, scope isolation and erasure are measured directly on the store over
 * PostgreSQL, with random vectors instead of a model. Exits with 1 if a target is missed.
 */
public final class MemoryBenchmark implements Benchmark {
  private static final int SCOPES = 100;
  private final Random random = new Random(1);
  private final BenchmarkResults results = new BenchmarkResults();

  /** Instantly returns a random vector that is the same for the same text. */
  private record RandomEmbeddingModel() implements TextEmbeddingModel {
    @Override
    public String model() {
      return "noise";
    }

    @Override
    public List<float[]> of(List<String> texts) {
      return texts.stream()
          .map(
              text -> {
                SplittableRandom generator = new SplittableRandom(text.hashCode());
                float[] vector = new float[384];
                for (int i = 0; i < vector.length; i++) {
                  vector[i] = generator.nextFloat() - 0.5f;
                }
                return vector;
              })
          .toList();
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("data", "memories", "queries", "embeddings", "reranker");
  }

  @Override
  public Set<String> flags() {
    return Set.of("recall-only");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    boolean passed;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        HikariDataSource pool = new HikariDataSource()) {
      BenchPostgres.DatabaseHandle benchDatabase = postgres.createDatabase("memory");
      passed =
          SearchQualityEvaluation.measure(
              options, scratch.folder().resolve("data"), benchDatabase, results);
      if (options.flag("recall-only")) {
        results.print(options);
        return passed ? 0 : 1;
      }
      pool.setJdbcUrl(benchDatabase.url());
      pool.setUsername(benchDatabase.user());
      pool.setPassword(benchDatabase.password());
      Path master = scratch.folder().resolve("master.key");
      ContentKeyStore.createKeyFile(master);
      Database database = new Database(pool, Runnable::run);
      PostgresMemoryStore store =
          new PostgresMemoryStore(
              database,
              ContentKeyStore.of(
                  ConfigFactory.parseMap(Map.of(EntityKeyExchange.KEY_FILE, master.toString()))),
              new RandomEmbeddingModel(),
              Optional.empty(),
              MemorySettings.from(
                  ConfigFactory.defaultReference().getConfig("signalbox.runtime.memories")));
      passed &= verifyErasure(store, database);
      passed &=
          measureSearchLatency(
              store, options.number("memories", options.quick() ? 5_000 : 100_000));
      passed &=
          verifyIsolation(store, options.number("queries", options.quick() ? 5_000 : 1_000_000));
    }
    results.print(options);
    return passed ? 0 : 1;
  }

  /** Returns words whose frequencies follow Zipf's law. */
  private String randomWords(int count) {
    return random
        .doubles(count)
        .mapToObj(it -> "w" + (int) Math.pow(30_000, it))
        .collect(Collectors.joining(" "));
  }

  private static MemoryService.NewMemory note(int number, String by, String text) {
    return new MemoryService.NewMemory(
        "n" + number,
        new MemoryNote(
            text,
            by,
            MemoryNote.UNTRUSTED,
            Instant.now(),
            Optional.of("e" + number / 20),
            Optional.empty(),
            MemoryNote.DEFAULT_IMPORTANCE,
            Json.object()));
  }

  private boolean measureSearchLatency(MemoryService store, int count) {
    ProgressLog.print(count + " memories in one scope");
    MemoryScope scope = new MemoryScope("default", "agent:large");
    IntStream.range(0, count)
        .mapToObj(i -> note(i, "user", randomWords(20)))
        .gather(Gatherers.windowFixed(500))
        .forEach(it -> store.add(scope, it));
    LatencyRecorder latencies = new LatencyRecorder();
    for (int i = -500; i < 1_500; i++) {
      var query = new MemoryService.Query(randomWords(6), 10, 0);
      long startNanos = System.nanoTime();
      store.search(List.of(scope), query);
      if (i == -500) {
        results.put("firstSearchMs", (System.nanoTime() - startNanos) / 1e6);
      } else if (i >= 0) {
        latencies.add(System.nanoTime() - startNanos);
      }
    }
    results.count("memoriesInScope", count);
    results.put("searchP50Ms", latencies.quantileMillis(0.5));
    results.put("searchP99Ms", latencies.quantileMillis(0.99));
    return latencies.quantileMillis(0.99) <= 20;
  }

  /**
   * Ten tenants each have the same ten scope names. Each query is the exact text of a memory in
   * some scope.
   */
  private boolean verifyIsolation(MemoryService store, int queries) {
    ProgressLog.print(queries + " queries of " + SCOPES + " scopes");
    List<MemoryScope> scopes =
        IntStream.range(0, SCOPES)
            .mapToObj(i -> new MemoryScope("t" + i / 10, "agent:" + "a".repeat(1 + i % 10)))
            .toList();
    List<String> texts = Stream.generate(() -> randomWords(8)).limit(SCOPES * 10L).toList();
    for (int i = 0; i < texts.size(); i++) {
      store.add(
          scopes.get(i % SCOPES),
          List.of(note(i, scopes.get(i % SCOPES).toString(), texts.get(i))));
    }
    Map<Boolean, Long> hits =
        IntStream.range(0, queries)
            .parallel()
            .boxed()
            .flatMap(
                i -> {
                  SplittableRandom generator = new SplittableRandom(i);
                  MemoryScope scope = scopes.get(generator.nextInt(SCOPES));
                  return store
                      .search(
                          List.of(scope),
                          new MemoryService.Query(texts.get(generator.nextInt(texts.size())), 2, 0))
                      .stream()
                      .map(it -> it.note().by().equals(scope.toString()));
                })
            .collect(Collectors.partitioningBy(it -> it, Collectors.counting()));
    results.count("randomQueries", queries);
    results.count("ownHits", hits.getOrDefault(true, 0L));
    results.count("foreignHits", hits.getOrDefault(false, 0L));
    return results.get("foreignHits") == 0 && results.get("ownHits") == 2L * queries;
  }

  /**
   * Searches the files of all tables and indexes for a deleted memory's words, and all rows for its
   * encrypted bytes.
   */
  private boolean verifyErasure(MemoryService store, Database database) {
    MemoryScope scope = new MemoryScope("default", "person:forgetful");
    String secret = "zanzibarquokka";
    var query = new MemoryService.Query(secret, 10, 0);
    long id =
        store
            .add(
                scope,
                List.of(
                    note(1, "user", "the word is " + secret), note(2, "user", "something else")))
            .getFirst();
    List<String> encrypted =
        database.callOrRefuse(
            connection ->
                Sql.query(
                    connection,
                    "select encode(unnest(array[note, vector]), 'hex') from memory m join"
                        + " memory_scope s on s.id = m.scope where s.name = ? and m.id = ?",
                    row -> row.getString(1),
                    scope.name(),
                    id));
    boolean foundBefore =
        store.search(List.of(scope), query).getFirst().id() == id
            && countMatchingRows(database, encrypted) == 2;
    store.forget(scope, Optional.of(id));
    results.count(
        "forgottenFoundBySearch",
        store.search(List.of(scope), query).stream().filter(it -> it.id() == id).count());
    results.count("forgottenFoundInRows", countMatchingRows(database, encrypted));
    results.count("forgottenFoundInFiles", countMatchingFiles(database, secret));
    return foundBefore
        && countMatchingFiles(database, scope.name()) > 0
        && results.get("forgottenFoundBySearch")
                + results.get("forgottenFoundInRows")
                + results.get("forgottenFoundInFiles")
            == 0;
  }

  private static long countMatchingRows(Database database, List<String> parts) {
    return database.callOrRefuse(
        connection -> {
          long found = 0;
          for (String table :
              Sql.query(
                  connection,
                  "select quote_ident(tablename) from pg_tables where schemaname = 'public'",
                  row -> row.getString(1))) {
            for (String part : parts) {
              found +=
                  Sql.query(
                          connection,
                          "select 1 from " + table + " t where position(? in cast(t as text)) > 0",
                          _ -> 1,
                          part)
                      .size();
            }
          }
          return found;
        });
  }

  private static int countMatchingFiles(Database database, String word) {
    return database.callOrRefuse(
        connection -> {
          Sql.update(connection, "checkpoint");
          return Sql.query(
                  connection,
                  "select 1 from pg_class where position(? in"
                      + " pg_read_binary_file(pg_relation_filepath(oid))) > 0",
                  _ -> 1,
                  (Object) word.getBytes(StandardCharsets.UTF_8))
              .size();
        });
  }
}
