package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.signalbox.agents.tool.support.CallException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the media types of an operation's response without reading the rest of its responses. */
final class ResponseMediaTypeFinder implements OpenApiSource.Visitor {
  private final String responses;
  private final List<String> types = new ArrayList<>();
  private String response;
  private Optional<String> referencedResponse = Optional.empty();
  private boolean done;

  private ResponseMediaTypeFinder(String responses, String response) {
    this.responses = responses;
    this.response = response;
  }

  /** Returns the media types of the first successful response. */
  static List<String> find(OpenApiSource source, String operation) throws CallException {
    var finder = new ResponseMediaTypeFinder(operation + "/responses", "");
    source.visit(finder);
    if (finder.types.isEmpty() && finder.referencedResponse.isPresent()) {
      finder = new ResponseMediaTypeFinder("", finder.referencedResponse.get());
      source.visit(finder);
    }
    return finder.types;
  }

  @Override
  public boolean shouldEnter(String pointer) {
    if (!responses.isEmpty() && pointer.startsWith(responses + "/")) {
      var status = pointer.substring(responses.length() + 1);
      if (status.startsWith("2") || status.equals("default")) {
        if (!status.contains("/")) {
          response = pointer;
        }
      }
    }
    var content = response + "/content";
    return (responses + "/").startsWith(pointer + "/") || (content + "/").startsWith(pointer + "/");
  }

  @Override
  public void visitValue(String pointer, JsonParser parser) throws IOException {
    var content = response + "/content/";
    if (!response.isEmpty() && pointer.startsWith(content)) {
      types.add(OpenApiRefResolver.unescape(pointer.substring(content.length())));
    } else if (!response.isEmpty()
        && referencedResponse.isEmpty()
        && pointer.equals(response + "/$ref")
        && parser.currentToken() == JsonToken.VALUE_STRING) {
      referencedResponse = OpenApiRefResolver.pointer(parser.getText());
    }
    done |= !types.isEmpty() && !pointer.startsWith(content);
  }

  @Override
  public boolean isDone() {
    return done;
  }
}
