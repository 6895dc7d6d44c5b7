package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what the user last typed in a model request, without the text that clients add. */
public final class UserRequestReader {
  private UserRequestReader() {}

  /** Returns the beginning of that text with its credentials masked, if the request has one. */
  public static Optional<String> read(ClientRequest request) {
    RawJson body = request.body();
    String field = request.api().messagesField();
    List<RawJson.Span> messages = body.elements(field);
    return (messages.isEmpty() ? body.span(field).stream() : messages.reversed().stream())
        .map(it -> typedText(body.parse(it)))
        .filter(it -> !it.isBlank())
        .findFirst()
        .map(it -> CredentialMasker.excerpt(it, UserRequest.MAX_LENGTH));
  }

  private static String typedText(JsonNode message) {
    return TranscriptMessageReader.readMessage(message).stream()
        .flatMap(
            it ->
                it instanceof TranscriptPart.UserText text
                    ? Stream.of(text.typed())
                    : Stream.empty())
        .collect(Collectors.joining("\n"));
  }
}
