package io.signalbox.agents.tool.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import java.net.http.HttpHeaders;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

final class ResponseBodyParserTest {
  private static JsonNode parse(String declared, String sent) throws CallException {
    var type = Map.of("Content-Type", List.of("application/json;charset=" + declared));
    var body = ByteString.fromString("{\"city\": \"Köln\"}", Charset.forName(sent));
    var response = new OutboundResponse(200, HttpHeaders.of(type, (_, _) -> true), body);
    return ResponseBodyParser.parse(response, OutcomeClassifier.READ).path("city");
  }

  @Test
  void jsonIsReadAsUtf8AndOtherwiseInItsDeclaredCharacterSet() throws CallException {
    assertThat(parse("ISO-8859-1", "ISO-8859-1").asText()).isEqualTo("Köln");
    assertThat(parse("ISO-8859-1", "UTF-8").asText()).isEqualTo("Köln");
    assertThatThrownBy(() -> parse("UTF-8", "ISO-8859-1")).isInstanceOf(CallException.class);
  }
}
