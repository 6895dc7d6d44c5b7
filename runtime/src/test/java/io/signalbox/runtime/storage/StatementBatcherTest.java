package io.signalbox.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class StatementBatcherTest {
  /** Threads that run when the test says so. */
  private final Deque<Runnable> started = new ArrayDeque<>();

  private final List<List<String>> statements = new ArrayList<>();

  private StatementBatcher<String, Integer> gather(int lanes, int batch, int held) {
    return new StatementBatcher<>(
        StatementBatcherTest::connection,
        started::add,
        new StatementBatcher.Limits(lanes, batch, held),
        (_, words) -> {
          statements.add(words);
          return words.stream().map(String::length).toList();
        });
  }

  /** One that nobody asks anything but to close. */
  private static Connection connection() {
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, _) -> {
              assertThat(method.getName()).isEqualTo("close");
              return null;
            });
  }

  private void runAll() {
    while (!started.isEmpty()) {
      started.poll().run();
    }
  }

  @Test
  void queuedRequestsFormOneStatementAndAreAnsweredInOrder() {
    StatementBatcher<String, Integer> lengths = gather(1, 10, 10);
    var answers = List.of(lengths.submit("a"), lengths.submit("bb"), lengths.submit("ccc"));
    runAll();
    assertThat(statements).containsExactly(List.of("a", "bb", "ccc"));
    assertThat(answers.stream().map(a -> a.toCompletableFuture().join())).containsExactly(1, 2, 3);
  }

  @Test
  void aStatementIsLimitedToOneBatchAndNoRequestIsLeftBehind() {
    StatementBatcher<String, Integer> lengths = gather(1, 2, 10);
    for (String word : List.of("a", "b", "c", "d", "e")) {
      var _ = lengths.submit(word);
    }
    runAll();
    assertThat(statements).containsExactly(List.of("a", "b"), List.of("c", "d"), List.of("e"));
  }

  @Test
  void noMoreLanesAreOpenedThanAllowed() {
    List<Integer> offered = new ArrayList<>();
    StatementBatcher<String, String> slow =
        new StatementBatcher<>(
            StatementBatcherTest::connection,
            started::add,
            new StatementBatcher.Limits(2, 1, 10),
            (_, words) -> {
              offered.add(started.size());
              runAll(); // while this statement is under way
              return words;
            });
    var answers = List.of(slow.submit("a"), slow.submit("b"), slow.submit("c"));
    runAll();
    assertThat(offered).as("lanes offered beside each statement").containsExactly(1, 0, 0);
    assertThat(answers).allMatch(it -> it.toCompletableFuture().isDone());
  }

  @Test
  void requestsInTheCallersQueueJoinTheStatement() {
    Deque<Runnable> askers = new ArrayDeque<>();
    StatementBatcher<String, String> words =
        new StatementBatcher<>(
            StatementBatcherTest::connection,
            StatementBatcher.viaQueueOf(askers::add, Runnable::run),
            new StatementBatcher.Limits(2, 10, 10),
            (_, all) -> {
              statements.add(all);
              return all;
            });
    List.of("a", "b", "c").forEach(word -> askers.add(() -> words.submit(word)));
    while (!askers.isEmpty()) {
      askers.poll().run();
    }
    assertThat(statements).containsExactly(List.of("a", "b", "c"));
  }

  @Test
  void onlyABatchAfterASharedOneWaitsForFurtherRequests() {
    StatementBatcher<String, Integer> lengths = gather(1, 10, 10);
    List.of("a", "b").forEach(lengths::submit);
    started.remove().run();
    var _ = lengths.submit("c");
    started.remove().run();
    assertThat(statements).containsExactly(List.of("a", "b"));
    runAll();
    var _ = lengths.submit("d");
    started.remove().run();
    assertThat(statements).containsExactly(List.of("a", "b"), List.of("c"), List.of("d"));
  }

  @Test
  void aRequestBeyondTheQueueLimitIsRefused() {
    StatementBatcher<String, Integer> lengths = gather(1, 10, 1);
    var first = lengths.submit("a").toCompletableFuture();
    CompletableFuture<Integer> second = lengths.submit("b").toCompletableFuture();
    assertThatThrownBy(second::join).hasCauseInstanceOf(RejectedExecutionException.class);
    runAll();
    assertThat(first.join()).isEqualTo(1);
    assertThat(lengths.submit("c")).isNotNull();
  }

  @Test
  void aFailureReachesEveryCallerAndTheNextStatementStillRuns() {
    List<String> asked = new ArrayList<>();
    StatementBatcher<String, Integer> failing =
        new StatementBatcher<>(
            StatementBatcherTest::connection,
            started::add,
            new StatementBatcher.Limits(1, 10, 10),
            (_, words) -> {
              asked.addAll(words);
              if (asked.size() <= 2) {
                throw new SQLException("away");
              }
              return words.stream().map(String::length).toList();
            });
    var a = failing.submit("a").toCompletableFuture();
    var b = failing.submit("b").toCompletableFuture();
    runAll();
    assertThatThrownBy(a::join).hasRootCauseMessage("away");
    assertThatThrownBy(b::join).hasRootCauseMessage("away");
    var c = failing.submit("c").toCompletableFuture();
    runAll();
    assertThat(c.join()).isEqualTo(1);
  }
}
