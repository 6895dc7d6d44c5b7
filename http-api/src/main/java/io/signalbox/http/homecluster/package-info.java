/**
 * Assigns tenants to home clusters and forwards the requests of tenants whose data is stored in
 * another cluster.
 */
@NullMarked
package io.signalbox.http.homecluster;

import org.jspecify.annotations.NullMarked;
