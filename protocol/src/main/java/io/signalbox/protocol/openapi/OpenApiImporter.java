package io.signalbox.protocol.openapi;

import io.signalbox.protocol.tool.CredentialPlacement;
import java.net.URI;
import java.util.Optional;

/** Reads OpenAPI documents. Both methods block, and throw a refusal if the document is unusable. */
public interface OpenApiImporter {
  /** Downloads a document under the egress rules. */
  String download(URI address);

  /**
   * Reads all operations of a document in JSON or YAML.
   *
   * @param address the document's origin, against which a relative server URL is resolved
   * @param placement replaces the document's security schemes, if present
   */
  ImportedDocument read(
      String text, Optional<URI> address, Optional<CredentialPlacement> placement);
}
