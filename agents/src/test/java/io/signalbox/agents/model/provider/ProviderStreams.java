package io.signalbox.agents.model.provider;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/** The events of providers' streams. Their JSON is written with single quotes. */
final class ProviderStreams {
  static final String ROLE = chunk("{'role':'assistant','content':''}", "null");
  static final String STOP = chunk("{}", "'stop'");
  static final String USAGE =
      data("{'choices':[],'usage':{'prompt_tokens':7,'completion_tokens':3}}");
  static final String DONE = "data: [DONE]\n\n";

  static final String MESSAGE_START =
      event(
              "message_start",
              "'message':{'id':'m','content':[],'usage':{'input_tokens':7,'cache_read_input_tokens':90}}")
          + event("content_block_start", "'index':0,'content_block':{'type':'text','text':''}");
  static final String TOOL_USE =
      event(
              "content_block_start",
              "'index':1,'content_block':{'type':'tool_use','id':'t','name':'look','input':{}}")
          + event(
              "content_block_delta",
              "'index':1,'delta':{'type':'input_json_delta','partial_json':'{}'}")
          + event("content_block_stop", "'index':1");
  static final String MESSAGE_END =
      event("message_delta", "'delta':{'stop_reason':'tool_use'},'usage':{'output_tokens':3}")
          + event("message_stop", "'future':1");
  static final String PING = event("ping", "'future':1");
  static final String OVERLOADED =
      event("error", "'error':{'type':'overloaded_error','message':'Overloaded'}");

  private ProviderStreams() {}

  static String data(String json) {
    return "data: " + json.replace('\'', '"') + "\n\n";
  }

  static String event(String type, String fields) {
    return "event: " + type + "\n" + data("{'type':'" + type + "'," + fields + "}");
  }

  static String chunk(String delta, String finish) {
    return data(
        "{'id':'c','choices':[{'index':0,'delta':%s,'finish_reason':%s}]}"
            .formatted(delta, finish));
  }

  static String words(String text) {
    return chunk("{'content':'" + text + "'}", "null");
  }

  static String textDelta(String text) {
    return event(
        "content_block_delta", "'index':0,'delta':{'type':'text_delta','text':'" + text + "'}");
  }

  /** Returns a message of AWS's binary event stream. */
  static byte[] awsEvent(String type, String json) {
    byte[] payload = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    byte[] header =
        ("\u000b:event-type\u0007\u0000" + (char) type.length() + type)
            .getBytes(StandardCharsets.US_ASCII);
    ByteBuffer message = ByteBuffer.allocate(16 + header.length + payload.length);
    message.putInt(message.capacity()).putInt(header.length);
    message.putInt(checksum(message)).put(header).put(payload);
    return message.putInt(checksum(message)).array();
  }

  private static int checksum(ByteBuffer written) {
    CRC32 crc = new CRC32();
    crc.update(written.duplicate().flip());
    return (int) crc.getValue();
  }
}
