package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/**
 * A request failure that is returned as an RFC 9457 problem document. It is thrown where it is
 * detected and converted to a response in one place. It has no stack trace.
 */
public final class ProblemException extends RuntimeException {
  private static final String TYPE_PREFIX = "urn:signalbox:problem:";
  private static final String CODE_MEMBER = "code";

  private final int status;
  private final String code;
  private final List<ValidationError> errors;
  private final Map<String, String> headers;
  private final Map<String, JsonNode> extensions;

  private ProblemException(
      int status,
      String code,
      String detail,
      List<ValidationError> errors,
      Map<String, String> headers,
      Map<String, JsonNode> extensions) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
    this.errors = List.copyOf(errors);
    this.headers = Map.copyOf(headers);
    this.extensions = Map.copyOf(extensions);
  }

  public static ProblemException of(int status, String code, String detail) {
    return new ProblemException(status, code, detail, List.of(), Map.of(), Map.of());
  }

  /** Returns whether an asynchronous failure is a problem with this status. */
  public static boolean hasStatus(int status, Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    return cause instanceof ProblemException problem && problem.status == status;
  }

  /** Returns the result of a lookup, or nothing if it fails with 404. */
  public static <T> CompletionStage<Optional<T>> emptyIfNotFound(CompletionStage<T> lookup) {
    return lookup
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                hasStatus(404, failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  public static ProblemException malformed(String detail) {
    return of(400, "malformed", detail);
  }

  public static ProblemException notFound(String detail) {
    return of(404, "not-found", detail);
  }

  public static ProblemException conflict(String detail) {
    return of(409, "conflict", detail);
  }

  /** Names the missing permission and reveals nothing about existing resources. */
  public static ProblemException notPermitted(String permission) {
    return notPermitted(permission, "This request needs the permission " + permission + ".");
  }

  /** Names the missing permission in the rule and explains it with the given detail. */
  public static ProblemException notPermitted(String permission, String detail) {
    return forbiddenBy("permission:" + permission, detail);
  }

  /** Refuses a request that no permission would allow. */
  public static ProblemException notAllowed(String detail) {
    return of(403, "not-allowed", detail).withCode(ErrorCode.PERMISSION_DENIED);
  }

  /** Refuses a request because of whose thing it concerns, and not for lack of a permission. */
  public static ProblemException notOwner(String detail) {
    return forbiddenBy("owner", detail);
  }

  /** Rejects a request that affects all tenants and therefore requires an operator. */
  public static ProblemException notOperator() {
    String detail = "This request is only for the gateway's operators. It needs the role ";
    return forbiddenBy("role:" + Role.OPERATOR, detail + Role.OPERATOR + ".");
  }

  private static ProblemException forbiddenBy(String rule, String detail) {
    return notAllowed(detail).withMember("rule", TextNode.valueOf(rule));
  }

  public static ProblemException tooLarge(long limit) {
    return of(413, "too-large", "The body may have at most " + limit + " bytes.");
  }

  public static ProblemException unsupported(String detail) {
    return of(415, "unsupported-media-type", detail);
  }

  public static ProblemException invalid(String detail, List<ValidationError> errors) {
    return new ProblemException(422, "invalid", detail, errors, Map.of(), Map.of());
  }

  /** Reports one invalid query parameter or header, which has no JSON pointer. */
  public static ProblemException invalid(String detail) {
    return invalid(detail, List.of(new ValidationError("", detail)));
  }

  public static ProblemException notReady(String detail, Duration retryAfter) {
    return of(503, "not-ready", detail).retryAfter(retryAfter);
  }

  /** Adds a Retry-After header in whole seconds, at least one. */
  public ProblemException retryAfter(Duration delay) {
    long seconds = Math.max(1, (delay.toMillis() + 999) / 1000);
    return withHeader("Retry-After", Long.toString(seconds));
  }

  public ProblemException withHeader(String name, String value) {
    Map<String, String> updated = new LinkedHashMap<>(headers);
    updated.put(name, value);
    return new ProblemException(status, code, detail(), errors, updated, extensions);
  }

  /** Returns a copy with another status and detail, and the same error code. */
  public ProblemException restated(int otherStatus, String otherDetail) {
    return new ProblemException(otherStatus, code, otherDetail, errors, headers, extensions)
        .withMember(CODE_MEMBER, TextNode.valueOf(errorCodeId()));
  }

  /** Returns the same problem with each of its field errors changed. */
  public ProblemException withErrors(UnaryOperator<ValidationError> change) {
    return new ProblemException(
        status, code, detail(), errors.stream().map(change).toList(), headers, extensions);
  }

  /** Adds an extension member to the document. */
  public ProblemException withMember(String member, JsonNode value) {
    Map<String, JsonNode> updated = new LinkedHashMap<>(extensions);
    updated.put(member, value);
    return new ProblemException(status, code, detail(), errors, headers, updated);
  }

  /** Returns a copy with a more specific code than the general code of its status. */
  public ProblemException withCode(ErrorCode specific) {
    return withMember(CODE_MEMBER, TextNode.valueOf(specific.id()));
  }

  /** Returns the id of the problem's {@link ErrorCode}. */
  public String errorCodeId() {
    JsonNode specific = extensions.get(CODE_MEMBER);
    return specific == null ? ErrorCode.forStatus(status).id() : specific.asText();
  }

  public int status() {
    return status;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  /** Returns the standard HTTP phrase for the status. A provider's status may not have one. */
  private String title() {
    return StatusCodes.lookup(status).map(StatusCode::reason).orElse("Error");
  }

  /** Builds the response. {@code instance} identifies the failed request. */
  public ApiResponse.JsonResponse toResponse(String instance) {
    ObjectNode body = Json.object();
    body.put("type", TYPE_PREFIX + code).put("title", title()).put("status", status);
    body.put("detail", detail()).put("instance", instance).put(CODE_MEMBER, errorCodeId());
    if (!errors.isEmpty()) {
      body.set("errors", Json.tree(errors));
    }
    extensions.forEach(body::set);
    return new ApiResponse.JsonResponse(status, body).withHeaders(headers);
  }
}
