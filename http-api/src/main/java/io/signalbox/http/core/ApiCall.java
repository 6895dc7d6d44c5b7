package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.trace.SpanId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.MediaRange;
import org.apache.pekko.http.javadsl.model.headers.Accept;
import org.apache.pekko.util.ByteString;

/**
 * A routed request. By the time a handler gets it, it has its caller and its body.
 *
 * @param path the decoded values of the pattern's parameters
 * @param principal the caller, which is absent only on public endpoints
 * @param seed a value that is the same for every retry of a request with an Idempotency-Key
 */
public record ApiCall(
    HttpRequest request,
    HttpEndpoint endpoint,
    Map<String, String> path,
    Optional<Principal> principal,
    ByteString body,
    Optional<String> seed) {
  /** The request attribute that holds the span ID, if the span is exported to a collector. */
  public static final AttributeKey<SpanId> SPAN = AttributeKey.create("span", SpanId.class);

  /** Whether an earlier request with the same Idempotency-Key may have taken effect. */
  public static final AttributeKey<Boolean> RETRY = AttributeKey.create("retry", Boolean.class);

  /** The attribute that holds the {@link #credential}. */
  public static final AttributeKey<SecretValue> CREDENTIAL =
      AttributeKey.create("credential", SecretValue.class);

  /** The change that an administrative request makes. */
  public static final AttributeKey<AuditTrail.PendingChange> CHANGE =
      AttributeKey.create("change", AuditTrail.PendingChange.class);

  private static final Set<String> CHANGES = Set.of("PUT", "PATCH", "DELETE");

  public ApiCall {
    path = Map.copyOf(path);
  }

  /** Returns a request that has no caller and no body yet. */
  public static ApiCall routed(
      HttpRequest request, HttpEndpoint endpoint, Map<String, String> path) {
    return new ApiCall(
        request, endpoint, path, Optional.empty(), ByteString.emptyByteString(), Optional.empty());
  }

  public String path(String name) {
    String value = path.get(name);
    if (value == null) {
      throw new IllegalArgumentException(endpoint.pattern() + " has no parameter " + name);
    }
    return value;
  }

  /** Returns the query parameter if it is present and not empty. */
  public Optional<String> query(String name) {
    Optional<String> value = request.getUri().query().get(name).filter(text -> !text.isEmpty());
    if (value.isPresent() && !JsonTextValidator.isStorable(value.get())) {
      throw ProblemException.malformed(
          "The query parameter " + name + " contains a NUL or half of a surrogate pair.");
    }
    return value;
  }

  /** Returns all values of a query parameter that may be repeated. */
  public List<String> queryValues(String name) {
    return request.getUri().query().getAll(name);
  }

  public Optional<String> header(String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }

  /**
   * Returns whether the client asks for a media type. A generated client lists every type of an
   * operation, even that of errors, and can read only the first, so its types are ranked.
   */
  public boolean prefersToJson(String mediaType) {
    List<MediaRange> ranges = new ArrayList<>();
    request.getHeader(Accept.class).ifPresent(it -> it.getMediaRanges().forEach(ranges::add));
    if (ranges.isEmpty()) {
      // Pekko leaves a header that it does not parse as text.
      return header("Accept").orElse("").contains(mediaType);
    }
    boolean isRanked = header("Accept").orElse("").contains("application/problem+json");
    return ranges.stream()
        .filter(it -> it.qValue() > 0)
        .sorted(Comparator.comparingDouble(MediaRange::qValue).reversed())
        .map(it -> it.toString().split(";", -1)[0])
        .filter(it -> it.equals(mediaType) || (isRanked && it.equals("application/json")))
        .findFirst()
        .equals(Optional.of(mediaType));
  }

  /** Returns the address from which the request came. */
  public Optional<String> remoteAddress() {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(it -> it.getAddress())
        .map(InetAddress::getHostAddress);
  }

  public Principal caller() {
    return principal.orElseThrow(
        () ->
            new IllegalStateException(
                endpoint.pattern() + " is a public endpoint and has no caller."));
  }

  /** Returns the limits of the caller's browser token, if the request presents one. */
  public Optional<BrowserGrant> browser() {
    return principal.flatMap(it -> it.membership().browser());
  }

  /** Returns the permission that this request needs. */
  public String permission() {
    return endpoint.permission(path);
  }

  /** Returns whether the caller lacks the endpoint's permission and sees only its own data. */
  public boolean isLimitedToOwn() {
    return endpoint.access() == HttpEndpoint.Access.OWN
        && !caller().rights().allowsInAnyNamespace(permission());
  }

  /** Refuses a caller that is no operator, for a request that concerns all tenants. */
  public void requireOperator() {
    if (!caller().operator()) {
      throw ProblemException.notOperator();
    }
  }

  /** Returns whose things the caller may see and change. */
  public Visibility visibility() {
    return isLimitedToOwn() ? Visibility.ownOnly(caller()) : Visibility.of(caller());
  }

  /**
   * Requires access to content, and notes the reading. Content that the caller may not read is
   * reported as missing, and a change that it may not make is refused with 403.
   *
   * @param kind the word for the content, such as {@code thread}
   * @param missing the problem for content of that kind that does not exist
   */
  public void require(
      Owner owner, AccessLevel needed, String kind, String id, Supplier<ProblemException> missing) {
    AccessLevel level = visibility().accessTo(owner);
    if (level.allows(needed)) {
      if (needed.allows(AccessLevel.READ)) {
        noteReading(owner, kind, id);
      }
    } else if (level.allows(AccessLevel.READ)) {
      String contact =
          owner.isPerson()
              ? "its owner"
              : owner.team().map("a lead of the team "::concat).orElse("an administrator");
      throw ProblemException.notOwner(
          "The %s %s belongs to %s. You may read it, but not make this change. Ask %s."
              .formatted(kind, id, owner.principal(), contact));
    } else {
      throw missing.get();
    }
  }

  /** Notes that the response contains the owner's content. Only another person's is recorded. */
  public void noteReading(Owner owner, String kind, String id) {
    if (visibility().auditsReadingOf(owner)) {
      readings().add(tenant(), caller().id(), owner.principal(), kind, id);
    }
  }

  /** Returns the request's readings. A stream that notes one must wait until it is stored. */
  public ContentReadings readings() {
    return request
        .getAttribute(ContentReadings.KEY)
        .orElseThrow(() -> new IllegalStateException("The request cannot record readings."));
  }

  /** Returns the same request for an end user, or fails if the name is invalid. */
  public ApiCall forEndUser(String name) {
    return withPrincipal(RequestOwner.forEndUser(caller(), name));
  }

  public String tenant() {
    return caller().tenant();
  }

  /**
   * Returns the body's {@code type/subtype} in lower case, or an empty string if the request has
   * none.
   */
  public String mediaType() {
    String type = RequestBodyReader.mediaType(request.entity());
    return type.equals("none/none") ? "" : type;
  }

  /** Returns the media type with its parameters, such as the character set. */
  public String contentType() {
    return request.entity().getContentType().toString();
  }

  /** Parses the JSON body. */
  public JsonNode json() {
    return RequestBodyReader.parse(jsonBytes());
  }

  /**
   * Reads the JSON body, and fails with all its errors, including the fields that were not read.
   */
  public <T> T bind(Function<JsonFieldReader, T> reader) {
    return JsonFieldReader.bind(json(), reader);
  }

  /** Returns the bytes of a body that is declared to be JSON. They must not be changed. */
  public byte[] jsonBytes() {
    if (body.isEmpty()) {
      throw ProblemException.malformed("A JSON body is required.");
    }
    RequestBodyReader.requireJson(mediaType());
    return body.toArrayUnsafe();
  }

  /** Parses the JSON body, or returns an empty object if the request has no body. */
  public JsonNode jsonOrEmpty() {
    JsonNode json = body.isEmpty() ? Json.object() : json();
    return json.isNull() ? Json.object() : json; // Generated clients send null for no body.
  }

  /** Returns the request path, for the {@code instance} field of problem documents. */
  public static String instance(HttpRequest request) {
    return request.getUri().path();
  }

  /** Returns the same request with another principal. */
  public ApiCall withPrincipal(Principal other) {
    return new ApiCall(request, endpoint, path, Optional.of(other), body, seed);
  }

  /** Returns the same request with another body. */
  public ApiCall withBody(ByteString other) {
    return new ApiCall(request, endpoint, path, principal, other, seed);
  }

  /** Returns the same call with another form of its HTTP request. */
  public ApiCall withRequest(HttpRequest other) {
    return new ApiCall(other, endpoint, path, principal, body, seed);
  }

  /** Returns the same request with a further attribute. */
  public <T> ApiCall withAttribute(AttributeKey<T> key, T value) {
    return withRequest(request.addAttribute(key, value));
  }

  /** Returns the same request with other values of its parameters. */
  public ApiCall withPath(Map<String, String> other) {
    return new ApiCall(request, endpoint, other, principal, body, seed);
  }

  /**
   * Returns the call for work that outlives its request. It keeps the caller and the audit of its
   * readings, and drops the connection, headers, query, body and idempotency key.
   */
  public ApiCall detach() {
    HttpRequest bare = HttpRequest.create().addAttribute(ContentReadings.KEY, readings());
    return new ApiCall(
        bare, endpoint, path, principal, ByteString.emptyByteString(), Optional.empty());
  }

  /** Returns the key, token or session with which the caller was authenticated. */
  public Optional<SecretValue> credential() {
    return request.getAttribute(CREDENTIAL);
  }

  /**
   * Runs a handler on this thread, so that its change depends on the request's precondition and
   * commits with its audit entry.
   */
  public <T> T withinChange(Supplier<T> handler) {
    ScopedValue.Carrier scope = ScopedValue.where(Precondition.CURRENT, precondition());
    return request
        .getAttribute(CHANGE)
        .map(it -> scope.where(AuditTrail.CURRENT_CHANGE, it))
        .orElse(scope)
        .call(handler::get);
  }

  /** Refuses a precondition that no store would check, because the change would then be blind. */
  private Precondition precondition() {
    boolean isChange = endpoint.isOfTheApi() && CHANGES.contains(endpoint.method());
    if (endpoint.storedKind().isEmpty() && !isChange) {
      return Precondition.NONE;
    }
    var sent = new Precondition(endpoint.storedKind(), list("if-match"), list("if-none-match"));
    // The deletion of something that does not exist fails anyway.
    boolean isImplied =
        endpoint.method().equals("DELETE") && sent.ifMatch().equals(Optional.of("*"));
    if (endpoint.storedKind().isEmpty()
        && (sent.ifNoneMatch().isPresent() || (sent.ifMatch().isPresent() && !isImplied))) {
      throw Precondition.failure(
          "This resource has no ETag. Send the request without If-Match and If-None-Match.");
    }
    return sent;
  }

  /** Returns all lines of a header as one list. */
  private Optional<String> list(String lowerCaseName) {
    return Streams.stream(request.getHeaders())
        .filter(it -> it.is(lowerCaseName))
        .map(HttpHeader::value)
        .reduce((first, second) -> first + "," + second);
  }

  public ApiCall withoutIdempotencySeed() {
    return new ApiCall(request, endpoint, path, principal, body, Optional.empty());
  }

  public ApiCall withIdempotencySeed(String value) {
    return new ApiCall(request, endpoint, path, principal, body, Optional.of(value));
  }
}
