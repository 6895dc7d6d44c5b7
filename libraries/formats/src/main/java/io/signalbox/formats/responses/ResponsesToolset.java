package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.MAX_IDENTIFIER_LENGTH;
import static io.signalbox.formats.responses.ResponsesJson.invalid;
import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.parseObject;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tools of one request, flattened to functions whose names are unique and valid in every API.
 * It maps the model's calls back to the items that the client expects. A name depends only on the
 * tools that precede it, so it stays the same while a conversation grows.
 */
final class ResponsesToolset {
  /** Tools in this namespace are the same as tools without one. */
  private static final String TOP_LEVEL_NAMESPACE = "functions";

  private static final Pattern INVALID_IN_NAME = Pattern.compile("[^A-Za-z0-9_-]");
  private static final int DIGEST_LENGTH = 8;
  private static final Set<String> TOOL_FIELDS =
      Set.of(
          "type",
          "name",
          "description",
          "parameters",
          "strict",
          "format",
          "execution",
          "environment",
          "defer_loading");

  private record Address(boolean builtIn, String namespace, String name) {
    static Address of(ResponsesCallKind kind, String namespace, String name) {
      return new Address(
          !kind.isNamed(), namespace.equals(TOP_LEVEL_NAMESPACE) ? "" : namespace, name);
    }
  }

  private record Target(ResponsesCallKind kind, String namespace, String name) {}

  private final TranslationLosses losses;
  private final Map<Address, String> names = new HashMap<>();
  private final Map<String, Target> targets = new HashMap<>();
  private final Map<String, PromptTool> offered = new LinkedHashMap<>();
  private final Set<String> disabled = new HashSet<>();

  ResponsesToolset(TranslationLosses losses) {
    this.losses = losses;
  }

  /** Offers the tools of a list, and returns the names of the functions that they became. */
  List<String> offer(JsonNode tools) {
    List<String> added = new ArrayList<>();
    offer(tools, "", "", added);
    return added;
  }

  private void offer(JsonNode tools, String namespace, String context, List<String> added) {
    if (!tools.isArray() && !tools.isMissingNode() && !tools.isNull()) {
      throw invalid("tools", "must be a list of tools.");
    }
    String remainingContext = context;
    for (JsonNode tool : tools) {
      String type =
          optionalString(tool, "type")
              .orElseThrow(() -> invalid("tools", "must contain objects that have a type."));
      Optional<ResponsesCallKind> kind =
          ResponsesCallKind.ofTool(type).filter(_ -> !ResponsesHostedTools.isHosted(tool));
      if (type.equals("namespace")) {
        offer(tool.path("tools"), string(tool, "name"), string(tool, "description"), added);
      } else if (kind.isPresent()) {
        added.add(offerFunction(kind.get(), namespace, tool, remainingContext));
        // A namespace's description can be long, so only its first tool repeats it.
        remainingContext = "";
      } else {
        enable(nativeKey(tool), new PromptTool.Native(ModelApi.RESPONSES, type, tool));
      }
    }
  }

  private String offerFunction(
      ResponsesCallKind kind, String namespace, JsonNode tool, String context) {
    String name = kind.nameIn(tool);
    if (name.isEmpty()) {
      throw invalid("tools", "must give each " + kind.toolType + " tool a name.");
    }
    losses.reportUnknown("tools.", tool, TOOL_FIELDS);
    String flat = flatName(kind, namespace, name);
    targets.put(flat, new Target(kind, namespace, name));
    enable(flat, ResponsesFunctionDefinitions.describe(kind, flat, tool, context));
    return flat;
  }

  /** The space keeps the key apart from the names of functions. */
  private static String nativeKey(JsonNode tool) {
    return string(tool, "type") + " " + string(tool, "server_label");
  }

  /** Applies the {@code tools} field of a {@code configuration_update} item. */
  void update(JsonNode change) {
    if (change.hasNonNull("replace")) {
      disabled.addAll(offered.keySet());
    }
    objects(change, "remove").forEach(it -> disabled.addAll(keysOf(it)));
    for (String list : List.of("replace", "add")) {
      for (ObjectNode entry : objects(change, list)) {
        if (entry.has("reference")) {
          keysOf(entry.path("reference")).forEach(disabled::remove);
        } else {
          offer(Json.MAPPER.createArrayNode().add(entry.path("definition")));
        }
      }
    }
  }

