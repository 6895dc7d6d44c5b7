package io.signalbox.http.scim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.protocol.Json;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;

/** Gives every response below the SCIM address the media type and the error format of SCIM. */
public final class ScimResponses {
  public static final String ROOT = "/scim/v2";
  public static final String MESSAGES = "urn:ietf:params:scim:api:messages:2.0:";

  private static final String SCIM_TYPE = "scimType";
  private static final ContentType.WithFixedCharset SCIM_JSON =
      ContentTypes.create(MediaTypes.applicationWithFixedCharset("scim+json", HttpCharsets.UTF_8));

  private ScimResponses() {}

  /** Returns a 400 problem with one of the error types of RFC 7644, section 3.12. */
  public static ProblemException badRequest(String scimType, String detail) {
    return ProblemException.malformed(detail).withMember(SCIM_TYPE, TextNode.valueOf(scimType));
  }

  /** Converts the response to a SCIM request, and leaves any other as it is. */
  public static ApiResponse adapt(HttpRequest request, ApiResponse response) {
    if (!(response instanceof ApiResponse.JsonResponse json)
        || json.body().isEmpty()
        || !request.getUri().path().startsWith(ROOT + "/")) {
      return response;
    }
    // SCIM has no status 422.
    int status = json.status() == 422 ? 400 : json.status();
    JsonNode body = status < 400 ? json.body().get() : error(status, json.body().get());
    return new ApiResponse.RawResponse(
        HttpResponse.create()
            .withStatus(status)
            .addHeaders(ResponseRenderer.toHeaders(json.headers()))
            .withEntity(SCIM_JSON, ResponseRenderer.toJsonBytes(body)));
  }

  private static ObjectNode error(int status, JsonNode problem) {
    ObjectNode error = Json.object();
    error.putArray("schemas").add(MESSAGES + "Error");
    error.put("status", Integer.toString(status)).put("detail", problem.path("detail").asText());
    String fallbackType = problem.path("status").asInt() == 422 ? "invalidValue" : "invalidSyntax";
    return switch (status) {
      case 400 -> error.put(SCIM_TYPE, problem.path(SCIM_TYPE).asText(fallbackType));
      case 409 -> error.put(SCIM_TYPE, "uniqueness");
      default -> error;
    };
  }
}
