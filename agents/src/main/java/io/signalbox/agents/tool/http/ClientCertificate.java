package io.signalbox.agents.tool.http;

import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** The client certificate in a secret. It is presented only to the origins of that secret. */
public record ClientCertificate(SecretStore store, String secret, TlsIdentity identity) {
  /** Parsing makes a signature, which is too slow for each call. */
  private static final Map<String, TlsIdentity> PARSED =
      CacheBuilder.newBuilder().maximumSize(256).<String, TlsIdentity>build().asMap();

  /** Reads the current value of the secret, if one is named. Its fields may have any names. */
  public static Optional<ClientCertificate> load(SecretStore store, Optional<String> secret)
      throws CallException {
    if (secret.isEmpty()) {
      return Optional.empty();
    }
    String pem = String.join("\n", store.fields(secret.get()).values());
    try {
      TlsIdentity identity = PARSED.computeIfAbsent(Sha256.hex(pem), _ -> TlsIdentity.parse(pem));
      identity.requireValidAt(NodeClock.now());
      return Optional.of(new ClientCertificate(store, secret.get(), identity));
    } catch (IllegalArgumentException e) {
      String detail = "The secret '%s' %s".formatted(secret.get(), e.getMessage());
      throw CallException.failed("configuration", 400, detail).withCode(ErrorCode.SECRET_INVALID);
    }
  }

  /** Returns the identity for the upstream itself, which is never called without it. */
  public TlsIdentity requireFor(URI address) throws CallException {
    if (!"https".equalsIgnoreCase(address.getScheme())) {
      throw CallException.failed("configuration", 400, "The field tls needs an https address.");
    }
    store.requireOrigin(secret, address);
    return identity;
  }

  /** Adds the certificate to a request to an issuer, if the secret's origins allow that. */
  OutboundRequest offer(OutboundRequest request) {
    try {
      return request.presenting(requireFor(request.uri()));
    } catch (CallException _) {
      return request; // Most issuers need no certificate.
    }
  }
}
