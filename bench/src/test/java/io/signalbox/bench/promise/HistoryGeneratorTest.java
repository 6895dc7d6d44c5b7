package io.signalbox.bench.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryGeneratorTest {
  @Test
  void aSeedAlwaysGivesTheSameHistory() {
    assertThat(History.of(7)).isEqualTo(History.of(7));
    assertThat(History.of(7).steps()).isNotEqualTo(History.of(8).steps());
  }

  @Test
  void everyKindOfStepAndEveryEntranceIsGenerated() {
    List<History> histories = LongStream.range(0, 200).mapToObj(History::of).toList();
    assertThat(
            histories.stream()
                .flatMap(it -> it.steps().stream())
                .map(it -> it.getClass().getName()))
        .containsAll(records(Step.class).toList());
    assertThat(histories.stream().flatMap(it -> it.setup().callers().stream()))
        .contains(HistorySetup.Entrance.values());
  }

  @Test
  void shrinkingLeavesOnlyTheStepsThatTheFailureNeeds() {
    History failing =
        LongStream.range(0, 200)
            .mapToObj(History::of)
            .filter(it -> it.steps().size() > 20 && stopsAfterAsking(it))
            .findFirst()
            .orElseThrow();

    History shrunk = HistoryShrinker.shrink(failing, HistoryGeneratorTest::stopsAfterAsking);

    assertThat(shrunk.steps()).hasExactlyElementsOfTypes(Step.Ask.class, Step.Stop.class);
    assertThat(shrunk.setup().tools()).allMatch(it -> !it.confirm() && it.budget().isEmpty());
  }

  private static boolean stopsAfterAsking(History history) {
    return history.steps().stream()
        .flatMap(Step::parts)
        .dropWhile(it -> !(it instanceof Step.Ask))
        .anyMatch(Step.Stop.class::isInstance);
  }

  private static Stream<String> records(Class<?> type) {
    if (type == Step.Themed.class) {
      return Stream.empty();
    }
    return type.isRecord()
        ? Stream.of(type.getName())
        : Arrays.stream(type.getPermittedSubclasses()).flatMap(HistoryGeneratorTest::records);
  }
}
