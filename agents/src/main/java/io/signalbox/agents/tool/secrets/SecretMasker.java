package io.signalbox.agents.tool.secrets;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.PublicSecretFields;
import io.signalbox.protocol.run.SecretMarker;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;

/**
 * Handles the secrets of one call. It replaces markers with their values just before the request is
 * sent, and replaces values with markers in the response.
 */
public final class SecretMasker {
  /**
   * Shorter secrets that the call does not reference are not masked, because they would match too
   * much ordinary text.
   */
  private static final int MIN_UNREFERENCED_LENGTH = 8;

  private final SecretStore secretStore;
  private final String tag;
  private final Map<String, String> valuesByMarker = new LinkedHashMap<>();
  private final Set<String> resolved = ConcurrentHashMap.newKeySet();
  private final SecretReplacer replacer = new SecretReplacer();

  private SecretMasker(SecretStore secretStore, String tag) {
    this.secretStore = secretStore;
    this.tag = tag;
  }

  /** Returns a masker that masks only the values that are added to it. */
  public static SecretMasker empty(SecretStore secretStore) {
    return new SecretMasker(secretStore, "");
  }

  /** Returns a masker that masks every configured secret and resolves none. */
  public static SecretMasker maskingOnly(SecretStore secretStore) throws CallException {
    var masker = new SecretMasker(secretStore, "");
    masker.addAllConfigured();
    return masker;
  }

  /**
   * Returns a masker that masks every configured secret and resolves those that the call
   * references.
   */
  public static SecretMasker forCall(SecretStore all, Perform call) throws CallException {
    var secretStore = all.forCall(call);
    var referenced = call.arguments().path("secrets");
    var isDslCall = call.tool().isEmpty() && referenced.path("tag").isTextual();
    var masker = new SecretMasker(secretStore, isDslCall ? referenced.path("tag").asText() : "");
    if (isDslCall) {
      for (var name : referenced.path("names")) {
        if (!name.asText().equals(SecretMarker.AUTHORIZATION)) {
          masker.addReference(name.asText());
        }
      }
    }
    masker.addAllConfigured();
    return masker;
  }

  private void addReference(String reference) throws CallException {
    resolved.add(reference);
    var marker = SecretMarker.of(reference, tag);
    String value = secretStore.value(reference);
    if (PublicSecretFields.isPublic(
        secretStore.fields(marker.secret()), marker.field().orElse(""))) {
      valuesByMarker.put(marker.text(), value);
    } else {
      addCallSecret(reference, value);
    }
  }

  private void addAllConfigured() throws CallException {
    for (var secret : secretStore.all()) {
      forEachConfidential(secret.getKey(), secret.getValue(), this::addUnreferencedValue);
    }
  }

  /** Adds the confidential fields of a secret that the call uses, even the short ones. */
  public void addFields(String secret, Map<String, String> fields) {
    forEachConfidential(secret, fields, this::addSensitiveValue);
  }

  private static void forEachConfidential(
      String secret, Map<String, String> fields, BiConsumer<String, String> add) {
    fields.forEach(
        (field, value) -> {
          if (!PublicSecretFields.isPublic(fields, field)) {
            add.accept(value, field.isEmpty() ? secret : secret + "." + field);
          }
        });
  }

  /** Adds a value that the call does not reference. A short value is not masked. */
  public void addUnreferencedValue(String value, String label) {
    if (value.length() >= MIN_UNREFERENCED_LENGTH) {
      addSensitiveValue(value, label);
    }
  }

  /** Returns whether the call's arguments contain the marker of the authorization parameter. */
  public boolean referencesAuthorization(JsonNode arguments) {
    JsonNode names = arguments.at("/secrets/names");
    return names.valueStream().anyMatch(name -> name.asText().equals(SecretMarker.AUTHORIZATION));
  }

  /** Sets the value that replaces the marker of the authorization parameter. */
  public void setAuthorization(String parameter) {
    addCallSecret(SecretMarker.AUTHORIZATION, parameter);
  }

  private void addCallSecret(String reference, String value) {
    var marker = SecretMarker.of(reference, tag).text();
    valuesByMarker.put(marker, value);
    replacer.add(value, marker);
  }

  /** Adds a value that only this call knows and that must also be masked, such as a token. */
  public void addSensitiveValue(String value, String label) {
    replacer.add(value, "__secret." + label + "__");
  }

  /** Also masks the values that another masker knows by now. */
  public SecretMasker addAll(SecretMasker other) {
    replacer.addAll(other.replacer);
    return this;
  }

  /** Returns the secrets that the call may use. */
  public SecretStore store() {
    return secretStore;
  }

  /** Returns all values of a secret that a policy references as a whole. */
  public Map<String, String> fields(String secret) throws CallException {
    resolved.add(secret);
    return secretStore.fields(secret);
  }

  /** Fails unless every secret that this call has resolved may be sent to the address. */
  public void requireOrigin(URI address) throws CallException {
    for (String reference : resolved) {
      secretStore.requireOrigin(reference, address);
    }
  }

  /** Returns whether the text contains a marker to resolve. */
  public boolean containsMarker(String text) {
    return valuesByMarker.keySet().stream().anyMatch(text::contains);
  }

  public boolean containsMarker(JsonNode node) {
    return !valuesByMarker.isEmpty() && containsMarker(node.toString());
  }

  public JsonNode resolve(JsonNode node) {
    return valuesByMarker.isEmpty()
        ? node
        : Json.mapTexts(node, it -> TextNode.valueOf(resolve(it.textValue())));
  }

  private String resolve(String text) {
    var result = text;
    for (var secret : valuesByMarker.entrySet()) {
      result = result.replace(secret.getKey(), secret.getValue());
    }
    return result;
  }

  /**
   * Resolves the markers in an address. A value is percent-encoded unless the address begins with
   * it.
   */
  public String resolveAddress(String address) {
    var result = address;
    for (var secret : valuesByMarker.entrySet()) {
      if (result.startsWith(secret.getKey())) {
        result = secret.getValue() + result.substring(secret.getKey().length());
      }
      var encoded =
          URLEncoder.encode(secret.getValue(), StandardCharsets.UTF_8).replace("+", "%20");
      result = result.replace(secret.getKey(), encoded);
    }
    return result;
  }

  public String mask(String text) {
    return replacer.replaceIn(text);
  }

  public ByteString mask(ByteString bytes) {
    return replacer.replaceIn(bytes);
  }

  public JsonNode mask(JsonNode node) {
    return replacer.replaceIn(node);
  }

  public Outcome mask(Outcome outcome) {
    if (replacer.isEmpty()) {
      return outcome;
    }
    Outcome masked = outcome.mapMessages(replacer::replaceIn);
    return masked instanceof Outcome.Succeeded ok
        ? ok.withResult(mask(ok.result()))
        : masked.withErrorResponse(outcome.errorResponse().map(this::mask));
  }
}
