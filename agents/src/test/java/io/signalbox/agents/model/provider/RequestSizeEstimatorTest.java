package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestSizeEstimatorTest {
  private static PromptProfile profile(String part) {
    return RequestSizeEstimator.profile(
        RawJson.scan(
            ("{'messages':[{'content':[" + part + "]}]}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8)));
  }

  private static String base64(String start, int size) {
    return Base64.getEncoder()
        .encodeToString((start + " ".repeat(size)).getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'image_url','image_url':{'url':'data:image/png;base64,%s'}}",
        "{'type':'input_image','image_url':'data:image/png;base64,%s'}",
        "{'type':'image','source':{'type':'base64','data':'%s'}}",
        "{'inlineData':{'mimeType':'image/png','data':'%s'}}"
      })
  void anImageCountsTheSameInEveryApiWhateverItsSize(String part) {
    PromptProfile it = profile(part.formatted(base64("", 1_000_000)));
    assertThat(it.images()).isTrue();
    assertThat(it.bytes()).isBetween(8_000L, 8_100L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'image','source':1,'content':'%s'}",
        "{'parameters':{'mimeType':'image/png','enum':['%s']}}",
        "{'response':{'mimeType':'image/png','data':'%s'}}"
      })
  void textCountsInFullInAnObjectThatLooksLikeAnImage(String part) {
    assertThat(profile(part.formatted("word ".repeat(20_000))).bytes()).isGreaterThan(100_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'file','file':{'file_id':'f'}}",
        "{'type':'file','file':{'file_data':'https://example.org/a.pdf'}}",
        "{'type':'input_file','file_url':'https://example.org/a.pdf'}",
        "{'type':'input_file','file\\u005fid':'f'}",
        "{'type':'tool_result','content':[{'type':'document','source':{'type':'url','url':'u'}}]}",
        "{'type':'document','source':{'type':'file','file_id':'f'},'mimeType':'image/png'}",
        "{'type':'video_url','video_url':{'url':'https://example.org/a.mp4'}}",
        "{'role':'assistant','audio':{'id':'audio_1'}}",
        "{'fileData':{'fileUri':'files/a'}}",
        "{'file_data':{'mime_type':'video/mp4','file_uri':'files/a'}}"
      })
  void aFileThatIsOnlyNamedIsAReference(String part) {
    assertThat(profile(part).references()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'tool_use','input':{'file_id':'f','file_url':'u'}}",
        "{'type':'input_file','file_id':null,'file_data':'data:application/pdf;base64,AAAA'}",
        "{'type':'document','source':{'type':'text','data':'words'}}"
      })
  void contentInTheRequestIsNoReference(String part) {
    assertThat(profile(part).references()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'image_url','image_url':{'url':'https://example.org/a.png'}}",
        "{'type':'input_image','file_id':'f'}",
        "{'type':'computer_screenshot','file_id':'f'}",
        "{'type':'\\u0069mage','source':{'type':'file','file_id':'f'}}",
        "{'fileData':{'mimeType':'image/png','fileUri':'files/a'}}"
      })
  void anImageThatIsOnlyNamedCountsLikeAnyOther(String part) {
    assertThat(profile(part).bytes()).isBetween(8_000L, 8_100L);
    assertThat(profile(part).references()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"'\\'image\\''", "'imag'", "'\\u00e9 \u00e9'", "'\\\\'", "''"})
  void aRequestWithoutAHintCountsByItsBytes(String part) {
    String request = "{'messages':[{'content':[" + part + "]}]}";
    assertThat(profile(part).bytes()).isEqualTo(request.getBytes(StandardCharsets.UTF_8).length);
  }

  @Test
  void aPdfCountsByItsPages() {
    String pdf = base64("%PDF-1.4 /Type/Pages /Type/Page /Type /Page", 1_000_000);
    assertThat(profile("{'file_data':'data:application/pdf;base64," + pdf + "'}").bytes())
        .isBetween(16_000L, 16_100L);
  }

  @Test
  void textCountsInFullEvenWhereAFileCouldStand() {
    assertThat(profile("{'type':'base64','data':'" + base64("words", 90_000) + "'}").bytes())
        .isGreaterThan(90_000);
    assertThat(profile("{'type':'image','text':'" + "x".repeat(90_000) + "'}").bytes())
        .isGreaterThan(90_000);
  }
}
