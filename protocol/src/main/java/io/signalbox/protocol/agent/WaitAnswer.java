package io.signalbox.protocol.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The answer of a session's sender to a call that waits for it. It never decides an approval. */
public sealed interface WaitAnswer {
  /** The size of the largest answer, which travels between nodes and reaches a model. */
  int MAX_BYTES = 64 * 1024;

  /** The end user confirms or declines a call. */
  record Confirmation(boolean confirmed) implements WaitAnswer {}

  /** A client tool has returned. */
  record Result(JsonNode value) implements WaitAnswer {}

  /** A client tool has failed. */
  record Failure(String message) implements WaitAnswer {}

  /** Reads and validates an object with one of the fields confirmed, result and error. */
  static WaitAnswer parse(JsonFieldReader fields) {
    var confirmed = fields.any("confirmed").filter(it -> !it.isNull());
    List<WaitAnswer> given =
        Stream.<Optional<? extends WaitAnswer>>of(
                confirmed.map(_ -> new Confirmation(fields.flag("confirmed", false))),
                fields.any("result").map(Result::new),
                fields.text("error").map(Failure::new))
            .<WaitAnswer>flatMap(Optional::stream)
            .toList();
    fields.validate();
    if (given.size() != 1) {
      throw RefusalException.invalid(
          "An answer must have exactly one of the fields confirmed, result and error.");
    }
    int bytes = given.getFirst().toJson().toString().getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_BYTES) {
      throw RefusalException.invalid(
          "The answer has %d bytes of JSON, and the limit is %d. Send a shorter result, or an error."
              .formatted(bytes, MAX_BYTES));
    }
    return given.getFirst();
  }

  /** Returns the object that {@link #parse} reads. */
  default JsonNode toJson() {
    return switch (this) {
      case Confirmation it -> Json.object().put("confirmed", it.confirmed());
      case Result it -> Json.object().set("result", it.value());
      case Failure it -> Json.object().put("error", it.message());
    };
  }

  /** Returns the outcome with which the answer ends its call. A confirmed call goes on instead. */
  default Optional<Outcome> outcome() {
    return switch (this) {
      case Confirmation it when it.confirmed() -> Optional.empty();
      case Confirmation _ -> {
        String detail = "The user declined this call, so it was not made.";
        var declined = new Outcome.Failed("authorization", 403, detail, Optional.empty());
        yield Optional.of(declined.withCode(ErrorCode.CALL_DECLINED));
      }
      case Result it -> Optional.of(new Outcome.Succeeded(it.value(), Usage.NONE));
      case Failure it ->
          Optional.of(new Outcome.Failed("runtime", 500, it.message(), Optional.empty()));
    };
  }
}
