package io.signalbox.cli.litellm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.cli.litellm.SettingOutcome.Status;
import io.signalbox.cli.resource.KindAndName;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the resources and the report that LiteLLM's files become. */
class LiteLlmImportTest extends ImportFixture {
  @Test
  void aRouteHasItsDeploymentsByWeightAndThenThoseOfItsFallbacks() throws Exception {
    LiteLlmImport result =
        read(
            """
            model_list:
              - {model_name: "team/gpt:4", litellm_params: {model: openai/a, weight: 0.75, temperature: 0.2}}
              - {model_name: "team/gpt:4", litellm_params: {model: gpt-b, weight: 0.25, extra_body: {think: no, n_ctx: 8_192}}}
              - {model_name: "team/gpt:4", litellm_params: {model: openai/standby}}
              - {model_name: spare, litellm_params: {model: anthropic/c, api_base: os.environ/BASE}}
              - {model_name: last, litellm_params: {model: groq/org/d}}
            router_settings:
              fallbacks: [{"team/gpt:4": [spare]}, {spare: [last, "team/gpt:4"]}]
              num_retries: 3
              timeout: 30
              stream_timeout: 5
              allowed_fails: 2
              model_group_alias: {other: last}
            """);
    assertYaml(
        spec(result, "model-route", "team/gpt:4"),
        """
        models:
          - {model: imported-openai/a, parameters: {temperature: 0.2}, order: 0, weight: 1000}
          - {model: imported-openai/gpt-b, parameters: {think: false, n_ctx: 8192}, order: 0, weight: 334}
          - {model: imported-openai/standby, order: 1}
          - {model: imported-anthropic/c, order: 2}
          - {model: imported-groq/org/d, order: 3}
        retries: 3
        timeout: PT30S
        firstToken: PT5S
        betweenTokens: PT5S
        circuit: {failures: 3}
        """);
    assertYaml(
        spec(result, "provider", "imported-anthropic"),
        "{kind: anthropic, baseUrl: 'https://claude.example/v1', apiKeySecret: anthropic_api_key}");
    assertThat(spec(result, "model-route", "other")).isEqualTo(spec(result, "model-route", "last"));
    assertThat(result.settings()).allMatch(it -> it.status() == Status.CARRIED);
  }

  @Test
  void everyValueThatNoImporterMarksIsListed() throws Exception {
    LiteLlmImport result =
        read(
            """
            model_list:
              - {model_name: a, litellm_params: {model: openai/a, future: {x: 1}}, a/b: 1}
            router_settings: {fallbacks: [{a: [missing]}], num_retries: three, future: []}
            litellm_settings: {num_retries: 1, cache: sometimes}
            future: 1
            """);
    assertThat(paths(result, Status.SKIPPED))
        .containsExactly(
            "/model_list/0/litellm_params/future",
            "/model_list/0/a~1b",
            "/router_settings/fallbacks/0/a/0",
            "/router_settings/num_retries",
            "/router_settings/future",
            "/litellm_settings/num_retries",
            "/litellm_settings/cache",
            "/future");
  }

  @Test
  void aDeploymentThatCannotWorkAsWrittenLeavesNothingBehind() throws Exception {
    for (String parameters :
        List.of(
            "model: openai/a, rpm: '1,000'",
            "model: openai/a, api_base: os.environ/UNSET",
            "model: openai/a, mock_response: Hello",
            "model: openai/*",
            "model: unheard/a",
            "model: azure/a",
            "model: bedrock/a, aws_region_name: eu-west-1, aws_role_name: other")) {
      LiteLlmImport result =
          read("model_list: [{model_name: a, litellm_params: {" + parameters + "}}]");
      assertThat(result.resources()).as(parameters).isEmpty();
      assertThat(result.settings())
          .extracting(SettingOutcome::path, SettingOutcome::status)
          .hasToString("[(\"/model_list/0\", SKIPPED)]");
    }
  }

