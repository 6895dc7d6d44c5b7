package io.signalbox.bench.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.function.Function;

/**
 * The least work that a stored model call needs with Signalbox's libraries. It commits a request
 * before it forwards it, and the answer before it returns it. Each is parsed, hashed, compressed
 * and encrypted once. It has no keys, budgets or streams, and exists only to be measured.
 */
final class ReferenceServer {
  private static final int MAX_CALLS = 4_096;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LISTING_INTERVAL = Duration.ofMillis(250);
  private static final String SETTINGS =
      """
      pekko.loglevel = ERROR
      pekko.fail-mixed-versions = off
      pekko.actor.provider = local
      pekko.actor.default-dispatcher.fork-join-executor.parallelism-min = 2
      pekko.http.server { max-connections = %1$d, backlog = %1$d }
      """
          .formatted(MAX_CALLS);
  private static final String SCHEMA =
      """
      create table log (number bigserial primary key, hash bytea not null, entries bytea not null);
      alter table log alter entries set storage external;
      create table ended_call (id text primary key, team text default 'bench', at timestamptz default now());
      create index on ended_call (at);
      create index on ended_call (team, at)
      """;

  private final BlockingQueue<PendingEntry> pending = new ArrayBlockingQueue<>(MAX_CALLS);
  private final JsonFactory json = new JsonFactory();
  private final LZ4Compressor compressor = LZ4Factory.fastestJavaInstance().fastCompressor();
  private final SecureRandom random = new SecureRandom();
  private final SecretKey key = KeyGenerator.getInstance("AES").generateKey();
  private final CloseableHttpClient client =
      HttpClients.createMinimal(
          PoolingHttpClientConnectionManagerBuilder.create()
              .setMaxConnTotal(MAX_CALLS)
              .setMaxConnPerRoute(MAX_CALLS)
              .setDefaultSocketConfig(
                  SocketConfig.custom()
                      .setSoTimeout((int) TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                      .build())
              .build());
  private final URI completions;

  private record PendingEntry(
      String call, boolean endsCall, ByteArrayOutputStream data, CompletableFuture<Void> commit) {}

  private ReferenceServer(String model) throws GeneralSecurityException {
    this.completions = URI.create(model + "/v1/chat/completions");
  }

  /**
   * Takes the model's address and the database's URL, user and password, and prints {@code ready
   * URL}. The process ends if a commit fails.
   */
  public static void main(String[] arguments) throws GeneralSecurityException {
    ReferenceServer server = new ReferenceServer(arguments[0]);
    try (Connection database =
            DriverManager.getConnection(arguments[1], arguments[2], arguments[3]);
        Statement statement = database.createStatement()) {
      statement.execute(SCHEMA);
      System.out.println("ready http://127.0.0.1:" + server.listen().localAddress().getPort());
      server.commitEntries(database);
    } catch (SQLException | IOException | InterruptedException e) {
      e.printStackTrace(System.err);
      System.exit(1);
    }
  }

  private ServerBinding listen() {
    ActorSystem system =
        ActorSystem.create(
            "reference",
            ConfigFactory.parseString(SETTINGS).withFallback(ConfigFactory.defaultReference()));
    Executor threads = Executors.newVirtualThreadPerTaskExecutor();
    Function<HttpRequest, CompletionStage<HttpResponse>> handler =
        request ->
            request
                .entity()
                .toStrict(TIMEOUT.toMillis(), system)
                .thenApplyAsync(body -> forward(body.getData().toArray()), threads);
    return Http.get(system).newServerAt("127.0.0.1", 0).bind(handler).toCompletableFuture().join();
  }

  private HttpResponse forward(byte[] request) {
    String call = UUID.randomUUID().toString();
    try {
      store(call, false, request);
      HttpPost post = new HttpPost(completions);
      post.setEntity(new ByteArrayEntity(request, ContentType.APPLICATION_JSON));
      byte[] answer = client.execute(post, it -> it.getEntity().getContent().readAllBytes());
      store(call, true, answer);
      return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, answer);
    } catch (IOException | GeneralSecurityException e) {
      throw new CompletionException(e);
    }
  }

  /** Returns when the message is committed. */
  private void store(String call, boolean endsCall, byte[] message)
      throws IOException, GeneralSecurityException {
    try (JsonParser parser = json.createParser(message)) {
      parser.nextToken();
      parser.skipChildren();
    }
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BITS, nonce));
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    data.writeBytes(call.getBytes(StandardCharsets.US_ASCII));
    data.writeBytes(hash(message));
    data.writeBytes(nonce);
    data.writeBytes(cipher.doFinal(compressor.compress(message)));
    PendingEntry entry = new PendingEntry(call, endsCall, data, new CompletableFuture<>());
    pending.add(entry);
    entry.commit().join();
  }

  /** Commits all waiting entries as one row, and lists the ended calls a few times a second. */
  private void commitEntries(Connection database)
      throws SQLException, IOException, GeneralSecurityException, InterruptedException {
    try (PreparedStatement append =
            database.prepareStatement("insert into log (hash, entries) values (?, ?)");
        PreparedStatement list =
            database.prepareStatement("insert into ended_call (id) select unnest(?)")) {
      List<String> ended = new ArrayList<>();
      long listedAt = System.nanoTime();
      while (true) {
        List<PendingEntry> batch = new ArrayList<>(List.of(pending.take()));
        pending.drainTo(batch);
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        for (PendingEntry entry : batch) {
          entry.data().writeTo(row);
          if (entry.endsCall()) {
            ended.add(entry.call());
          }
        }
        byte[] entries = row.toByteArray();
        append.setBytes(1, hash(entries));
        append.setBytes(2, entries);
        append.executeUpdate();
        batch.forEach(it -> it.commit().complete(null));
        if (System.nanoTime() - listedAt > LISTING_INTERVAL.toNanos()) {
          list.setArray(1, database.createArrayOf("text", ended.toArray()));
          list.executeUpdate();
          ended.clear();
          listedAt = System.nanoTime();
        }
      }
    }
  }

  private static byte[] hash(byte[] bytes) throws GeneralSecurityException {
    return MessageDigest.getInstance("SHA-256").digest(bytes);
  }
}
