package io.signalbox.protocol.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Deflates short content, which repeats too little for LZ4. A dictionary supplies the field names
 * of the model APIs. The result begins with the original size.
 */
public final class DictionaryCompressor {
  /** Stored content cannot be read with any other dictionary, so this text must never change. */
  private static final byte[] DICTIONARY =
      """
      {"candidates":[{"content":{"parts":[{"text":""}],"role":"model"},"finishReason":"STOP"}],\
      "usageMetadata":{"promptTokenCount":,"candidatesTokenCount":,"totalTokenCount":},"modelVersion":"\
      {"id":"resp_","object":"response","created_at":,"status":"completed","output":[{"type":"output_text",\
      {"anthropic-version":"2023-06-01"}{"id":"msg_","type":"message","content":[{"type":"text","text":"\
      "stop_reason":"end_turn","stop_sequence":null,"usage":{"input_tokens":,"output_tokens":,\
      "cache_creation_input_tokens":0,"cache_read_input_tokens":0,"refusal":null,"annotations":[]},\
      "logprobs":null,"tool_calls":[{"id":"call_","type":"function","function":{"name":"","arguments":"\
      "prompt_tokens_details":{"cached_tokens":0,"audio_tokens":0},"completion_tokens_details":\
      {"reasoning_tokens":0,"accepted_prediction_tokens":0,"rejected_prediction_tokens":0}},\
      "service_tier":"default","system_fingerprint":"{"id":"chatcmpl-","created":1,"model":"",\
      "object":"chat.completion","choices":[{"index":0,"message":{"role":"assistant","content":""},\
      "finish_reason":"stop"}],"usage":{"prompt_tokens":,"completion_tokens":,"total_tokens":\
      ["chat","openai/gpt-",false,{}]
      {"model":"anthropic/claude-","temperature":0,"stream":false,"max_tokens":,"messages":[\
      {"role":"system","content":""},{"role":"user","content":"\
      """
          .getBytes(StandardCharsets.UTF_8);

  /** A deflater allocates 256 kB. The pool is not thread-local because most threads are virtual. */
  private static final Queue<Deflater> POOL = new ArrayBlockingQueue<>(16);

  private DictionaryCompressor() {}

  /** Returns the size of the bytes as four bytes, followed by their deflated form. */
  public static byte[] compress(byte[] bytes) {
    Deflater deflater =
        Objects.requireNonNullElseGet(POOL.poll(), () -> new Deflater(Deflater.BEST_SPEED, true));
    deflater.setDictionary(DICTIONARY);
    deflater.setInput(bytes);
    deflater.finish();
    // Deflate needs at most nine bits for a byte, and a few bytes for each of its blocks.
    ByteBuffer out = ByteBuffer.allocate(bytes.length + bytes.length / 4 + 64).putInt(bytes.length);
    deflater.deflate(out);
    deflater.reset();
    if (!POOL.offer(deflater)) {
      deflater.close();
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Reverses {@link #compress}, and ignores any bytes that follow. */
  public static byte[] decompress(byte[] compressed) {
    ByteBuffer in = ByteBuffer.wrap(compressed);
    byte[] bytes = new byte[in.getInt()];
    try (Inflater inflater = new Inflater(true)) {
      inflater.setDictionary(DICTIONARY);
      inflater.setInput(in);
      if (inflater.inflate(bytes) < bytes.length) {
        throw new IllegalStateException("The stored content is truncated.");
      }
      return bytes;
    } catch (DataFormatException e) {
      throw new IllegalStateException("The stored content is damaged.", e);
    }
  }
}
