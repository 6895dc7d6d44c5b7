package io.signalbox.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class PolledQueryTest {
  private static final Optional<String> ROW = Optional.of("1");
  private static final Instant NOW = Instant.EPOCH;

  private final AtomicLong nanoTime = new AtomicLong();
  private final ClusterPoller poller = new ClusterPoller(nanoTime::get);
  private final PolledQuery query = poller.register("work", Duration.ofMinutes(1), "select 1");
  private final TestInbox<ClusterPoller.Message> elected = TestInbox.create();

  @Test
  void anOutdatedResultLetsNoTaskSkipItsRound() {
    assertThat(query.isDue()).isTrue();
    query.accept(reported(Duration.ZERO));
    assertThat(List.of(query.isDue(), query.mayHaveRows(), query.needsPoll())).containsOnly(false);
    query.accept(reported(Duration.ofSeconds(2)));
    assertThat(List.of(query.isDue(), query.mayHaveRows(), query.needsPoll())).containsOnly(true);
  }

  @Test
  void lateReportsAndThoseOfYoungerNodesAreIgnored() {
    Map<String, Optional<String>> values = Map.of(query.key(), ROW);
    Instant late = NOW.minusSeconds(1);
    poller.receive(new ClusterPoller.Polled("a", elected.getRef(), late, values), "b", NOW);
    poller.receive(new ClusterPoller.Polled("c", elected.getRef(), NOW, values), "b", NOW);
    assertThat(query.recent()).isEmpty();
    poller.receive(new ClusterPoller.Polled("a", elected.getRef(), NOW, values), "b", NOW);
    assertThat(query.mayHaveRows()).isTrue();
    assertThat(query.isDue()).isFalse();
  }

  /** At worst, a poll just misses a change and is reported late, and every later report is lost. */
  @Test
  void aNodeReadsChangedPoliciesAndRolesWithinTwoSeconds() {
    Duration silence =
        ConfigFactory.defaultReferenceUnresolved().getDuration("signalbox.runtime.catalog-refresh");
    var report = new ClusterPoller.Polled("a", elected.getRef(), NOW, Map.of(query.key(), ROW));
    Duration delay = Duration.ofMinutes(1);
    while (query.recent().isEmpty() && delay.isPositive()) {
      delay = delay.minusMillis(10);
      poller.receive(report, "b", NOW.plus(delay));
    }
    assertThat(query.recent()).isPresent();
    assertThat(delay.plus(silence)).isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void announcedRowsMakeTheTaskDueOnlyOnTheElectedNode() {
    query.accept(new PolledQuery.Result(Optional.empty(), nanoTime.get(), Optional.empty()));
    assertThat(query.isDue()).isFalse();
    poller.receive(new ClusterPoller.RowsWritten(query.key()), "b", NOW);
    assertThat(query.isDue()).isTrue();

    query.accept(reported(Duration.ZERO));
    query.announceRows();
    assertThat(query.isDue()).isFalse();
    elected.expectMessage(new ClusterPoller.RowsWritten(query.key()));
  }

  @Test
  void aStuckTaskIsLeftToAnotherNodeUntilItAsksAgain() {
    assertThat(query.needsPoll()).isTrue();
    nanoTime.addAndGet(query.interval().plusSeconds(5).toNanos());
    assertThat(query.needsPoll()).isFalse();
    assertThat(query.isDue()).isTrue();
    assertThat(query.needsPoll()).isTrue();
  }

  @Test
  void anotherNodeHelpsOnlyWhileWorkOutlastsARound() {
    query.accept(reportedWork());
    assertThat(query.isDueOrBehind()).isFalse();
    nanoTime.addAndGet(query.interval().plusSeconds(1).toNanos());
    query.accept(reportedWork());
    assertThat(query.isDue()).isFalse();
    assertThat(query.isDueOrBehind()).isTrue();
    query.accept(reported(Duration.ZERO));
    query.accept(reportedWork());
    assertThat(query.isDueOrBehind()).isFalse();
  }

  @Test
  void onlyAFailedRoundEndsTheReportsOfItsNode() throws Exception {
    query.whenDue(() -> Duration.ZERO).run();
    assertThat(query.needsPoll()).isTrue();
    assertThatThrownBy(
            query.whenDue(
                    () -> {
                      throw new IOException();
                    })
                ::run)
        .isInstanceOf(IOException.class);
    assertThat(query.needsPoll()).isFalse();
  }

  @Test
  void aNodeOutsideTheClusterTakesNoWork() {
    assertThat(new PolledQuery("work", "1", Duration.ZERO, () -> false, nanoTime::get).isDue())
        .isFalse();
  }

  private PolledQuery.Result reportedWork() {
    return new PolledQuery.Result(ROW, nanoTime.get(), Optional.of(elected.getRef()));
  }

  private PolledQuery.Result reported(Duration age) {
    return new PolledQuery.Result(
        Optional.empty(), nanoTime.get() - age.toNanos(), Optional.of(elected.getRef()));
  }
}
