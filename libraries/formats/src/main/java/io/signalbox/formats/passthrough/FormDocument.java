package io.signalbox.formats.passthrough;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between {@code multipart/form-data} (RFC 7578) and a JSON object. A text field becomes a
 * string, or a list if it is repeated. The files are listed under {@value #FILES} as the Responses
 * API lists them. A provider gets a form that is written anew, so it reads exactly what the gateway
 * has checked. All methods are pure.
 */
public final class FormDocument {
  /** The field that lists the files. */
  public static final String FILES = "input";

  private static final int MAX_PARTS = 200;
  private static final int MAX_HEADER_BYTES = 4_096;
  private static final String CRLF = "\r\n";
  private static final Pattern FIELD_NAME = Pattern.compile("[\\w.\\[\\]-]{1,100}");
  private static final Pattern MEDIA_TYPE =
      Pattern.compile("(?im)^content-type:[ \\t]*([\\w.+-]+/[\\w.+-]+)");
  private static final Pattern DISPOSITION = Pattern.compile("(?im)^content-disposition:.*");
  private static final Pattern PARAMETER =
      Pattern.compile(";\\s*([\\w*-]+)=(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|([^;\\s]*))");

  /** A form as it is sent. */
  @SuppressWarnings("ArrayRecordComponent") // The bytes are never changed or compared.
  public record Encoded(String contentType, byte[] bytes) {}

  private FormDocument() {}

  /** Reads a form, or throws a {@link RefusalException} that says what is wrong with it. */
  public static ObjectNode parse(
      String contentType, byte[] body, PassThroughEndpoint.Upload upload) {
    Optional<String> boundary = parameter(contentType, "boundary").filter(it -> !it.isEmpty());
    String delimiter =
        "--" + boundary.orElseThrow(() -> malformed("its Content-Type names no boundary"));
    // Each character stands for one byte, so positions in the text are positions in the body.
    String text = new String(body, StandardCharsets.ISO_8859_1);
    ObjectNode document = Json.object();
    int at = text.indexOf(delimiter);
    for (int parts = 0; at < 0 || !text.startsWith("--", at + delimiter.length()); parts++) {
      int head = at + delimiter.length();
      int headEnd = at < 0 ? -1 : text.indexOf(CRLF + CRLF, head);
      int end = headEnd < 0 ? -1 : text.indexOf(CRLF + delimiter, headEnd + 2 * CRLF.length());
      if (end < 0) {
        throw malformed("it ends before its closing boundary");
      }
      if (parts == MAX_PARTS || headEnd - head > MAX_HEADER_BYTES) {
        throw malformed(
            "it may have at most %d parts, each with at most %d bytes of headers"
                .formatted(MAX_PARTS, MAX_HEADER_BYTES));
      }
      String headers = new String(body, head, headEnd - head, StandardCharsets.UTF_8);
      addPart(
          document, headers, Arrays.copyOfRange(body, headEnd + 2 * CRLF.length(), end), upload);
      at = end + CRLF.length();
    }
    return document;
  }

  private static void addPart(
      ObjectNode document, String headers, byte[] content, PassThroughEndpoint.Upload upload) {
    String disposition =
        DISPOSITION.matcher(headers).results().findFirst().map(it -> it.group()).orElse("");
    var validName = parameter(disposition, "name").filter(it -> FIELD_NAME.matcher(it).matches());
    String name = validName.orElseThrow(() -> malformed("a part has no valid name"));
    Optional<String> filename = parameter(disposition, "filename");
    if (upload.hasField(name)) {
      Matcher declared = MEDIA_TYPE.matcher(headers);
      String type =
          declared.find() ? declared.group(1).toLowerCase(Locale.ROOT) : "application/octet-stream";
      String base64 = Base64.getEncoder().encodeToString(content);
      ObjectNode file = document.withArrayProperty(FILES).addObject().put("type", "input_file");
      file.put("name", name).put("filename", filename.orElse(name)).put("media_type", type);
      file.put("file_data", "data:" + upload.mediaType(type) + ";base64," + base64);
    } else if (filename.isPresent() || name.equalsIgnoreCase(FILES)) {
      throw RefusalException.invalid(
          "This endpoint does not accept the form's part '" + name + "'. Remove it.");
    } else {
      TextNode value = TextNode.valueOf(new String(content, StandardCharsets.UTF_8));
      switch (document.get(name)) {
        case null -> document.set(name, value);
        case ArrayNode earlier -> earlier.add(value);
        case JsonNode earlier -> document.putArray(name).add(earlier).add(value);
      }
    }
  }

  private static Optional<String> parameter(String header, String name) {
    var named =
        PARAMETER.matcher(header).results().filter(it -> it.group(1).equalsIgnoreCase(name));
    return named
        .map(it -> it.group(2) == null ? it.group(3) : it.group(2).replace("\\\"", "\""))
        .findFirst();
  }

  private static RefusalException malformed(String reason) {
    return RefusalException.invalid("The form is malformed: " + reason + ".");
  }

  /** Returns the bytes of one of the {@link #FILES}. */
  public static byte[] content(JsonNode file) {
    String url = file.path("file_data").asText();
    return Base64.getMimeDecoder().decode(url.substring(url.indexOf(',') + 1));
  }

  /**
   * Writes a document as a form. The boundary is a digest of the document, which cannot hold it.
   */
  public static Encoded encode(RawJson document) {
    String boundary = Sha256.hex(document.bytes());
    ByteArrayOutputStream out = new ByteArrayOutputStream(document.bytes().length);
    for (String name : document.names()) {
      JsonNode value = document.field(name);
      for (JsonNode it : value.isArray() ? value : List.of(value)) {
        boolean isFile = name.equals(FILES);
        String head =
            isFile
                ? "name=\"%s\"; filename=\"%s\"\r\nContent-Type: %s"
                    .formatted(
                        escape(it.path("name").asText()),
                        escape(it.path("filename").asText()),
                        escape(it.path("media_type").asText()))
                : "name=\"" + escape(name) + "\"";
        out.writeBytes(
            bytes("--" + boundary + "\r\nContent-Disposition: form-data; " + head + CRLF + CRLF));
        out.writeBytes(isFile ? content(it) : bytes(it.isTextual() ? it.asText() : it.toString()));
        out.writeBytes(bytes(CRLF));
      }
    }
    out.writeBytes(bytes("--" + boundary + "--" + CRLF));
    return new Encoded("multipart/form-data; boundary=" + boundary, out.toByteArray());
  }

  private static String escape(String text) {
    return text.replace("\\", "%5C").replace("\"", "%22").replace("\r", "%0D").replace("\n", "%0A");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
