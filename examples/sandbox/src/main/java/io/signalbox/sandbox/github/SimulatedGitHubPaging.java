package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import java.util.List;

/** Implements GitHub's pagination with {@code per_page} and {@code page}. */
final class SimulatedGitHubPaging {
  private SimulatedGitHubPaging() {}

  static ArrayNode currentPage(SandboxRequest request, List<? extends JsonNode> items) {
    int size = pageSize(request);
    ArrayNode list = SandboxJson.array();
    items.stream().skip((long) (pageNumber(request) - 1) * size).limit(size).forEach(list::add);
    return list;
  }

  /** Returns the requested page, with a link to the next page if there is one. */
  static SandboxResponse toResponse(SandboxRequest request, List<? extends JsonNode> items) {
    SandboxResponse response = SandboxResponse.json(200, currentPage(request, items));
    int size = pageSize(request);
    int page = pageNumber(request);
    if (items.size() <= page * size) {
      return response;
    }
    String next =
        request.baseUrl()
            + "/"
            + String.join("/", request.path())
            + "?per_page="
            + size
            + "&page="
            + (page + 1);
    return response.withHeader("Link", "<" + next + ">; rel=\"next\"");
  }

  private static int pageSize(SandboxRequest request) {
    return request.intParameter("per_page", 30, 100);
  }

  private static int pageNumber(SandboxRequest request) {
    return request.intParameter("page", 1, 999_999);
  }
}
