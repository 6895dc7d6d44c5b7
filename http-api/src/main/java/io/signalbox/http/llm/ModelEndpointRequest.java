package io.signalbox.http.llm;

import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.protocol.llm.wire.ClientRequest;

/** A parsed request to a model endpoint, and the form of response that it expects. */
record ModelEndpointRequest(ClientRequest request, AdmittedRequest.Form form) {}
