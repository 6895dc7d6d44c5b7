package io.signalbox.http;

import static com.google.common.base.Preconditions.checkState;

import io.signalbox.http.core.PathPrefix;
import io.signalbox.protocol.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The console's static files, held in memory (a few megabytes). A build made without Node.js has
 * none.
 */
final class ConsoleAssets {
  static final String INDEX = "index.html";

  private static final Map<String, ContentType> TYPES =
      Map.of(
          "html", ContentTypes.TEXT_HTML_UTF8,
          "js", ContentTypes.create(MediaTypes.text("javascript"), HttpCharsets.UTF_8),
          "css", ContentTypes.create(MediaTypes.TEXT_CSS, HttpCharsets.UTF_8),
          "txt", ContentTypes.TEXT_PLAIN_UTF8,
          "json", ContentTypes.APPLICATION_JSON,
          "svg", ContentTypes.create(MediaTypes.IMAGE_SVG_XML),
          "png", ContentTypes.create(MediaTypes.IMAGE_PNG),
          "ico", ContentTypes.create(MediaTypes.IMAGE_X_ICON),
          "woff2", ContentTypes.create(MediaTypes.FONT_WOFF_2));

  private final Map<String, Asset> files;

  /**
   * One static file.
   *
   * @param gzip the gzip-compressed content, if available
   * @param etag an entity tag that changes with the content
   */
  record Asset(ContentType contentType, ByteString plain, Optional<ByteString> gzip, String etag) {
    /** Returns the file as it is served under the path prefix. Only HTML has absolute links. */
    Asset under(String prefix) {
      if (prefix.isEmpty() || !contentType.equals(ContentTypes.TEXT_HTML_UTF8)) {
        return this;
      }
      ByteString page = ByteString.fromString(PathPrefix.prefixLinks(plain.utf8String(), prefix));
      return new Asset(contentType, page, Optional.empty(), etag + prefix);
    }
  }

  private ConsoleAssets(Map<String, Asset> files) {
    this.files = Map.copyOf(files);
  }

  static ConsoleAssets empty() {
    return new ConsoleAssets(Map.of());
  }

  /** Returns the console bundled with this build. All gateways in a process share it. */
  static ConsoleAssets bundled() {
    return BundledAssets.FILES;
  }

  private static final class BundledAssets {
    static final ConsoleAssets FILES = load("/console");
  }

  /** Loads the files listed in the manifest of this classpath directory. */
  static ConsoleAssets load(String directory) {
    byte[] manifest = readResource(directory + "/files");
    if (manifest == null) {
      return empty();
    }
    Map<String, Asset> files = new HashMap<>();
    for (String line : new String(manifest, StandardCharsets.UTF_8).lines().toList()) {
      String name = line.substring(line.indexOf(' ') + 1);
      byte[] plain = readRequired(directory + "/" + name);
      Optional<ByteString> gzip =
          line.startsWith("gzip ")
              ? Optional.of(
                  ByteString.fromArrayUnsafe(readRequired(directory + "/" + name + ".gz")))
              : Optional.empty();
      String digest = Sha256.hex(plain).substring(0, 20);
      files.put(
          name, new Asset(contentType(name), ByteString.fromArrayUnsafe(plain), gzip, digest));
    }
    return new ConsoleAssets(files);
  }

  Optional<Asset> find(String name) {
    return Optional.ofNullable(files.get(name));
  }

  private static ContentType contentType(String name) {
    return TYPES.getOrDefault(
        name.substring(name.lastIndexOf('.') + 1), ContentTypes.APPLICATION_OCTET_STREAM);
  }

  private static byte[] readRequired(String name) {
    byte[] bytes = readResource(name);
    checkState(bytes != null, "The console resource %s is missing from the build.", name);
    return bytes;
  }

  private static byte @Nullable [] readResource(String name) {
    try (InputStream in = ConsoleAssets.class.getResourceAsStream(name)) {
      return in == null ? null : in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
