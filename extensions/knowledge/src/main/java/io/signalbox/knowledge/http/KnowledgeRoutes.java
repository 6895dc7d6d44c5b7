package io.signalbox.knowledge.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.knowledge.document.KnowledgeRepository;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.text.credential.PlainCredentials;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The routes for knowledge bases, which are collections of documents. They are searched through the
 * memory routes.
 */
public record KnowledgeRoutes(KnowledgeRepository knowledge, DefinitionGuard guard) {
  private static final String KNOWLEDGE_PATH = "/v1/knowledge/{name}";
  private static final String DOCUMENT_PATH = KNOWLEDGE_PATH + "/documents/{document}";
  private static final String WRITE_PERMISSION = "memory:knowledge:{name}:write";
  private static final String KIND = "knowledge";
  private static final int MAX_SOURCES = 100;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/knowledge", this::list).anyAuthenticated(OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.get(
                KNOWLEDGE_PATH, call -> masked(knowledge.get(call.tenant(), knowledgeName(call))))
            .requires("memory:knowledge:{name}:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.put(KNOWLEDGE_PATH, Urgency.ORDINARY, this::put)
            .requires(WRITE_PERMISSION, OwnerRule.DEFINITION_SAVE)
            .conditional(KIND)
            .withTrial(HttpEndpoint.blocking(this::tryPut)),
        HttpEndpoint.delete(KNOWLEDGE_PATH, Urgency.ORDINARY, this::delete)
            .requires(WRITE_PERMISSION, OwnerRule.DEFINITION)
            .conditional(KIND),
        HttpEndpoint.put(DOCUMENT_PATH, Urgency.ORDINARY, this::upload)
            .requires(WRITE_PERMISSION, OwnerRule.DEFINITION)
            .conditional(KnowledgeRepository.DOCUMENT),
        HttpEndpoint.delete(DOCUMENT_PATH, Urgency.ORDINARY, this::removeDocument)
            .requires(WRITE_PERMISSION, OwnerRule.DEFINITION)
            .conditional(KnowledgeRepository.DOCUMENT));
  }

  /** Lists the knowledge bases that the caller may read. A cursor is the last name of a page. */
  private ApiResponse list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    String after = QueryParameters.cursor(call).orElse("");
    Permissions rights = call.caller().rights();
    Optional<List<String>> visible = guard.namesWith(AccessLevel.METADATA, call, KIND);
    List<KnowledgeRepository.Overview> found =
        knowledge.list(call.tenant()).stream()
            .filter(it -> it.name().compareTo(after) > 0)
            .filter(it -> visible.map(names -> names.contains(it.name())).orElse(true))
            .filter(it -> rights.allowsInAllNamespaces("memory:knowledge:" + it.name() + ":read"))
            .toList();
    return QueryParameters.page(found, limit, KnowledgeRepository.Overview::name, Json::tree)
        .withEtags(
            found.stream().limit(limit).toList(),
            KnowledgeRepository.Overview::name,
            KnowledgeRepository.Overview::etag);
  }

  private ApiResponse delete(ApiCall call) {
    knowledge.delete(call.tenant(), knowledgeName(call));
    return ApiResponse.noContent();
  }

  private ApiResponse upload(ApiCall call) {
    var content = new KnowledgeRepository.DocumentContent(call.body(), call.contentType());
    var stored = knowledge.upload(call.tenant(), knowledgeName(call), documentName(call), content);
    return ApiResponse.ok(stored).withEtag(stored.etag());
  }

  private ApiResponse removeDocument(ApiCall call) {
    knowledge.remove(call.tenant(), knowledgeName(call), documentName(call));
    return ApiResponse.noContent();
  }

  private static String knowledgeName(ApiCall call) {
    return ResourceNames.requireValid("knowledge", call.path("name"));
  }

  private static String documentName(ApiCall call) {
    String name = call.path("document");
    if (!name.matches("[^/\\p{Cntrl}]{1,255}")) {
      throw ProblemException.invalid("A document name must be a file name, such as handbook.pdf.");
    }
    return name;
  }

  private static ApiResponse masked(KnowledgeRepository.KnowledgeCollection collection) {
    return ApiResponse.ok(DefinitionCredentials.mask(KIND, (ObjectNode) Json.tree(collection)))
        .withEtag(collection.sources().etag());
  }

  private JsonNode readSources(ApiCall call) {
    if (!(call.jsonOrEmpty() instanceof ObjectNode sent)) {
      return call.jsonOrEmpty();
    }
    // The response of a GET can be sent back. It has the sources beside the results of reading
    // them.
    if (sent.get("sources") instanceof ObjectNode sources) {
      sent.remove(List.of("sources", "lookedAt", "documents", "skipped"));
      sources.forEachEntry(sent::putIfAbsent);
    }
    ObjectNode stored =
        sent.toString().contains(PlainCredentials.MASK)
            ? (ObjectNode) Json.tree(knowledge.get(call.tenant(), knowledgeName(call)).sources())
            : Json.object();
    return DefinitionCredentials.accept(KIND, sent, stored);
  }

  private ApiResponse put(ApiCall call) {
    String name = knowledgeName(call);
    KnowledgeRepository.Sources sources = parseSources(call);
    knowledge.validate(call.tenant(), sources);
    guard.claim(call, new ResourceId(KIND, name));
    return masked(knowledge.put(call.tenant(), name, sources));
  }

  private ApiResponse tryPut(ApiCall call) {
    KnowledgeRepository.Sources sources = parseSources(call);
    knowledge.validate(call.tenant(), sources);
    return masked(
        new KnowledgeRepository.KnowledgeCollection(
            knowledgeName(call), sources, Optional.empty(), List.of(), List.of()));
  }

  private KnowledgeRepository.Sources parseSources(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(readSources(call));
    fields.ignore("name");
    List<String> folders = fields.texts("folders");
    List<String> urls = fields.texts("urls");
    Duration every = fields.duration("every").orElse(Duration.ofMinutes(10));
    var sources = new KnowledgeRepository.Sources(folders, urls, every);
    if (sources.folders().size() > MAX_SOURCES
        || sources.folders().stream().anyMatch(it -> it.length() > 500)) {
      fields.addError(
          "folders",
          "must have at most " + MAX_SOURCES + " folders of at most 500 characters each");
    }
    if (sources.urls().size() > MAX_SOURCES
        || !sources.urls().stream().allMatch(KnowledgeRoutes::isHttpUrl)) {
      fields.addError(
          "urls", "must have at most " + MAX_SOURCES + " http or https URLs without credentials");
    }
    if (sources.every().toSeconds() < 1 || sources.every().toDays() > 366) {
      fields.addError("every", "must be from a second to a year");
    }
    fields.validate();
    return sources;
  }

  private static boolean isHttpUrl(String text) {
    return text.matches("https?://[!-~]{1,2000}") && SecretOrigins.isUrlWithoutLogin(text);
  }
}
