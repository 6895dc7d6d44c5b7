package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.passthrough.FormDocument;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.error.ModelPaths;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.llm.exchange.AdmittedRequest.Form;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/**
 * Reads the few fields of a model request that the gateway needs. The rest is left for the provider
 * to judge, so that fields and items which are newer than the gateway pass through.
 */
final class ModelRequestParser {
  private static final Pattern MODEL = Pattern.compile("\\P{Cc}{1,256}");
  private static final int MAX_EMBEDDING_INPUTS = 2_048;
  private static final int MAX_HEADER_LENGTH = 4_096;

  /** Servers written in Go match names in any case, so another case would avoid these checks. */
  private static final Set<String> CHECKED_FIELDS =
      Set.of(
          "n",
          "max_tokens",
          "max_completion_tokens",
          "max_output_tokens",
          "previous_response_id",
          "conversation",
          "background",
          "mcp_servers",
          "tools");

  private static final String FORM = "multipart/form-data";

  /** OpenAI's clients usually name no model for a moderation. */
  private static final TextNode MODERATION_MODEL = TextNode.valueOf("omni-moderation-latest");

  /** Servers written in Go match names in any case, so another case would avoid a reservation. */
  private static final Set<String> PRICED_FIELDS =
      Set.of("size", "quality", "prompt", "input", "documents");

  /** Parses a request whose body names the model. The call supplies the provider's headers. */
  static ModelEndpointRequest parse(ModelApi api, ApiCall call, byte[] json) {
    RawJson body = withDeployment(call, scan(json));
    ClientRequest request =
        switch (api) {
          case CHAT, BEDROCK, OLLAMA -> chat(call, body);
          case RESPONSES -> responses(call, body);
          case EMBEDDINGS -> embeddings(body.without("messages").without("stream"));
          case ANTHROPIC -> anthropic(call, body);
          case GEMINI ->
              request(api, requireContents(body), Map.of()).withBody(body.without("model"));
          default ->
              throw ProblemException.invalid(
                  "A request of the API " + api.id() + " cannot be sent from here.");
        };
    return new ModelEndpointRequest(request, Form.RESPONSE);
  }

  private static ClientRequest chat(ApiCall call, RawJson body) {
    requireMessages(body);
    Stream.of("max_tokens", "max_completion_tokens", "n")
        .forEach(it -> requirePositive(it, body.field(it)));
    return request(ModelApi.CHAT, body, headers(call, "openai-beta"));
  }

  private static ClientRequest responses(ApiCall call, RawJson body) {
    Optional<Byte> firstByte = body.span("input").map(it -> body.bytes()[it.start()]);
    if (!firstByte.map(ModelRequestParser::startsInput).orElse(false)) {
      throw ModelProblems.invalidParameter("input", "must be a string or a list of items");
    }
    // The gateway could neither settle the cost of the first nor check the content of the second.
    for (String name : List.of("background", "conversation")) {
      JsonNode value = body.field(name);
      if (!value.isMissingNode() && !value.isNull() && value.asBoolean(true)) {
        throw ModelProblems.invalidParameter(
            name, "is not supported; use input and previous_response_id");
      }
    }
    requirePositive("max_output_tokens", body.field("max_output_tokens"));
    return request(ModelApi.RESPONSES, body, headers(call, "openai-beta"));
  }

  private static boolean startsInput(byte first) {
    return first == '"' || first == '[';
  }

  private static ClientRequest embeddings(RawJson body) {
    List<RawJson.Span> inputs = body.elements("input");
    if (inputs.isEmpty() && !body.field("input").isTextual()) {
      throw ModelProblems.invalidParameter("input", "must be a string or a non-empty array");
    }
    // An array of numbers is one input that is already split into tokens.
    if (inputs.size() > MAX_EMBEDDING_INPUTS && !body.parse(inputs.getFirst()).isNumber()) {
      throw ModelProblems.invalidParameter(
          "input",
          "has %d entries, but the limit is %d. Split the request."
              .formatted(inputs.size(), MAX_EMBEDDING_INPUTS));
    }
    return request(ModelApi.EMBEDDINGS, body, Map.of());
  }

