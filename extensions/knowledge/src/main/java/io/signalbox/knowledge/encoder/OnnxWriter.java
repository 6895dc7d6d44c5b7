package io.signalbox.knowledge.encoder;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Writes an ONNX model as a stream. The numbers are the field numbers of {@code onnx.proto}.
 * Protocol Buffers merges repeated occurrences of a message field, so each node and tensor is
 * written as a graph of its own and the model is never held in memory.
 */
final class OnnxWriter {
  /** The domain of the operators that ONNX Runtime adds to the standard. */
  static final String RUNTIME_DOMAIN = "com.microsoft";

  private static final int FLOAT = 1;
  private static final int INT8 = 3;
  private static final int INT64 = 7;
  private final OutputStream out;
  private int names;

  OnnxWriter(OutputStream out) throws IOException {
    this.out = out;
    new ProtoMessage()
        .number(1, 8)
        .message(8, new ProtoMessage().text(1, "").number(2, 17))
        .message(8, new ProtoMessage().text(1, RUNTIME_DOMAIN).number(2, 1))
        .message(7, new ProtoMessage().text(2, "encoder"))
        .bytes
        .writeTo(out);
  }

  /** Declares an input of the shape {@code [1, any, width]}. */
  void input(String name, int width) throws IOException {
    ProtoMessage shape =
        new ProtoMessage()
            .message(1, new ProtoMessage().number(1, 1))
            .message(1, new ProtoMessage().text(2, "tokens"))
            .message(1, new ProtoMessage().number(1, width));
    addToGraph(11, valueInfo(name, new ProtoMessage().number(1, FLOAT).message(2, shape)));
  }

  void output(String name) throws IOException {
    addToGraph(12, valueInfo(name, new ProtoMessage().number(1, FLOAT)));
  }

  private static ProtoMessage valueInfo(String name, ProtoMessage tensorType) {
    return new ProtoMessage().text(1, name).message(2, new ProtoMessage().message(1, tensorType));
  }

  String floats(float[] values, int... shape) throws IOException {
    ByteBuffer raw = ByteBuffer.allocate(values.length * Float.BYTES);
    raw.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(values);
    return constant(FLOAT, raw.array(), shape);
  }

  String bytes(byte[] values, int... shape) throws IOException {
    return constant(INT8, values, shape);
  }

  String index(long value) throws IOException {
    return constant(INT64, littleEndian(Long.BYTES).putLong(value).array(), 1);
  }

  private String constant(int type, byte[] raw, int... shape) throws IOException {
    String name = "c" + names++;
    ProtoMessage tensor = new ProtoMessage();
    for (int size : shape) {
      tensor.number(1, size);
    }
    addToGraph(5, tensor.number(2, type).text(8, name).field(9, raw));
    return name;
  }

  /** Adds a standard operator without attributes, and returns the name of its result. */
  String node(String operator, String... inputs) throws IOException {
    return node("", operator, Map.of(), List.of(inputs));
  }

  /** Adds an operator whose attributes are floats or integers. */
  String node(String domain, String operator, Map<String, Number> attributes, List<String> inputs)
      throws IOException {
    String name = "n" + names++;
    ProtoMessage node = new ProtoMessage();
    inputs.forEach(it -> node.text(1, it));
    node.text(2, name).text(3, name).text(4, operator).text(7, domain);
    attributes.forEach(
        (key, value) -> {
          ProtoMessage attribute = new ProtoMessage().text(1, key);
          node.message(
              5,
              value instanceof Float real
                  ? attribute.real(2, real).number(20, 1)
                  : attribute.number(3, value.longValue()).number(20, 2));
        });
    addToGraph(1, node);
    return name;
  }

  private void addToGraph(int field, ProtoMessage value) throws IOException {
    new ProtoMessage().message(7, new ProtoMessage().message(field, value)).bytes.writeTo(out);
  }

  private static ByteBuffer littleEndian(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** A message in the wire format of Protocol Buffers. */
  private static final class ProtoMessage {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    ProtoMessage number(int field, long value) {
      return varint(field * 8L).varint(value);
    }

    ProtoMessage real(int field, float value) {
      varint(field * 8L + 5).bytes.writeBytes(littleEndian(Float.BYTES).putFloat(value).array());
      return this;
    }

    ProtoMessage field(int field, byte[] value) {
      varint(field * 8L + 2).varint(value.length).bytes.writeBytes(value);
      return this;
    }

    ProtoMessage text(int field, String value) {
      return field(field, value.getBytes(StandardCharsets.UTF_8));
    }

    ProtoMessage message(int field, ProtoMessage value) {
      return field(field, value.bytes.toByteArray());
    }

    private ProtoMessage varint(long value) {
      long rest = value;
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        bytes.write((int) (rest & 0x7f) | 0x80);
      }
      bytes.write((int) rest);
      return this;
    }
  }
}
