package io.signalbox.runtime.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the scopes of an API key to and from their stored form. */
final class KeyScopeCodec {
  private KeyScopeCodec() {}

  static String encode(Set<Grant> scopes) {
    return Json.tree(scopes).toString();
  }

  static Optional<Set<Grant>> decode(@Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(Set.of(Json.MAPPER.readValue(text, Grant[].class)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("The stored scopes of a key cannot be read.", e);
    }
  }
}
