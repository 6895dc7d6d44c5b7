/** Limits on the schemas and templates that callers and tools supply. */
@NullMarked
package io.signalbox.protocol.support.schema;

import org.jspecify.annotations.NullMarked;
