package io.signalbox.protocol.access;

import java.net.URI;

/** Fetches the metadata documents of OAuth clients under the egress rules. */
public interface ClientDocumentSource {

  /** Returns the document, or throws a {@code RefusalException}. It blocks. */
  String fetch(URI address);
}
