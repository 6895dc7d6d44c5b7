package io.signalbox.http.rest;

import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.memory.Knowledge;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;

/**
 * The routes for knowledge bases, which are collections of documents. They are searched through the
 * memory routes.
 */
record KnowledgeRoutes(Knowledge knowledge) {
  private static final String AT = "/v1/knowledge/{name}";
  private static final String WRITE = "memory:knowledge:{name}:write";
  private static final int MOST_SOURCES = 100;

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
                AT, Endpoint.waiting(call -> Answer.ok(knowledge.get(call.tenant(), name(call)))))
            .needs("memory:knowledge:{name}:read"),
        Endpoint.put(AT, Endpoint.waiting(this::put)).needs(WRITE),
        Endpoint.delete(
                AT,
                Endpoint.waiting(
                    call -> {
                      knowledge.delete(call.tenant(), name(call));
                      return Answer.nothing();
                    }))
            .needs(WRITE),
        Endpoint.put(
                AT + "/documents/{document}",
                Endpoint.waiting(
                    call ->
                        Answer.ok(
                            knowledge.upload(
                                call.tenant(),
                                name(call),
                                document(call),
                                call.body().toArrayUnsafe()))))
            .needs(WRITE),
        Endpoint.delete(
                AT + "/documents/{document}",
                Endpoint.waiting(
                    call -> {
                      knowledge.remove(call.tenant(), name(call), document(call));
                      return Answer.nothing();
                    }))
            .needs(WRITE));
  }

  private static String name(Call call) {
    return Names.take("knowledge", call.path("name"));
  }

  private static String document(Call call) {
    String name = call.path("document");
    if (!name.matches("[^/\\p{Cntrl}]{1,255}")) {
      throw Problem.invalid("A document name must be a file name, such as handbook.pdf.");
    }
    return name;
  }

  private Answer put(Call call) {
    Fields fields = Fields.of(call.jsonOrEmpty());
    fields.ignore("name");
    var sources =
        new Knowledge.Sources(
            fields.texts("folders"),
            fields.texts("urls"),
            fields.duration("every").orElse(Duration.ofMinutes(10)));
    if (sources.folders().size() > MOST_SOURCES
        || sources.folders().stream().anyMatch(it -> it.length() > 500)) {
      fields.fault(
          "folders",
          "must have at most " + MOST_SOURCES + " folders of at most 500 characters each");
    }
    if (sources.urls().size() > MOST_SOURCES
        || !sources.urls().stream().allMatch(KnowledgeRoutes::isAddress)) {
      fields.fault(
          "urls", "must have at most " + MOST_SOURCES + " http or https URLs without credentials");
    }
    if (sources.every().toSeconds() < 1 || sources.every().toDays() > 366) {
      fields.fault("every", "must be from a second to a year");
    }
    fields.check();
    return Answer.ok(knowledge.put(call.tenant(), name(call), sources));
  }

  private static boolean isAddress(String text) {
    try {
      URI it = new URI(text);
      return text.matches("https?://[!-~]{1,2000}")
          && it.getHost() != null
          && it.getUserInfo() == null;
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
