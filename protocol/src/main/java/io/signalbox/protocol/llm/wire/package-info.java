/** The bytes of model requests and streams, and the interfaces of the codecs that read them. */
@NullMarked
package io.signalbox.protocol.llm.wire;

import org.jspecify.annotations.NullMarked;
