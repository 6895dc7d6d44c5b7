package io.signalbox.protocol.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.connection.SecretValue;
import java.net.URI;
import java.util.Map;

/** Makes and ends connections. Methods block, and throw a {@link RefusalException} if they fail. */
public interface ConnectionService {
  /**
   * The prefix of the path to which an issuer sends the browser back. Each server has its own, so
   * that one server's issuer cannot obtain the code of another (RFC 9700, section 4.4.2).
   */
  String RETURN_PATH = "/v1/connections/return/";

  /** The prefix of the path of the gateway's client ID metadata document for one server. */
  String CLIENT_PATH = "/v1/connections/client/";

  UserConnectionStore store();

  /** Stores a personal token as the caller's connection. */
  UserConnection connect(Principal caller, ConnectionTarget target, SecretValue token);

  /** Returns the issuer's page on which the caller consents. It replaces an unfinished consent. */
  URI beginConsent(Principal caller, ConnectionTarget target, String publicUrl);

  /** Completes a consent with the issuer's response. It works once, and only for its beginner. */
  UserConnection completeConsent(Principal caller, String server, Map<String, String> response);

  /** Asks the issuer to revoke the tokens of a deleted connection. A failure is only logged. */
  void revoke(UserConnectionStore.Stored deleted);

  /** Returns the gateway's description as an OAuth client (RFC 7591). */
  static ObjectNode describeClient(String publicUrl, String server) {
    ObjectNode client =
        Json.object()
            .put("client_name", "Signalbox")
            .put("token_endpoint_auth_method", "none")
            .put("application_type", publicUrl.startsWith("https:") ? "web" : "native");
    client.putArray("redirect_uris").add(publicUrl + RETURN_PATH + server);
    client.putArray("grant_types").add("authorization_code").add("refresh_token");
    client.putArray("response_types").add("code");
    return client;
  }
}
