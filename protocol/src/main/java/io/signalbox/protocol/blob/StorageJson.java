package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.signalbox.protocol.Json;

/**
 * The JSON configuration for stored data. It is the shared configuration plus support for blob
 * references.
 */
public final class StorageJson {
  public static final ObjectMapper MAPPER =
      Json.MAPPER.copy().registerModule(new BlobReferenceModule());

  private StorageJson() {}
}
