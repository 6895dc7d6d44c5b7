package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.MissingBlobException;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Serves the large values that other responses only link to. */
public record BlobRoutes(ModuleClients modules, BlobStore blobs) {
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  public List<HttpEndpoint> endpoints() {
    var download = HttpEndpoint.get("/v1/blobs/{digest}", this::get);
    return List.of(download.requires("blob:read", OwnerRule.HANDLER).inAnyNamespace());
  }

  private ApiResponse get(ApiCall call) {
    String digest = call.path("digest");
    if (!DIGEST.matcher(digest).matches()) {
      throw missing(digest);
    }
    List<Owner> owners = join(modules.views().findBlobOwners(call.tenant(), digest));
    if (!call.visibility().ignoresOwners()) {
      requireReadable(call, digest, owners);
    }
    // The value may be the output of the caller's own run, which is never masked.
    boolean isOwn = owners.stream().anyMatch(it -> it.principal().equals(call.caller().id()));
    JsonNode value = join(fetch(call, digest));
    return ApiResponse.ok(
        isOwn
            ? value
            : ComputePool.SHARED.callOrRefuse(
                call.tenant(), ComputePool.TIMEOUT, () -> CredentialMasker.mask(value)));
  }

  /**
   * Equal values are stored once, so access to one run or session that holds the value suffices.
   */
  private static void requireReadable(ApiCall call, String digest, List<Owner> owners) {
    Visibility visibility = call.visibility();
    if (owners.stream().noneMatch(visibility::listsContentOf)) {
      var readable = owners.stream().filter(it -> visibility.accessTo(it).allows(AccessLevel.READ));
      Owner owner = readable.findFirst().orElse(Owner.ADMINISTRATORS);
      call.require(owner, AccessLevel.READ, "blob", digest, () -> missing(digest));
    }
  }

  private static ProblemException missing(String digest) {
    return ProblemException.notFound("There is no value with digest " + digest + ".");
  }

  private CompletionStage<JsonNode> fetch(ApiCall call, String digest) {
    BlobReference reference = new BlobReference(digest, 0);
    return blobs
        .fetch(call.tenant(), Set.of(reference))
        .thenApply(values -> values.getOrDefault(reference, reference.node()))
        .exceptionally(
            failure -> {
              Throwable cause = StageFailures.unwrap(failure);
              throw cause instanceof MissingBlobException
                  ? missing(digest)
                  : new CompletionException(cause);
            });
  }
}
