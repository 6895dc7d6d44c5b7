package io.signalbox.http.core;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads request bodies within size and time limits, and reports where they are malformed. */
public final class RequestBodyReader {
  /** Reads JSON, and throws a {@link ProblemException} for a number that cannot be stored. */
  public static final ObjectReader FINITE_READER =
      UntrustedJson.READER.with(new FiniteNumberNodes());

  private static final ObjectReader STRICT_READER =
      UntrustedJson.STRICT_READER
          .with(new FiniteNumberNodes())
          .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

  /**
   * Rejects numbers that would overflow to infinity. JSON has no infinity, and they would otherwise
   * be stored as text.
   */
  private static final class FiniteNumberNodes extends JsonNodeFactory {
    @Override
    public NumericNode numberNode(double value) {
      require(Double.isFinite(value));
      return super.numberNode(value);
    }

    @Override
    public ValueNode numberNode(@Nullable BigDecimal value) {
      require(
          value == null
              || (Double.isFinite(value.doubleValue())
                  && Math.abs((long) value.scale()) <= MAX_SCALE));
      return super.numberNode(value);
    }

    private static void require(boolean condition) {
      if (!condition) {
        throw ProblemException.invalid(
            "A number in the body is too large or too small. Its magnitude may be at most 1.8e308,"
                + " with at most "
                + MAX_SCALE
                + " digits after the decimal point.");
      }
    }
  }

  /**
   * The maximum scale of a number. With a larger scale, a single addition could exhaust a node's
   * memory.
   */
  private static final int MAX_SCALE = 1000;

  /** An oversized body is read and discarded up to this multiple of the limit. */
  private static final int DRAIN_FACTOR = 4;

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  private RequestBodyReader() {}

  /** Reads the whole body. Fails if it is longer than {@code limit} or takes too long. */
  public static CompletionStage<ByteString> read(
      HttpRequest request, long limit, Duration timeout, ActorSystem<?> system) {
    if (request.entity().getContentLengthOption().orElse(0) > limit) {
      return CompletableFuture.failedStage(ProblemException.tooLarge(limit));
    }
    if (request.entity() instanceof HttpEntity.Strict strict) {
      // The data is a slice of the network's buffer, which each reader would otherwise copy.
      return CompletableFuture.completedStage(strict.getData().compact());
    }
    // An oversized body is drained for a while, because a client that is cut off would not see the
    // response.
    var bytes = request.entity().withSizeLimit(DRAIN_FACTOR * limit).getDataBytes();
    return bytes
        .mapError(EntityStreamSizeException.class, _ -> ProblemException.tooLarge(limit))
        .completionTimeout(timeout)
        .runWith(Sink.fold(new PartialBody(limit), PartialBody::append), system)
        .thenApply(PartialBody::take);
  }

  /** The part of one body that has been read. The content is dropped once it exceeds the limit. */
  private static final class PartialBody {
    private final long limit;
    private ByteString bytes = ByteString.emptyByteString();
    private long size;

    PartialBody(long limit) {
      this.limit = limit;
    }

    PartialBody append(ByteString chunk) {
      size += chunk.size();
      bytes = size > limit ? ByteString.emptyByteString() : bytes.concat(chunk);
      return this;
    }

    /**
     * Returns the body as one array, which a parser can share. It lets go of the chunks, because
     * the finished stream stays reachable for as long as the request does.
     */
    ByteString take() {
      if (size > limit) {
        throw ProblemException.tooLarge(limit);
      }
      ByteString body = bytes.compact();
      bytes = ByteString.emptyByteString();
      return body;
    }
  }

  public static JsonNode parse(byte[] bytes) {
    String source = text(bytes);
    try {
      return JsonTextValidator.validate(source, STRICT_READER.readTree(source));
    } catch (JsonProcessingException e) {
      JsonLocation location = e.getLocation();
      String position =
          location == null
              ? ""
              : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
      throw ProblemException.malformed(
          "The body is malformed JSON" + position + ": " + UntrustedJson.describe(e));
    }
  }

  /** Decodes the bytes as UTF-8, and rejects any other encoding as malformed. */
  public static String text(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw ProblemException.malformed("The body is not UTF-8.");
    }
  }

  static String mediaType(HttpEntity entity) {
    var type = entity.getContentType().mediaType();
    return (type.mainType() + "/" + type.subType()).toLowerCase(Locale.ROOT);
  }

  static void requireJson(String mediaType) {
    if (!mediaType.isEmpty() && !isJson(mediaType)) {
      throw ProblemException.unsupported(
          "Send the body with Content-Type: application/json, not " + mediaType + ".");
    }
  }

  /** Returns whether the media type is JSON or is based on JSON. */
  public static boolean isJson(String mediaType) {
    return mediaType.equals("application/json") || mediaType.endsWith("+json");
  }

  /**
   * Discards the rest of the body for a limited time. Responding early closes the connection, and a
   * client that is still sending would see a connection error instead of the response. A client
   * that sent an Expect header receives the response anyway.
   */
  public static CompletionStage<Done> drain(
      HttpRequest request, long maxBytes, ActorSystem<?> system) {
    if (request.entity().isStrict() || request.getHeader("Expect").isPresent()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    var discarded = request.entity().withSizeLimit(DRAIN_FACTOR * maxBytes).discardBytes(system);
    return discarded
        .completionStage()
        .exceptionally(
            _ -> Done.getInstance()) // The body was already consumed or is not worth waiting for.
        .toCompletableFuture()
        .completeOnTimeout(Done.getInstance(), DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