  private List<String> keysOf(JsonNode reference) {
    if (!string(reference, "type").equals("namespace")) {
      return List.of(keyOf(reference));
    }
    return targets.entrySet().stream()
        .filter(it -> it.getValue().namespace().equals(string(reference, "name")))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void enable(String key, PromptTool tool) {
    offered.put(key, tool);
    disabled.remove(key);
  }

  /** Returns the function name for a tool, even if the request no longer offers the tool. */
  String flatName(ResponsesCallKind kind, String namespace, String name) {
    return names.computeIfAbsent(
        Address.of(kind, namespace, name),
        address -> {
          String flat = unusedName(address);
          targets.put(flat, new Target(kind, namespace, name));
          return flat;
        });
  }

  private String unusedName(Address address) {
    String namespace = address.namespace();
    String joined =
        namespace + (namespace.isEmpty() || namespace.endsWith("__") ? "" : "__") + address.name();
    String valid = INVALID_IN_NAME.matcher(joined).replaceAll("_");
    if (valid.isEmpty() || valid.charAt(0) == '-' || Character.isDigit(valid.charAt(0))) {
      valid = "_" + valid;
    }
    String stem =
        valid.substring(0, Math.min(valid.length(), MAX_IDENTIFIER_LENGTH - DIGEST_LENGTH - 1));
    String name = valid;
    while (name.length() > MAX_IDENTIFIER_LENGTH || targets.containsKey(name)) {
      String digest = Sha256.hex(address.namespace() + "\n" + address.name() + "\n" + name);
      name = stem + "_" + digest.substring(0, DIGEST_LENGTH);
    }
    return name;
  }

  /** Returns the offered tools with the request's choice among them. */
  Prompt.Tools toTools(JsonNode request) {
    JsonNode choice = request.path("tool_choice");
    Map<String, PromptTool> allowed = new LinkedHashMap<>(offered);
    allowed.keySet().removeAll(disabled);
    if (string(choice, "type").equals("allowed_tools")) {
      losses.report("tool_choice.allowed_tools"); // Other APIs get only the allowed tools.

      Stream<String> keys = objects(choice, "tools").stream().flatMap(it -> keysOf(it).stream());
      allowed.keySet().retainAll(keys.collect(Collectors.toSet()));
      choice = TextNode.valueOf(optionalString(choice, "mode").orElse("auto"));
    }
    if (allowed.isEmpty()) {
      return Prompt.Tools.NONE;
    }
    JsonNode parallel = request.path("parallel_tool_calls");
    return new Prompt.Tools(
        List.copyOf(allowed.values()),
        choice.isMissingNode() || choice.isNull() ? Optional.empty() : Optional.of(choice(choice)),
        parallel.isBoolean() ? Optional.of(parallel.booleanValue()) : Optional.empty());
  }

  private Prompt.ToolChoice choice(JsonNode choice) {
    if (choice.isObject() && offered.get(keyOf(choice)) instanceof PromptTool.Function function) {
      return new Prompt.ToolChoice.Named(function.name());
    }
    return switch (choice.asText()) {
      case "auto" -> new Prompt.ToolChoice.Auto();
      case "none" -> new Prompt.ToolChoice.None();
      case "required" -> new Prompt.ToolChoice.Required();
      default ->
          throw invalid(
              "tool_choice",
              "must be auto, none or required, or name an offered tool that the client executes.");
    };
  }

  /** Finds the offered tool that a choice names. A choice may leave out the tool's namespace. */
  private String keyOf(JsonNode reference) {
    ResponsesCallKind kind = ResponsesCallKind.ofTool(string(reference, "type")).orElse(null);
    if (kind == null) {
      return nativeKey(reference);
    }
    String name = kind.nameIn(reference);
    String exact = names.get(Address.of(kind, string(reference, "namespace"), name));
    return exact != null ? exact : findInAnyNamespace(name).orElseGet(() -> nativeKey(reference));
  }

  private Optional<String> findInAnyNamespace(String name) {
    return offered.keySet().stream()
        .filter(
            it -> Optional.ofNullable(targets.get(it)).map(Target::name).equals(Optional.of(name)))
        .findFirst();
  }

  /**
   * Returns the output item for a call. A call of an unknown tool, or with arguments that its
   * built-in tool cannot take, stays a function call, so that the client can report the mistake.
   *
   * @param idSuffix the item's id without the prefix of its type
   */
  ObjectNode toItem(ContentBlock.ToolCall call, String idSuffix, String status) {
    Target target =
        targets.getOrDefault(call.name(), new Target(ResponsesCallKind.FUNCTION, "", call.name()));
    Optional<ObjectNode> fields = target.kind().itemFields(call.arguments());
    if (fields.isEmpty()) {
      target = new Target(ResponsesCallKind.FUNCTION, "", call.name());
      fields = target.kind().itemFields(call.arguments());
    }
    ObjectNode item =
        Json.object()
            .put("id", target.kind().idPrefix + "_" + idSuffix)
            .put("type", target.kind().itemType)
            .put("status", status)
            .put("call_id", call.id());
    if (target.kind().isNamed()) {
      item.put("name", target.name());
      if (!target.namespace().isEmpty()) {
        item.put("namespace", target.namespace());
      }
    }
    return item.setAll(fields.orElseThrow());
  }

  /** Describes each kind of client tool as a function, for a model that knows only functions. */
  private static final class ResponsesFunctionDefinitions {
    private static final JsonNode NO_PARAMETERS = schema("{'type':'object','properties':{}}");
    private static final JsonNode CUSTOM_PARAMETERS =
        schema(
            """
            {'type':'object','required':['input'],'properties':{
              'input':{'type':'string','description':'The complete input of the tool, as plain text.'}}}
            """);
    private static final JsonNode LOCAL_SHELL_PARAMETERS =
        schema(
            """
            {'type':'object','required':['command'],'properties':{
              'command':{'type':'array','items':{'type':'string'},
                'description':'The program and its arguments.'},
              'working_directory':{'type':'string'},
              'timeout_ms':{'type':'integer'}}}
            """);
    private static final JsonNode SHELL_PARAMETERS =
        schema(
            """
            {'type':'object','required':['commands'],'properties':{
              'commands':{'type':'array','items':{'type':'string'},
                'description':'The shell command lines, in order.'},
              'max_output_length':{'type':'integer'},
              'timeout_ms':{'type':'integer'}}}
            """);
    private static final JsonNode PATCH_PARAMETERS =
        schema(
            """
            {'type':'object','required':['type','path'],'properties':{
              'type':{'type':'string','enum':['create_file','update_file','delete_file']},
              'path':{'type':'string'},
              'diff':{'type':'string','description':'Required unless the file is deleted.'}}}
            """);
    private static final String PATCH_DESCRIPTION =
        """
        Creates, updates or deletes one file. The diff has no file headers and no line numbers. To \
        create a file, start every line with '+'. To update a file, start each hunk with the line \
        '@@', and then start unchanged lines with a space, removed lines with '-' and added lines \
        with '+'. Include three unchanged lines before and after each change.""";

    private static JsonNode schema(String singleQuoted) {
      return parseObject(singleQuoted.replace('\'', '"')).orElseThrow();
    }

    /**
     * Returns the function that stands for a tool.
     *
     * @param context the description of the tool's namespace, or an empty string
     */
    static PromptTool.Function describe(
        ResponsesCallKind kind, String name, JsonNode tool, String context) {
      var paragraphs = Stream.of(context, string(tool, "description"), usage(kind, tool));
      String description =
          paragraphs.filter(it -> !it.isEmpty()).collect(Collectors.joining("\n\n"));
      boolean isStrict = tool.path("strict").booleanValue();
      return new PromptTool.Function(
          name, description, parameters(kind, tool), isStrict, Optional.empty());
    }

    private static JsonNode parameters(ResponsesCallKind kind, JsonNode tool) {
      return switch (kind) {
        case FUNCTION, TOOL_SEARCH ->
            tool.path("parameters").isObject() ? tool.path("parameters") : NO_PARAMETERS.deepCopy();
        case CUSTOM -> CUSTOM_PARAMETERS.deepCopy();
        case LOCAL_SHELL -> LOCAL_SHELL_PARAMETERS.deepCopy();
        case SHELL -> SHELL_PARAMETERS.deepCopy();
        case APPLY_PATCH -> PATCH_PARAMETERS.deepCopy();
      };
    }

    private static String usage(ResponsesCallKind kind, JsonNode tool) {
      return switch (kind) {
        case FUNCTION, TOOL_SEARCH -> "";
        case CUSTOM -> "Pass the tool's raw input as the string argument 'input'." + grammar(tool);
        case LOCAL_SHELL -> "Runs a program on the user's machine and returns its output.";
        case SHELL ->
            "Runs shell commands on the user's machine and returns their output." + skills(tool);
        case APPLY_PATCH -> PATCH_DESCRIPTION;
      };
    }

    private static String grammar(JsonNode tool) {
      JsonNode format = tool.path("format");
      return optionalString(format, "definition")
          .map(it -> " It must match this " + string(format, "syntax") + " grammar:\n" + it)
          .orElse("");
    }

    private static String skills(JsonNode tool) {
      JsonNode skills = tool.at("/environment/skills");
      return skills.isEmpty() ? "" : " These skills are installed: " + skills;
    }
  }
}
