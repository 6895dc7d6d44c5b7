package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParsedContentTest {
  @Test
  void aNameIsSplitAtSeparatorsAndAtTheHumpsOfCamelCase() {
    assertThat(ToolPurpose.splitName("__get-userID2Card.HTTPServer9x größe"))
        .containsExactly("get", "user", "id2", "card", "httpserver9x", "gr", "e");
    assertThat(ToolPurpose.splitName("_")).isEmpty();
  }

  @Test
  void aLongNumberEqualsAFieldWithOtherSpacingButNoLongerOrShorterOne() {
    var result =
        TaintAnalyzer.untrustedText(
            "tool",
            "{\"a\": \"12 34 56 78\", \"b\": \"123456789\", \"c\": \"1234 567\", \"d\": \"12345679\"}");
    var nothing = new TrustedText(List.of(), List.of(), AnalysisCache.NONE);
    var history = ReadHistory.of(List.of(result), nothing, AnalysisCache.NONE);

    assertThat(history.fieldsEqualTo(" 1234 5678 "))
        .extracting(it -> it.entry().key())
        .containsExactly("a");
  }

  @Test
  void anObjectIsKeyedByNameIfItsValuesHaveTheSameFields() throws JsonProcessingException {
    assertThat(isKeyedByName("{'a': {'x': 1, 'y': 2}, 'b': {'y': 3, 'x': 4}}")).isTrue();
    assertThat(isKeyedByName("{'a': {'x': 1, 'y': 2}, 'b': {'x': 4}}")).isFalse();
    assertThat(isKeyedByName("{'a': {'x': 1}, 'b': {'y': 4}}")).isFalse();
    assertThat(isKeyedByName("{'a': {'x': 1}}")).isFalse();
    assertThat(isKeyedByName("{'a': {}, 'b': {}}")).isFalse();
    assertThat(isKeyedByName("{'a': [1], 'b': [2]}")).isFalse();
  }

  @Test
  void aRepeatedValueIsASentenceOfEachOfItsRecords() {
    var content =
        TaintAnalyzer.untrustedText(
            "tool", "[{\"a\": \"Go on\", \"b\": \"Go on\"}, {\"a\": \"Go on\"}]");
    var visible = ParsedContent.parse(content).sentences().stream().filter(it -> !it.hidden());

    assertThat(visible).doesNotHaveDuplicates().map(it -> it.record()).containsExactly(1, 1, 2);
  }

  private static boolean isKeyedByName(String json) throws JsonProcessingException {
    return TextRecordParser.isKeyedByName(Json.MAPPER.readTree(json.replace('\'', '"')));
  }
}
