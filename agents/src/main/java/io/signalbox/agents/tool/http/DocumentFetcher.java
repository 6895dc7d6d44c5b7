package io.signalbox.agents.tool.http;

import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/** Downloads a document that a call needs before it can be made. */
public final class DocumentFetcher {
  private DocumentFetcher() {}

  /** Returns the complete document, following redirects. */
  public static ByteString get(
      HttpCallScope http, URI address, RequestAuthorization authorization, String description)
      throws CallException {
    return fetch(http, address, authorization, description).body();
  }

  /** Returns the successful response, following redirects. */
  public static OutboundResponse fetch(
      HttpCallScope http, URI address, RequestAuthorization authorization, String description)
      throws CallException {
    var call =
        new PreparedHttpCall(
            "GET",
            address,
            Map.of("Accept", List.of("application/json, application/yaml, */*;q=0.5")),
            Set.of(),
            Optional.empty(),
            PreparedHttpCall.Output.RAW,
            false,
            PreparedHttpCall.Redirects.ALL,
            OutcomeClassifier.READ);
    var response = RedirectFollower.follow(http, call, authorization).response();
    if (!response.isSuccess()) {
      String location = address.getHost() + address.getRawPath();
      String detail =
          "Could not fetch %s at %s: the server answered %d: %s"
              .formatted(description, location, response.status(), response.excerpt());
      String kind = HttpCallRunner.errorKind(response.status());
      throw CallException.failed(
          kind, response.status(), detail, RetryAfterHeader.of(response, http.now()));
    }
    return response;
  }
}
