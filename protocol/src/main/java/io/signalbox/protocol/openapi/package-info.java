/** Services that are imported from OpenAPI documents, and the tools that are derived from them. */
@NullMarked
package io.signalbox.protocol.openapi;

import org.jspecify.annotations.NullMarked;
