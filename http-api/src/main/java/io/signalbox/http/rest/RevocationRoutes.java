package io.signalbox.http.rest;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Pages;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The routes that revoke OIDC tokens before they expire, either one token or all tokens of a
 * principal.
 */
final class RevocationRoutes {
  private final Rooms rooms;

  RevocationRoutes(Rooms rooms) {
    this.rooms = rooms;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/revocations", this::list).admin(),
        Endpoint.post("/v1/revocations", this::revoke).admin());
  }

  private CompletionStage<Answer> revoke(Call call) {
    Fields fields = Fields.of(call.json());
    Optional<String> token = fields.text("token");
    Optional<String> principal =
        fields.matching("principal", KeyRoutes.PRINCIPAL, KeyRoutes.PRINCIPAL_RULE);
    String reason = fields.text("reason").orElse("");
    if (token.isPresent() == principal.isPresent()) {
      fields.fault(
          "principal", "exactly one of principal (to revoke all its tokens) and token is required");
    }
    fields.check();
    String by = call.by().id();
    return rooms
        .access()
        .ask(
            Reply.Ended.class,
            to ->
                token.isPresent()
                    ? new AccessCommand.RevokeToken(call.tenant(), token.get(), by, reason, to)
                    : new AccessCommand.RevokeTokensOf(
                        call.tenant(), principal.orElseThrow(), by, reason, to))
        .thenApply(ended -> Answer.created("/v1/revocations", Json.tree(ended.items().getFirst())));
  }

  private CompletionStage<Answer> list(Call call) {
    return rooms
        .access()
        .ask(Reply.Ended.class, to -> new AccessCommand.ListRevocations(call.tenant(), to))
        .thenApply(
            ended -> Pages.page(ended.items().stream().map(Json::tree).toList(), Optional.empty()));
  }
}
