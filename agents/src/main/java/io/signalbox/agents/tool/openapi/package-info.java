/** Reads OpenAPI documents (2.0, 3.0 and 3.1) and builds the request for an operation. */
@NullMarked
package io.signalbox.agents.tool.openapi;

import org.jspecify.annotations.NullMarked;
