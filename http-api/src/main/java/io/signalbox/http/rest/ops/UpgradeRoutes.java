package io.signalbox.http.rest.ops;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.cluster.ClusterUpgrade;
import io.signalbox.protocol.cluster.FormatLevel;
import java.util.List;

/** Shows and finalizes an upgrade. It concerns all tenants, so only operators may do either. */
public record UpgradeRoutes(ClusterUpgrade upgrade, AuditTrail audit) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/cluster/upgrade", this::status)
            .requires("admin:cluster:read", OwnerRule.NONE),
        HttpEndpoint.post("/v1/cluster/upgrade/finalize", Urgency.ORDINARY, this::finish)
            .requires("admin:cluster:finalize", OwnerRule.NONE));
  }

  private ApiResponse status(ApiCall call) {
    call.requireOperator();
    ObjectNode status = (ObjectNode) Json.tree(upgrade.status());
    if (call.query("check").filter("true"::equals).isPresent()) {
      status.set("check", Json.tree(upgrade.check()));
    }
    return ApiResponse.ok(status);
  }

  private ApiResponse finish(ApiCall call) {
    call.requireOperator();
    int before = upgrade.finalizeUpgrade();
    if (before < FormatLevel.NEWEST) {
      audit.recordChange(
          ClusterUpgrade.auditNote(call.tenant(), call.caller().id(), before, FormatLevel.NEWEST));
    }
    return status(call);
  }
}
