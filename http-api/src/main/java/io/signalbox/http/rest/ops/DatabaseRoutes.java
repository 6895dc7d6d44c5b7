package io.signalbox.http.rest.ops;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.governance.RetentionRequest;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.GatewayRetention;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Shows the database's growth, and sets the retention time that limits it. Both concern all
 * tenants, so only operators may use them.
 */
public record DatabaseRoutes(GatewayRetention retention) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/cluster/database", this::measure)
            .requires("admin:cluster:read", OwnerRule.NONE),
        HttpEndpoint.post("/v1/cluster/retention", Urgency.ORDINARY, this::choose)
            .requires("admin:cluster:retention", OwnerRule.NONE));
  }

  private ApiResponse measure(ApiCall call) {
    call.requireOperator();
    return ApiResponse.ok(Json.tree(retention.measure()));
  }

  private ApiResponse choose(ApiCall call) {
    call.requireOperator();
    JsonFieldReader fields = RetentionRequest.open(call);
    Optional<Duration> keep = RetentionRequest.readTime(fields, "keep");
    boolean isDryRun = fields.flag("dryRun", false);
    fields.validate();
    ObjectNode effect = (ObjectNode) Json.tree(retention.preview(keep));
    if (!isDryRun) {
      retention.choose(keep, call.tenant(), call.caller().id());
    }
    return ApiResponse.ok(effect.put("dryRun", isDryRun));
  }
}
