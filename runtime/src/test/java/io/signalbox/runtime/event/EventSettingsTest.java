package io.signalbox.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EventSettingsTest {
  private static EventSettings with(String more) {
    Config ours = ConfigFactory.parseResources("reference.conf");
    return SettingsBinder.bind(
        ConfigFactory.parseString(more).withFallback(ours.getConfig("signalbox.runtime.events")),
        EventSettings.class);
  }

  @Test
  void defaults() {
    assertThat(with(""))
        .isEqualTo(
            new EventSettings(
                2000,
                500,
                4,
                256,
                5000,
                Duration.ofSeconds(5),
                Duration.ofSeconds(2),
                Duration.ofSeconds(5),
                Duration.ofMinutes(5),
                12,
                Duration.ofHours(24),
                Duration.ZERO,
                1000,
                Duration.ofDays(30),
                Duration.ofDays(7),
                Duration.ofDays(30),
                Duration.ofMinutes(1),
                5000));
    assertThat(with("").lateSubscribers()).isFalse();
  }

  @Test
  void everyKeyIsRead() {
    EventSettings all =
        with(
            """
            publications = 1, batch = 2, writers = 3, deliveries = 4, max-queued-deliveries = 5
            delivery-timeout = 6 s, poll-interval = 7 s, min-backoff = 8 s, max-backoff = 9 s
            attempts = 10, deduplication-window = 11 s, lookback = 10 s, keep-dead-letters = 12 s
            keep-correlated = 13 s, trim-interval = 14 s, trim-batch = 15, max-kept = 16
            keep-for-runs = 17 s
            """);
    assertThat(all)
        .isEqualTo(
            new EventSettings(
                1,
                2,
                3,
                4,
                5,
                Duration.ofSeconds(6),
                Duration.ofSeconds(7),
                Duration.ofSeconds(8),
                Duration.ofSeconds(9),
                10,
                Duration.ofSeconds(11),
                Duration.ofSeconds(10),
                16,
                Duration.ofSeconds(12),
                Duration.ofSeconds(13),
                Duration.ofSeconds(17),
                Duration.ofSeconds(14),
                15));
    assertThat(all.lateSubscribers()).isTrue();
  }

  @Test
  void anInvalidSettingIsRefusedWithItsKey() {
    for (String wrong :
        new String[] {
          "publications = 0", "attempts = 0", "poll-interval = 0 s", "lookback = 25 h",
          "lookback = -1 s", "max-backoff = 1 s", "deduplication-window = 0 s",
              "max-queued-deliveries = 9"
        }) {
      String key = wrong.substring(0, wrong.indexOf(' '));
      assertThatThrownBy(() -> with(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("signalbox.runtime.events." + key);
    }
  }
}
