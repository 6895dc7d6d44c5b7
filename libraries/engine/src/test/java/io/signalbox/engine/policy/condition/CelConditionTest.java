package io.signalbox.engine.policy.condition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CelConditionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          12.5 | arguments.it > 50             | false
          12.5 | arguments.it * 2 > 24         | true
          12   | arguments.it * 1.5 > 17.5     | true
          12.5 | 100 - arguments.it >= 87.5    | true
          12.5 | arguments.it / 2 + 1 < 7      | false
          60.5 | arguments.it > 50             | true
          60   | arguments.it > 50.0           | true
          50   | arguments.it >= 50.0          | true
          50.5 | arguments.it < 51             | true
          50.0 | arguments.it <= 50            | true
          50.0 | arguments.it == 50            | true
          50   | arguments.it != 50.0          | false
          1e30 | arguments.it > 50             | true
          60   | arguments.it in [59.5, 60.0]  | true
          [1, 2.5] | arguments.it.exists(x, x > 2)  | true
          [1, 2.5] | arguments.it.all(x, x >= 1.0)  | true
          {"a": [{"b": 2.5}]} | arguments.it.a[0].b > 2 | true
          """)
  void numbersCompareWhetherOrNotTheyAreWhole(String it, String when, boolean holds)
      throws Exception {
    JsonNode arguments = Json.object().set("it", Json.MAPPER.readTree(it));
    assertThat(CelCondition.compile(when).evaluate(Map.of("arguments", CelValues.of(arguments))))
        .isEqualTo(holds);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          amount > 100                          | write arguments.amount.
          amount > 100                          | You can read action, agent, arguments, edit,
          order.total > 100                     | write arguments.order.
          argument.amount > 100                 | Did you mean arguments?
          args.amount > 100                     | Did you mean arguments?
          "finance" in roles                    | Did you mean principal.roles?
          arguments.currency == EUR             | write "EUR" in quotes
          arguments.all.exists(x, x > limit)    | The name 'limit'
          facts.order.paid                      | a policy that declares facts
          type(arguments.a) == int && nope(1)   | undeclared reference to 'nope'
          arguments.amount >                    | <input>:1:19
          """)
  void anErrorSaysWhatAnUnknownNameMayHaveMeant(String when, String expected) {
    assertThatThrownBy(() -> CelCondition.compile(when)).hasMessageContaining(expected);
  }
}
