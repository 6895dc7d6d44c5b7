package io.signalbox.http.rest.run;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.MissingBlobException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Serves the large values that other responses only link to. */
public record BlobRoutes(BlobStore blobs) {
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  public List<HttpEndpoint> endpoints() {
    return List.of(HttpEndpoint.get("/v1/blobs/{digest}", this::get));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    String digest = call.path("digest");
    if (!DIGEST.matcher(digest).matches()) {
      throw ProblemException.notFound("There is no value with digest " + digest + ".");
    }
    BlobReference reference = new BlobReference(digest, 0);
    return blobs
        .fetch(call.tenant(), Set.of(reference))
        .<ApiResponse>thenApply(
            values -> ApiResponse.ok(values.getOrDefault(reference, reference.node())))
        .exceptionally(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException && failure.getCause() != null
                      ? failure.getCause()
                      : failure;
              throw cause instanceof MissingBlobException
                  ? ProblemException.notFound("There is no value with digest " + digest + ".")
                  : new CompletionException(cause);
            });
  }
}
