package io.signalbox.runtime.erasure.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.runtime.erasure.retention.RetentionSettings.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetentionSettingsTest {
  private static RetentionSettings read(String more) {
    return RetentionSettings.from(
        ConfigFactory.parseString(more)
            .withFallback(ConfigFactory.parseResources("reference.conf"))
            .getConfig("signalbox.runtime.retention"));
  }

  @Test
  void nothingIsDeletedByDefault() {
    assertThat(read(""))
        .isEqualTo(
            new RetentionSettings(
                Duration.ofMinutes(10),
                500,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(Duration.ofDays(400)),
                10_000_000_000L));
  }

  @Test
  void anOperatorsTimeReplacesOnlyWhatTheSettingsKeepForever() {
    Optional<Duration> week = Optional.of(Duration.ofDays(7));
    RetentionSettings settings =
        read(
            "signalbox.runtime.retention {keep.faulted = 365 d, idle-sessions = 1 d, namespaces.law.completed = forever}");
    RetentionSettings effective = settings.withFallback(week);
    assertThat(effective.keepCompleted()).isEqualTo(week);
    assertThat(effective.idleConversations()).isEqualTo(week);
    assertThat(effective.keepRuns("faulted")).contains(Duration.ofDays(365));
    assertThat(effective.idleSessions()).contains(Duration.ofDays(1));
    assertThat(effective.namespacesWithRule("completed")).containsExactly("law");
    assertThat(settings.withFallback(Optional.empty())).isEqualTo(settings);
  }

  @Test
  void rulesAreReadByNamespaceAndStatus() {
    RetentionSettings settings =
        read(
            """
            signalbox.runtime.retention {
              keep.completed = 30 d
              namespaces { "a.b" { completed = 7 d, faulted = forever } }
              batch = 7
              archive-after = 90 d
            }
            """);
    assertThat(settings.batch()).isEqualTo(7);
    assertThat(settings.archiveAfter()).contains(Duration.ofDays(90));
    assertThat(settings.rules())
        .containsExactlyInAnyOrder(
            new Rule(Optional.of("a.b"), "completed", Duration.ofDays(7)),
            new Rule(Optional.of("a.b"), "faulted", Optional.empty()),
            new Rule(Optional.empty(), "completed", Duration.ofDays(30)));
    assertThat(settings.namespacesWithRule("completed")).containsExactly("a.b");
  }

  @Test
  void aRuleForUnfinishedRunsIsRefused() {
    assertThatThrownBy(() -> read("signalbox.runtime.retention.keep.running = 1 d"))
        .hasMessageContaining("running");
    assertThatThrownBy(() -> read("signalbox.runtime.retention.batch = 0"))
        .hasMessageContaining("batch");
    assertThatThrownBy(() -> read("signalbox.runtime.retention.archive-after = 59 m"))
        .hasMessageContaining("archive-after");
  }
}
