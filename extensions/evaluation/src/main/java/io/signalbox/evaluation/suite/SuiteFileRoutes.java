package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.pseudonym.Pseudonymizer;
import io.signalbox.evaluation.store.DecisionStore;
import io.signalbox.evaluation.store.NewSuiteCase;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteImport;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** The routes that export a suite as pseudonymised files, and import such files. */
public record SuiteFileRoutes(
    SuiteAccess access, Pseudonymizer pseudonymizer, CheckExpressions expressions) {
  private static final int MAX_TEXTS = 1_000;
  private static final int MIN_TEXT_LENGTH = 2;
  private static final int MAX_TEXT_LENGTH = 500;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post(SuiteRoutes.SUITE + "/export", Urgency.ORDINARY, this::export)
            .requires("suite:export", OwnerRule.DEFINITION),
        HttpEndpoint.post(SuiteRoutes.SUITE + "/import", Urgency.ORDINARY, this::importFiles)
            .requires("suite:write", OwnerRule.DEFINITION_IMPORT)
            .conditional(ResourceId.SUITE));
  }

  private ApiResponse export(ApiCall call) {
    Suite suite = access.require(call, call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    var cipher = ContentCipher.of(access.store().pseudonymKey(call.tenant(), suite.name()));
    var keep = texts(fields, "keep");
    var replace = texts(fields, "replace");
    var replaceFields = texts(fields, "replaceFields");
    var rules = new Pseudonymizer.Rules(call.tenant(), cipher, keep, replace, replaceFields);
    Optional<String> cursor = fields.text("cursor");
    fields.validate();
    List<SuiteCase> all = access.allCases(call, suite);
    all.forEach(it -> SuiteAccess.requireReadable(call, it));
    SuiteExporter exporter = new SuiteExporter(pseudonymizer, rules, suite);
    ObjectNode page = exporter.export(all, cursor, it -> load(call, suite, it));
    // A stored response for an Idempotency-Key would be a copy that erasure does not reach.
    String notice = "An export is not stored. Request it without this Idempotency-Key.";
    return ApiResponse.ok(page).withReplayBody(Json.object().put("detail", notice));
  }

  private CaseContent load(ApiCall call, Suite suite, SuiteCase saved) {
    var holder = new DecisionStore.OfCase(suite.name(), saved.id());
    return access.load(call, saved).withDecisions(access.store().decisions().load(holder).toFile());
  }

  private static Set<String> texts(JsonFieldReader fields, String name) {
    List<String> texts = fields.texts(name);
    if (texts.size() > MAX_TEXTS
        || texts.stream()
            .anyMatch(
                it -> it.strip().length() < MIN_TEXT_LENGTH || it.length() > MAX_TEXT_LENGTH)) {
      fields.addError(
          name,
          "may have at most %d texts of %d to %d characters"
              .formatted(MAX_TEXTS, MIN_TEXT_LENGTH, MAX_TEXT_LENGTH));
    }
    return Set.copyOf(texts);
  }

  private ApiResponse importFiles(ApiCall call) {
    String name = ResourceNames.requireValid("suite", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    List<SuiteFile> files = fields.list("files").stream().map(SuiteFileRoutes::readFile).toList();
    boolean hasMore = fields.flag("more", false);
    boolean appends = fields.flag("append", false);
    boolean replaces = fields.flag("replace", false);
    boolean isRepeated = fields.flag("unchanged", false);
    if (files.stream().map(SuiteFile::path).distinct().count() < files.size()) {
      fields.addError("files", "must not have a path twice");
    }
    fields.validate();
    access.requireChangeable(call, name);
    List<NewSuiteCase> cases;
    if (appends) {
      var caseFiles = files.stream().filter(it -> !it.path().equals(SuiteFile.MANIFEST));
      cases = caseFiles.map(SuiteFile::readCase).toList();
      validate(call, Stream.empty(), cases);
      access.store().importCases(call.tenant(), access.require(call, name).name(), cases);
    } else {
      SuiteImport suite = SuiteFile.readSuite(files, hasMore, replaces, isRepeated);
      cases = suite.cases();
      validate(call, Stream.of(suite.definition().checks()), cases);
      access.claim(call, name);
      access.store().importSuite(call.tenant(), name, suite, call.caller().id());
    }
    Suite imported = access.require(call, name);
    ObjectNode response = (ObjectNode) Json.tree(imported);
    for (NewSuiteCase saved : cases) {
      CaseContent.fromJson(saved.content())
          .findEmptiness(imported)
          .ifPresent(it -> response.withArrayProperty("warnings").add(saved.name() + ": " + it));
    }
    return ApiResponse.ok(response).withEtag(imported.etag());
  }

  private void validate(ApiCall call, Stream<JsonNode> checks, List<NewSuiteCase> cases) {
    var allChecks = Stream.concat(checks, cases.stream().map(it -> it.content().path("checks")));
    expressions.validate(call.tenant(), allChecks);
  }

  private static SuiteFile readFile(JsonFieldReader fields) {
    String path = fields.requiredText("path").replace('\\', '/');
    Optional<String> text = fields.text("content");
    Optional<String> encoded = fields.text("base64");
    if (text.isPresent() == encoded.isPresent()) {
      fields.addError("content", "or base64 is required, but not both");
    }
    try {
      var decoded = encoded.map(it -> ByteString.fromArrayUnsafe(Base64.getDecoder().decode(it)));
      return new SuiteFile(path, decoded.orElseGet(() -> ByteString.fromString(text.orElse(""))));
    } catch (IllegalArgumentException _) {
      fields.addError("base64", "is not valid Base64");
      return new SuiteFile(path, ByteString.emptyByteString());
    }
  }
}
