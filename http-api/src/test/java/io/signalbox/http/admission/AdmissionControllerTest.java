package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.admission.AdmissionController.Kind;
import io.signalbox.http.core.ProblemException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdmissionControllerTest {
  private static final AdmissionParty ACME = new AdmissionParty("acme", "");

  private final AtomicBoolean full = new AtomicBoolean();
  private final AdmissionController admission =
      new AdmissionController(
          AdmissionSettings.from(ConfigFactory.load().getConfig("signalbox.http.admission")),
          Runnable::run,
          Runnable::run,
          () -> Duration.ZERO,
          full::get,
          System::nanoTime);

  @BeforeEach
  void memoryRunsShort() {
    full.set(true);
    look();
  }

  private void look() {
    for (int i = 0; i < AdmissionController.TICKS_PER_WINDOW; i++) {
      admission.onTick(OptionalInt.empty());
    }
  }

  @Test
  void newWorkIsRefusedWithRetryAfterWhileMemoryIsLow() {
    assertThatThrownBy(() -> admission.admit(ACME, Kind.ORDINARY))
        .isInstanceOfSatisfying(
            ProblemException.class,
            refused -> {
              assertThat(refused.status()).isEqualTo(503);
              assertThat(refused.detail()).contains("short of memory");
              assertThat(refused.toResponse("").headers()).containsKey("Retry-After");
            });
  }

  @Test
  void urgentRequestsAreStillAdmitted() {
    assertThat(admission.admit(ACME, Kind.URGENT)).isCompleted();
  }

  @Test
  void requestsAreAdmittedAgainOnceThereIsCapacity() {
    full.set(false);
    look();
    assertThat(admission.admit(ACME, Kind.ORDINARY)).isCompleted();
  }
}
