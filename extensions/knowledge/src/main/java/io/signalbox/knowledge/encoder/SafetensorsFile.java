package io.signalbox.knowledge.encoder;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

/**
 * The tensors of a safetensors file. The file is mapped into memory, so a vocabulary of hundreds of
 * megabytes takes no heap. The format holds only numbers and cannot execute code.
 */
record SafetensorsFile(JsonNode header, MemorySegment data) {
  private static final int MAX_HEADER_BYTES = 8 << 20;
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfFloat FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** A matrix of floating-point numbers. A vector has one row. */
  record Tensor(String type, int rows, int columns, MemorySegment bytes) {
    float get(int row, int column) {
      long index = (long) row * columns + column;
      return switch (type) {
        case "F32" -> bytes.getAtIndex(FLOAT, index);
        case "F16" -> Float.float16ToFloat(bytes.getAtIndex(SHORT, index));
        default -> Float.intBitsToFloat(bytes.getAtIndex(SHORT, index) << 16);
      };
    }
  }

  static SafetensorsFile open(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      MemorySegment all =
          channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), Arena.ofAuto());
      long length = all.byteSize() < Long.BYTES ? 0 : all.get(LONG, 0);
      if (length < 2 || length > Math.min(MAX_HEADER_BYTES, all.byteSize() - Long.BYTES)) {
        throw new IOException(
            file
                + " is not a safetensors file. It may be a Git LFS pointer or an incomplete copy.");
      }
      return new SafetensorsFile(
          Json.MAPPER.readTree(all.asSlice(Long.BYTES, length).toArray(ValueLayout.JAVA_BYTE)),
          all.asSlice(Long.BYTES + length));
    }
  }

  boolean has(String name) {
    return header.has(name);
  }

  Tensor tensor(String name) throws IOException {
    JsonNode entry = header.path(name);
    String type = entry.path("dtype").asText();
    int[] shape = entry.path("shape").valueStream().mapToInt(JsonNode::asInt).toArray();
    if (!Set.of("F32", "F16", "BF16").contains(type) || shape.length < 1 || shape.length > 2) {
      throw new IOException("The weights have no floating-point tensor " + name + ".");
    }
    int rows = shape.length == 1 ? 1 : shape[0];
    int columns = shape[shape.length - 1];
    long from = entry.at("/data_offsets/0").asLong();
    long to = entry.at("/data_offsets/1").asLong();
    if (rows < 1
        || columns < 1
        || from < 0
        || to < from
        || to > data.byteSize()
        || to - from != (long) rows * columns * (type.equals("F32") ? 4 : 2)) {
      throw new IOException(
          "The tensor %s of shape %s does not fit its bytes. The weights file may be incomplete."
              .formatted(name, Arrays.toString(shape)));
    }
    return new Tensor(type, rows, columns, data.asSlice(from, to - from));
  }
}
