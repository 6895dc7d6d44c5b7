package io.signalbox.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientJsonTest {
  record Visit(OffsetDateTime at, Optional<String> note) {}

  @Test
  void offsetsAndOptionalValuesSurviveARoundTrip() {
    var at = OffsetDateTime.parse("2027-01-01T10:00+02:00");
    var visits = List.of(new Visit(at, Optional.of("late")), new Visit(at, Optional.empty()));

    JsonNode sent = ClientJson.parse(ClientJson.write(visits), JsonNode.class);

    assertThat(ClientJson.convert(sent, Visit[].class)).containsExactlyElementsOf(visits);
  }

  @Test
  void theMessageOfAnExceptionNamesTheInvalidFields() {
    var errors = List.of(new SignalboxException.FieldError("/to", "is required"));
    var problem = new SignalboxException.Problem(422, null, null, "It is invalid.", errors);

    assertThat(SignalboxException.of(problem)).hasMessage("It is invalid.\n  /to: is required");
  }
}
