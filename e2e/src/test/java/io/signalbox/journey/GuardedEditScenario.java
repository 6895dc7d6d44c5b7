package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that an agent's input guardrails apply to an edit of a message in its mailbox. */
record GuardedEditScenario(Client client) {
  private static final String SESSION = "/v1/agents/edited/sessions/s";
  private static final String MAILBOX = SESSION + "/mailbox";

  void anEditIsBlockedOrRedactedLikeAMessage() throws Exception {
    client
        .put("/v1/agents/edited", "{model: scripted/edited, script: [{reply: Done}]}")
        .expect(201);
    client
        .put(
            "/v1/guardrails/edits",
            """
            agents: [edited]
            checks:
              - {detector: card, 'on': [input], action: block}
              - {detector: email, 'on': [input], action: redact}
            """)
        .expect(201);
    client.post(MAILBOX, "{action: pause}").expect(200);
    client.deploy(
        "edits", "do: [{ask: {call: agent, with: {agent: edited, session: s, message: Hi}}}]");
    String run = client.start("edits", "");
    String key =
        Eventually.get(
            "the message waits",
            () -> client.get(MAILBOX).json().at("/messages/0/key").asText(),
            it -> !it.isEmpty());
    String edit = "{action: edit, key: '" + key + "', message: '%s'}";

    assertThat(
            client
                .post(MAILBOX, edit.formatted("card 4111 1111 1111 1111"))
                .problem(403)
                .path("rule")
                .asText())
        .isEqualTo("guardrail:edits");
    assertThat(client.get(MAILBOX).json().at("/messages/0/message").asText()).isEqualTo("Hi");
    assertThat(
            client
                .post(MAILBOX, edit.formatted("Ask ada@lovelace.org"))
                .expect(200)
                .json()
                .at("/messages/0/message")
                .asText())
        .startsWith("Ask [EMAIL_");

    client.post(MAILBOX, "{action: resume}").expect(200);
    client.completed(run);
  }
}