  @Test
  void noCredentialReachesTheResourcesOrTheReport() throws Exception {
    LiteLlmImport result =
        read(
            """
            model_list:
              - model_name: a
                litellm_params:
                  model: openai/a
                  api_key: hunter2
                  extra_headers: {X-Team: search, X-Token: hunter2, X-Other: os.environ/KEY, Authorization: hunter2}
                  extra_body: {vendor: {password: hunter2}, other: os.environ/KEY}
              - {model_name: b, litellm_params: {model: openai/b, api_base: "https://ann:hunter2@x.example"}}
              - {model_name: c, litellm_params: {model: openai/c, api_base: os.environ/KEY}}
              - {model_name: d, litellm_params: {model: vertex_ai/d, vertex_project: p, vertex_credentials: {private_key: hunter2}}}
              - {model_name: e, litellm_params: {model: bedrock/e, aws_region_name: r, aws_access_key_id: hunter2, aws_secret_access_key: hunter2}}
            general_settings: {master_key: hunter2, database_url: "postgres://ann:hunter2@db"}
            environment_variables: {OPENAI_API_KEY: hunter2}
            """);
    assertThat(result.toString()).doesNotContain("hunter2");
    assertYaml(
        spec(result, "model-route", "a").at("/models/0"),
        """
        model: imported-openai/a
        headers: {X-Team: search}
        secretHeaders: {X-Token: imported_openai_api_key_1, X-Other: key}
        order: 0
        """);
    assertThat(result.variables())
        .containsExactly("IMPORTED_OPENAI_API_KEY_1", "KEY", "IMPORTED_VERTEX_CREDENTIALS_2");
  }

  @Test
  void includedFilesAddModelsWithTheirCredentialsPricesAndLimits() throws Exception {
    Files.writeString(
        folder.resolve("more.yaml"),
        """
        include: [config.yaml]
        credential_list:
          - {credential_name: west, credential_values: {api_base: "https://west.example/openai/", api_key: os.environ/KEY}}
        model_list:
          - model_name: My model
            litellm_params: {model: azure/prod, litellm_credential_name: west, tpm: 9000, max_budget: 5, budget_duration: 30d}
            model_info: {base_model: azure/gpt-4o, input_cost_per_token: 2.5e-6, output_cost_per_token: 0.00001}
        """);
    LiteLlmImport result = read("include: [more.yaml]\n" + TWO_MODELS);
    assertYaml(
        spec(result, "provider", "imported-azure"),
        "{kind: azure, baseUrl: 'https://west.example', apiKeySecret: key, prices: {prod: {input: 2.5, output: 10}}, models: {prod: gpt-4o}}");
    assertYaml(
        spec(result, "budget", "model-imported-azure-prod"),
        "{scope: {model: imported-azure/prod}, limits: {money: 5}, period: P1M, rate: {tokens: 9000, per: PT1M}}");
    assertThat(result.resources())
        .containsKeys(
            new KindAndName("model-route", "My-model"), new KindAndName("model-route", "small"));
    assertThat(paths(result, Status.CHANGED)).containsExactly("/model_list/0/litellm_params/tpm");
    assertThat(spec(result, "model-route", "My-model").path("alias").asText())
        .isEqualTo("My model");
  }

  @Test
  void anAddressOfVertexAiMayBeAHostOrOneModel() throws Exception {
    String config =
        "model_list: [{model_name: a, litellm_params: {model: gemini-3, vertex_project: p, api_base: 'https://v.example%s'}}]";
    assertYaml(
        spec(read(config.formatted("")), "provider", "imported-vertex-ai"),
        "{kind: vertex, baseUrl: 'https://v.example/v1', project: p, location: us-central1, identity: cloud}");
    String model = "/v1beta1/projects/q/locations/eu/publishers/google/models/gemini-3";
    assertYaml(
        spec(read(config.formatted(model)), "provider", "imported-vertex-ai"),
        "{kind: vertex, project: q, location: eu, baseUrl: 'https://v.example/v1beta1', identity: cloud}");
    assertThat(read(config.formatted(model + "-flash")).resources()).isEmpty();
  }

  @Test
  void aFileOfAnotherKindIsRefused() {
    assertThatThrownBy(() -> read("kind: ConfigMap")).hasMessageContaining("no model_list");
    assertThatThrownBy(() -> read(TWO_MODELS + "---\n" + TWO_MODELS))
        .hasMessageContaining("exactly one");
    assertThatThrownBy(() -> readKeys("teams: []")).hasMessageContaining("no field keys");
  }

