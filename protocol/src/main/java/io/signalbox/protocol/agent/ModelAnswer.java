package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.seal.Content;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What came back from a model. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "answer")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "text", value = ModelAnswer.Text.class),
  @JsonSubTypes.Type(name = "toolCalls", value = ModelAnswer.ToolCalls.class),
  @JsonSubTypes.Type(name = "failed", value = ModelAnswer.Failed.class),
})
public sealed interface ModelAnswer extends Sent {
  /** What the provider says that it drew. */
  Usage usage();

  /** The same at this price. */
  ModelAnswer costing(Usage usage);

  /**
   * The final words.
   *
   * @param metadata at least {@code provider} and {@code model}; {@code scripted: true} when no
   *     model was asked, {@code declined: true} when these are its reasons not to answer
   * @param attached what the provider wants back with these words, in its own form
   */
  record Text(@Content String content, JsonNode metadata, Usage usage, Optional<JsonNode> attached)
      implements ModelAnswer {
    @JsonCreator
    public Text {}

    public Text(String content, JsonNode metadata, Usage usage) {
      this(content, metadata, usage, Optional.empty());
    }

    public boolean declined() {
      return metadata.path("declined").asBoolean();
    }

    @Override
    public Text costing(Usage other) {
      return new Text(content, metadata, other, attached);
    }
  }

  /**
   * The model wants tools called first.
   *
   * @param attached what the provider wants back with these calls, in its own form: reasoning,
   *     signatures
   */
  record ToolCalls(
      @Content String content,
      List<Call> calls,
      JsonNode metadata,
      Usage usage,
      Optional<JsonNode> attached)
      implements ModelAnswer {
    @JsonCreator
    public ToolCalls {
      calls = List.copyOf(calls);
    }

    public ToolCalls(String content, List<Call> calls, JsonNode metadata, Usage usage) {
      this(content, calls, metadata, usage, Optional.empty());
    }

    public ToolCalls calling(List<Call> others) {
      return new ToolCalls(content, others, metadata, usage, attached);
    }

    @Override
    public ToolCalls costing(Usage other) {
      return new ToolCalls(content, calls, metadata, other, attached);
    }
  }

  /**
   * No answer to be had; {@code status} as in HTTP, 503 when asking again may help.
   *
   * @param retryAfter what the provider asked for, if it did
   * @param limited the limit or the freeze that kept the model from being asked, if that is why
   * @param drew what an answer that is of no use has drawn; absent where there was none
   */
  record Failed(
      int status,
      @Content String detail,
      Optional<Duration> retryAfter,
      Optional<Limited> limited,
      Optional<Usage> drew,
      Optional<String> code)
      implements ModelAnswer {
    @JsonCreator
    public Failed {}

    /** Creates a failure with the code of its limit, or else the general code of its status. */
    public Failed(
        int status,
        String detail,
        Optional<Duration> retryAfter,
        Optional<Limited> limited,
        Optional<Usage> drew) {
      this(status, detail, retryAfter, limited, drew, impliedCode(status, limited).asField());
    }

    public Failed(
        int status, String detail, Optional<Duration> retryAfter, Optional<Limited> limited) {
      this(status, detail, retryAfter, limited, Optional.empty());
    }

    /** An answer that came, and has to be paid, but is of no use. */
    public Failed(int status, String detail, Usage drew) {
      this(status, detail, Optional.empty(), Optional.empty(), Optional.of(drew));
    }

    /** A failure of the model itself. */
    public Failed(int status, String detail, Optional<Duration> retryAfter) {
      this(status, detail, retryAfter, Optional.empty());
    }

    public Failed(int status, String detail) {
      this(status, detail, Optional.empty());
    }

    /** Whether the same question may be answered later. What was paid is not paid again. */
    public boolean passing() {
      return drew.isEmpty() && (status == 408 || status == 429 || status >= 500);
    }

    @Override
    public Usage usage() {
      return drew.orElse(Usage.NONE);
    }

    @Override
    public Failed costing(Usage other) {
      return new Failed(status, detail, retryAfter, limited, drew.map(_ -> other), code);
    }

    /** Returns a copy with a more specific code. */
    public Failed withCode(ErrorCode specific) {
      return new Failed(status, detail, retryAfter, limited, drew, specific.asField());
    }

    /**
     * Returns the code, or derives one if the failure predates codes or has a code of a newer
     * version.
     */
    public ErrorCode errorCode() {
      return LegacyErrorPhrases.resolve(code, status, detail)
          .orElseGet(() -> impliedCode(status, limited));
    }

    private static ErrorCode impliedCode(int status, Optional<Limited> limited) {
      if (limited.isPresent()) {
        return ErrorCode.forRule(limited.get().rule());
      }
      return switch (status) {
        case 401 -> ErrorCode.AUTHENTICATION_FAILED;
        case 404 -> ErrorCode.MODEL_NOT_FOUND;
        case 408, 504 -> ErrorCode.TIMEOUT;
        case 429 -> ErrorCode.RATE_LIMITED;
        default -> ErrorCode.MODEL_FAILED;
      };
    }
  }

  /** One tool call as the model asked for it. */
  record Call(String id, String tool, JsonNode arguments) {}
}
