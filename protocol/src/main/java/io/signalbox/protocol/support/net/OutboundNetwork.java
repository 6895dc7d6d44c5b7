package io.signalbox.protocol.support.net;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProxySelector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The proxies and additional certificate authorities of a gateway, a connector or a command. They
 * are installed as the defaults of the process, so that every client library uses them. This must
 * happen before the first client is created.
 */
public record OutboundNetwork(
    Optional<ProxyServer> httpsProxy,
    Optional<ProxyServer> httpProxy,
    ProxyBypassList noProxy,
    List<X509Certificate> authorities) {
  private static final String PREFIX = "signalbox.outbound.";

  /** The installed network, as the environment variables that other programs read. */
  private static final Map<String, String> VARIABLES = new ConcurrentHashMap<>();

  /** Reads {@code signalbox.outbound} with a function from a setting's name to its value. */
  public static OutboundNetwork from(UnaryOperator<String> settings) {
    return new OutboundNetwork(
        ProxyServer.parseIfSet(settings.apply(PREFIX + "https-proxy"), PREFIX + "https-proxy"),
        ProxyServer.parseIfSet(settings.apply(PREFIX + "http-proxy"), PREFIX + "http-proxy"),
        ProxyBypassList.parse(settings.apply(PREFIX + "no-proxy"), PREFIX + "no-proxy"),
        readAuthorities(settings.apply(PREFIX + "ca-file"), PREFIX + "ca-file"));
  }

  /** Reads the file, if one is named. Errors name the given setting. */
  public static List<X509Certificate> readAuthorities(String file, String setting) {
    try {
      return file.isBlank() ? List.of() : Certificates.read(Path.of(file.strip()));
    } catch (IOException e) {
      throw new IllegalArgumentException(setting + ": cannot be read (" + e + ")", e);
    }
  }

  /** Adds the installed network to a child process's variables, which win in either spelling. */
  public static Map<String, String> addVariables(Map<String, String> own) {
    Map<String, String> all = new HashMap<>(VARIABLES);
    all.keySet().removeIf(name -> own.keySet().stream().anyMatch(name::equalsIgnoreCase));
    all.putAll(own);
    return all;
  }

  /** Installs the network. Its files go to the data folder, or else to temporary files. */
  public void install(Optional<Path> data) throws IOException {
    // By default, the JDK leaves a Basic login out of a CONNECT request.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    if (httpsProxy.isPresent() || httpProxy.isPresent()) {
      var platform = Objects.requireNonNullElse(ProxySelector.getDefault(), ProxySelector.of(null));
      ProxySelector.setDefault(new OutboundProxy(httpsProxy, httpProxy, noProxy, platform));
      httpsProxy.ifPresent(it -> export("HTTPS_PROXY", it.url()));
      httpProxy.ifPresent(it -> export("HTTP_PROXY", it.url()));
      export("NO_PROXY", noProxy.text());
      VARIABLES.put("NODE_USE_ENV_PROXY", "1");
    }
    if (!authorities.isEmpty()) {
      installTrust(data);
    }
  }

  private static void export(String name, String value) {
    VARIABLES.putAll(Map.of(name, value, name.toLowerCase(Locale.ROOT), value));
  }

  /** Both files also hold the JVM's own authorities, because they replace a program's list. */
  private void installTrust(Optional<Path> data) throws IOException {
    var store = new ByteArrayOutputStream();
    var pem = new StringBuilder();
    try {
      var platform = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      platform.init((KeyStore) null);
      var manager = (X509TrustManager) platform.getTrustManagers()[0];
      List<X509Certificate> trusted = new ArrayList<>(authorities);
      trusted.addAll(List.of(manager.getAcceptedIssuers()));
      Certificates.toStore(trusted).store(store, new char[0]);
      for (X509Certificate it : trusted) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(it.getEncoded());
        pem.append("-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n");
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("The trust store cannot be written: " + e.getMessage(), e);
    }
    System.setProperty("javax.net.ssl.trustStore", write(data, ".jks", store.toByteArray()));
    System.setProperty("javax.net.ssl.trustStoreType", "JKS");
    System.clearProperty("javax.net.ssl.trustStorePassword");
    String bundle = write(data, ".pem", pem.toString().getBytes(StandardCharsets.US_ASCII));
    List.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS")
        .forEach(it -> VARIABLES.put(it, bundle));
  }

  /** Nodes may share a data folder, and a child process may run as another user. */
  private static String write(Optional<Path> data, String type, byte[] content) throws IOException {
    Path folder = data.orElse(Path.of(System.getProperty("java.io.tmpdir"))).toAbsolutePath();
    Path file = Files.write(Files.createTempFile(folder, "truststore", type), content);
    file.toFile().setReadable(true, false);
    file.toFile().deleteOnExit();
    Path target = data.isPresent() ? folder.resolve("truststore" + type) : file;
    return Files.move(file, target, StandardCopyOption.ATOMIC_MOVE).toString();
  }
}