  static ModelEndpointRequest countTokens(ApiCall call) {
    return new ModelEndpointRequest(
        anthropic(call, scan(call.jsonBytes()).without("stream")), Form.TOKEN_COUNT);
  }

  private static ClientRequest anthropic(ApiCall call, RawJson body) {
    requireMessages(body);
    // Anthropic takes zero to mean that a request only fills the prompt cache.
    if (!body.field("max_tokens").equals(IntNode.valueOf(0))) {
      requirePositive("max_tokens", body.field("max_tokens"));
    }
    return request(ModelApi.ANTHROPIC, body, headers(call, "anthropic-beta", "anthropic-version"));
  }

  /** Gemini names the model and the operation in the path, as {@code MODEL:OPERATION}. */
  static ModelEndpointRequest gemini(ApiCall call) {
    String target = call.path("model");
    int colon = target.lastIndexOf(':');
    String operation = target.substring(colon + 1);
    boolean streams = operation.equals("streamGenerateContent");
    boolean counts = operation.equals("countTokens");
    if (colon < 0 || !(streams || counts || operation.equals("generateContent"))) {
      String detail =
          "The path must end with MODEL: and generateContent, streamGenerateContent, countTokens, embedContent or batchEmbedContents.";
      throw ModelPaths.findUnsupported(call.request())
          .orElseGet(
              () -> ProblemException.notFound(detail).withCode(ErrorCode.ENDPOINT_NOT_FOUND));
    }
    RawJson body = scan(call.jsonBytes()).without("model");
    if (!counts) {
      requireContents(body);
    }
    boolean sendsEvents = streams && call.query("alt").equals(Optional.of("sse"));
    String model = requireModel(TextNode.valueOf(target.substring(0, colon)));
    var request = new ClientRequest(ModelApi.GEMINI, model, sendsEvents, body, Map.of());
    Form form = streams && !sendsEvents ? Form.RESPONSE_IN_ARRAY : Form.RESPONSE;
    return new ModelEndpointRequest(request, counts ? Form.TOKEN_COUNT : form);
  }

  private static RawJson requireContents(RawJson body) {
    if (body.span("contents").isEmpty()) {
      throw ModelProblems.invalidParameter("contents", "is required");
    }
    return body;
  }

  static RawJson scan(byte[] json) {
    RawJson body;
    try {
      body = RawJson.scanRequest(json);
    } catch (RefusalException e) {
      throw ProblemException.malformed(e.refusal().detail());
    }
    requireLowerCase(body, CHECKED_FIELDS);
    return body;
  }

  static void requireLowerCase(RawJson body, Set<String> fields) {
    for (String name : body.names()) {
      String lowerCase = name.toLowerCase(Locale.ROOT);
      if (!name.equals(lowerCase) && fields.contains(lowerCase)) {
        throw ModelProblems.invalidParameter(name, "must be written as '" + lowerCase + "'");
      }
    }
  }

  private static ClientRequest request(ModelApi api, RawJson body, Map<String, String> headers) {
    return new ClientRequest(
        api, requireModel(body.field("model")), body.field("stream").asBoolean(), body, headers);
  }

  static String requireModel(JsonNode model) {
    if (!model.isTextual() || !MODEL.matcher(model.asText()).matches()) {
      throw invalidModel();
    }
    return model.asText();
  }

  static ProblemException invalidModel() {
    return ModelProblems.invalidParameter(
        "model", "must name PROVIDER/MODEL, a route or agent:NAME");
  }

  /** Azure's paths name the model, which then replaces the one in the body. */
  static RawJson withDeployment(ApiCall call, RawJson body) {
    return call.query(ModelPaths.DEPLOYMENT)
        .map(it -> body.with("model", TextNode.valueOf(it)))
        .orElse(body);
  }

