package io.signalbox.bench.memory;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Figures;
import io.signalbox.bench.kit.Insisting;
import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.Seals;
import io.signalbox.protocol.memory.Meaning;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.runtime.memory.MemorySettings;
import io.signalbox.runtime.memory.MemoryStore;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.InputStream;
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
public final class MemoryBench implements Bench {
  private static final int SCOPES = 100;
  private final Random random = new Random(1);
  private final Figures figures = new Figures();

  /** Instantly returns a random vector that is the same for the same text. */
  private record Noise() implements Meaning {
    @Override
    public String model() {
      return "noise";
    }

    @Override
    public List<float[]> of(List<String> texts) {
      return texts.stream()
          .map(
              text -> {
                SplittableRandom of = new SplittableRandom(text.hashCode());
                float[] vector = new float[384];
                for (int i = 0; i < vector.length; i++) {
                  vector[i] = of.nextFloat() - 0.5f;
                }
                return vector;
              })
          .toList();
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("data", "memories", "queries");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    boolean holds;
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
        HikariDataSource pool = new HikariDataSource()) {
      Postgres.Base base = postgres.fresh("memory");
      try (Server server = Server.start(scratch.folder().resolve("data"), base, List.of());
          InputStream own = MemoryBench.class.getResourceAsStream("conversations.json")) {
        Insisting client = new Insisting(() -> List.of(server));
        holds = Recall.measure(client, "own", Json.MAPPER.readTree(own), figures);
        if (options.text("data").isPresent()) {
          holds &=
              Recall.measure(
                  client,
                  "data",
                  Json.MAPPER.readTree(Path.of(options.text("data").get()).toFile()),
                  figures);
        } else {
          Progress.say(
              "No public conversations are measured. Supply them with --data FILE (see"
                  + " bench/README.md).");
        }
      }
      pool.setJdbcUrl(base.url());
      pool.setUsername(base.user());
      pool.setPassword(base.password());
      Path master = scratch.folder().resolve("master.key");
      ContentKeys.make(master);
      Database database = new Database(pool, Runnable::run);
      MemoryStore store =
          new MemoryStore(
              database,
              ContentKeys.of(ConfigFactory.parseMap(Map.of(Seals.KEY_FILE, master.toString()))),
              new Noise(),
              MemorySettings.from(
                  ConfigFactory.defaultReference().getConfig("signalbox.runtime.memories")));
      holds &= forgets(store, database);
      holds &= fast(store, options.number("memories", options.quick() ? 5_000 : 100_000));
      holds &= apart(store, options.number("queries", options.quick() ? 5_000 : 1_000_000));
    }
    figures.print(options);
    return holds ? 0 : 1;
  }

  /** Returns words whose frequencies follow Zipf's law. */
  private String words(int count) {
    return random
        .doubles(count)
        .mapToObj(it -> "w" + (int) Math.pow(30_000, it))
        .collect(Collectors.joining(" "));
  }

  private static Memories.Adding note(int number, String by, String text) {
    return new Memories.Adding(
        "n" + number,
        new Note(
            text,
            by,
            Note.UNTRUSTED,
            Instant.now(),
            Optional.of("e" + number / 20),
            Optional.empty(),
            Note.USUAL,
            Json.object()));
  }

  private boolean fast(Memories store, int count) {
    Progress.say(count + " memories in one scope");
    MemoryScope scope = new MemoryScope("default", "agent:large");
    IntStream.range(0, count)
        .mapToObj(i -> note(i, "user", words(20)))
        .gather(Gatherers.windowFixed(500))
        .forEach(it -> store.add(scope, it));
    Latencies taken = new Latencies();
    for (int i = -500; i < 1_500; i++) {
      var query = new Memories.Query(words(6), 10, 0);
      long began = System.nanoTime();
      store.search(List.of(scope), query);
      if (i == -500) {
        figures.put("firstSearchMs", (System.nanoTime() - began) / 1e6);
      } else if (i >= 0) {
        taken.add(System.nanoTime() - began);
      }
    }
    figures.count("memoriesInScope", count);
    figures.put("searchP50Ms", taken.millis(0.5));
    figures.put("searchP99Ms", taken.millis(0.99));
    return taken.millis(0.99) <= 20;
  }

