package io.signalbox.text.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberMatcherTest {
  private static final MemberMatcher MEMBERS =
      new MemberMatcher(
          List.of("flights", "hotels", "expert", "ann", "bob", "eve"),
          """
          The members of the crew:
          - flights (role: Flight Researcher; goal: Find flights near hotels)
          - hotels (role: a Hotel Expert)
          - expert
          - ann (role: Writer)
          - bob (role: Writer)
          - eve (role: Flights)
          """);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '§',
      textBlock =
          """
          Flight Researcher | flights
          flight_researcher | flights
          The **Hotel Expert**. | hotels
          Expert | expert
          Flights | flights
          the hotels agent | hotels
          flights (role: Flight Researcher; goal: Find flights near hotels) | flights
          Hotel Expert (hotels) | hotels
          ann (Writer) | ann
          I pick the Flight Researcher | flights
          I think hotels should speak next. | hotels
          Flights has answered, so the Hotel Expert should go next. | hotels
          hotels (the Hotel Expert) should speak next | hotels
          The next speaker should be hotels, because flights is finished. | hotels
          Let's hear from bob. | bob
          It is ann's turn. | ann
          Writer |
          The Writer should speak next. |
          flights, hotels |
          flights (or hotels) |
          flights and hotels should speak next |
          hotels should not speak next |
          I don't think that it is right for hotels to speak next |
          Should hotels speak next? |
          hotels should speak later |
          flights has already spoken |
          ann should speak next. bob should speak next. |
          the agent |
          """)
  void aMemberIsNamedByItsNameOrItsRoleUnlessThatIsUnclear(String answer, String member) {
    assertThat(MEMBERS.match(answer).orElse(null)).isEqualTo(member);
  }
}
