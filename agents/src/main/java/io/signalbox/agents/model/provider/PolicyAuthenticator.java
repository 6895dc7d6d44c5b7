package io.signalbox.agents.model.provider;

import com.google.common.collect.Maps;
import io.signalbox.agents.model.provider.descriptor.ProviderAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.connection.UpstreamAccess;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Authenticates to a provider as its field {@code authentication} says. */
record PolicyAuthenticator(UpstreamAuthorizer upstreams, String tenant, UpstreamAccess access)
    implements ProviderAuthenticator {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
      throws CallException {
    return headers(target);
  }

  Map<String, String> headers(URI target) throws CallException {
    var http = upstreams.transport().scope(TIMEOUT);
    var request = OutboundRequest.get(target, Map.of());
    return headersOf(upstreams.authorize(tenant, access).apply(http, request));
  }

  /** Returns the headers for a second attempt after status 401, unless none would help. */
  Optional<Map<String, String>> answer(
      String challenge, URI target, Map<String, String> sent, byte[] body) throws CallException {
    var content = Optional.of(ByteString.fromArrayUnsafe(body));
    var rejected =
        new OutboundRequest("POST", target, Maps.transformValues(sent, List::of), content, false);
    var http = upstreams.transport().scope(TIMEOUT);
    var headers = HttpHeaders.of(Map.of("www-authenticate", List.of(challenge)), (_, _) -> true);
    var response = new OutboundResponse(401, headers, ByteString.emptyByteString());
    var retry =
        upstreams.authorize(tenant, access).retryAfterUnauthorized(http, rejected, response);
    return retry.map(PolicyAuthenticator::headersOf);
  }

  private static Map<String, String> headersOf(OutboundRequest request) {
    return Maps.transformValues(request.headers(), List::getFirst);
  }
}