  @Test
  void anAddressMayNameTheEndpointOrLackCoheresVersion() throws Exception {
    for (String path : List.of("", "/", "/v2", "/v2/rerank")) {
      LiteLlmImport result =
          read(
              "model_list: [{model_name: a, litellm_params: {model: cohere/rerank-v3.5, api_base: 'https://co.example%s'}}]"
                  .formatted(path));
      assertThat(spec(result, "provider", "imported-cohere").path("baseUrl").asText())
          .isEqualTo("https://co.example/v2");
    }
  }

  @Test
  void audioAndImagesKeepTheirOptionsAndPrices() throws Exception {
    LiteLlmImport result =
        read(
            """
            model_list:
              - {model_name: a, litellm_params: {model: openai/a, language: de, input_cost_per_second: 0.002}, model_info: {mode: audio_transcription}}
              - {model_name: b, litellm_params: {model: openai/b, voice: alloy, input_cost_per_character: 0.003}}
              - {model_name: c, litellm_params: {model: openai/c, quality: hd}, model_info: {mode: image_edit, output_cost_per_image: 0.04}}
              - {model_name: d, litellm_params: {model: openai/d, input_cost_per_second: 0.002}, model_info: {mode: chat}}
            """);
    assertYaml(
        spec(result, "provider", "imported-openai").path("prices"),
        "{a: {units: {second: 0.002}}, b: {units: {character: 0.003}}, c: {units: {image: 0.04}}}");
    assertYaml(spec(result, "model-route", "b").at("/models/0/parameters"), "{voice: alloy}");
    assertThat(paths(result, Status.SKIPPED))
        .filteredOn(it -> !it.endsWith("/mode"))
        .containsExactly("/model_list/3/litellm_params/input_cost_per_second");
    assertThat(paths(result, Status.CHANGED))
        .containsExactly("/model_list/1/litellm_params/input_cost_per_character");
  }

  @Test
  void modelsWhoseCostWouldBeEstimatedAreNamed() throws Exception {
    String models =
        """
        model_list:
          - {model_name: a, litellm_params: {model: deepseek/deepseek-chat}}
          - {model_name: b, litellm_params: {model: groq/novel}}
          - {model_name: c, litellm_params: {model: ollama/c}}
          - {model_name: d, litellm_params: {model: gpt-5-2025-08-07}}
          - {model_name: e, litellm_params: {model: groq/e, input_cost_per_token: 1, output_cost_per_token: 1}}
          - {model_name: f, litellm_params: {model: ollama/f, input_cost_per_token: "0,2", output_cost_per_token: 1}}
          - {model_name: g, litellm_params: {model: gpt-4-32k}}
          - {model_name: h, litellm_params: {model: openai/gpt-4-32k, api_base: "https://other.example.com/v1"}}
        """;
    assertThat(read(models).estimatedModels())
        .containsExactly("imported-groq/novel", "imported-openai-2/gpt-4-32k");
    assertThat(read(models).settings())
        .filteredOn(it -> it.status() == Status.SKIPPED && it.path().equals("/model_list/5"))
        .singleElement()
        .matches(it -> it.note().contains("input_cost_per_token must be a number"));
  }

  @Test
  void modelsThatABudgetMayCountAsFreeAreNamed() throws Exception {
    String models =
        """
        model_list:
          - {model_name: a, litellm_params: {model: openai/a}}
          - {model_name: b, litellm_params: {model: groq/b}}
          - {model_name: c, litellm_params: {model: ollama/c}}
          - {model_name: d, litellm_params: {model: ollama/d, input_cost_per_token: 0, output_cost_per_token: 0}}
          - {model_name: e, litellm_params: {model: openai/gpt-5, api_base: "http://proxy/v1"}}
          - {model_name: "f/*", litellm_params: {model: "openai/*", api_base: "http://proxy/v1"}}
        """;
    assertThat(read(models).unpricedModels()).isEmpty();
    assertThat(read(models + "litellm_settings: {max_budget: 5}").unpricedModels())
        .containsExactly("imported-ollama/c", "imported-openai-2/*");
  }

  @Test
  void aModelKeepsItsDeclaredAbilities() throws Exception {
    String info = "{supports_vision: true, mode: chat, max_input_tokens: 32000}";
    LiteLlmImport result =
        read(
            "model_list: [{model_name: a, litellm_params: {model: openai/m}, model_info: "
                + info
                + "}]");
    assertYaml(spec(result, "provider", "imported-openai").at("/modelInfo/m"), info);
  }
}
