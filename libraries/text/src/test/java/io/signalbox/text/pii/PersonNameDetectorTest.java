package io.signalbox.text.pii;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PersonNameDetectorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Hello, I'd like a refund                                |
          Hi, We’re waiting                                       |
          Dear Ada I'm late                                       | Ada
          Hello, D'Arcy O'Neill                                   | D'Arcy O'Neill
          {"first_name": "yusuf", "lastName":"van der Berg"}      | yusuf;van der Berg
          {'surname': 'O'Neill', 'product_name': 'Kettle'}        | O'Neill
          {\\"given_name\\": \\"Zo\\u00eb\\"}                     | Zo\\u00eb
          {"first_name": null, "last_name": "", "file_name": "A"} |
          {"full_name": "acme/shop"}                              |
          billing first name: mei                                 | mei
          """)
  void aNameIsFoundAfterItsCueOrInItsField(String text, String names) {
    assertThat(PiiScanner.find(text, Set.of("name"), ""))
        .map(it -> text.substring(it.start(), it.end()))
        .isEqualTo(names == null ? List.of() : List.of(names.split(";", -1)));
  }
}
