package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.core.ProblemException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestBodyBudgetTest {
  @Test
  void whatIsSetAsideComesBackWhenTheWorkIsDone() {
    RequestBodyBudget budget = new RequestBodyBudget(100);
    CompletableFuture<String> first = new CompletableFuture<>();
    var one = budget.withReservation(60, _ -> first);
    assertThatThrownBy(() -> budget.withReservation(60, _ -> new CompletableFuture<>()))
        .isInstanceOfSatisfying(
            ProblemException.class, it -> assertThat(it.status()).isEqualTo(503));
    first.complete("done");
    assertThat(one.toCompletableFuture()).isCompletedWithValue("done");
    assertThatThrownBy(
            () ->
                budget.withReservation(
                    100,
                    _ -> {
                      throw new IllegalStateException("broken");
                    }))
        .hasMessage("broken");
    assertThat(
            budget
                .withReservation(100, _ -> CompletableFuture.completedStage("all"))
                .toCompletableFuture())
        .isCompletedWithValue("all");
  }

  @Test
  void aBodyOfUndeclaredLengthHoldsOnlyItsRealSizeOnceItIsRead() {
    RequestBodyBudget budget = new RequestBodyBudget(100);
    var _ =
        budget.withReservation(
            100,
            it -> {
              it.shrinkTo(10);
              return new CompletableFuture<>();
            });
    assertThat(budget.withReservation(90, _ -> CompletableFuture.completedStage("fits")))
        .isCompletedWithValue("fits");
    assertThatThrownBy(() -> budget.withReservation(91, _ -> new CompletableFuture<>()))
        .isInstanceOf(ProblemException.class);
  }
}
