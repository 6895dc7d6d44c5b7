package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The adapter for secrets. A document never holds a value. It names the environment variable or the
 * file from which the client reads the value if the gateway lacks the secret.
 */
record SecretKindAdapter(NamedKindAdapter routes) implements KindAdapter {
  static final String KIND = "secret";

  @Override
  public KindDescription description() {
    return routes.description();
  }

  @Override
  public DocumentPage list(InternalApi api, Optional<String> cursor) {
    DocumentPage page = routes.list(api, cursor);
    return new DocumentPage(
        page.items().stream().map(SecretKindAdapter::withSource).toList(), page.nextCursor());
  }

  @Override
  public Optional<ResourceDocument> find(InternalApi api, String name) {
    return routes.find(api, name).map(SecretKindAdapter::withSource);
  }

  @Override
  public InternalApi.Target writeRequest(String name) {
    return routes.writeRequest(name);
  }

  @Override
  public List<InternalApi.Target> deleteRequests(InternalApi api, String name) {
    return routes.deleteRequests(api, name);
  }

  @Override
  public ObjectNode visibleSpec(ResourceDocument document) {
    return document.spec().deepCopy().retain("fromEnv", "fromFile");
  }

  /** A client that has read the value may add it to the spec, so that the value is checked too. */
  @Override
  public TrialResult tryWrite(InternalApi api, ResourceDocument document) {
    JsonFieldReader fields = JsonFieldReader.of(document.spec());
    String value = fields.text("value").orElse("placeholder");
    if (fields.text("fromEnv").isPresent() == fields.text("fromFile").isPresent()) {
      fields.addErrorAt("", "The spec must have either fromEnv or fromFile.");
    }
    fields.validate();
    Optional<ResourceDocument> existing = find(api, document.name());
    if (existing.isEmpty()) {
      api.send(
          writeRequest(document.name()), Map.of(), Optional.of(Json.object().put("value", value)));
    }
    // The gateway does not store the source, so another source is not a difference.
    ObjectNode spec = existing.map(ResourceDocument::spec).orElse(visibleSpec(document));
    return new TrialResult(spec, MissingNode.getInstance());
  }

  private static ResourceDocument withSource(ResourceDocument secret) {
    String variable = secret.name().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    ObjectNode spec = Json.object();
    if (secret.leftOut().isEmpty()) {
      spec.put("fromEnv", "SECRET_" + variable);
    }
    return new ResourceDocument(KIND, secret.name(), spec, secret.leftOut());
  }
}
