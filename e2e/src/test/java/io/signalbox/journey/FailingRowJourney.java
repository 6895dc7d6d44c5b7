package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.testing.TestTime;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kamon.Kamon;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Checks that other runs continue when one run's row fails their shared write batch. */
@Tag("long")
class FailingRowJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();
  private static final int HEALTHY = 200;

  private final Client client = GATEWAY.client();

  @Test
  void twoHundredRunsContinueBesideOneThatCannotBeWritten() throws Exception {
    client.deploy(
        "crowd",
        """
        do:
          - hold: {listen: {to: {one: {with: {type: journey.crowd}}}}}
          - rest: {wait: {milliseconds: 200}}
          - done: {set: {done: true}}
        """);
    List<String> healthy = IntStream.range(0, HEALTHY).mapToObj(i -> "healthy-" + i).toList();
    try (ExecutorService callers = Executors.newFixedThreadPool(8)) {
      List<Future<String>> started =
          healthy.stream()
              .map(id -> callers.submit(() -> client.start("crowd", "id: " + id)))
              .toList();
      for (Future<String> it : started) {
        it.get(TestTime.scale(60), TimeUnit.SECONDS);
      }
    }
    client.start("crowd", "id: unlucky");
    for (String run : healthy) {
      client.waiting(run, "event");
    }
    client.waiting("unlucky", "event");
    Set<String> logged = recordRunsInLog();
    change(
        """
        create function no_row() returns trigger language plpgsql as $$
        begin raise exception 'this row cannot be written'; end $$;
        create trigger no_row before insert on event_journal_live for each row
        when (new.persistence_id = 'run|default|unlucky') execute function no_row()
        """);
    client
        .send(
            "POST",
            "/v1/events",
            "{\"specversion\":\"1.0\",\"id\":\"c\",\"source\":\"/j\",\"type\":\"journey.crowd\"}",
            "Content-Type",
            "application/cloudevents+json")
        .expect(202);
    for (String run : healthy) {
      assertThat(client.completed(run).at("/output/done").asBoolean()).isTrue();
      assertThat(client.tasks(run, "event.received")).hasSize(1);
    }
    assertThat(client.types("unlucky")).doesNotContain("event.received");
    Eventually.get("a log line of the run", () -> logged, it -> it.contains("unlucky"));
    change("drop trigger no_row on event_journal_live; drop function no_row()");
    assertThat(client.completed("unlucky").at("/output/done").asBoolean()).isTrue();
    JournalChainReader.isWhole(GATEWAY.database(), "unlucky");
    JournalChainReader.isWhole(GATEWAY.database(), healthy.getFirst());
  }

  /** Returns the runs that Pekko's supervision has logged about with a trace. */
  private static Set<String> recordRunsInLog() {
    Set<String> runs = ConcurrentHashMap.newKeySet();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getMessage().contains("Supervisor") && !Kamon.currentSpan().isEmpty()) {
              Traces.currentRun().ifPresent(run -> runs.add(run.id()));
            }
          }
        };
    appender.start();
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(appender);
    return runs;
  }

  private static void change(String sql) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
