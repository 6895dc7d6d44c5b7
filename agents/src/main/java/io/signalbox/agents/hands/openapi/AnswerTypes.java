package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the media types of an operation's response without reading the rest of its responses. */
final class AnswerTypes implements Source.Visitor {
  private final String responses;
  private final List<String> types = new ArrayList<>();
  private String response;
  private Optional<String> elsewhere = Optional.empty();
  private boolean done;

  private AnswerTypes(String responses, String response) {
    this.responses = responses;
    this.response = response;
  }

  /** Returns the media types of the first successful response. */
  static List<String> of(Source source, String operation) throws Setback {
    var own = new AnswerTypes(operation + "/responses", "");
    source.visit(own);
    if (own.types.isEmpty() && own.elsewhere.isPresent()) {
      own = new AnswerTypes("", own.elsewhere.get());
      source.visit(own);
    }
    return own.types;
  }

  @Override
  public boolean enters(String pointer) {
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
  public void passes(String pointer, JsonParser parser) throws IOException {
    var content = response + "/content/";
    if (!response.isEmpty() && pointer.startsWith(content)) {
      types.add(Refs.unescaped(pointer.substring(content.length())));
    } else if (!response.isEmpty()
        && elsewhere.isEmpty()
        && pointer.equals(response + "/$ref")
        && parser.currentToken() == JsonToken.VALUE_STRING) {
      elsewhere = Refs.pointer(parser.getText());
    }
    done |= !types.isEmpty() && !pointer.startsWith(content);
  }

  @Override
  public boolean isDone() {
    return done;
  }
}
