package io.signalbox.knowledge.encoder;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.run.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads one model from a hub into the cache. The model's folder appears only when all its files
 * are complete and come from one commit, and a cached model causes no request. The token goes only
 * to the hub, and a redirect to another host must pass the egress rules. Methods block.
 */
final class ModelHubClient {
  private static final Logger LOG = LoggerFactory.getLogger(ModelHubClient.class);
  private static final int MAX_REDIRECTS = 5;
  private static final String PARTIAL = ".partial-";
  private final EncoderSettings.Hub hub;
  private final String name;
  private final ProviderHttpClient http;
  private final long until;
  private String revision;
  private long bytes;

  private ModelHubClient(
      EncoderSettings.Hub hub, EncoderSettings.OnHub model, EgressSettings rules) {
    this.hub = hub;
    this.name = model.name();
    this.revision = model.revision();
    this.until = System.nanoTime() + hub.timeout().toNanos();
    Set<String> trusted = Set.of(EgressSettings.hostAndPort(hub.url()));
    this.http = ProviderHttpClient.forDownloads(new EgressGuard(rules.trusting(trusted)));
  }

  /** Returns the model's folder in the cache, after downloading it if it is not there. */
  static Path fetch(EncoderSettings.Hub hub, EncoderSettings.OnHub model, EgressSettings rules)
      throws IOException {
    Path parent = hub.cache().resolve(model.name().replace("/", "--"));
    Path folder = parent.resolve(encode(model.revision()));
    if (Files.isDirectory(folder)) {
      return folder;
    }
    Files.createDirectories(parent);
    deleteAbandoned(parent, Instant.now().minus(hub.timeout().multipliedBy(2)));
    Path partial = Files.createTempDirectory(parent, PARTIAL);
    try {
      LOG.info("Downloading the model {} from {} into {}.", model.name(), hub.url(), folder);
      new ModelHubClient(hub, model, rules).downloadAll(partial);
      try {
        Files.move(partial, folder, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        // Another node that shares the cache may have been faster.
        if (!Files.isDirectory(folder)) {
          throw e;
        }
      }
      return folder;
    } finally {
      delete(partial);
    }
  }

  /** Deletes the downloads of processes that were killed. */
  private static void deleteAbandoned(Path parent, Instant before) throws IOException {
    try (Stream<Path> children = Files.list(parent)) {
      for (Path it : children.toList()) {
        if (it.getFileName().toString().startsWith(PARTIAL)
            && Instant.ofEpochMilli(it.toFile().lastModified()).isBefore(before)) {
          delete(it);
        }
      }
    }
  }

  private static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private void downloadAll(Path folder) throws IOException {
    for (String file : ModelFolder.REQUIRED) {
      if (!download(file, folder.resolve(file))) {
        throw new IOException(
            "The hub has no file %s of %s at the revision %s. Check the name and the revision."
                .formatted(file, name, revision));
      }
      if (file.equals(ModelFolder.CONFIG)) {
        // A model of another architecture is refused before its weights are downloaded.
        BertConfig.parse(new ModelFolder(folder).json(file));
      }
    }
    for (String file : ModelFolder.OPTIONAL) {
      download(file, folder.resolve(file));
    }
  }

  /** Returns whether the file exists. */
  private boolean download(String file, Path target) throws IOException {
    URI address = URI.create(hub.url() + "/" + name + "/resolve/" + encode(revision) + "/" + file);
    String checksum = "";
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      try (ProviderExchange response = http.get(address, headersFor(address), nextDeadline())) {
        Map<String, String> headers = response.headers();
        if (redirects == 0) {
          // The hub gives the SHA-256 of a large file as its entity tag.
          checksum =
              headers
                  .getOrDefault("x-linked-etag", headers.getOrDefault("etag", ""))
                  .replace("\"", "");
          String commit = headers.getOrDefault("x-repo-commit", "");
          revision = commit.matches("[0-9a-f]{40}") ? commit : revision;
        }
        switch (response.status()) {
          case 200 -> {
            save(response, target, checksum);
            return true;
          }
          case 301, 302, 303, 307, 308 -> address = redirect(address, headers);
          default -> {
            if (response.status() == 404) {
              return false;
            }
            String hint =
                response.status() == 401 || response.status() == 403
                    ? " Check the name, and signalbox.agents.hub.token if it is private."
                    : "";
            throw new IOException(
                "%s answered %d for %s of %s.%s"
                    .formatted(address.getHost(), response.status(), file, name, hint));
          }
        }
      } catch (CallException e) {
        throw new IOException(
            e.outcome() instanceof Outcome.Failed it ? it.detail() : e.getMessage(), e);
      }
    }
    throw new IOException("The hub redirected " + file + " too many times.");
  }

  private Map<String, String> headersFor(URI address) {
    Map<String, String> headers = new HashMap<>(Map.of("Accept", "*/*"));
    if (!hub.token().isEmpty()
        && EgressSettings.hostAndPort(address).equals(EgressSettings.hostAndPort(hub.url()))) {
      headers.put("Authorization", "Bearer " + hub.token());
    }
    return headers;
  }

  private static URI redirect(URI from, Map<String, String> headers) throws IOException {
    try {
      URI to = from.resolve(headers.getOrDefault("location", ""));
      if (to.getHost() != null
          && ("https".equals(to.getScheme()) || from.getScheme().equals(to.getScheme()))) {
        return to;
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("The hub redirected to an invalid address.", e);
    }
    throw new IOException("The hub redirected to an address that does not use HTTPS.");
  }

  private void save(ProviderExchange response, Path target, String checksum) throws IOException {
    requireWithinLimit(bytes + response.contentLength());
    MoreFiles.createParentDirectories(target);
    MessageDigest digest = Sha256.newDigest();
    byte[] buffer = new byte[1 << 16];
    try (FileChannel out =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int count; (count = response.read(buffer, 0, buffer.length, nextDeadline())) >= 0; ) {
        bytes += count;
        requireWithinLimit(bytes);
        digest.update(buffer, 0, count);
        for (ByteBuffer rest = ByteBuffer.wrap(buffer, 0, count); rest.hasRemaining(); ) {
          out.write(rest);
        }
      }
      out.force(true);
    }
    if (checksum.matches("[0-9a-f]{64}")
        && !checksum.equals(HexFormat.of().formatHex(digest.digest()))) {
      throw new IOException(
          "The download of " + target.getFileName() + " does not match the hub's checksum.");
    }
  }

  private void requireWithinLimit(long size) throws IOException {
    if (size > hub.maxBytes()) {
      throw new IOException(
          "The model is larger than %d bytes (signalbox.agents.hub.max-size)."
              .formatted(hub.maxBytes()));
    }
  }

  private long nextDeadline() {
    long now = System.nanoTime();
    return now + Math.min(until - now, hub.idleTimeout().toNanos());
  }

  private static String encode(String revision) {
    return URLEncoder.encode(revision, StandardCharsets.UTF_8);
  }
}
