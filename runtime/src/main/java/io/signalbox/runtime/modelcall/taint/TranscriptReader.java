package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.Subject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the messages and tools of a request. Clients send the whole conversation with each turn, so
 * each message is parsed once and then found by its bytes. Methods block.
 */
final class TranscriptReader {

  private record MessageKey(ModelApi api, String field, String bytes) {}

  private record ResponseKey(UUID node, String id) {}

  /** The parts of each message, beginning with the system prompt, and the offered tools. */
  record Transcript(List<List<TranscriptPart>> messages, List<OfferedTool> tools) {}

  private final Subject subject;
  private final UUID node;
  private final AnalysisCache cache;

  TranscriptReader(Subject subject, UUID node, AnalysisCache cache) {
    this.node = node;
    this.subject = subject;
    this.cache = cache;
  }

  /**
   * Returns the transcript.
   *
   * @throws RefusalException if the provider holds a part of it that the gateway does not have
   */
  Transcript read(ClientRequest request) {
    ModelApi api = request.api();
    RawJson body = wholeConversation(request.body());
    List<List<TranscriptPart>> messages = new ArrayList<>();
    for (String field : List.of(api.systemField(), "system_instruction")) {
      body.span(field)
          .ifPresent(
              it -> messages.add(parse(body, "system", it, TranscriptMessageReader::readSystem)));
    }
    List<RawJson.Span> spans = body.elements(api.messagesField());
    for (RawJson.Span span :
        spans.isEmpty() ? body.span(api.messagesField()).stream().toList() : spans) {
      messages.add(parse(body, "message", span, TranscriptMessageReader::readMessage));
    }
    List<OfferedTool> tools =
        body.span(ModelApi.TOOLS_FIELD)
            .or(() -> body.span("functions"))
            .map(it -> parse(body, ModelApi.TOOLS_FIELD, it, OfferedTool::readAll))
            .orElse(List.of());
    return new Transcript(messages, tools);
  }

  private RawJson wholeConversation(RawJson body) {
    boolean isHeldElsewhere =
        Stream.of("cachedContent", "cached_content").anyMatch(it -> body.field(it).isTextual())
            || body.field("thread").path("type").asText().equals("continue");
    if (isHeldElsewhere) {
      throw RefusalException.invalid("Only the provider has the beginning of the conversation.");
    }
    return subject.request().api() == ModelApi.RESPONSES
        ? ResponsesHistory.expand(body, this::earlierResponse)
        : body;
  }

  private EarlierExchange earlierResponse(String id) {
    return cache.get(
        new ResponseKey(node, id),
        it -> it.request().bytes().length + it.response().toString().length(),
        () -> {
          YieldPoint.beforeBlocking();
          String missing = "The content of an earlier response is not stored.";
          var earlier = subject.earlierResponses().apply(id);
          return earlier.orElseThrow(() -> RefusalException.invalid(missing));
        });
  }

  private <T> T parse(RawJson body, String field, RawJson.Span span, Function<JsonNode, T> reader) {
    // Comparing the bytes is many times faster than computing their digest.
    String bytes =
        new String(body.bytes(), span.start(), span.length(), StandardCharsets.ISO_8859_1);
    return cache.get(
        new MessageKey(subject.request().api(), field, bytes),
        _ -> span.length(),
        () -> reader.apply(body.parse(span)));
  }
}
