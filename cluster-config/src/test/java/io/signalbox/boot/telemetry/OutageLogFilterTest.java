package io.signalbox.boot.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OutageLogFilterTest {
  @Test
  void repeatedWarningsAreOmittedOnlyDuringAnOutageAndAreCounted() {
    AtomicBoolean isAway = new AtomicBoolean(true);
    LoggerContext context = new LoggerContext();
    context.addTurboFilter(new OutageLogFilter(isAway::get));
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger log = context.getLogger(Logger.ROOT_LOGGER_NAME);
    log.addAppender(lines);

    for (int millis = 9; millis < 12; millis++) {
      log.warn("The {} failed after {} ms.", "cleanup", millis);
    }
    log.warn("The {} failed after {} ms.", "import", 9);
    isAway.set(false);
    log.warn("The {} failed after {} ms.", "cleanup", 9);

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "The cleanup failed after 9 ms.",
            "The import failed after 9 ms.",
            "The database is back. The log omits 2 repeated messages of the outage.",
            "The cleanup failed after 9 ms.");
  }
}
