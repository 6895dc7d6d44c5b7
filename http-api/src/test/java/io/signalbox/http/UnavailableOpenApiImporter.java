package io.signalbox.http;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.openapi.ImportedDocument;
import io.signalbox.protocol.openapi.OpenApiImporter;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.net.URI;
import java.util.Optional;

/** Stands for the agents module, which the tests of this module do not start. */
final class UnavailableOpenApiImporter implements OpenApiImporter {
  @Override
  public String download(URI address) {
    throw RefusalException.invalid("Documents cannot be downloaded in this test.");
  }

  @Override
  public ImportedDocument read(
      String text, Optional<URI> address, Optional<CredentialPlacement> placement) {
    throw RefusalException.invalid("Documents cannot be read in this test.");
  }
}
