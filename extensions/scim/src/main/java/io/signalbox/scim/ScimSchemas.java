package io.signalbox.scim;

import static io.signalbox.scim.ScimAttribute.Trait.CASE_EXACT;
import static io.signalbox.scim.ScimAttribute.Trait.IDENTIFYING;
import static io.signalbox.scim.ScimAttribute.Trait.MULTI_VALUED;
import static io.signalbox.scim.ScimAttribute.Trait.READ_ONLY;
import static io.signalbox.scim.ScimAttribute.Trait.WRITE_ONLY;
import static io.signalbox.scim.ScimAttribute.ValueType.BINARY;
import static io.signalbox.scim.ScimAttribute.ValueType.BOOLEAN;
import static io.signalbox.scim.ScimAttribute.ValueType.COMPLEX;
import static io.signalbox.scim.ScimAttribute.ValueType.REFERENCE;
import static io.signalbox.scim.ScimAttribute.ValueType.STRING;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.scim.ScimResource.Kind;
import java.util.List;
import java.util.stream.Stream;

/** The schemas of users and groups, and the documents with which a client discovers them. */
final class ScimSchemas {
  static final int MAX_RESULTS = 200;

  private static final String CORE = "urn:ietf:params:scim:schemas:core:2.0:";
  private static final ScimAttribute REF = ScimAttribute.of("$ref", REFERENCE, CASE_EXACT);
  private static final ScimAttribute PRIMARY = ScimAttribute.of("primary", BOOLEAN);

  private static final ScimAttribute ENTERPRISE =
      ScimAttribute.of("urn:ietf:params:scim:schemas:extension:enterprise:2.0:User", COMPLEX)
          .withStrings("employeeNumber", "costCenter", "organization", "division", "department")
          .with(ScimAttribute.of("manager", COMPLEX).withStrings("value", "displayName").with(REF));

  private static final ScimAttribute USER =
      ScimAttribute.of(CORE + "User", COMPLEX)
          .with(
              ScimAttribute.of("userName", STRING, IDENTIFYING),
              ScimAttribute.of("name", COMPLEX)
                  .withStrings("formatted", "familyName", "givenName", "middleName")
                  .withStrings("honorificPrefix", "honorificSuffix"))
          .withStrings("displayName", "nickName", "title", "userType")
          .withStrings("preferredLanguage", "locale", "timezone")
          .with(
              ScimAttribute.of("profileUrl", REFERENCE),
              ScimAttribute.of("active", BOOLEAN),
              ScimAttribute.of("password", STRING, WRITE_ONLY),
              list("emails", STRING),
              list("phoneNumbers", STRING),
              list("ims", STRING),
              list("photos", REFERENCE),
              list("entitlements", STRING),
              list("roles", STRING),
              list("x509Certificates", BINARY),
              ScimAttribute.of("addresses", COMPLEX, MULTI_VALUED)
                  .withStrings("formatted", "streetAddress", "locality", "region", "postalCode")
                  .withStrings("country", "type")
                  .with(PRIMARY),
              ScimAttribute.of("groups", COMPLEX, MULTI_VALUED, READ_ONLY)
                  .with(
                      ScimAttribute.of("value", STRING, READ_ONLY),
                      ScimAttribute.of("display", STRING, READ_ONLY)));

  private static final ScimAttribute GROUP =
      ScimAttribute.of(CORE + "Group", COMPLEX)
          .with(
              ScimAttribute.of("displayName", STRING, IDENTIFYING),
              ScimAttribute.of("members", COMPLEX, MULTI_VALUED)
                  .with(
                      ScimAttribute.of("value", STRING, CASE_EXACT),
                      REF,
                      ScimAttribute.of("type", STRING, READ_ONLY),
                      ScimAttribute.of("display", STRING, READ_ONLY)));

  private static ScimAttribute list(String name, ScimAttribute.ValueType type) {
    return ScimAttribute.of(name, COMPLEX, MULTI_VALUED)
        .with(ScimAttribute.of("value", type), PRIMARY)
        .withStrings("display", "type");
  }

  /** Returns a whole resource, with its extension and the attributes that every resource has. */
  static ScimAttribute of(Kind kind) {
    return (kind == Kind.USER ? USER.with(ENTERPRISE) : GROUP)
        .with(
            ScimAttribute.of("schemas", STRING, MULTI_VALUED, READ_ONLY),
            ScimAttribute.of("id", STRING, CASE_EXACT, READ_ONLY),
            ScimAttribute.of("externalId", STRING, CASE_EXACT),
            ScimAttribute.of("meta", COMPLEX, READ_ONLY)
                .withStrings("resourceType", "created", "lastModified", "location"));
  }

  static List<ObjectNode> schemas(String base) {
    var enterprise = schema(ENTERPRISE, "EnterpriseUser", base);
    return List.of(schema(USER, "User", base), enterprise, schema(GROUP, "Group", base));
  }

  private static ObjectNode schema(ScimAttribute schema, String name, String base) {
    ObjectNode json = document("Schema", base + "/Schemas/" + schema.name());
    ArrayNode attributes = json.put("id", schema.name()).put("name", name).putArray("attributes");
    schema.children().forEach(it -> attributes.add(it.describe()));
    return json;
  }

  static List<ObjectNode> resourceTypes(String base) {
    return Stream.of(Kind.values()).map(it -> resourceType(it, base)).toList();
  }

  private static ObjectNode resourceType(Kind kind, String base) {
    ObjectNode json =
        document("ResourceType", base + "/ResourceTypes/" + kind.label())
            .put("id", kind.label())
            .put("name", kind.label())
            .put("endpoint", "/" + kind.label() + "s")
            .put("schema", CORE + kind.label());
    if (kind == Kind.USER) {
      ObjectNode extension = json.putArray("schemaExtensions").addObject();
      extension.put("schema", ENTERPRISE.name()).put("required", false);
    }
    return json;
  }

  static ObjectNode serviceProviderConfig(String base) {
    ObjectNode json = document("ServiceProviderConfig", base + "/ServiceProviderConfig");
    json.putObject("patch").put("supported", true);
    json.putObject("filter").put("supported", true).put("maxResults", MAX_RESULTS);
    json.putObject("bulk").put("supported", false).put("maxOperations", 0).put("maxPayloadSize", 0);
    List.of("changePassword", "sort", "etag")
        .forEach(it -> json.putObject(it).put("supported", false));
    json.putArray("authenticationSchemes")
        .addObject()
        .put("type", "oauthbearertoken")
        .put("name", "Bearer token")
        .put("description", "An API key with the permission admin:scim:*.");
    return json;
  }

  private static ObjectNode document(String type, String location) {
    ObjectNode json = Json.object();
    json.putArray("schemas").add(CORE + type);
    json.putObject("meta").put("resourceType", type).put("location", location);
    return json;
  }
}
