package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.owner.OwnershipJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The adapter for a kind that is stored with {@code PUT PATH/NAME} and read with a GET there.
 *
 * @param toSpec removes from a response the parts that are not configuration
 * @param leftOut gives the reason why files do not hold an item of a response
 * @param writeQuery the parameters with which a write keeps the changes of leads
 */
record NamedKindAdapter(
    KindDescription description,
    UnaryOperator<ObjectNode> toSpec,
    Function<JsonNode, Optional<String>> leftOut,
    Map<String, String> writeQuery)
    implements KindAdapter {
  /** The name of the only resource of a kind that exists once for each tenant. */
  static final String SINGLE_NAME = "default";

  NamedKindAdapter(
      KindDescription description,
      UnaryOperator<ObjectNode> toSpec,
      Function<JsonNode, Optional<String>> leftOut) {
    this(description, toSpec, leftOut, Map.of());
  }

  @Override
  public KindAdapter forced() {
    return new NamedKindAdapter(description, toSpec, leftOut);
  }

  @Override
  public DocumentPage list(InternalApi api, Optional<String> cursor) {
    if (isSingle()) {
      return new DocumentPage(find(api, SINGLE_NAME).stream().toList(), Optional.empty());
    }
    JsonNode page = api.page(collection(), cursor);
    // An item of a list may be a summary, so configuration is read again by its name.
    Function<JsonNode, Stream<? extends ResourceDocument>> load =
        item ->
            description.isConfiguration() && leftOut.apply(item).isEmpty()
                ? find(api, nameOf(item)).stream()
                : Stream.of(toDocument(nameOf(item), item));
    List<ResourceDocument> documents = page.path("items").valueStream().flatMap(load).toList();
    return new DocumentPage(documents, InternalApi.nextCursor(page));
  }

  @Override
  public Optional<ResourceDocument> find(InternalApi api, String name) {
    InternalApi.Target target = item("GET", name);
    Optional<JsonNode> found =
        api.serves(target)
            ? api.find(target, Map.of())
            : api.items(collection()).stream().filter(it -> nameOf(it).equals(name)).findFirst();
    return found.map(it -> toDocument(name, it));
  }

  @Override
  public InternalApi.Target writeRequest(String name) {
    InternalApi.Target put = item("PUT", name);
    return new InternalApi.Target(put.method(), put.segments(), writeQuery);
  }

  @Override
  public List<InternalApi.Target> deleteRequests(InternalApi api, String name) {
    if (isSingle()) {
      throw ProblemException.invalid(
          "The " + description.kind() + " cannot be deleted. Apply other values instead.");
    }
    return List.of(item("DELETE", name));
  }

  @Override
  public TrialResult tryWrite(InternalApi api, ResourceDocument document) {
    var reply = api.send(writeRequest(document.name()), writeQuery, Optional.of(document.spec()));
    JsonNode response = reply.body().orElseThrow();
    // An OpenAPI document can be sent as text or as an object, so its digest decides.
    Optional<JsonNode> same =
        Optional.of(response)
            .filter(it -> it.has("documentDigest"))
            .flatMap(_ -> api.find(item("GET", document.name()), Map.of()))
            .filter(it -> it.path("digest").equals(response.path("digest")));
    ObjectNode spec = toSpec.apply(same.orElse(response).deepCopy());
    // The response to a PUT has only the digest of an OpenAPI document.
    if (document.spec().has("document") && spec.remove("documentDigest") != null) {
      spec.set("document", document.spec().get("document"));
    }
    return new TrialResult(spec, response.path("warnings"));
  }

  private ResourceDocument toDocument(String name, JsonNode item) {
    return new ResourceDocument(
        description.kind(),
        name,
        description.isConfiguration()
            ? OwnershipJson.addToSpec(toSpec.apply(item.deepCopy()), item)
            : toSpec.apply(item.deepCopy()),
        leftOut.apply(item).or(() -> OwnershipJson.leftOut(item)));
  }

  private String nameOf(JsonNode item) {
    boolean usesId = !description.isConfiguration() && item.has("id");
    return item.path(usesId ? "id" : "name").asText();
  }

  private InternalApi.Target collection() {
    return InternalApi.Target.of("GET", description.path());
  }

  private InternalApi.Target item(String method, String name) {
    if (!isSingle()) {
      return InternalApi.Target.of(method, description.path(), name);
    }
    if (!name.equals(SINGLE_NAME)) {
      throw ProblemException.invalid(
          "The name of the %s must be %s, not '%s'."
              .formatted(description.kind(), SINGLE_NAME, name));
    }
    return InternalApi.Target.of(method, description.path());
  }

  private boolean isSingle() {
    return description.management() == KindDescription.Management.SINGLE;
  }
}
