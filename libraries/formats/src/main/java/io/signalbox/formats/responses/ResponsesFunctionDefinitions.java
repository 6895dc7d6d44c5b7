package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.parseObject;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.PromptTool;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes each kind of client tool as a function, for a model that knows only functions. */
final class ResponsesFunctionDefinitions {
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

  private ResponsesFunctionDefinitions() {}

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
    String description =
        Stream.of(context, string(tool, "description"), usage(kind, tool))
            .filter(it -> !it.isEmpty())
            .collect(Collectors.joining("\n\n"));
    return new PromptTool.Function(
        name,
        description,
        parameters(kind, tool),
        tool.path("strict").booleanValue(),
        Optional.empty());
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
