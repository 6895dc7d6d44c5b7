package io.signalbox.http.rest.resource;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.rest.support.QuotaQueryClient;

/**
 * The current request and the services that a resource kind may use to answer it.
 *
 * @param resources finds other resources of the same kind
 */
public record ResourceContext(
    ApiCall call, NamedResourceHandler resources, QuotaQueryClient quotas) {}
