/** The bytes of model requests, and the failures of providers. */
@NullMarked
package io.signalbox.protocol.llm.wire;

import org.jspecify.annotations.NullMarked;
