package io.signalbox.openapi;

import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.agents.tool.auth.OAuthTokenCache;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.http.DocumentFetcher;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Downloads and reads the documents that administrators import. A node reads one document at a
 * time, because the tree of a large document needs many times its size in memory. Methods block,
 * and throw a refusal if the document is unusable.
 */
public final class OpenApiDocumentImporter {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(20);

  private final int maxBytes;
  private final ToolSettings tools;
  private final Semaphore permit = new Semaphore(1, true);

  OpenApiDocumentImporter(int maxBytes, ToolSettings tools) {
    this.maxBytes = maxBytes;
    this.tools = tools;
  }

  /** Downloads a document under the egress rules. */
  String download(URI address, String tenant, UpstreamAccess access) {
    var secrets = new SecretStore(tools.secrets(), NodeClock.SOURCE);
    RequestAuthorization authorization = RequestAuthorization.NONE;
    try (var transport = tools.openTransport()) {
      var scope = transport.scope(TIME_LIMIT).withMaxBytes(maxBytes);
      var tokens = new OAuthTokenCache(tools.tokens());
      authorization = new UpstreamAuthorizer(transport, secrets, tokens).authorize(tenant, access);
      var bytes = DocumentFetcher.get(scope, address, authorization, "the OpenAPI document");
      boolean isUtf16 = bytes.size() > 1 && (bytes.apply(0) & 0xFE) == 0xFE;
      var decoder = (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).newDecoder();
      return decoder.decode(bytes.asByteBuffer()).toString();
    } catch (CallException e) {
      var masker = authorization.addTo(SecretMasker.empty(secrets));
      throw refusal("/url", new CallException(masker.mask(e.outcome())));
    } catch (CharacterCodingException _) {
      throw refusal("/url", OpenApiDocument.unusable("it is not text in UTF-8 or UTF-16"));
    }
  }

  /**
   * Reads all operations of a document in JSON or YAML.
   *
   * @param address the document's origin, against which a relative server URL is resolved
   * @param placement replaces the document's security schemes, if present
   */
  ImportedDocument read(
      String text, Optional<URI> address, Optional<CredentialPlacement> placement) {
    var pointer = address.isPresent() ? "/url" : "/document";
    acquirePermit();
    try {
      var deadline = NodeClock.now().plus(TIME_LIMIT);
      var bytes = text.getBytes(StandardCharsets.UTF_8);
      if (bytes.length > maxBytes) {
        throw OpenApiDocument.unusable(
            "it is longer than %d bytes (signalbox.agents.tools.openapi.max-bytes)"
                .formatted(maxBytes));
      }
      return ComputePool.SHARED.callOrRefuse(
          ComputePool.ANY_TENANT,
          ComputePool.TIMEOUT,
          () -> {
            var tree = OpenApiSource.of(bytes, 2 * maxBytes).tree();
            var document =
                OpenApiDocument.of(address.orElse(DocumentOperationsReader.UPLOADED), tree);
            return new DocumentOperationsReader(document, placement)
                .read(
                    () -> {
                      YieldPoint.pass();
                      return NodeClock.now().isAfter(deadline);
                    });
          });
    } catch (CallException e) {
      throw refusal(pointer, e);
    } finally {
      permit.release();
    }
  }

  private void acquirePermit() {
    try {
      if (permit.tryAcquire(TIME_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new RefusalException(
        new Refusal.Conflict("This node is reading other OpenAPI documents. Try again shortly."));
  }

  private static RefusalException refusal(String pointer, CallException e) {
    String noResponse = "No response was received for the OpenAPI document.";
    var detail = e.outcome() instanceof Outcome.Failed failed ? failed.detail() : noResponse;
    return new RefusalException(
        new Refusal.Invalid(detail, List.of(new ValidationError(pointer, detail))));
  }
}
