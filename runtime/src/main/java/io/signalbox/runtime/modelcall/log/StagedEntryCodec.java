package io.signalbox.runtime.modelcall.log;

import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Encodes entries as CBOR. With encryption at rest, each is encrypted and carries its wrapped key,
 * so that writing one needs no database and any node can read it.
 */
final class StagedEntryCodec {
  private static final CBORFactory CBOR =
      CBORFactory.builder()
          .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
          .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
          .build();
  private static final ObjectWriter WRITER = Json.MAPPER.writer().with(CBOR);
  private static final ObjectReader READER = Json.MAPPER.reader().with(CBOR);

  private final Optional<ContentCipher> cipher;
  private final Optional<byte[]> wrapped;
  private final String master;

  @SuppressWarnings("ArrayRecordComponent") // Envelopes are never compared.
  private record Envelope(String master, Optional<byte[]> key, byte[] entry) {}

  StagedEntryCodec(ContentKeyStore keys) {
    cipher = keys.isEnabled() ? Optional.of(ContentCipher.generate()) : Optional.empty();
    wrapped = cipher.map(keys::wrap);
    master = keys.isEnabled() ? keys.currentMasterId() : "";
  }

  byte[] encode(StagedEntry entry) {
    try {
      byte[] plain = WRITER.writeValueAsBytes(entry);
      return WRITER.writeValueAsBytes(
          new Envelope(master, wrapped, cipher.map(it -> it.encrypt(plain)).orElse(plain)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static StagedEntry decode(byte[] bytes, ContentKeyStore keys) {
    try {
      Envelope envelope = READER.readValue(bytes, Envelope.class);
      var cipher = keys.unwrap(envelope.master(), envelope.key());
      byte[] plain = cipher.map(it -> it.decrypt(envelope.entry())).orElse(envelope.entry());
      return READER.readValue(plain, StagedEntry.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