  /**
   * Ten tenants each have the same ten scope names. Each query is the exact text of a memory in
   * some scope.
   */
  private boolean apart(Memories store, int queries) {
    Progress.say(queries + " queries of " + SCOPES + " scopes");
    List<MemoryScope> scopes =
        IntStream.range(0, SCOPES)
            .mapToObj(i -> new MemoryScope("t" + i / 10, "agent:" + "a".repeat(1 + i % 10)))
            .toList();
    List<String> texts = Stream.generate(() -> words(8)).limit(SCOPES * 10L).toList();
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
                  SplittableRandom of = new SplittableRandom(i);
                  MemoryScope scope = scopes.get(of.nextInt(SCOPES));
                  return store
                      .search(
                          List.of(scope),
                          new Memories.Query(texts.get(of.nextInt(texts.size())), 2, 0))
                      .stream()
                      .map(it -> it.note().by().equals(scope.toString()));
                })
            .collect(Collectors.partitioningBy(it -> it, Collectors.counting()));
    figures.count("randomQueries", queries);
    figures.count("ownHits", hits.getOrDefault(true, 0L));
    figures.count("foreignHits", hits.getOrDefault(false, 0L));
    return figures.of("foreignHits") == 0 && figures.of("ownHits") == 2L * queries;
  }

  /**
   * Searches the files of all tables and indexes for a deleted memory's words, and all rows for its
   * encrypted bytes.
   */
  private boolean forgets(Memories store, Database database) {
    MemoryScope scope = new MemoryScope("default", "person:forgetful");
    String secret = "zanzibarquokka";
    var query = new Memories.Query(secret, 10, 0);
    long id =
        store
            .add(
                scope,
                List.of(
                    note(1, "user", "the word is " + secret), note(2, "user", "something else")))
            .getFirst();
    List<String> closed =
        database.orBusy(
            c ->
                Sql.all(
                    c,
                    "select encode(unnest(array[note, vector]), 'hex') from memory m join"
                        + " memory_scope s on s.id = m.scope where s.name = ? and m.id = ?",
                    row -> row.getString(1),
                    scope.name(),
                    id));
    boolean was =
        store.search(List.of(scope), query).getFirst().id() == id && rows(database, closed) == 2;
    store.forget(scope, Optional.of(id));
    figures.count(
        "forgottenFoundBySearch",
        store.search(List.of(scope), query).stream().filter(it -> it.id() == id).count());
    figures.count("forgottenFoundInRows", rows(database, closed));
    figures.count("forgottenFoundInFiles", files(database, secret));
    return was
        && files(database, scope.name()) > 0
        && figures.of("forgottenFoundBySearch")
                + figures.of("forgottenFoundInRows")
                + figures.of("forgottenFoundInFiles")
            == 0;
  }

  private static long rows(Database database, List<String> parts) {
    return database.orBusy(
        c -> {
          long found = 0;
          for (String table :
              Sql.all(
                  c,
                  "select quote_ident(tablename) from pg_tables where schemaname = 'public'",
                  row -> row.getString(1))) {
            for (String part : parts) {
              found +=
                  Sql.all(
                          c,
                          "select 1 from " + table + " t where position(? in cast(t as text)) > 0",
                          _ -> 1,
                          part)
                      .size();
            }
          }
          return found;
        });
  }

  private static int files(Database database, String word) {
    return database.orBusy(
        c -> {
          Sql.update(c, "checkpoint");
          return Sql.all(
                  c,
                  "select 1 from pg_class where position(? in"
                      + " pg_read_binary_file(pg_relation_filepath(oid))) > 0",
                  _ -> 1,
                  (Object) word.getBytes(StandardCharsets.UTF_8))
              .size();
        });
  }
}
