package io.signalbox.a2a;

import com.typesafe.config.Config;
import io.signalbox.a2a.client.A2aTools;
import io.signalbox.a2a.server.A2aEndpoint;
import io.signalbox.a2a.server.A2aPushStore;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.RouteContext;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.runs.ApprovalDecisionService;
import java.util.List;

/** Serves the Agent2Agent protocol, and calls remote agents that speak it. */
public record A2aExtension() implements Extension {
  @Override
  public String name() {
    return "a2a";
  }

  @Override
  public List<ToolSet> tools(Config config) {
    return List.of(new A2aTools());
  }

  @Override
  public void start(ExtensionContext node) {
    if (node.hasRuntimeRole()) {
      String anyDue =
          "select min(due_at) from a2a_push where not done or due_at < now() - interval '1 h'";
      node.scheduleWhenDue("pushes", new A2aPushStore(node)::sendDue, anyDue);
    }
  }

  @Override
  public List<HttpEndpoint> routes(ExtensionContext node, RouteContext api) {
    var decisions = new ApprovalDecisionService(api.modules(), node.audit());
    return new A2aEndpoint(api, decisions, new A2aPushStore(node)).endpoints();
  }
}
