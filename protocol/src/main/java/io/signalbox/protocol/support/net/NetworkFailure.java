package io.signalbox.protocol.support.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;

/**
 * Decides for every outbound request whether it was sent, and explains why it failed. Explanations
 * call the server "it", and never quote its address, which may hold a secret.
 *
 * @param proxy the proxy on the way to the server
 */
public record NetworkFailure(Throwable failure, Optional<ProxyServer> proxy) {
  /** The JDK reports a refused tunnel and a TLS alert only in its messages. */
  private static final String TUNNEL_REFUSED = "Tunnel failed, got: ";

  private static final String CERTIFICATE_ALERT =
      ".*Received fatal alert: (unknown_ca|\\w*certificate\\w*)";

  private static final String HANDSHAKE_ENDED =
      "Remote host (terminated the handshake|closed the channel)";

  /** Returns the failure of a request that a proxy has answered instead of passing it on. */
  public static IOException proxyRefusal(int status) {
    return new IOException(TUNNEL_REFUSED + status);
  }

  /**
   * Returns a {@link RequestNotSentException} only if the server cannot have got the request.
   *
   * @param writes how often the client may have written the request to a connection
   */
  public IOException toException(int writes) {
    return toException(writes, false);
  }

  /**
   * Like {@link #toException(int)}, for a connection that may have used TLS.
   *
   * @param mayRenegotiate whether the server may have begun a second handshake after it had read
   *     the request, so that a failed handshake proves nothing
   */
  public IOException toException(int writes, boolean mayRenegotiate) {
    // The JDK also starts to write if the server hangs up in the handshake, but has no keys then.
    boolean lacksKeys = has(SSLHandshakeException.class) && rootMessage().matches(HANDSHAKE_ENDED);
    // In TLS 1.3, a client writes before the server has checked its certificate. A server that
    // refuses the certificate ends the handshake, and so never decrypts the request.
    if (writes == 0 || (writes == 1 && !mayRenegotiate && (lacksKeys || isClientRefused()))) {
      String way = proxy.map(it -> " through the proxy " + it).orElse("");
      String other = "the connection" + way + " failed (" + rootMessage() + "). Check the network.";
      return new RequestNotSentException(findCause().orElse(other), failure);
    }
    boolean isClear = findCause().isEmpty() || failure.getClass() == HttpTimeoutException.class;
    return isClear && failure instanceof IOException it
        ? it
        : new IOException(findCause().orElseGet(this::rootMessage), failure);
  }

  /** Returns whether the session's protocol lets a server begin another handshake at any time. */
  public static boolean allowsRenegotiation(SSLSession session) {
    return !session.getProtocol().equals("TLSv1.3");
  }

  /** Returns whether the server has refused the client's certificate, or the lack of one. */
  public boolean isClientRefused() {
    return has(SSLHandshakeException.class) && rootMessage().matches(CERTIFICATE_ALERT);
  }

  /** Returns whether nothing listens. The JDK also wraps other failures in this exception. */
  public boolean isRefused() {
    return has(ConnectException.class)
        && !has(UnresolvedAddressException.class)
        && !has(HttpTimeoutException.class);
  }

  /** Returns whether the failure or one of its causes has the type. */
  public boolean has(Class<? extends Throwable> type) {
    return causes().stream().anyMatch(type::isInstance);
  }

  private Optional<String> findCause() {
    String root = rootMessage();
    String peer = proxy.map(it -> "the proxy " + it).orElse("it");
    String cause;
    if (root.matches(TUNNEL_REFUSED + "40[17]")) {
      cause = "%1$s answered %2$s. Check the login in its address, http://USER:PASSWORD@HOST:PORT.";
    } else if (root.startsWith(TUNNEL_REFUSED)) {
      cause = "%1$s answered %2$s. Check the proxy's rules, or add the host to NO_PROXY.";
    } else if (isClientRefused()) {
      cause = "it requires a client certificate that it trusts: %2$s. Set one with `tls`.";
    } else if (has(CertPathBuilderException.class)) {
      cause = "its certificate is not trusted. Add its authority to SIGNALBOX_OUTBOUND_CA_FILE.";
    } else if (has(CertificateException.class)) {
      cause = "its certificate is not valid (%2$s). Check the host name, or renew the certificate.";
    } else if (has(HttpTimeoutException.class) || has(SocketTimeoutException.class)) {
      cause = "%1$s did not open the connection in time. Check the firewall and HTTPS_PROXY.";
    } else if (has(UnresolvedAddressException.class) || has(UnknownHostException.class)) {
      cause = "%1$s has a name that does not resolve. Check the name and HTTPS_PROXY.";
    } else if (isRefused()) {
      cause = "%1$s does not accept connections. Check its address, and that it is running.";
    } else if (has(SSLException.class)) {
      cause = "TLS failed: %2$s. Check the port, and whether it requires a client certificate.";
    } else {
      return Optional.empty();
    }
    return Optional.of(cause.formatted(peer, root.replace(TUNNEL_REFUSED, "")));
  }

  private String rootMessage() {
    Throwable root = causes().getLast();
    return Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
  }

  @SuppressWarnings("NullAway") // The stream ends before the null.
  private List<Throwable> causes() {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(20).toList();
  }
}
