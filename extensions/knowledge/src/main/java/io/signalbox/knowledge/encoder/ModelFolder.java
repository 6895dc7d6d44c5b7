package io.signalbox.knowledge.encoder;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The files of a model, in the layout of the Transformers and Sentence Transformers libraries. */
record ModelFolder(Path path) {
  static final String CONFIG = "config.json";
  static final String TOKENIZER = "tokenizer.json";
  static final String WEIGHTS = "model.safetensors";
  static final String MODULES = "modules.json";
  static final String POOLING = "1_Pooling/config.json";
  static final String SENTENCE_CONFIG = "sentence_bert_config.json";
  static final List<String> REQUIRED = List.of(CONFIG, TOKENIZER, WEIGHTS);
  static final List<String> OPTIONAL = List.of(MODULES, POOLING, SENTENCE_CONFIG);
  private static final int MAX_JSON_BYTES = 1 << 20;

  Path file(String name) throws IOException {
    Path file = path.resolve(name);
    if (!Files.isRegularFile(file)) {
      throw new IOException("%s does not exist. A model needs %s.".formatted(file, REQUIRED));
    }
    return file;
  }

  /** Reads a configuration file. An optional file that is absent reads as an empty object. */
  JsonNode json(String name) throws IOException {
    if (OPTIONAL.contains(name) && !Files.exists(path.resolve(name))) {
      return Json.object();
    }
    if (Files.size(file(name)) > MAX_JSON_BYTES) {
      throw new IOException(file(name) + " is larger than 1 MiB.");
    }
    return Json.MAPPER.readTree(file(name).toFile());
  }

  /** Returns a digest of the files, which is the same wherever they came from. */
  String digest() throws IOException {
    MessageDigest all = Sha256.newDigest();
    for (String name : Stream.concat(REQUIRED.stream(), OPTIONAL.stream()).toList()) {
      if (Files.exists(path.resolve(name))) {
        try (var in = new DigestInputStream(Files.newInputStream(file(name)), Sha256.newDigest())) {
          in.transferTo(OutputStream.nullOutputStream());
          all.update(in.getMessageDigest().digest());
        }
      }
    }
    return HexFormat.of().formatHex(all.digest()).substring(0, 16);
  }
}
