package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A journal row with ended calls. Each call has a key of its own, which encrypts its content and
 * masks the digest of its request. Erasing that key leaves the hash chain intact.
 *
 * @param previous the hash of the row before
 * @param calls one line of JSON for each call, compressed together with zlib
 */
@SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
record CallChainRow(String previous, byte[] calls) {
  /** A result with only these fields has no content, and compresses well if left unencrypted. */
  private static final Set<String> METADATA =
      Set.of("model", "signalbox", ModelCallReference.RESPONSE_FIELD);

  /**
   * Derives a call's key. With encryption at rest, its secret is useless without the chain's key.
   */
  static ContentCipher key(Optional<ContentCipher> chainKey, UUID secret) {
    return ContentCipher.of(
        chainKey.orElseGet(() -> ContentCipher.of(new byte[32])).hmac(secret.toString()));
  }

  static byte[] line(LoggedCall call, ContentCipher key) {
    return JournalRow.of(
            toggleMask(call, Optional.of(key)), Optional.of(key).filter(_ -> hasContent(call)))
        .bytes();
  }

  static CallChainRow of(String previous, List<byte[]> lines) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    // A longer search for repetitions finds none in the encrypted content.
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        OutputStream out =
            new BufferedOutputStream(new DeflaterOutputStream(bytes, deflater, 8192))) {
      for (byte[] line : lines) {
        out.write(line);
        out.write('\n');
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new CallChainRow(previous, bytes.toByteArray());
  }

  /** Finds a call. Without its key, its content appears as erased. */
  Optional<LoggedCall> find(RunId run, Optional<ContentCipher> key) {
    return lines()
        .filter(line -> line.contains(run.id()))
        .map(line -> read(line, id -> key.filter(_ -> id.equals(run))))
        .filter(it -> it.start().run().equals(run))
        .findFirst();
  }

  /** Returns all calls, with the content of those that have a key. */
  List<LoggedCall> readAll(Function<RunId, Optional<ContentCipher>> keys) {
    return lines().map(line -> read(line, keys)).toList();
  }

  private static LoggedCall read(String line, Function<RunId, Optional<ContentCipher>> keys) {
    JournalRow<LoggedCall> row =
        JournalRow.read(line.getBytes(StandardCharsets.UTF_8), LoggedCall.class);
    Optional<ContentCipher> key = keys.apply(row.batch().start().run());
    return toggleMask(key.map(it -> row.decrypted(LoggedCall.class, it)).orElse(row).batch(), key);
  }

  private Stream<String> lines() {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(calls))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean hasContent(LoggedCall call) {
    CallEnd end = call.end().orElseThrow();
    return !(call.start().request().tags().isEmpty()
        && end.decisions().isEmpty()
        && end.cancelled().isEmpty()
        && end.outcome() instanceof Outcome.Succeeded it
        && it.note().isEmpty()
        && it.result().isObject()
        && it.result().propertyStream().map(Map.Entry::getKey).allMatch(METADATA::contains));
  }

  /** A digest would confirm a guess at an erased request. A mask hides it and adds no bytes. */
  private static LoggedCall toggleMask(LoggedCall call, Optional<ContentCipher> key) {
    CallStart.Request request = call.start().request();
    byte[] digest = HexFormat.of().parseHex(request.stored().digest());
    // Without the key the digest becomes zero, as in the erased call's other rows.
    byte[] mask = key.map(it -> it.hmac("request")).orElse(digest);
    for (int i = 0; i < digest.length; i++) {
      digest[i] ^= mask[i];
    }
    var stored = new StoredRequest(request.stored().thread(), HexFormat.of().formatHex(digest));
    var masked =
        new CallStart.Request(request.api(), stored, request.keepResponse(), request.tags());
    return new LoggedCall(call.start().with(masked), call.end());
  }
}