  private static void requireMessages(RawJson body) {
    List<RawJson.Span> messages = body.elements("messages");
    if (messages.isEmpty()
        || !messages.stream().allMatch(it -> body.bytes()[it.start()] == '{')
        || !body.parse(messages.getLast()).path("role").isTextual()) {
      throw ModelProblems.invalidParameter(
          "messages", "must be a list of messages, each with a role");
    }
  }

  static void requirePositive(String name, JsonNode value) {
    if (!value.isMissingNode()
        && !value.isNull()
        && !(value.canConvertToInt() && value.asInt() > 0)) {
      throw ModelProblems.invalidParameter(name, "must be a positive integer");
    }
  }

  /** Returns the named headers, with the values of a repeated header joined. */
  private static Map<String, String> headers(ApiCall call, String... names) {
    List<String> wanted = List.of(names);
    Map<String, String> found = new HashMap<>();
    for (HttpHeader it : call.request().getHeaders()) {
      if (wanted.contains(it.lowercaseName())
          && found.merge(it.lowercaseName(), it.value(), (a, b) -> a + "," + b).length()
              > MAX_HEADER_LENGTH) {
        throw ProblemException.malformed(
            "The header " + it.name() + " may have at most " + MAX_HEADER_LENGTH + " characters.");
      }
    }
    return found;
  }

  /**
   * Parses a request to a {@link PassThroughEndpoint}. It checks only the fields on which the
   * permission, the guardrails and the cost depend.
   */
  static ModelEndpointRequest passThrough(PassThroughEndpoint endpoint, ApiCall call) {
    RawJson sent = withDeployment(call, read(endpoint, call));
    boolean usesDefault =
        endpoint == PassThroughEndpoint.MODERATIONS && sent.span("model").isEmpty();
    RawJson body = usesDefault ? sent.with("model", MODERATION_MODEL) : sent;
    requireLowerCase(body, PRICED_FIELDS);
    for (String name : endpoint.requiredFields()) {
      if (body.span(name).filter(it -> body.bytes()[it.start()] != 'n').isEmpty()) {
        throw ModelProblems.invalidParameter(name, "is required");
      }
    }
    for (String name : List.of("n", "max_tokens", "best_of")) {
      JsonNode value = body.field(name);
      // A form has only text.
      boolean isDigits = value.isTextual() && value.asText().matches("\\d{1,9}");
      requirePositive(name, isDigits ? IntNode.valueOf(value.asInt()) : value);
    }

    String model = requireModel(body.field("model"));
    return new ModelEndpointRequest(
        new ClientRequest(endpoint.api(), model, endpoint.streams(body), body, Map.of()),
        Form.RESPONSE);
  }

  private static RawJson read(PassThroughEndpoint endpoint, ApiCall call) {
    PassThroughEndpoint.Upload upload = endpoint.upload();
    if (upload != PassThroughEndpoint.Upload.NONE && call.mediaType().equals(FORM)) {
      return readForm(call, upload);
    }
    if (upload == PassThroughEndpoint.Upload.AUDIO) {
      throw ProblemException.unsupported("Send the recording as " + FORM + ", in the part 'file'.");
    }
    RawJson body = scan(call.jsonBytes());
    if (upload != PassThroughEndpoint.Upload.NONE && body.span(FormDocument.FILES).isPresent()) {
      throw ModelProblems.invalidParameter(FormDocument.FILES, "is not a field of this endpoint");
    }
    return body;
  }

  private static RawJson readForm(ApiCall call, PassThroughEndpoint.Upload upload) {
    ObjectNode form;
    try {
      form = FormDocument.parse(call.contentType(), call.body().toArrayUnsafe(), upload);
    } catch (RefusalException e) {
      throw ProblemException.malformed(e.refusal().detail());
    }
    boolean isAudio = upload == PassThroughEndpoint.Upload.AUDIO;
    int files = form.path(FormDocument.FILES).size();
    if (files == 0 || (isAudio && files > 1)) {
      throw ModelProblems.invalidParameter(
          isAudio ? "file" : "image", isAudio ? "must be one file" : "is required");
    }
    LiteLlmFields.nestFormFields(form);
    return scan(RawJson.serialize(form));
  }
}
